// many_channels.js LIBRARY SOCKET COUNT: subscribes to the channels user-0 and so on, and leaves it to the library to
// subscribe again. It prints a message when each channel has had it once, and exits after the message "after".
const [library, path, count] = process.argv.slice(2);
const channels = Array.from({ length: Number(count) }, (_, number) => `user-${number}`);
const received = new Map();

function receive(channel, message) {
  if (!received.has(message)) received.set(message, new Set());
  const had = received.get(message);
  if (had.has(channel)) console.log(`${channel} has got "${message}" twice`);
  if (had.add(channel).size < channels.length) return;
  process.stdout.write(`${message}\n`, () => message === "after" && process.exit());
}

// Returns a function that subscribes to one channel.
async function connect() {
  const ignoreDisconnection = () => {};
  if (library === "ioredis") {
    const Redis = require("ioredis");
    const client = new Redis({ path }).on("error", ignoreDisconnection).on("message", receive);
    return (channel) => client.subscribe(channel);
  }
  const client = await require("redis").createClient({ socket: { path } }).on("error", ignoreDisconnection).connect();
  return (channel) => client.subscribe(channel, (message) => receive(channel, message));
}

async function main() {
  await Promise.all(channels.map(await connect()));
  console.log("subscribed");
}

main();
