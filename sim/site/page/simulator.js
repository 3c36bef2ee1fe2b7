// Runs requests in the WebAssembly of the simulator, in a worker.

// The simulator could not be loaded, or it has crashed. A page must show no older answer then.
const broken = (message) => Object.assign(new Error(message), { isBroken: true });

async function download(cache) {
  if (location.protocol === "file:") throw new Error("a browser runs it only from a file server, such as `python3 -m http.server`");
  const response = await fetch("simulator.wasm.gz", { cache });
  if (!response.ok) throw new Error(`the server answers ${response.status} for simulator.wasm.gz`);
  const bytes = new Uint8Array(await response.arrayBuffer());
  // Some servers tell the browser to unpack such a file.
  if (bytes[0] !== 0x1f) return WebAssembly.compile(bytes);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return WebAssembly.compile(await new Response(unpacked).arrayBuffer().catch(() => { throw new Error("simulator.wasm.gz is damaged"); }));
}

// All workers share one module, and so the code that the browser has optimised. After a failure, the next request tries again.
let loaded = null;
let hasFailed = false;
function load() {
  // The browser's cache may hold the damaged file.
  loaded ??= download(hasFailed ? "reload" : "default").catch((error) => {
    [loaded, hasFailed] = [null, true];
    throw broken(`The simulator could not be loaded: ${error.message}.`);
  });
  return loaded;
}

// One worker, which answers requests in their order.
class Simulator {
  constructor() {
    Object.assign(this, { worker: null, waiting: [] });
  }

  // Returns the answer as a `Response`. `onPart` gets the text of an early part of it. An error has a message for the user.
  ask(name, body, onPart) {
    const worker = (this.worker ??= this.start());
    load().then((module) => worker.postMessage({ module, name, request: JSON.stringify(body) })).catch((error) => {
      if (this.worker === worker) this.stop(error);
    });
    return new Promise((done, fail) => this.waiting.push({ done, fail, onPart }));
  }

  start() {
    // A page that was opened as a file may start no worker. `load` explains that.
    if (location.protocol === "file:") return { terminate() {} };
    const worker = new Worker("worker.js");
    worker.onerror = (event) => this.stop(broken(`The simulator could not be loaded: ${event.message ?? "worker.js did not start"}.`));
    worker.onmessageerror = () => this.stop(broken("The answer of the simulator could not be read."));
    worker.onmessage = ({ data: { kind, buffer, reason } }) => {
      const text = () => new TextDecoder().decode(buffer);
      if (kind === "answer") this.waiting.shift().done(new Response(buffer));
      else if (kind === "refusal") this.waiting.shift().fail(new Error(text()));
      else if (kind === "part") this.waiting[0].onPart?.(text());
      // After a trap, the memory of the program can be in any state.
      else this.stop(broken(`The simulator has failed, so there is no answer.\n${reason}`));
    };
    return worker;
  }

  // Ends the worker, and fails its requests with this error. The next request starts a new worker.
  stop(error) {
    if (this.worker) Object.assign(this.worker, { onmessage: null, onmessageerror: null, onerror: null }).terminate();
    this.worker = null;
    for (const { fail } of this.waiting.splice(0)) fail(error);
  }
}
