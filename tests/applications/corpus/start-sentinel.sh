#!/bin/bash
# Redis and a Sentinel. r0 begins as the primary. Both programs record a failover in their files, which a restart keeps.
cd "$BRUIT_DIR" || exit
address_of() { getent hosts "$1" | cut -d ' ' -f 1; }
if [[ ! -e redis.conf ]]; then
  {
    echo "sentinel monitor main $(address_of r0) 6379 2"
    echo 'sentinel down-after-milliseconds main 1000'
    echo 'sentinel failover-timeout main 3000'
    for host in r1 r2; do echo "sentinel known-replica main $(address_of "$host") 6379"; done
  } > sentinel.conf
  printf 'protected-mode no\nappendonly yes\nappendfsync always\nrepl-diskless-sync-delay 0\n' > redis.new
  [[ $BRUIT_NODE == r0 ]] || echo "replicaof $(address_of r0) 6379" >> redis.new
  mv redis.new redis.conf
fi
redis-server redis.conf &
redis-server sentinel.conf --sentinel &
trap 'kill $(jobs -p); wait' TERM
wait -n
