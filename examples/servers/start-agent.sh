#!/bin/sh
# Starts bruit-agent with a journal. Arguments are passed on to `bruit-agent run`.
set -eu
cd "$BRUIT_DIR"

# All nodes need the same cluster secret. This one is public, so use it only in tests.
umask 077
echo '0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef' > cluster.key

for node in $BRUIT_NODES; do
  set -- "$@" --join "$node"
done
# The workloads expect every value to stay. With the default retention, a clock that jumps by a day would drop some.
set -- --retain-for 3650d --horizon 3650d "$@"
exec bruit-agent run --name "$BRUIT_NODE" --listen "$BRUIT_ADDRESS" --key-file cluster.key --data-dir data \
  --socket agent.sock --client-listen 127.0.0.1:6379 "$@"
