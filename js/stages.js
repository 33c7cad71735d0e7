// Fetches the later files of the worker's modules, into which the build has moved the code that the first commands do
// not call (xtask/ship/src/stages). A build for development has none.
import { throttledPause } from './transfer.js';

/** The stages, in the order in which visitors need them. */
export const STAGE = { first: 0, essay: 1, common: 2, lessons: 3, rest: 4 };

/** A synchronous request shows no progress, so this limits all of it, in milliseconds. It is enough for 64 kbit/s. */
const BLOCKING_TIMEOUT = 180_000;
const BLOCKING_ATTEMPTS = 3;
/**
 * Whether a blocking request can share a download that is on its way. In Firefox, a worker that starts others for that
 * sometimes hangs. There, it downloads the files itself, and a blocking request fetches its file a second time.
 */
const SHARES_DOWNLOADS = !navigator.userAgent.includes('Firefox/');

/**
 * A file that belongs to a loaded module.
 * @typedef {object} LaterFile
 * @property {number} stage
 * @property {URL} address
 * @property {ArrayBuffer | undefined} [bytes] Once it has arrived, until it is linked.
 * @property {Promise<WebAssembly.Module> | undefined} [compiled]
 *
 * @typedef {{ exports: WebAssembly.Exports, missing: LaterFile[] }} Divided
 */

/** @type {Record<string, number[]>} For each module and part: its own stage, and those of its later files. */
const plans = {};
/** @type {Map<string, Divided>} */
const divided = new Map();
/** The latest stage that anything has asked for. A module that loads later catches up with it. */
let wantedStage = STAGE.first;

/**
 * Links the next file of a module. It imports the functions of the earlier ones.
 * @param {string} name
 * @param {Divided} module
 * @param {WebAssembly.Module} code
 */
const linkNext = (name, { exports, missing }, code) => {
  const table = /** @type {WebAssembly.Table} */ (exports['stages table']);
  const functions = new Proxy({}, { get: (_, slot) => table.get(Number(slot)) });
  new WebAssembly.Instance(code, { module: exports, functions, stages: importsFor(name) });

  // Only now: after a failure, the next call has to fetch the file again.
  /** @type {WebAssembly.Global} */ (exports['stages loaded']).value = missing.shift()?.stage;
};

/**
 * A timer cannot fire during a call from wasm, and `Atomics.wait` needs headers that GitHub Pages does not send.
 * @param {number} milliseconds
 */
const pauseBlocking = (milliseconds) => {
  const end = performance.now() + milliseconds;
  while (performance.now() < end);
};

/**
 * @param {URL} address
 * @returns {ArrayBuffer}
 */
const fetchBlocking = (address, attempts = BLOCKING_ATTEMPTS) => {
  const request = new XMLHttpRequest();
  request.open('GET', SHARES_DOWNLOADS ? address : `${address}?now`, false);
  request.responseType = 'arraybuffer';
  request.timeout = BLOCKING_TIMEOUT;
  try {
    request.send();
  } catch {
    // The status is 0 then.
  }

  if (request.status === 200) return request.response;
  if (request.status === 404) throw new Error('the site has probably been updated, so reload the page');
  if (attempts === 1 && request.status === 0) throw new Error('a part of its code could not be downloaded, so check your network');
  if (attempts === 1) throw new Error(`the server answered with status ${request.status}`);

  if (request.status === 429) pauseBlocking(throttledPause(request.getResponseHeader('Retry-After')));
  return fetchBlocking(address, attempts - 1);
};

/**
 * Tells the page for how long a blocking request stops the worker (src/link/world_link/worker.rs).
 * @param {URL} address
 */
const fetchWithNotice = (address) => {
  postMessage('blocked');
  try {
    return fetchBlocking(address);
  } finally {
    postMessage('unblocked');
  }
};

/**
 * What a module calls when it needs code that has not arrived. The call returns when the code is there, so no time
 * passes in the world.
 * @param {string} name
 */
const importsFor = (name) => ({
  fetch(/** @type {number} */ stage) {
    const module = divided.get(name);
    if (!module) throw new Error(`${name} needs later code before it has started`);

    for (const file of module.missing.filter((file) => file.stage <= stage)) {
      linkNext(name, module, new WebAssembly.Module(file.bytes ?? fetchWithNotice(file.address)));
    }
  },
});

/**
 * Browsers delay a request until an earlier one for the same address has ended, and then answer it from their cache. A
 * download of this worker could not end during a blocking request, so another worker does it.
 * @param {URL} address
 * @returns {Promise<ArrayBuffer>}
 */
const downloadInWorker = (address) => new Promise((resolve, reject) => {
  const downloader = new Worker(new URL('download.js', import.meta.url));
  downloader.addEventListener('message', ({ data }) => (data ? resolve(data) : reject(new Error(`${address} could not be fetched`))));
  downloader.addEventListener('error', (event) => {
    event.preventDefault();
    reject(new Error(event.message));
  });
  downloader.postMessage(address.href);
});

/** @param {URL} address */
const download = async (address) => (SHARES_DOWNLOADS ? downloadInWorker(address) : (await fetch(address)).arrayBuffer());

/**
 * Fetches and compiles a file once. After a failure, the next call begins again.
 * @param {LaterFile} file
 */
const compileLater = (file) => {
  const compile = async () => WebAssembly.compile((file.bytes ??= await download(file.address)));

  file.compiled ??= compile().catch((error) => {
    file.bytes = undefined;
    file.compiled = undefined;
    throw error;
  });
  return file.compiled;
};

/**
 * Fetches and links the files of a module up to a stage, one after the other.
 * @param {string} name
 * @param {Divided} module
 * @param {number} stage
 * @returns {Promise<void>}
 */
const catchUp = async (name, module, stage) => {
  const [next] = module.missing;
  if (!next || next.stage > stage) return;

  const code = await compileLater(next);
  // A blocking request may have been quicker.
  if (module.missing[0] === next) linkNext(name, module, code);
  return catchUp(name, module, stage);
};

/**
 * Loads the code of all loaded modules up to a stage, without blocking. Fails if a file does not arrive.
 * @param {number} stage
 */
const reach = async (stage) => {
  wantedStage = Math.max(wantedStage, stage);
  await Promise.all([...divided].map(([name, module]) => catchUp(name, module, stage)));
};

/**
 * Not every browser passes a blocking request to the service worker, so its copy for offline use is read in advance.
 * @param {LaterFile} file
 */
const readStoredCopy = async (file) => {
  const stored = await globalThis.caches?.match(file.address.href, { ignoreVary: true });
  file.bytes ??= await stored?.arrayBuffer();
};

/**
 * Takes a module or part that has just been instantiated, and waits for the code that it probably needs: here, the
 * worker stays responsive. A file that does not arrive is fetched again when it is called.
 * @param {string} name
 * @param {WebAssembly.Exports} exports
 */
const add = async (name, exports) => {
  const [ownStage = STAGE.first, ...laterStages] = plans[name] ?? [];
  const stem = name.replace(/(_bg)?\.wasm$/, '');
  const missing = laterStages.map((stage) => ({ stage, address: new URL(`${stem}_${Object.keys(STAGE)[stage]}.wasm`, import.meta.url) }));

  const module = { exports, missing };
  divided.set(name, module);
  await Promise.allSettled(missing.map(readStoredCopy));
  await Promise.allSettled([reach(ownStage), catchUp(name, module, wantedStage)]);
};

/** @param {Record<string, number[]> | undefined} more The export `plans` of a module's script. */
const describe = (more) => void Object.assign(plans, more);

export const stages = { describe, add, importsFor, reach };
