#!/usr/bin/env bash
# The first result of ./run meets the limits that it prints, and fails if a value is lost.
#
#   preview_test.sh PROGRAM BENCHMARKS
set -euo pipefail

readonly program=$1

# expect STATUS PATTERN [ARGUMENT...]: leaves the program's output in $output.
expect() {
  local status=0
  output=$("$program" "${@:3}" 2>&1) || status=$?
  [[ $status == "$1" && $output =~ $2 ]] && return
  printf 'preview %s: expected status %s and "%s", but got status %s and:\n%s\n' "${*:3}" "$1" "$2" "$status" "$output"
  exit 1
}

expect 0 '^Simulated preview.*rounds.*lost values: +0 of 1000'
echo "$output"
# Each measurement is above zero and below its limit.
awk -F '[:(]|limit' '/limit/ { good += $2 + 0 > 0 && $2 + 0 < $4 + 0 } END { exit good != 3 }' <<< "$output"
# And it is within 15 % of the figure of `rounds` in docs/benchmarks.md.
figures=$(awk -F '|' '/^\| 3d 25 nodes / { print $5 }' "$2")
awk -F '[:(]' -v figures="$figures" 'BEGIN { split(figures, wanted, "/") }
  /limit/ { ratio = $2 / wanted[++row]; good += ratio > 0.85 && ratio < 1.15 } END { exit good != 3 }' <<< "$output"

expect 0 'lost values: +0 of 1000.*maximum stable latency: +[0-9]{4,5} ms' 10
expect 1 'lost values: +1000 of 1000' 60
expect 254 '^Usage' soon
