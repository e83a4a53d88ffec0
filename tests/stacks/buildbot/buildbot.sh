#!/bin/sh
# Runs the migration, the master or the worker in the host's directory, and logs to stdout.
set -eu
project=$PWD
libraries=usr/lib/python3/dist-packages
export PYTHONPATH="$project/unpacked/buildbot/$libraries:$project/unpacked/buildbot-worker/$libraries:$project/pages"
cd "$BRUIT_DIR"
cp "$project/master.cfg" .
if [ "$1" = upgrade-master ]; then
  cp "$project/master.tac" buildbot.tac
  exec python3 "$project/unpacked/buildbot/usr/bin/buildbot" upgrade-master
fi
exec twistd3 --nodaemon --pidfile= --python "$project/$1.tac"
