// POST /NAME calls `submit` with the name, and GET / returns the result of `report`.
const fs = require("fs");
const http = require("http");

const finished = `${process.env.BRUIT_DIR}/finished`;
fs.appendFileSync(finished, "");

exports.log = (error) => console.log("error:", error.message || error.code);

exports.work = async (name) => {
  await new Promise((resolve) => setTimeout(resolve, 100));
  fs.appendFileSync(finished, `${name}\n`);
  console.log("did", name);
};

exports.serve = (submit, report = () => fs.readFileSync(finished)) =>
  http
    .createServer(async (request, response) => {
      try {
        if (request.method === "POST") await submit(request.url.slice(1));
        response.end(request.method === "POST" ? "ok\n" : String(await report()));
      } catch (error) {
        exports.log(error);
        response.statusCode = 500;
        response.end();
      }
    })
    .listen(80, "0.0.0.0");
