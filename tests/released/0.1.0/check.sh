#!/usr/bin/env bash
# check.sh BIN_DIR: opens what release 0.1.0 stored, and runs its command lines, with the bruit in BIN_DIR.
# The checks are called by name in the last lines.
# shellcheck disable=SC2317,SC2329
set -u
here=$(cd "$(dirname "$0")" && pwd)
bin=$(cd "${1:?usage: check.sh BIN_DIR}" && pwd) || exit 2
export PATH="$bin:$PATH"
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
cp -r "$here/." "$work" && chmod -R u+w "$work" && cd "$work" || exit 2
small=(--node-count 5 --time-limit 3 --seeds 1..2)

stored_runs() { for run in store/*/*; do bruit report "$run" && bruit explain "$run" || return 1; done; }
schedule() { bruit sim --node-count 5 --seed 1 --schedule schedule.txt; (($? <= 1)); }
sweep_parts() { bruit sweep merge sweep-0-of-2.json sweep-1-of-2.json; }
sim_flags() {
  for flag in '--topology line' --strict --log-stderr --log-net-send --log-net-recv; do
    # shellcheck disable=SC2086
    bruit sim "${small[@]}" $flag || return 1
  done
}
sweep_flags() { bruit sweep --strategy tree,rounds "${small[@]}" --topology line --y stable_1_ms --plot plot.svg; }
sim_outputs() {
  bruit sim "${small[@]}" --strategy rounds --nemesis partition --faults chaos --json sim.json --csv sim.csv
  python3 - << 'END'
import json, sys
def keys(value, path):
    if isinstance(value, dict):
        for key in value:
            yield f"{path}.{key}"
            yield from keys(value[key], f"{path}.{key}")
header = next(line for line in open("sim.csv") if not line.startswith("#")).strip().split(",")
gone = set(open("sim-columns.txt").read().split()) - set(header)
gone |= {key for key in open("sim-keys.txt").read().split() if key.startswith((".stable", ".propagation", ".msgs"))} \
    - set(keys(json.load(open("sim.json")), ""))
sys.exit(f"{len(gone)} columns and keys are gone, such as {min(gone)}" if gone else 0)
END
}

failed=0
for name in stored_runs schedule sweep_parts sim_flags sweep_flags sim_outputs; do
  if "$name" > "$name.log" 2>&1; then echo "ok      $name"; else
    echo "FAILED  $name: $(tail -n 1 "$name.log" | cut -c 1-140)"
    failed=$((failed + 1))
  fi
done
echo "$((6 - failed)) passed, $failed failed"
((failed == 0))
