#!/usr/bin/env node
// atomic_file_set.js DIRECTORY: a set in one JSON file, for the workload g-set. It needs write-file-atomic from npm.
const fs = require("fs");
const readline = require("readline");
const writeFileAtomic = require("write-file-atomic");

const OUTCOME_UNKNOWN = 13; // Maelstrom's code for an operation that may or may not have had an effect
const file = `${process.argv[2]}/set.json`;
let values = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, "utf8")) : {};

/** @param {number} element */
function add(element) {
  // Values of up to 3 kB make the file span several blocks.
  const next = { ...values, [element]: `${element},`.repeat(1 + ((element * 37) % 600)) };
  writeFileAtomic.sync(file, JSON.stringify(next));
  values = next;
}

readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  try {
    if (body.type === "add") add(body.element);
    if (body.type === "read") Object.assign(reply, { value: Object.keys(values).map(Number) });
  } catch (error) {
    Object.assign(reply, { type: "error", code: OUTCOME_UNKNOWN, text: String(error) });
  }
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
