#!/usr/bin/env bash
# Starts Redis and a Sentinel. The first node begins as the primary. Arguments are passed on to Redis.
set -eu
cd "$BRUIT_DIR"
read -r primary replicas <<< "$BRUIT_ADDRESSES"
read -r -a nodes <<< "$BRUIT_NODES"

# Both programs record a failover in their configuration, so a restart must keep these files.
if [[ ! -e redis.conf ]]; then
  {
    echo 'protected-mode no'
    echo 'appendonly yes'
    echo 'repl-diskless-sync-delay 0'
    [[ $BRUIT_ADDRESS == "$primary" ]] || echo "replicaof $primary 6379"
  } > redis.conf
  {
    echo "sentinel monitor main $primary 6379 $((${#nodes[@]} / 2 + 1))"
    echo 'sentinel down-after-milliseconds main 1000'
    echo 'sentinel failover-timeout main 3000'
    for replica in $replicas; do echo "sentinel known-replica main $replica 6379"; done
  } > sentinel.conf
  sync redis.conf sentinel.conf  # A power cut would otherwise empty them.
fi

# Debian's redis-tools has the server under another name. The name by which it is started selects its function.
server=redis-server
command -v "$server" > /dev/null || server=redis-check-rdb
exec -a redis-server "$server" redis.conf "$@" &
exec -a redis-server "$server" sentinel.conf --sentinel &
wait -n  # bruit watches this script, so it ends as soon as either program does.
