// A worker with the simulator. `src/simulator/main.rs` describes how the two talk.
/* global startSimulator */
"use strict";

let started;
// The program's own words about a panic.
let complaints = [];

async function start(module) {
  importScripts("simulator.js");
  const simulator = await new Promise((done, fail) => {
    startSimulator({
      instantiateWasm: (imports, receive) => {
        WebAssembly.instantiate(module, imports).then((instance) => receive(instance, module)).catch(fail);
      },
      print: (kind) => {
        const { buffer } = simulator.FS.readFile("reply");
        postMessage({ kind, buffer }, [buffer]);
      },
      printErr: (line) => complaints.push(line),
    }).then(done, fail);
  });
  return simulator;
}

onmessage = async ({ data: { module, name, request } }) => {
  try {
    const simulator = await (started ??= start(module));
    complaints = [];
    simulator.FS.writeFile("name", name);
    simulator.FS.writeFile("request", request);
    const code = simulator._main(0, 0);
    if (code !== 0) throw new Error(`exit code ${code}`);
  } catch (error) {
    postMessage({ kind: "trap", reason: [String(error), ...complaints].join("\n").trim() });
  }
};
