const { Queue, Worker } = require("bullmq");
const { log, serve, work } = require("./http_service");

const connection = { host: "redis" };
const queue = new Queue("q", { connection }).on("error", log);
new Worker("q", (job) => work(job.name), { connection }).on("error", log);
serve((name) => queue.add(name, {}));
