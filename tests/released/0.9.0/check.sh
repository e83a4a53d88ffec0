#!/usr/bin/env bash
# check.sh BIN_DIR: opens what release 0.9.0 stored with the programs in BIN_DIR, and compares the output with expected/.
# Exits with status 77 if virtual time, bruit-agent or redis-cli is unavailable. agent.toml retains the stored values
# until December 2036. The checks are called by name in the last lines.
# shellcheck disable=SC2317,SC2329
set -u
here=$(cd "$(dirname "$0")" && pwd)
bin=$(cd "${1:?usage: check.sh BIN_DIR}" && pwd) || exit 2
export PATH="$bin:$PATH"
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
cp -a "$here/." "$work" && chmod -R u+w "$work" && cd "$work" || exit 2
if bruit challenge 1 --virtual-time --no-report 2>&1 | grep 'virtual time is unavailable'; then exit 77; fi
if [[ ! -x $bin/bruit-agent ]] || ! command -v redis-cli > /dev/null; then exit 77; fi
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
keys() { python3 -c 'import json,sys
v = json.load(open(sys.argv[1]))
for k in v: print(k)
for k in (v.get("findings") or [{}])[0]: print("findings." + k)' "$1"; }

application_file() { bruit test --app app --seed 1 --schedule orders.txt --no-report > /dev/null; echo "exit $?"; }
finding() {
  bruit replay race.txt --app app --json replay.json > /dev/null; echo "exit $?"
  keys replay.json
}
# A team keeps its search green with this finding.
known_failure() {
  bruit hunt --app app --seed 2 --kinds race --shrink-tests 0 --ignore race.txt --json hunt.json > /dev/null
  echo "exit $?"
  keys hunt.json
}
parts() { bruit hunt merge parts/*.json --json merge.json > /dev/null; echo "exit $?"; keys merge.json; }
stored_run() {
  bruit explain run | grep -oE 'a seat was sold twice' | sort -u
  bruit report run -o report.html > /dev/null; echo "report: exit $?"
}
# The agent was killed, so its latest writes are only in the write-ahead log.
killed_agent() (
  cd agent && bruit-agent keygen cluster.key >&2
  for start in first second; do
    bruit-agent run --config agent.toml --data-dir data --name a --listen 127.0.0.1:0 --socket s.sock >&2 &
    for _ in $(seq 200); do redis-cli -s s.sock PING > /dev/null 2>&1 && break; sleep 0.1; done
    echo "$start: $(redis-cli -s s.sock MGET price:1 price:2 price:3 price:12 | paste -sd,)"
    echo "$start: $(redis-cli -s s.sock DBSIZE) keys, $(redis-cli -s s.sock XLEN prices) messages"
    redis-cli -s s.sock SET price:1 changed
    kill -9 $!; wait $!
  done
)

for name in application_file finding known_failure parts stored_run killed_agent; do try "$name"; done
echo "$passed passed, $failed failed"
((failed == 0))
