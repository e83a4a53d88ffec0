#!/usr/bin/env bash
# power-cut.sh FILE_SYSTEM BEFORE AFTER: runs the command BEFORE in a new file system on a loop device, and AFTER in a
# copy of that device, which lacks all that was still in the page cache. Run it as root, under `unshare --mount`.
set -euo pipefail

work=$(mktemp -d)
trap 'cd /; umount --quiet "$work/before" "$work/after" || true; rm -rf --one-file-system "$work"' EXIT
mkdir "$work/before" "$work/after"
truncate --size 320M "$work/device"  # XFS needs at least 300 MB.
case $1 in
  ext4) mkfs.ext4 -q -b 4096 -m 0 -E lazy_itable_init=1,lazy_journal_init=1 "$work/device" ;;
  *) "mkfs.$1" -q "$work/device" > /dev/null ;;
esac
mount -o loop "$work/device" "$work/before"
(cd "$work/before" && bash -ec "$2")
cp --sparse=always "$work/device" "$work/copy"
umount "$work/before"
mount -o loop "$work/copy" "$work/after"
cd "$work/after"
bash -ec "$3"
