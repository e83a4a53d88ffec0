const Queue = require("bee-queue");
const { log, serve, work } = require("./http_service");

const queue = new Queue("q", { redis: { host: "redis" } }).on("error", log);
queue.process((job) => work(job.data.name));
queue.checkStalledJobs(5000, (error) => error && log(error));
serve((name) => queue.createJob({ name }).save());
