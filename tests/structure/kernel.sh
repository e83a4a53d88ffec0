#!/usr/bin/env bash
# Fails if the kernel of `rounds` includes anything of the fast path, directly or not.
#
#   kernel.sh SOURCE_DIRECTORY COMPILER
set -euo pipefail

readonly source=$1 compiler=$2
readonly core=$source/bruit/core

headers=$("$compiler" -std=c++23 -I"$source" -MM "$core"/anti_entropy/*.cpp)
if grep -oE '[^ ]*/strategies/[^ ]*' <<< "$headers"; then
  echo "The kernel includes the headers above. It must work without the fast path." >&2
  exit 1
fi
