#!/usr/bin/env bash
# check.sh BIN_DIR: opens what release 0.2.0 stored with the bruit in BIN_DIR, and compares the output with expected/.
# The checks are called by name in the last lines.
# shellcheck disable=SC2317,SC2329
set -u
here=$(cd "$(dirname "$0")" && pwd)
bin=$(cd "${1:?usage: check.sh BIN_DIR}" && pwd) || exit 2
export PATH="$bin:$PATH"
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
cp -a "$here/." "$work" && chmod -R u+w "$work" && cd "$work" || exit 2
passed=0 failed=0
lost=store/broadcast/20261225T213237.019Z real=store/broadcast/20261225T213237.069Z

# Each line of expected/NAME must be among those that the function prints. More lines may come.
try() {
  "$1" > "$1.out" 2> "$1.err"
  if [[ -s $here/expected/$1 ]] && ! grep -vxFf "$1.out" "$here/expected/$1" > "$1.missing"; then
    echo "ok      $1"; passed=$((passed + 1))
  else
    echo "FAILED  $1; missing:"; head -n 5 "$1.missing" "$1.err"; failed=$((failed + 1))
  fi
}
init() { echo '{"src":"c0","dest":"'"$1"'","body":{"type":"init","msg_id":1,"node_id":"'"$1"'","node_ids":'"$2"'}}'; }
ask() { sleep 2; echo '{"src":"c0","dest":"'"$1"'","body":{"type":"read","msg_id":2}}'; sleep 1; }
answer() { grep read_ok | grep -o '"messages":\[.*\]'; }
fetch() { no_proxy='*' python3 -c 'import sys,urllib.request; print(urllib.request.urlopen(sys.argv[1]).read().decode())' "$1"; }
keys() { python3 -c 'import json,sys
def walk(v,p):
    if isinstance(v,dict):
        for k in v: print(p+"."+k); walk(v[k],p+"."+k)
    elif isinstance(v,list) and v: walk(v[0],p+"[]")
walk(json.load(open(sys.argv[1])),sys.argv[2])' "$@"; }

explain() { for run in $lost $real; do bruit explain "$run" > /dev/null; echo "$run $?"; done; }
report() { for run in $lost $real sim-trace.jsonl; do bruit report "$run" > /dev/null; echo "$run $?"; done; ls store/*/*/report.html ./*.html; }
history() { for run in $lost $real; do bruit check -w broadcast "$run/history.edn" > /dev/null; echo "$run $?"; done; }
serve() {
  bruit serve --port 0 --store store > serve.log 2>&1 &
  local pid=$! url=''
  for _ in $(seq 600); do url=$(grep -om1 'http://127.0.0.1:[0-9]*' serve.log) && break; sleep 0.1; done
  for run in $lost $real; do
    fetch "$url/api/run/${run#store/}$(grep -om1 '?token=[A-Za-z0-9_-]*' serve.log)" | grep -oE '"(valid|seed|node-count|stable-count)": ?[a-z0-9]+' | sed "s|^|${run##*.} |"
  done
  kill -INT $pid; wait $pid
}
schedule() {
  bruit sim --node-count 5 --time-limit 15 --journal --seed 1 --schedule schedule.txt --trace t.jsonl > /dev/null; echo "exit $?"
  grep '"event":"fault"' t.jsonl | sed 's/"at":[^,]*,//'
}
shrunk() { bruit sim --challenge 3c --strategy flood --seed 0 --node-count 2 --concurrency 2 --time-limit 1 --schedule shrunk.txt > /dev/null 2>&1; echo "exit $?"; }
sweep_parts() { bruit sweep merge sweep/sweep-*.json > merged.txt; echo "exit $?"; grep -oE '8 of 8|[0-9a-f]{16}' merged.txt; }
journal_clean() { bruit journal --values journal/clean/n0.journal; { init n0 '["n0"]'; ask n0; } | bruit node --journal journal/clean | answer; }
journal_killed() { { init n1 '["n0","n1"]'; ask n1; } | bruit node --journal journal/killed | answer; }
# Lists the JSON keys and CSV columns that scripts read.
outputs() {
  {
    bruit sim --strategy rounds --node-count 3 --time-limit 2 --seed 1 --faults loss=0.2 --json sim.json --csv sim.csv
    bruit sweep --strategy tree,rounds --node-count 3 --time-limit 2 --seeds 0..3 --csv sweep.csv
    bruit challenge 3a --sim --seed 1 --store new --json challenge.json --no-report
    bruit hunt --strategy flood --seed 1 --store new --json hunt.json
    bruit test --strategy flood --node-count 3 --time-limit 4 --rate 5 --nemesis partition --nemesis-interval 1 --seed 2 --no-report --store new
    cp new/broadcast/latest/results.json .
  } >&2
  for name in sim challenge hunt results; do keys $name.json $name; done
  for name in sim sweep; do grep -v '^#' $name.csv | head -n 1 | tr -d '\r' | tr , '\n' | sed "s/^/$name.csv /"; done
}

for name in explain report history serve schedule shrunk sweep_parts journal_clean journal_killed outputs; do try $name; done
echo "$passed passed, $failed failed"
((failed == 0))
