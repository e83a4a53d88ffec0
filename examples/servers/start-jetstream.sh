#!/bin/sh
# Starts a NATS server with JetStream, in a cluster of at least two nodes. Arguments are passed on to the server.
set -eu
routes=''
for address in $BRUIT_ADDRESSES; do
  [ "$address" = "$BRUIT_ADDRESS" ] || routes="$routes,nats://$address:6222"
done
exec nats-server --name "$BRUIT_NODE" --jetstream --store_dir "$BRUIT_DIR" \
  --cluster_name test --cluster "nats://$BRUIT_ADDRESS:6222" --routes "${routes#,}" "$@"
