#!/bin/sh
# Starts PostgreSQL on the first node. The others run only their adapters. Arguments are passed on to postgres.
# If POSTGRESQL_TEMPLATE names a result of init-postgresql.sh, it is copied, which is much faster than initdb.
set -eu
[ "$BRUIT_NODE" = "${BRUIT_NODES%% *}" ] || exec sleep infinity

data=$BRUIT_DIR/postgresql
if [ ! -e "$data" ]; then
  rm -rf "$data.new"
  if [ -n "${POSTGRESQL_TEMPLATE:-}" ]; then
    mkdir -m 700 "$data.new"
    cp -R "$POSTGRESQL_TEMPLATE/." "$data.new"
    [ "$(id -u)" != 0 ] || chown -R nobody "$data.new"
  else
    "$(dirname "$0")/init-postgresql.sh" "$data.new"
  fi
  sync
  mv "$data.new" "$data"
  sync
fi

# At its start, PostgreSQL opens as many files as it may use.
set -- postgres -D "$data" -h "$BRUIT_ADDRESS" -k '' -c shared_buffers=16MB -c max_files_per_process=100 "$@"
if [ "$(id -u)" = 0 ]; then  # PostgreSQL refuses to run as root.
  set -- setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups "$@"
fi
cd "$data"
exec "$@"
