// Keyv with its Redis store: each change is made through one socket and observed through the other.
const assert = require("node:assert/strict");
const { setTimeout: sleep } = require("node:timers/promises");
const { isDeepStrictEqual } = require("node:util");
const { Keyv } = require("keyv");
const { default: KeyvRedis } = require("@keyv/redis");

function open(path, namespace) {
  const keyv = new Keyv(new KeyvRedis({ socket: { path } }, { throwOnErrors: true }), { namespace });
  // Keyv turns most errors into events.
  keyv.on("error", (error) => {
    console.error(error);
    process.exit(1);
  });
  return keyv;
}

async function eventually(read, expected) {
  const deadline = Date.now() + 60000;
  while (Date.now() < deadline && !isDeepStrictEqual(await read(), expected)) await sleep(20);
  assert.deepEqual(await read(), expected);
}

async function entries(keyv) {
  const found = {};
  for await (const [key, value] of keyv.iterator()) found[key] = value;
  return found;
}

async function main() {
  const [a, b, other] = [open(process.argv[2], "app"), open(process.argv[3], "app"), open(process.argv[3], "other")];
  const user = { name: "Zoë", avatar: Buffer.from([0, 255]) };
  assert.equal(await a.set("user", user), true);
  await eventually(() => b.get("user"), user);
  assert.deepEqual([await b.has("user"), await b.has("nobody")], [true, false]);
  assert.deepEqual([await b.delete("user"), await b.delete("user")], [true, false]);
  await eventually(() => a.has("user"), false);

  // Keyv also checks the expiry itself, so this asks the server.
  const server = await b.store.getClient();
  await a.set("lasting", 1, 3600000);
  await eventually(() => b.get("lasting"), 1);
  const [name] = await server.keys("*lasting");
  const left = await server.pTTL(name);
  assert.ok(left > 3000000 && left <= 3600000, `${left} ms are left`);
  await b.set("lasting", 2, 200);
  await eventually(() => server.exists(name), 0);
  await eventually(() => a.get("lasting"), undefined);

  const ttls = [undefined, 3600000];
  const many = Array.from({ length: 300 }, (_, value) => ({ key: `k${value}`, value, ttl: ttls[value % 2] }));
  const keys = many.map(({ key }) => key);
  await a.setMany(many);
  await eventually(() => b.getMany([...keys, "nobody"]), [...many.map(({ value }) => value), undefined]);
  assert.deepEqual(await b.deleteMany(keys.slice(0, 100)), Array(100).fill(true));
  await eventually(() => a.hasMany(["k99", "k100"]), [false, true]);
  await other.set("kept", true);
  await eventually(() => entries(a), Object.fromEntries(many.slice(100).map(({ key, value }) => [key, value])));

  await a.clear();
  await eventually(() => entries(b), {});
  assert.deepEqual(await entries(other), { kept: true });
  await Promise.all([a, b, other].map((keyv) => keyv.disconnect()));
}

main();
