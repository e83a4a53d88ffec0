#!/usr/bin/env bash
# An echo node that greets n0 as soon as it has received init.
source "$(dirname "$0")/protocol.bash"

while true; do
  receive
  if [[ $type == init ]]; then
    send "$dest" n0 '"type":"hello","msg_id":1'
    reply_ok
  elif [[ $type == echo ]]; then
    field echo
    reply_ok "\"echo\":\"$value\""
  fi
done
