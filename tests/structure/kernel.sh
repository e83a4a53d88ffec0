#!/usr/bin/env bash
# Fails if the kernel of `rounds` includes anything of the fast path, directly or not, or if the protocol has grown
# beyond what a reader can verify.
#
#   kernel.sh SOURCE_DIRECTORY COMPILER
set -euo pipefail

readonly kernel_lines_max=600 protocol_lines_max=2500
readonly source=$1 compiler=$2
readonly kernel=$source/bruit/core/anti_entropy fast_path=$source/bruit/core/strategies/rounds

headers=$("$compiler" -std=c++20 -I"$source" -MM "$kernel"/*.cpp)
if grep -oE '[^ ]*/strategies/[^ ]*' <<< "$headers"; then
  echo "The kernel includes the headers above. It must work without the fast path." >&2
  exit 1
fi

kernel_lines=$(($(cat "$kernel"/* | wc -l)))
protocol_lines=$(($(cat "$kernel"/* "$fast_path"/* | wc -l)))
echo "kernel: $kernel_lines of $kernel_lines_max lines; with the fast path: $protocol_lines of $protocol_lines_max"
((kernel_lines <= kernel_lines_max && protocol_lines <= protocol_lines_max))
