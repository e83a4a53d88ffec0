import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

export async function createApp() {
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
  pool.on("error", (error) => console.error(`an idle connection was lost: ${error.message}`));
  await pool.query("create table if not exists notes (text text primary key)");
  return createServer(async (request, response) => {
    try {
      if (request.method === "POST") {
        await pool.query("insert into notes values ($1) on conflict do nothing", [await text(request)]);
      }
      const { rows } = await pool.query("select text from notes");
      response.setHeader("Content-Type", "application/json").end(JSON.stringify(rows.map((row) => row.text)));
    } catch (error) {
      response.writeHead(503).end(error.message);
    }
  });
}
