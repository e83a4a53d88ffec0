#!/usr/bin/env bash
# check.sh BIN_DIR: opens what release 0.8.0 stored with the programs in BIN_DIR, and compares the output with expected/.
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

application_file() { bruit test --app app --seed 1 --schedule stops.txt --no-report > /dev/null; echo "exit $?"; }
application_finding() {
  bruit replay application.txt --app app --json replay.json > /dev/null; echo "exit $?"
  keys replay.json
}
command_finding() { bruit replay command.txt --app command > /dev/null; echo "exit $?"; }
compose_file() (cd compose && bruit init > /dev/null && bruit test --seed 1 --no-report > /dev/null; echo "exit $?")
parts() { bruit hunt merge parts/*.json --json merge.json > /dev/null; echo "exit $?"; keys merge.json; }
stored_run() {
  bruit explain run | grep -oE 'a note is long' | sort -u
  bruit report run -o report.html > /dev/null; echo "report: exit $?"
}
# The agent stopped within its restart window, with a message that no subscription had been sent.
restart_record() (
  cd agent && bruit-agent keygen cluster.key >&2
  bruit-agent run --config agent.toml --data-dir data --name a --listen 127.0.0.1:0 --socket s.sock >&2 &
  for _ in $(seq 200); do redis-cli -s s.sock PING > /dev/null 2>&1 && break; sleep 0.1; done
  agent=$!
  redis-cli -s s.sock SUBSCRIBE purges > received &
  for _ in $(seq 300); do grep -qs due received && break; sleep 0.1; done
  cat received
  redis-cli -s s.sock GET ban:1
  kill $! "$agent"; wait
)

for name in application_file application_finding command_finding compose_file parts stored_run restart_record; do
  try "$name"
done
echo "$passed passed, $failed failed"
((failed == 0))
