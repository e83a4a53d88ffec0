// Logs the name of each way to query, and then the number of its connection or its error.
const { Client } = require("pg");
const Redis = require("ioredis");

const db = new Client("postgres://postgres@db/postgres");
const redis = new Redis({ host: "redis" });
const pid = async (query) => (await db.query(query)).rows[0].pg_backend_pid;
const after = async (action) => (await action) && redis.client("ID");
const ways = {
  "pg-simple": () => pid("select pg_backend_pid()"),
  "pg-extended": () => pid({ text: "select pg_backend_pid(), $1::text", values: ["x".repeat(100000)] }),
  "pg-prepared": () => pid({ name: "own", text: "select pg_backend_pid(), $1::int", values: [1] }),
  "ioredis-single": () => after(redis.set("key", "x".repeat(100000))),
  "ioredis-parallel": () => after(Promise.all([redis.get("a"), redis.get("b")])),
  "ioredis-multi": () => after(redis.multi().incr("a").incr("b").exec()),
};

async function main() {
  await db.connect();
  for (;;) {
    for (const [name, way] of Object.entries(ways)) {
      console.log(name, await way().catch((error) => error.code ?? error.message.split(" ")[0]));
    }
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}
main();
