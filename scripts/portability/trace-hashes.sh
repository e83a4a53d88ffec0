#!/usr/bin/env bash
# trace-hashes.sh COMMAND...: prints the trace hashes of ten seeds. COMMAND starts bruit, perhaps through an emulator.
set -euo pipefail

# Exponential latencies and faults bring floating-point arithmetic into the trace. A failed run has a hash too.
csv=$("$@" sim --strategy rounds --seeds 1..10 --faults chaos --latency 20 --latency-dist exponential --csv - \
  2> /dev/null) || (($? <= 2))
hashes=$(awk -F , 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "trace_hash") column = i; next }
                   { print $1, $column }' <<< "$csv")
[[ $(grep -cE '^[0-9]+ [0-9a-f]{16}$' <<< "$hashes") == 10 ]] || {
  echo "bruit sim did not print ten trace hashes" >&2
  exit 1
}
echo "$hashes"
