#!/bin/sh
# Starts a member of an etcd cluster. Arguments are passed on to etcd.
set -eu
cluster=''
for node in $BRUIT_NODES; do
  cluster="$cluster,$node=http://$node:2380"
done
exec etcd --name "$BRUIT_NODE" --data-dir "$BRUIT_DIR/etcd" --initial-cluster "${cluster#,}" \
  --listen-peer-urls "http://$BRUIT_ADDRESS:2380" --initial-advertise-peer-urls "http://$BRUIT_NODE:2380" \
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 "$@"
