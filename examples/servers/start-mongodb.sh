#!/bin/sh
# Starts a member of a replica set of MongoDB. Arguments are passed on to mongod.
# MongoDB takes every address of 127.0.0.0/8 for its own, so the test needs a flag such as --subnet 192.0.2.0/24.
set -eu
exec mongod --dbpath "$BRUIT_DIR" --replSet main --bind_ip 0.0.0.0 --nounixsocket --wiredTigerCacheSizeGB 0.25 \
  --oplogSize 64 "$@"
