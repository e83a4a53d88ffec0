#!/bin/sh
# Sends three jobs, and records those that were accepted.
touch "$BRUIT_DIR/accepted"
for job in a b c; do
  curl -fsS -m 5 -X POST "http://app/$job" && echo "$job" >> "$BRUIT_DIR/accepted"
  sleep 0.5
done
