// node socket_io.js plain|sharded|streams SOCKET...
// Runs a Socket.IO server with one client for each Redis socket, and prints what they learn of each other as JSON.
const { createServer } = require("node:http");
const { once } = require("node:events");
const { setTimeout: sleep } = require("node:timers/promises");
const pubSub = require("@socket.io/redis-adapter");
const streams = require("@socket.io/redis-streams-adapter");
const { createClient } = require("redis");
const { Server } = require("socket.io");
const { io: connect } = require("socket.io-client");

const LARGE = "x".repeat(900_000);

async function createAdapter(kind, path) {
  const client = await createClient({ socket: { path }, database: 1 }).connect();
  if (kind === "streams") return streams.createAdapter(client);
  const create = kind === "sharded" ? pubSub.createShardedAdapter : pubSub.createAdapter;
  return create(client, await client.duplicate().connect());
}

async function startNode(kind, path, index) {
  const http = createServer().listen(0, "127.0.0.1");
  await once(http, "listening");
  const server = new Server(http, { adapter: await createAdapter(kind, path) });
  server.on("ask", (text, reply) => reply(`${index} got ${text.length}`));
  server.on("connection", (socket) => {
    socket.data.index = index;
    socket.join(index === 0 ? "first" : "others");
    socket.on("chat", (text) => server.emit("chat", text));
  });
  const client = connect(`http://127.0.0.1:${http.address().port}`, { transports: ["websocket"] });
  const heard = new Set();
  client.on("probe", (from) => heard.add(from));
  await once(client, "connect");
  return { server, client, heard };
}

// The adapters do not say when they have subscribed.
async function awaitSubscriptions(nodes) {
  while (nodes.some(({ heard }) => heard.size < nodes.length)) {
    nodes.forEach(({ server }, index) => server.emit("probe", index));
    await sleep(100);
  }
}

async function main() {
  const [kind, ...paths] = process.argv.slice(2);
  const nodes = await Promise.all(paths.map((path, index) => startNode(kind, path, index)));
  await awaitSubscriptions(nodes);

  const onEach = (call) => Promise.all(nodes.map(({ server }) => call(server)));
  const indexes = async (selected) => (await selected.fetchSockets()).map(({ data }) => data.index).sort();
  const ask = async (server, text) => (await server.serverSideEmitWithAck("ask", text)).sort();
  const answers = {
    sockets: await onEach(indexes),
    room: await onEach((server) => indexes(server.in("others"))),
    acknowledgements: await onEach((server) => ask(server, "hello")),
    large: await ask(nodes[0].server, LARGE),
  };
  const chats = Promise.all(nodes.map(({ client }) => once(client, "chat")));
  nodes[1].client.emit("chat", LARGE);
  answers.broadcast = (await chats).map(([text]) => text === LARGE);
  process.stdout.write(JSON.stringify(answers), () => process.exit(0));
}

main();
