#!/bin/sh
# Creates a small data directory of PostgreSQL at the absolute path $1, for start-postgresql.sh.
set -eu
if [ "$(id -u)" = 0 ]; then  # PostgreSQL refuses to run as root.
  install -d -o nobody "$1"
  set -- "$1" setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups
fi
data=$1
shift
cd /
"$@" initdb --pgdata "$data" --username postgres --auth trust --no-locale --no-sync --wal-segsize 1
echo 'host all all 0.0.0.0/0 trust' >> "$data/pg_hba.conf"
# The templates are two thirds of the files that each test would copy.
"$@" postgres --single -F -D "$data" postgres > /dev/null << END
update pg_database set datistemplate = false
drop database template0
drop database template1
END
