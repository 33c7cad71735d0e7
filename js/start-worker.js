// Starts the wasm modules of the Web Worker: first the cluster's, then the one with the learner's machine. The worker's
// name selects the cluster: `etcd` or `kubernetes`. The page receives errors from a worker, but not rejected promises, so
// errors while loading are thrown again outside of the promise.
const failed = (error) => setTimeout(() => { throw error; });

// The parts of the machine that the first commands need, and those that are fetched later, one after another
// (crates/wasm-machine/src/parts.rs). A part that is needed earlier is fetched at once.
const [FIRST, LATER] = self.name === 'kubernetes'
  ? [['interpreter', 'kubectl'], ['utilities', 'editors', 'etcd', 'linux']]
  : [['interpreter', 'etcd'], ['utilities', 'editors', 'linux']];

// Fetches the script and the module with this name at the same time.
const load = async (name) => {
  const [script, module_or_path] = await Promise.all([import(`./${name}.js`), fetch(`${name}_bg.wasm`)]);
  await script.default({ module_or_path });
  return script;
};

// The world's calls to the machine. They return nothing until the machine is loaded (crates/wasm-cluster, `ask_machine`).
let machine;
globalThis.askMachine = (question) => machine?.answer(question);

// The page says when the remaining code may use the network (src/world_link/worker.rs).
const mayPrefetch = new Promise((done) => addEventListener('message', ({ data }) => data === 'prefetch' && done()));

const start = async () => {
  // Builds for development have no `fetchRest` (fetch-rest.js). After a failure, the code is fetched when it is needed.
  const { fetchRest } = await load(`kubarium-cluster-${self.name}`);
  const rest = mayPrefetch.then(() => (globalThis.comingRest = fetchRest?.().catch(() => {})));
  machine = await load('kubarium-machine');
  const { prefetch } = await import('./kubarium-machine_parts.js');
  await prefetch(FIRST);
  postMessage('can answer');
  await rest;
  if (navigator.connection?.saveData) return;
  for (const name of LATER) await prefetch([name], { priority: 'low' });
};

start().catch(failed);
