#!/bin/sh
# Starts one agent. Its secret and its password are public, so use them only in tests.
set -eu
cd "$BRUIT_DIR"
umask 077
# A full disk must not empty the files of an earlier start.
[ -s key ] || echo '0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef' > key
[ -s password ] || echo 'public-password' > password
exec bruit-agent run --name "$BRUIT_NODE" --listen 0.0.0.0:7400 --join agent0,agent1,agent2 --key-file key \
  --data-dir data --socket agent.sock --client-listen 0.0.0.0:6379 --password-file password --restart-window 1h
