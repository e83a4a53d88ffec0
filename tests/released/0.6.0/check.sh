#!/usr/bin/env bash
# check.sh BIN_DIR: opens what release 0.6.0 stored with the programs in BIN_DIR, and compares the output with expected/.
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
contents() {
  for db in 0 3 5; do
    echo "topic in $db: $(redis-cli -s s.sock -n $db XLEN purges)" \
      "$(redis-cli -s s.sock -n $db XRANGE purges - + | grep -vE '^[0-9]+-[0-9]+$' | cksum)"
    echo "keys in $db: $(redis-cli -s s.sock -n $db DBSIZE) $(bruit-agent list --socket s.sock --db $db '*' | cksum)"
  done
  echo "lease expires: $(($(redis-cli -s s.sock TTL lease) > 2000000000));" \
    "both does not: $(redis-cli -s s.sock TTL both)"
  bruit-agent status --socket s.sock --json | grep -oE '"id":"[0-9a-f]+"'
}
has_lines() { (($(wc -l < "$1") >= $2)); }
# first_lines COUNT COMMAND...: a client that ignores its stored position prints other lines first.
first_lines() {
  "${@:2}" > lines &
  local pid=$!
  while_running $pid has_lines lines "$1"
  kill $pid; wait $pid
  head -n "$1" lines
}

clean_directory() { with_agent clean a contents; }
killed_directory() { with_agent killed b contents; }
cursor_file() { with_agent clean a first_lines 2 bruit-agent subscribe --socket s.sock purges --cursor purges.cursor; }
watch_state() {
  # shellcheck disable=SC2016
  with_agent clean a first_lines 4 bruit-agent watch --socket s.sock 'ban:*' --state bans.state \
    --exec 'echo "$BRUIT_EVENT $BRUIT_KEY"'
}
redis_commands() { with_agent clean a redis-cli -s s.sock COMMAND LIST; }
restore() { bruit-agent import --socket s.sock keys.jsonl && bruit-agent export --socket s.sock | cut -d , -f 1-3; }
export_file() { with_agent new c restore; }
schedule() {
  bruit test -w broadcast --bin "$bin/broadcast-3c" --virtual-time --node-count 2 --time-limit 5 --seed 1 \
    --schedule ../sync.txt > /dev/null
  echo "exit $?"
}
finding() {
  bruit check ../finding > /dev/null; echo "check: exit $?"
  bruit explain ../finding | grep -oE 'read 16' | sort -u
  bruit report ../finding -o report.html > /dev/null; echo "report: exit $?"
}

for name in clean_directory killed_directory cursor_file watch_state redis_commands export_file schedule finding; do
  try "$name"
done
echo "$passed passed, $failed failed"
((failed == 0))
