// Counts its requests in Redis.
const http = require("node:http");
const net = require("node:net");

const { hostname, port } = new URL(process.env.REDIS_URL);
http.createServer((request, response) => {
  const redis = net.connect(port, hostname, () => redis.write("incr visits\r\n"));
  redis.on("data", (reply) => response.end(reply.toString().slice(1), () => redis.end()));
  redis.on("error", () => response.writeHead(503).end());
}).listen(3000, "0.0.0.0");
