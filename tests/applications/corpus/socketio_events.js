// Two Socket.IO servers, which would be two processes. A job is an event from one to the other.
const { createAdapter } = require("@socket.io/postgres-adapter");
const { Pool } = require("pg");
const { Server } = require("socket.io");
const { log, serve, work } = require("./http_service");

async function startServer(port) {
  const pool = new Pool({ connectionString: "postgres://postgres@db/postgres" }).on("error", log);
  await pool.query(
    "create table if not exists socket_io_attachments " +
      "(id bigserial unique, created_at timestamptz default now(), payload bytea)",
  );
  return new Server({ adapter: createAdapter(pool) }).listen(port);
}

async function main() {
  const [one, other] = [await startServer(3000), await startServer(3001)];
  other.of("/").on("job", work);
  serve((name) => {
    one.emit("news", name);
    one.serverSideEmit("job", name);
  });
}

main();
