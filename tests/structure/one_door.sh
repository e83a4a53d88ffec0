#!/usr/bin/env bash
# One door: nothing below SOURCE_FOLDER parses JSON but maelstrom/json.cpp, since Boost's own way from text
# to value changes numbers (src/bruit/maelstrom/README.md). That page also gives
# the reason for the two files of the agent's backups.
#
#   one_door.sh SOURCE_FOLDER
set -euo pipefail

readonly source=${1%/}
if found=$(grep -rnE 'json::(stream_)?pars(e|er)\b|parse_into|json::basic_parser|boost/json/(parse|stream_parser|parser|basic_parser)' \
  --include='*.h' --include='*.cpp' "$source" |
  grep -vE "^$source/(maelstrom/json|agent/client/backup/(key_line|export))\.cpp:"); then
  printf '%s\n' "$found" >&2
  printf '%s: JSON comes in through bruit/maelstrom/json.h\n' "$(basename "$0")" >&2
  exit 1
fi
