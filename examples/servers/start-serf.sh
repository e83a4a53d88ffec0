#!/bin/sh
# Starts a serf agent, which gossips over UDP and TCP. Arguments are passed on to `serf agent`.
set -eu
for node in $BRUIT_NODES; do
  [ "$node" = "$BRUIT_NODE" ] || set -- "$@" -retry-join "$node"
done
exec serf agent -node "$BRUIT_NODE" -bind "$BRUIT_ADDRESS" -tags-file "$BRUIT_DIR/tags.json" -retry-interval 1s "$@"
