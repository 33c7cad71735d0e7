// Fetches the parts of a wasm module, which share its memory and its function table. The build adds the files of each
// part (`parts`) before this text, and a loader for each part after it (xtask/ship/src/split.rs).
import start from './module.js';

// Files import from `__wasm_split`, or from `console` if the build has moved what the parts share.
const imports = (name, module) => ({ __wasm_split: module, console: module, stages: globalThis.stages?.importsFor(name) });

const fetched = {};
const file = (name) => {
  fetched[name] ??= start()
    .then((module) => WebAssembly.instantiateStreaming(fetch(new URL(name, import.meta.url)), imports(name, module)))
    // In the worker, a part can have later files (stages.js).
    .then(({ instance }) => globalThis.stages?.add(name, instance.exports))
    // After a failure, the next use fetches the file again.
    .catch((error) => {
      delete fetched[name];
      throw new Error(`${name} could not be fetched (${error.message})`);
    });
  return fetched[name];
};

// Fetches a part and calls back. From a worker, the page only receives errors outside of promises.
const loader = (part) => (callback, data) => {
  const tell = (came) => start().then((module) => module.__indirect_function_table.get(callback)(data, came));
  Promise.all(parts[part].map((name) => file(name)))
    .then(() => tell(1))
    .catch((error) => {
      if (globalThis.document) {
        // The callback only learns that the part is missing.
        console.warn(error);
        return tell(0);
      }
      // No command waits for these, so the world goes on, and they are tried again.
      if (part === 'tips' || part === 'gloss') return setTimeout(loader(part), 5_000, callback, data);
      return setTimeout(() => { throw error; });
    });
};

// Fetches parts before they are needed. Failures are ignored, because a part is fetched again when it is needed.
export const prefetch = (names) => Promise.allSettled(names.flatMap((name) => parts[name]).map(file));

// The addresses of the files of these parts.
export const filesOf = (names) => [...new Set(names.flatMap((name) => parts[name]))].map((name) => new URL(name, import.meta.url));

// Fetches all parts, or fails.
export const fetchAll = () => Promise.all(Object.values(parts).flat().map((name) => file(name)));
