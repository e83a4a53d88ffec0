#!/usr/bin/env bash
# copy_bruit.sh PROGRAM DIRECTORY: copies bruit for another user, who may be unable to enter this clone. The run-time
# libraries of a GCC that the set-up has installed there go with it.
set -euo pipefail
cp "$1" "$2/bruit"
{ ldd "$1" || true; } | sed -nE 's|.* => (.*/build/conda/.*) \(0x.*|\1|p' | while IFS= read -r library; do
  cp "$library" "$2"
done
