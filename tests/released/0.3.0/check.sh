#!/usr/bin/env bash
# check.sh BIN_DIR: opens what release 0.3.0 stored with the programs in BIN_DIR, and compares the output with expected/.
# Exits with status 77 if bruit-agent or redis-cli is missing. agent.toml retains the stored values until December 2036.
# The checks are called by name in the last lines.
# shellcheck disable=SC2317,SC2329
set -u
here=$(cd "$(dirname "$0")" && pwd)
bin=$(cd "${1:?usage: check.sh BIN_DIR}" && pwd) || exit 2
if [[ ! -x $bin/bruit-agent ]] || ! command -v redis-cli > /dev/null; then
  echo "Skipped: this test needs $bin/bruit-agent and redis-cli."
  exit 77
fi
export PATH="$bin:$PATH"
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
cp -a "$here/." "$work" && chmod -R u+w "$work" && cd "$work/agent" || exit 2
(umask 077 && bruit-agent keygen > cluster.key)
passed=0 failed=0

# Each line of expected/NAME must be among those that the function prints. More lines may come.
try() {
  "$1" > "$1.out" 2> "$1.err"
  if [[ -s $here/expected/$1 ]] && ! grep -vxFf "$1.out" "$here/expected/$1" > "$1.missing"; then
    echo "ok      $1"; passed=$((passed + 1))
  else
    echo "FAILED  $1; missing:"; head -n 5 "$1.missing" "$1.err"; failed=$((failed + 1))
  fi
}
# while_running PID COMMAND...: repeats COMMAND until it succeeds or the process ends, for at most a minute.
while_running() {
  for _ in $(seq 600); do
    "${@:2}" > /dev/null 2>&1 && return
    kill -0 "$1" 2> /dev/null || return
    sleep 0.1
  done
}
# with_agent DIRECTORY NAME COMMAND...: the agent has a new key, so no former peer accepts it.
with_agent() {
  bruit-agent run --config agent.toml --data-dir "$1" --name "$2" --listen 127.0.0.1:0 --socket s.sock >&2 &
  local pid=$!
  while_running $pid redis-cli -s s.sock PING
  "${@:3}"
  kill $pid; wait $pid
}
keys() { python3 -c 'import json,sys
v = json.load(sys.stdin)
for k in v[0] if isinstance(v, list) else v: print(sys.argv[1] + "." + k)' "$1"; }
contents() {
  for topic in bans purges large; do
    echo "$topic $(redis-cli -s s.sock XLEN $topic)" \
      "$(redis-cli -s s.sock XRANGE $topic - + | grep -vE '^[0-9]+-[0-9]+$' | cksum)"
  done
  bruit-agent status --socket s.sock --json | grep -oE '"id":"[0-9a-f]+"'
}
has_lines() { (($(wc -l < "$1") >= $2)); }
# Prints only as many values as are expected, so a subscriber that starts before its cursor fails.
resume() {
  local count
  count=$(wc -l < "$here/expected/cursor_file")
  bruit-agent subscribe --socket s.sock bans --cursor bans.cursor --json > resumed &
  local pid=$!
  while_running $pid has_lines resumed "$count"
  kill $pid; wait $pid
  head -n "$count" resumed
}
outputs() {
  bruit-agent status --socket s.sock --json | keys status
  bruit-agent members --socket s.sock --json | keys members
}

clean_directory() { with_agent clean a contents; }
killed_directory() { with_agent killed b contents; }
cursor_file() { with_agent clean a resume; }
json_keys() { with_agent clean a outputs; }
flags() {
  for command in run publish subscribe members status leave remove; do
    bruit-agent $command --help | grep -oE '(^ +|,)--[a-z-]+' | sed "s/^[ ,]*/$command /"
  done
}
schedule() { bruit sim --schedule ../churn.txt --journal --node-count 3 --seed 1 > /dev/null; echo "exit $?"; }

for name in clean_directory killed_directory cursor_file json_keys flags schedule; do try $name; done
echo "$passed passed, $failed failed"
((failed == 0))
