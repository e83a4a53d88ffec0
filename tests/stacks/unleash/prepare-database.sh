#!/bin/sh
# Creates the database, and runs the migrations of Unleash, so that no test repeats them.
set -eu
./init-postgresql.sh
./start-postgresql.sh &
until psql -h "$BRUIT_ADDRESS" -U postgres -c ''; do sleep 1; done
node --input-type=module -e '
  import { migrateDb } from "./node_modules/unleash-server/dist/migrator.js";
  const db = { driver: "postgres", host: process.env.BRUIT_ADDRESS, user: "postgres", database: "postgres" };
  await migrateDb({ db });'
kill -INT $!
wait
