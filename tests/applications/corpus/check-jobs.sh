#!/bin/sh
# check-jobs.sh [new-only]: a new job runs, and so has every job that was accepted.
fail() {
  echo "FAIL: $1"
  exit 1
}
new=new$(date +%s)
curl -fsS -m 5 -X POST "http://app/$new" || fail 'no new job is accepted'
sleep 3
finished=$(curl -fsS -m 5 http://app/) || exit 1
echo "$finished" | grep -qx "$new" || fail 'a new job does not run'
[ "${1:-}" != new-only ] || exit 0
while read -r job; do
  echo "$finished" | grep -qx "$job" || fail "the accepted job $job never ran"
done < "$BRUIT_DIR/accepted"
