// A thread with the simulator in it. Takes {id, module, path, request}, answers {id, answer} (text of JSON as
// bytes) or {id, error}.
const decoder = new TextDecoder();
const encoder = new TextEncoder();
let started = null; // the exports of an instance, as a promise

class Refused extends Error {}

async function start(module) {
  let memory;
  const refuse = (from, size) => { throw new Refused(decoder.decode(new Uint8Array(memory.buffer, from, size))); };
  const system = new Proxy({}, { get: () => () => 8 }); // EBADF: the simulator needs no clock, file or argument
  const { exports } = await WebAssembly.instantiate(module, { bruit: { refuse }, wasi_snapshot_preview1: system });
  ({ memory } = exports);
  exports._initialize();
  return exports;
}

function run(simulator, path, request) {
  const text = encoder.encode(request);
  const place = simulator.bruit_request(text.length); // may replace the buffer of the memory
  new Uint8Array(simulator.memory.buffer, place, text.length).set(text);
  simulator[`bruit_${path}`]();
  return new Uint8Array(simulator.memory.buffer, simulator.bruit_answer(), simulator.bruit_answer_size()).slice().buffer;
}

onmessage = async ({ data: { id, module, path, request } }) => {
  try {
    const answer = run(await (started ??= start(module)), path, request);
    postMessage({ id, answer }, [answer]);
  } catch (error) {
    started = null; // what was thrown through it has left it half way
    postMessage({ id, error: error instanceof Refused ? error.message : `The simulator failed: ${error.message}` });
  }
};
