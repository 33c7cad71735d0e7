// Starts the wasm modules of the Web Worker: first the world's, then the one with the learner's machine. The worker's
// name selects the world: for etcd alone, or for Kubernetes (`-kubernetes`). The page receives errors from a worker, but
// not rejected promises, so errors while loading are thrown again outside of the promise.
const failed = (error) => setTimeout(() => { throw error; });

// Fetches the script and the module with this name at the same time.
const load = async (name) => {
  const [script, module_or_path] = await Promise.all([import(`./${name}.js`), fetch(`${name}_bg.wasm`)]);
  await script.default({ module_or_path });
  return script;
};

// The world's calls to the machine. They return nothing until the machine is loaded (crates/wasm-cluster, `ask_console`).
let machine;
globalThis.askConsole = (question) => machine?.answer(question);

// Fetches the code for the first command, then the less frequently used parts, one after another (xtask/src/split.rs).
// A part that is needed earlier is fetched immediately. Builds for development have no `fetchRest` (fetch-rest.js).
const prefetch = async () => {
  if (navigator.connection?.saveData) return;
  globalThis.fetchRest?.().catch(() => {});
  const { prefetch } = await import('./kubarium-console_parts.js');
  if (self.name) prefetch(['interpreter', 'kubectl'], ['utilities', 'editors', 'etcd', 'linux']);
  else prefetch(['interpreter', 'etcd'], ['utilities', 'editors', 'linux']);
};

load(`kubarium-worker${self.name}`)
  .then(({ fetchRest }) => {
    globalThis.fetchRest = fetchRest;
    return load('kubarium-console');
  })
  .then((script) => { machine = script; })
  .then(prefetch)
  .catch(failed);
