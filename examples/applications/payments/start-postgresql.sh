#!/bin/sh
# Starts PostgreSQL on the data directory that init-postgresql.sh has made. A restart keeps the data.
set -eu
data=$BRUIT_DIR/postgresql
set -- "$(realpath "$(command -v postgres)")" -D "$data" -h "$BRUIT_ADDRESS" -k '' -c shared_buffers=4MB
if [ "$(id -u)" = 0 ]; then  # PostgreSQL refuses to run as root.
  set -- setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups "$@"
fi
cd "$data"
exec "$@"
