#!/bin/sh
# Starts a server of a Consul cluster. Arguments are passed on to consul.
set -eu
count=0
for address in $BRUIT_ADDRESSES; do
  count=$((count + 1))
  set -- -retry-join "$address" "$@"
done
exec consul agent -server -node "$BRUIT_NODE" -data-dir "$BRUIT_DIR/consul" -bind "$BRUIT_ADDRESS" \
  -bootstrap-expect "$count" -retry-interval 1s -hcl 'disable_update_check = true' \
  -hcl 'performance { raft_multiplier = 1 }' "$@"
