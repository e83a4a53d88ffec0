const { setTimeout: sleep } = require("timers/promises");
const { isFixed, log, serve } = require("./serve");

// Without early probes, the worker would wait for two hours on a connection that a power cut has ended.
const queue = new (require("bull"))("q", { redis: { host: "redis", keepAlive: 10000 } }).on("error", log);
queue.process((job) => sleep(20, 2 * job.data.n));
serve(async (method, n) => {
  if (method === "GET") return queue.count();
  return (await queue.add({ n }, { removeOnComplete: isFixed ? 100 : true })).finished();
});
