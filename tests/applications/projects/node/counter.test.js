const assert = require("node:assert");
const http = require("node:http");
const { json } = require("node:stream/consumers");
const test = require("node:test");

const visit = () => new Promise((resolve, reject) => {
  http.get("http://localhost:3000", (response) => resolve(json(response))).on("error", reject);
});

test("each visit is counted", async () => {
  assert.equal(await visit() + 1, await visit());
});
