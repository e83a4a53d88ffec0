#!/usr/bin/env bash
# hunt-finds-bug.sh BRUIT: passes if `bruit hunt` finds that a node which never retries loses values.
set -euo pipefail

store=$(mktemp -d)
trap 'rm -rf "$store"' EXIT
status=0
"$1" hunt --workload broadcast --bin "$(dirname "$0")/../../tests/wrong_nodes/no-retry" --seed 1 --for 3min \
  --shrink-for 20s --store "$store" || status=$?
if ((status != 1)); then
  echo "bruit hunt exited with status $status, but a finding has status 1" >&2
  exit 1
fi
