// Where the playground has its simulations from: the same simulator as `bruit sim`, compiled to
// WebAssembly, in threads of its own. Takes the place of serve's file of this name.
const decoder = new TextDecoder();

// Once, for all threads. Not while it streams: for that a host must know what type the file has.
async function compile() {
  if (!globalThis.WebAssembly) throw new Error("The simulator needs WebAssembly, which this browser lacks or has disabled.");
  const file = await fetch(new URL("bruit.wasm", import.meta.url));
  if (!file.ok) throw new Error(`The simulator could not be downloaded: ${file.url}: ${file.status} ${file.statusText}`);
  return WebAssembly.compile(await file.arrayBuffer());
}
const compiled = compile();

// One thread: answers come in the order of the questions.
class Thread {
  #worker = new Worker(new URL("worker.js", import.meta.url));
  #waiting = new Map();
  #broken;
  #last = 0;

  constructor() {
    this.#worker.onmessage = ({ data: { id, answer, error } }) => {
      const { resolve, reject } = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (error === undefined) resolve(JSON.parse(decoder.decode(answer)));
      else reject(new Error(error));
    };
    this.#broken = new Promise((_, reject) => { this.#worker.onerror = () => reject(new Error("The simulator could not be started.")); });
    this.#broken.catch(() => {}); // is heard of by those who ask
  }

  async ask(path, request) {
    const id = ++this.#last;
    this.#worker.postMessage({ id, module: await compiled, path, request: JSON.stringify(request) });
    return Promise.race([this.#broken, new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }))]);
  }
}

const films = [new Thread(), new Thread()]; // of the two clusters, side by side
const curves = new Thread(); // a click does not wait for these
let turn = 0;

export const simulate = (request) => films[turn++ % films.length].ask("simulate", request);
export const frontier = (request) => curves.ask("frontier", request);

export const pages = [];
