#!/bin/sh
# Creates the database, and runs the migrations of Unleash, so that no test repeats them.
set -eu
./init-postgresql.sh
BRUIT_ADDRESS=127.0.0.1 ./start-postgresql.sh &  # In a native run, the health check must not reach this server.
until psql -h 127.0.0.1 -U postgres -c ''; do sleep 1; done
node --input-type=module -e '
  import { migrateDb } from "./node_modules/unleash-server/dist/migrator.js";
  const db = { driver: "postgres", host: "127.0.0.1", user: "postgres", database: "postgres" };
  await migrateDb({ db });'
kill -INT $!
wait
