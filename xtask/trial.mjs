// Runs a new world without a page, and prints which functions of its module it calls. Usage: node trial.mjs MODULE MACHINE ANSWER STARTS MESSAGE…
//
// MODULE and MACHINE are paths without extensions. MODULE.wasm counts its calls (xtask/src/trial.rs). The messages are
// those of the page, in hexadecimal: each of STARTS, between commas, starts a world, and the others follow when it is
// ready. ANSWER is a text that the world has to print.
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

const [module, machines, answer, starts, ...others] = process.argv.slice(2);
/** How long the world runs at a time, in milliseconds of its clock. */
const WHILE = 10_000;
/** How long it runs after each message, in milliseconds of its clock. */
const COMMAND = 1_000;
/** How long a world may take to become ready, in milliseconds of its clock. */
const LIMIT = 600_000;
/** The first byte of the message that says that the world is ready. */
const READY = 2;

// A clock that advances by the same amount with each look at it, so that each trial has the same result.
let now = 0;
Object.defineProperty(globalThis, "performance", { value: { now: () => (now += 5) } });
const pass = async (time) => {
  for (const end = now + time; now < end; now += 16) {
    cluster.pump();
    cluster.wants_checkpoint();
    // Lets the parts of the machine load.
    await new Promise(setImmediate);
  }
};

let isReady = false;
let hasAnswered = false;
globalThis.postMessage = (message) => {
  isReady ||= message[0] === READY;
  hasAnswered ||= Buffer.from(message).includes(answer);
};
const say = (hex) => {
  const message = Uint8Array.from(Buffer.from(hex, "hex"));
  cluster.may_resume(message);
  cluster.receive(message);
};
let machine;
let isHere = false;
globalThis.askMachine = (question) => (isHere ? machine.answer(question) : undefined);
// The machine's parts arrive at a fixed moment, so that each trial takes the same course.
let deliverParts;
const parts = new Promise((done) => (deliverParts = done));
globalThis.fetch = (url) => parts.then(() => readFileSync(url));
WebAssembly.instantiateStreaming = async (bytes, imports) => new WebAssembly.Instance(new WebAssembly.Module(await bytes), imports);
const load = async (path, wasm) => {
  const script = await import(pathToFileURL(`${path}.js`));
  return [script, await script.default({ module_or_path: readFileSync(wasm) })];
};

const [cluster, counts] = await load(module, `${module}.wasm`);
[machine] = await load(machines, `${machines}_bg.wasm`);
// When the machine arrives depends on the visitor's line, and each order calls other code.
const ARRIVALS = ["after the commands", "before the commands", "while the world is prepared"];
for (const [at, start] of starts.split(",").entries()) {
  const arrival = ARRIVALS[at % ARRIVALS.length];
  [isHere, isReady, hasAnswered] = [false, false, false];
  say(start);
  await pass(200);
  isHere = arrival === "while the world is prepared";
  for (const end = now + LIMIT; !isReady; await pass(100)) {
    if (now > end) throw new Error("the world does not become ready; does READY still match the message of the worker?");
  }
  if (arrival === "before the commands") await pass(WHILE);
  isHere = arrival !== "after the commands";
  for (const message of others) {
    say(message);
    await pass(COMMAND);
  }
  isHere = true;
  await pass(WHILE);
  deliverParts();
  await pass(WHILE);
  if (!hasAnswered) throw new Error(`the world does not print "${answer}"`);
}
const called = Object.entries(counts).filter(([name, count]) => name.startsWith("calls ") && count.value);
process.stdout.write(called.map(([name]) => name.slice(6)).join(" "));
process.exit(0);
