// Serves the page, and keeps notes in SQLite. PUT /notes/TEXT stores a note, and GET /notes lists them.
const fs = require("node:fs");
const http = require("node:http");
const { DatabaseSync } = require("node:sqlite");

const page = fs.readFileSync(`${__dirname}/index.html`, "utf8").replace("$BUG", process.env.BUG ?? "");
const database = new DatabaseSync(`${process.env.BRUIT_DIR ?? "."}/notes.db`);
database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; CREATE TABLE IF NOT EXISTS notes (text UNIQUE)");

http.createServer((request, response) => {
  if (request.method === "PUT") {
    database.prepare("INSERT OR IGNORE INTO notes VALUES (?)").run(decodeURIComponent(request.url.split("/")[2]));
    response.writeHead(204).end();
  } else if (request.url === "/notes") {
    response.end(JSON.stringify(database.prepare("SELECT text FROM notes").all().map((row) => row.text)));
  } else {
    response.writeHead(200, { "Content-Type": "text/html" }).end(page);
  }
}).listen(8000);
