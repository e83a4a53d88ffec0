#!/bin/sh
# Starts ejabberd as ejabberdctl would, which works only where the package is installed.
set -eu
ERL_LIBS=$(realpath unpacked/ejabberd/usr/lib/*-linux-gnu)
export ERL_LIBS EJABBERD_CONFIG_PATH="$PWD/ejabberd.yml" EJABBERD_LOG_PATH="$BRUIT_DIR/ejabberd.log"
cd "$BRUIT_DIR"
exec erl -noinput -mnesia dir '"mnesia"' -s ejabberd
