#!/bin/sh
# Runs a program of PostgreSQL in the host's directory. PostgreSQL refuses root, so root runs it as nobody.
set -e
for directory in /usr/lib/postgresql/*/bin; do PATH=$PATH:$directory; done
program=$(command -v "$1")
shift
set -- "$(realpath "$program")" "$@"
cd "$BRUIT_DIR"
if [ "$(id -u)" = 0 ]; then
  chown nobody .
  set -- setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups "$@"
fi
exec "$@"
