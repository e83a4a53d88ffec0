#!/usr/bin/env bash
# Is anything lost? Many seeds of each kind of fault, at the usual load and at quiet ones: a line for each.
#
#     bench/seeds.sh BIN [SEEDS [FLAG...]]     BIN: the build's bin folder. SEEDS: 10000 unless given, half an hour on two
#                                              cores. FLAGs are those of `bruit sim`, such as --journal
#
# Exit code: 0 nothing was lost and no invariant broken, 1 something was.
set -euo pipefail

bin=${1:?usage: bench/seeds.sh BIN [SEEDS [FLAG...]]}
[[ -x $bin/bruit ]] || { echo "$bin/bruit is not a program; expected a build's bin directory" >&2; exit 254; }
seeds=${2:-10000}
shift "$(($# < 2 ? $# : 2))"

code=0
for faults in '--nemesis kill --nemesis-interval 1' '--nemesis partition,kill,pause' '--faults kill' '--faults chaos' \
  '--faults churn,chaos'; do
  for rate in '' '--rate 1' '--rate 0.2'; do
    for challenge in 3b 3d 3e; do
      # shellcheck disable=SC2086  # several words each
      result=$("$bin/bruit" sim --challenge "$challenge" $faults $rate --seeds "0..$((seeds - 1))" "$@" 2> /dev/null) ||
        [[ $? == 2 ]] || code=1  # 2: some runs had too little in them to tell
      printf '%-50s %s\n' "$challenge $faults $rate" "$(grep -E 'runs passed|waited for the sweep' <<< "$result")"
    done
  done
done
exit "$code"
