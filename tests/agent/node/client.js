// node-redis in RESP3: publishes on the first agent, and subscribes and resumes on the second. They share a key.
const assert = require("node:assert/strict");
const { setTimeout: sleep } = require("node:timers/promises");
const { createClient } = require("redis");

async function main() {
  const connect = (path) => createClient({ RESP: 3, socket: { path } }).connect();
  const a = await connect(process.argv[2]);
  let b = await connect(process.argv[3]);

  let receive;
  const received = new Promise((resolve) => (receive = resolve));
  await b.subscribe("bans", receive);
  await a.publish("bans", "203.0.113.7");
  assert.equal(await received, "203.0.113.7");
  const [{ id }] = await b.xRange("bans", "-", "+");
  await b.close();

  await a.xAdd("bans", "*", { ip: "203.0.113.8" });
  b = await connect(process.argv[3]);
  const [{ messages }] = await b.xRead({ key: "bans", id }, { BLOCK: 0 });
  assert.deepEqual(messages.map((entry) => entry.message.ip), ["203.0.113.8"]);

  await b.set("key", "value", { expiration: { type: "EX", value: 1000 } });
  while ((await a.get("key")) === null) await sleep(20);
  assert.deepEqual(await a.mGet(["key", "absent"]), ["value", null]);
  assert.equal(await a.del("key"), 1);
  await Promise.all([a.close(), b.close()]);
}

main();
