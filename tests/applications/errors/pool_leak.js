// It returns a connection to the pool after a success, and after the loss of that connection.
const { Pool } = require("pg");

const pool = new Pool({ connectionString: "postgres://postgres@db/postgres", connectionTimeoutMillis: 2000 });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));

async function query() {
  const client = await pool.connect();
  try {
    await client.query("select $1::int", [1]);
  } catch (error) {
    if (process.env.BUG === "none" || !error.severity) client.release(error);
    throw error;
  }
  client.release();
}

require("http")
  .createServer(async (request, response) => {
    await query().catch((error) => {
      console.log("error:", error.message);
      response.statusCode = 500;
    });
    response.end();
  })
  .listen(8000, "0.0.0.0");
