// The recipe for sessions on two servers, each with an agent of its own. While one server logs a user out, the other
// serves that user's requests. Prints how many users are logged in afterwards, and how many requests had a session.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const { setTimeout: sleep } = require("node:timers/promises");
const express = require("express");

const [recipe, ...sockets] = process.argv.slice(2);
const { sessions } = require(recipe);
const USERS = 150;

async function serve(socket) {
  const app = express();
  app.use(await sessions(socket, "secret"));
  app.get("/login", (request, response) => {
    request.session.user = "ann";
    response.end();
  });
  app.get("/logout", (request, response) => request.session.destroy(() => response.end()));
  app.get("/", (request, response) => response.end(request.session.user ?? ""));
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  return (path, cookie = "") => fetch(`http://127.0.0.1:${server.address().port}${path}`, { headers: { cookie } });
}

async function main() {
  const [a, b] = await Promise.all(sockets.map(serve));
  const isLoggedIn = async (server, cookie) => (await (await server("/", cookie)).text()) === "ann";
  const cookies = [];
  let served = 0;
  for (let user = 0; user < USERS; ++user) {
    const cookie = (await a("/login")).headers.get("set-cookie").split(";")[0];
    cookies.push(cookie);
    for (const deadline = Date.now() + 60000; !(await isLoggedIn(b, cookie)); await sleep(2)) {
      assert.ok(Date.now() < deadline, "the session does not reach the other server");
    }
    const [, ...requests] = await Promise.all([a("/logout", cookie), isLoggedIn(b, cookie), isLoggedIn(b, cookie)]);
    served += requests.filter(Boolean).length;
  }
  const countLoggedIn = async () => {
    const answers = await Promise.all(cookies.flatMap((cookie) => [isLoggedIn(a, cookie), isLoggedIn(b, cookie)]));
    return answers.filter(Boolean).length;
  };
  for (let tries = 0; tries < 20 && (await countLoggedIn()) > 0; ++tries) await sleep(500);
  console.log(JSON.stringify({ loggedIn: await countLoggedIn(), served }));
  process.exit(0);
}

main();
