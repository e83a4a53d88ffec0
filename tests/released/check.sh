#!/usr/bin/env bash
# check.sh BIN_DIR VERSION: opens what that release has stored with the programs in BIN_DIR.
#
# Each file VERSION/expected/NAME names a function below, and has lines that it must print. The exit status is 77 if
# virtual time, bruit-agent or redis-cli is needed and unavailable. Each agent.toml retains its values until 2036.
# shellcheck disable=SC2317,SC2329  # The functions are called by name.
set -u
bin=$(cd "${1:?usage: check.sh BIN_DIR VERSION}" && pwd) || exit 2
version=${2:?usage: check.sh BIN_DIR VERSION}
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
cp -a "$(dirname "$0")/$version/." "$work" && chmod -R u+w "$work" && cd "$work" || exit 2
export PATH="$bin:$PATH"
if [[ $version != 0.[1-4].0 ]] && ! bruit challenge 1 --virtual-time --store probe > /dev/null 2>&1; then exit 77; fi
if [[ -d agent ]]; then
  [[ -x $bin/bruit-agent ]] && command -v redis-cli > /dev/null || exit 77
  bruit-agent keygen agent/cluster.key > /dev/null 2>&1  # No former peer accepts this secret.
fi

status_of() { "$@" > /dev/null; echo "exit $?"; }
# while_running PID COMMAND...: repeats COMMAND until it succeeds or the process ends, for at most a minute.
while_running() {
  for _ in $(seq 600); do
    "${@:2}" > /dev/null 2>&1 && return
    kill -0 "$1" 2> /dev/null || return
    sleep 0.1
  done
}
has_lines() { (($(wc -l < "$1") >= $2)); }
# Prints as many lines of a command as are expected. A client that ignores its stored position prints others first.
first_lines() {
  local count
  count=$(wc -l < "$work/expected/$name")
  : > lines  # The wait could otherwise see the lines of an earlier command.
  "$@" > lines &
  while_running $! has_lines lines "$count"
  kill $!; wait $!
  head -n "$count" lines
}

# Runs, schedules and the parts of sweeps

runs=(store/*/*)
stored_runs() { for run in "${runs[@]}"; do bruit report "$run" && bruit explain "$run" || return; done; echo 'exit 0'; }
each_run() { for run in "${runs[@]}"; do bruit "$1" "$run" > /dev/null; echo "$run $?"; done; }
explain() { each_run explain; }
report() {
  each_run report
  bruit report sim-trace.jsonl > /dev/null; echo "sim-trace.jsonl $?"
  ls store/*/*/report.html ./*.html
}
# These runs were valid by Maelstrom's rules, although a final read lacks a value.
history() {
  for run in "${runs[@]}"; do bruit check -w broadcast --no-complete "$run/history.edn" > /dev/null; echo "$run $?"; done
}
fetch() { no_proxy='*' python3 -c 'import sys, urllib.request as r; print(r.urlopen(sys.argv[1]).read().decode())' "$1"; }
serve() {
  bruit serve --port 0 --store store > serve.log 2>&1 &
  while_running $! grep token= serve.log
  local url
  url=$(grep -om1 'http://127.0.0.1:[^ ]*' serve.log)
  for run in "${runs[@]}"; do
    fetch "${url%/*}/api/run/${run#store/}${url##*/}" |
      grep -oE '"(valid|seed|node-count|stable-count)": ?[a-z0-9]+' | sed "s|^|${run##*.} |"
  done
  kill -INT $!; wait $!
}
# open_run DIRECTORY [WORDS]: its explanation must have the words.
open_run() {
  if (($# > 1)); then bruit explain "$1" | grep -oE "$2" | sort -u; fi
  echo "check: $(status_of bruit check "$1")"
  echo "report: $(status_of bruit report "$1" -o report.html)"
}
virtual_run() { open_run virtual-run; }
server_run() { open_run server-run; }
stored_run() { open_run run 'the note is lost|a note is long|a seat was sold twice'; }
schedule() {
  case $version in
    0.1.0) bruit sim --node-count 5 --seed 1 --schedule schedule.txt; (($? <= 1)) && echo opened ;;
    0.2.0)
      status_of bruit sim --node-count 5 --time-limit 15 --journal --seed 1 --schedule schedule.txt --trace t.jsonl
      grep '"event":"fault"' t.jsonl | sed 's/"at":[^,]*,//'
      ;;
    0.[34].0) status_of bruit sim --schedule ./*.txt --journal --node-count 3 --seed 1 ;;
    *)
      status_of bruit test -w broadcast --bin "$bin/broadcast-3c" --virtual-time --node-count 2 --time-limit 5 \
        --seed 1 --schedule ./*.txt
      ;;
  esac
}
shrunk() {
  status_of bruit sim --challenge 3c --strategy flood --seed 0 --node-count 2 --concurrency 2 --time-limit 1 \
    --schedule shrunk.txt
}
sweep_parts() {
  if [[ -d sweep ]]; then cd sweep || return; fi
  bruit sweep merge sweep-*.json > merged; echo "exit $?"
  grep -oE '8 of 8|[0-9a-f]{16}' merged
}

# Applications, findings and the parts of searches

application_file() {
  local schedules=(disks.txt stops.txt orders.txt)
  status_of bruit test --app app --seed 1 --schedule "$(find "${schedules[@]}" 2> /dev/null)" --no-report
}
compose_file() { cd compose && bruit init > /dev/null && status_of bruit test --seed 1 --no-report; }
application_finding() { status_of bruit replay application.txt --app app; }
command_finding() { status_of bruit replay command.txt --app command; }
strategy_finding() {
  for each in flood tree; do echo "$each: $(status_of bruit replay strategy.txt --strategy "$each")"; done
}
finding() { if [[ -d finding ]]; then open_run finding 'read 16'; else status_of bruit replay race.txt --app app; fi; }
known_failure() { status_of bruit hunt --app app --seed 2 --kinds race --shrink-tests 0 --ignore race.txt; }
parts() { status_of bruit hunt merge parts/*.json; }

# The journals of nodes

# read_journal DIRECTORY NODE NODES
read_journal() {
  {
    echo '{"src":"c0","dest":"'"$2"'","body":{"type":"init","msg_id":1,"node_id":"'"$2"'","node_ids":'"$3"'}}'
    sleep 2
    echo '{"src":"c0","dest":"'"$2"'","body":{"type":"read","msg_id":2}}'
    sleep 1
  } | bruit node --journal "$1" | grep read_ok | grep -o '"messages":\[.*\]'
}
journal_clean() { bruit journal --values journal/clean/n0.journal; read_journal journal/clean n0 '["n0"]'; }
journal_killed() { read_journal journal/killed n1 '["n0","n1"]'; }

# The files of the agent and its clients

redis() { redis-cli -s s.sock "$@"; }
# with_agent DIRECTORY NAME SIGNAL COMMAND...
with_agent() (
  cd agent || return
  bruit-agent run --config agent.toml --data-dir "$1" --name "$2" --listen 127.0.0.1:0 --socket s.sock >&2 &
  local pid=$!
  while_running "$pid" redis PING
  "${@:4}"
  kill -s "$3" "$pid"; wait "$pid"
)
# stream DATABASE NAME: prints its length and the checksum of its entries.
stream() { echo "$(redis -n "$1" XLEN "$2") $(redis -n "$1" XRANGE "$2" - + | grep -vE '^[0-9]+-[0-9]+$' | cksum)"; }
contents() {
  bruit-agent status --socket s.sock --json | grep -oE '"id":"[0-9a-f]+"'
  if [[ $version == 0.3.0 ]]; then
    for topic in bans purges large; do echo "$topic $(stream 0 "$topic")"; done
    return
  fi
  for db in 0 3 5; do
    echo "topic in $db: $(stream "$db" purges)"
    echo "keys in $db: $(redis -n "$db" DBSIZE) $(bruit-agent list --socket s.sock --db "$db" '*' | cksum)"
  done
  echo "lease expires: $(($(redis TTL lease) > 2000000000)); both does not: $(redis TTL both)"
}
clean_directory() { with_agent clean a TERM contents; }
killed_directory() { with_agent killed b TERM contents; }
cursor_file() {
  local words=(purges --cursor purges.cursor)
  if [[ $version == 0.3.0 ]]; then words=(bans --cursor bans.cursor --json); fi
  with_agent clean a TERM first_lines bruit-agent subscribe --socket s.sock "${words[@]}"
}
watch_state() {
  # shellcheck disable=SC2016
  with_agent clean a TERM first_lines bruit-agent watch --socket s.sock 'ban:*' --state bans.state \
    --exec 'echo "$BRUIT_EVENT $BRUIT_KEY"'
}
restore() { bruit-agent import --socket s.sock keys.jsonl && bruit-agent export --socket s.sock | cut -d , -f 1-3; }
export_file() { with_agent new c TERM restore; }
due_message() {
  redis-cli -s s.sock SUBSCRIBE purges > received &
  while_running $! grep due received
  kill $!
  cat received
  redis GET ban:1
}
# The agent stopped within its restart window, with a message that no subscription had been sent.
restart_record() { with_agent data a TERM due_message; }
prices() {
  echo "$1: $(redis MGET price:1 price:2 price:3 price:12 | paste -sd,)"
  echo "$1: $(redis DBSIZE) keys, $(redis XLEN prices) messages"
  echo "$1: $(redis -n 3 GET other) in database 3"
  redis SET price:1 changed
}
# Its latest writes are only in the write-ahead log.
killed_agent() { for start in first second; do with_agent data a KILL prices "$start"; done; }

failed=0
for expected in expected/*; do
  name=${expected##*/}
  ("$name") > "$name.out" 2> "$name.err"
  if [[ -s $expected ]] && ! grep -vxFf "$name.out" "$expected" > "$name.missing"; then
    echo "ok      $name"
  else
    echo "FAILED  $name; missing:"; head -n 5 "$name.missing" "$name.err"; failed=1
  fi
done
exit "$failed"
