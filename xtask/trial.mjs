// Runs a cluster's module and the machine without a page. Usage: node trial.mjs FOLDER CLUSTER MACHINE
//
// The modules in FOLDER count their calls (xtask/ship/src/stages/counting.rs). Each line of the input is a request of
// xtask/ship/src/stages/trial.rs, and gets one line as its answer.
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';

/**
 * @typedef {{ do: 'send', message: string } | { do: 'pass', milliseconds: number } | { do: 'machine', isHere: boolean }
 *   | { do: 'count' }} Request
 */

/** The pause between two pumps, and the time that a part of the machine takes to arrive, in milliseconds. */
const FRAME = 16;
const DOWNLOAD_TIME = 3_000;

const [folder, clusterName, machineName] = process.argv.slice(2);

let now = 0;
let hasMachine = false;
/** @type {string[]} */
const posted = [];
/** @type {{ dueAt: number, deliver: () => void }[]} */
const downloads = [];
/** @type {Map<string, WebAssembly.Exports>} */
const loadedFiles = new Map();

// A clock that advances by the same amount with each look at it, so that each trial has the same result.
Object.defineProperty(globalThis, 'performance', { value: { now: () => (now += 5) } });

Object.assign(globalThis, {
  postMessage: (/** @type {Uint8Array} */ message) => posted.push(Buffer.from(message).toString('base64')),
  askMachine: (/** @type {Uint8Array} */ question) => (hasMachine ? machine.answer(question) : undefined),
  fetch: (/** @type {URL} */ address) => new Promise((done) => downloads.push({ dueAt: now + DOWNLOAD_TIME, deliver: () => done(address) })),
});

Object.assign(WebAssembly, {
  /** @param {Promise<URL>} download @param {WebAssembly.Imports} imports */
  async instantiateStreaming(download, imports) {
    const address = await download;
    const instance = new WebAssembly.Instance(new WebAssembly.Module(readFileSync(address)), imports);

    loadedFiles.set(basename(address.pathname), instance.exports);
    return { instance };
  },
});

/** @param {string} name */
async function load(name) {
  const file = `${name}_bg.wasm`;
  const script = await import(pathToFileURL(join(folder, `${name}.js`)).href);

  loadedFiles.set(file, await script.default({ module_or_path: readFileSync(join(folder, file)) }));
  return script;
}

const cluster = await load(clusterName);
const machine = await load(machineName);

/** Calls what js/start-worker.js calls for each message. @param {Uint8Array} message */
function send(message) {
  cluster.may_resume(message);
  cluster.receive(message);
}

/** @param {number} milliseconds */
async function pass(milliseconds) {
  for (const end = now + milliseconds; now < end; now += FRAME) {
    cluster.pump(false);
    cluster.wants_checkpoint();

    if (downloads[0]?.dueAt <= now) downloads.shift()?.deliver();
    // Lets that part load.
    await new Promise((done) => setImmediate(done));
  }
  return posted.splice(0);
}

/** @param {WebAssembly.Exports} exports */
function calledFunctions(exports) {
  const counters = Object.entries(exports).filter(([name]) => name.startsWith('calls '));
  const called = counters.filter(([, counter]) => /** @type {WebAssembly.Global} */ (counter).value);
  return called.map(([name]) => Number(name.split(' ')[1]));
}

/** @param {Request} request */
function answer(request) {
  if (request.do === 'pass') return pass(request.milliseconds);
  if (request.do === 'count') return Object.fromEntries([...loadedFiles].map(([file, exports]) => [file, calledFunctions(exports)]));

  if (request.do === 'send') send(Buffer.from(request.message, 'base64'));
  else hasMachine = request.isHere;
  return null;
}

for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(await answer(JSON.parse(line))));
