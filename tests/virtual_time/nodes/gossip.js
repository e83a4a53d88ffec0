#!/usr/bin/env node
// The node of examples/broadcast.go.
let name;
const values = new Set();
const unacknowledged = new Map();

function send(dest, body) {
  console.log(JSON.stringify({ src: name, dest, body }));
}

function handle({ src, body }) {
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "init") {
    name = body.node_id;
    for (const peer of body.node_ids) if (peer !== name) unacknowledged.set(peer, new Set());
  } else if (body.type === "broadcast") {
    for (const known of [values, ...unacknowledged.values()]) known.add(body.message);
  } else if (body.type === "read") {
    reply.messages = [...values];
  } else if (body.type === "gossip") {
    for (const value of body.messages) values.add(value);
    reply.messages = body.messages;
  } else if (body.type === "gossip_ok") {
    for (const value of body.messages) unacknowledged.get(src).delete(value);
    return;
  }
  send(src, reply);
}

function retransmit() {
  for (const [peer, pending] of unacknowledged) {
    if (pending.size > 0) send(peer, { type: "gossip", messages: [...pending] });
  }
  setTimeout(retransmit, 100 + 100 * Math.random());
}

retransmit();
import("node:readline").then(({ createInterface }) => {
  createInterface({ input: process.stdin }).on("line", (line) => handle(JSON.parse(line)));
});
