// Runs the wasm modules of the Web Worker: it loads first the cluster's, then the one with the learner's machine. The
// worker's name selects the cluster: `etcd` or `kubernetes`.
import { requireCode, transfer } from './transfer.js';

/**
 * The exports of crates/wasm-cluster, and of fetch-rest.js, which builds for development do not have.
 * @typedef {object} Cluster
 * @property {(message: Uint8Array) => void} receive
 * @property {(hasRest: boolean) => boolean} pump
 * @property {() => boolean} wants_checkpoint
 * @property {() => string} checkpoint
 * @property {(message: Uint8Array) => boolean} may_resume
 * @property {(message: Uint8Array, label: string) => number | undefined} fit
 * @property {(message: Uint8Array) => void} resume
 * @property {() => Promise<void>} [fetchRest]
 */

/** The pause between pumps in milliseconds: about one frame of the page. */
const FRAME = 16;
/**
 * The pause once the page has sent nothing for `ATTENTION` milliseconds. Each pump costs time, even in an idle world.
 * With etcd alone, it is the interval of the heartbeats.
 */
const [RESTING, ATTENTION] = [self.name === 'kubernetes' ? 200 : 100, 1_000];
/**
 * After this many pumps, the worker asks whether the page has read their messages, and it waits if the previous question
 * is still open. Otherwise, a page that draws more slowly than the world reports would fall behind without limit.
 */
const UNREAD = 8;
/** The memory of both modules together, in bytes. Beyond it, the page opens the session without its last command. */
const BUDGET = 768 << 20;
// The parts of the machine that the first commands need, and those that are fetched later, one after another
// (crates/wasm-machine/src/parts.rs). A part that is needed earlier is fetched at once.
const [FIRST, LATER] = self.name === 'kubernetes'
  ? [['interpreter', 'kubectl'], ['extras', 'utilities', 'editors', 'etcd', 'linux']]
  : [['interpreter', 'etcd'], ['utilities', 'editors', 'linux']];

/**
 * The page receives errors from a worker, but not rejected promises.
 * @param {unknown} error
 */
const failed = (error) => setTimeout(() => { throw error; });

// Without a network, Firefox can fail a worker's request without asking the service worker (Bugzilla 2067202).
const fetchOnline = fetch;
/** @type {typeof fetch} */
const fetchOrCached = (address, options) =>
  fetchOnline(address, options).catch(async (error) => {
    const cached = error instanceof TypeError && (await globalThis.caches?.match(address, { ignoreVary: true }).catch(() => undefined));
    if (!cached) throw error;
    return cached;
  });

/**
 * Keeps the copy for offline use off the line until a download has ended (service-worker.js).
 * @param {Promise<unknown>} download
 */
const claimLine = (download) => {
  const ended = download.catch(() => {});
  navigator.locks?.request('kubarium line', { mode: 'shared' }, () => ended).catch(() => {});
};

/** @type {typeof fetch} */
const fetchFirst = (address, options) => {
  const arrival = transfer(String(address), options, fetchOrCached).then(requireCode);
  claimLine(arrival);
  return arrival;
};
Object.assign(globalThis, { fetch: fetchFirst });

/** @param {string} name A script that the build writes. */
const script = (name) => import(`./${name}.js`);

/** @type {WebAssembly.Memory[]} */
const memories = [];
/**
 * Fetches the script and the module with this name at the same time.
 * @param {string} name
 */
const load = async (name) => {
  const [module, module_or_path] = await Promise.all([script(name), fetch(`${name}_bg.wasm`)]);
  const exports = Object.values(await module.default({ module_or_path }));
  memories.push(...exports.filter((value) => value instanceof WebAssembly.Memory));
  return module;
};

// The world's calls to the machine. They return nothing until the machine is loaded (crates/wasm-cluster, `ask_machine`).
/** @type {{ answer: (question: Uint8Array) => Uint8Array } | undefined} */
let machine;
Object.assign(globalThis, { askMachine: (/** @type {Uint8Array} */ question) => machine?.answer(question) });

// The page says when the remaining code may use the network, and whether the browser may store checkpoints
// (src/link/world_link/worker.rs).
const mayPrefetch = new Promise((done) => addEventListener('message', ({ data }) => data === 'prefetch' && done(true)));
let hasCheckpoints = false;
addEventListener('message', ({ data }) => (hasCheckpoints ||= data === 'checkpoints'));

/** @type {boolean | undefined} Only a page that has offered to answer is asked. */
let hasRead;
addEventListener('message', ({ data }) => data === 'read' && (hasRead = true));

/** @type {Promise<Cluster>} */
const clusterLoaded = load(`kubarium-cluster-${self.name}`);
// After a failure, the code is fetched when it is needed.
/** @type {Promise<void> | undefined} */
let comingRest;
const restLoaded = mayPrefetch.then(() => {
  comingRest = clusterLoaded.then(({ fetchRest }) => fetchRest?.()).catch(() => {});
  claimLine(comingRest);
  return comingRest;
});
// The first commands do not need the rest, so their parts do not wait for it (fetch-parts.js).
Object.assign(globalThis, { restFor: (/** @type {string} */ part) => (FIRST.includes(part) ? undefined : comingRest) });
const machineLoaded = clusterLoaded.then(async () => {
  const loaded = await load('kubarium-machine');
  // A replay begins when the machine is there, and would then stop the worker to fetch the rest.
  if (comingRest) await Promise.all([comingRest, fetchCaptureCode()]);
  machine = loaded;
  return script('kubarium-machine_parts');
});

/** @param {PromiseSettledResult<unknown>} result */
const isFulfilled = ({ status }) => status === 'fulfilled';

// A capture of the disks that failed to fetch its code would stop the cluster, so captures wait for it. Tips share their
// switch, and the replay of an exam needs tips, so a replay waits for one attempt.
let hasCaptureCode = false;
const fetchCaptureCode = async () => {
  const parts = await script('kubarium-machine_parts');
  hasCaptureCode = (await parts.prefetch(['utilities'])).every(isFulfilled);
};
const awaitCaptureCode = () => {
  fetchCaptureCode().then(() => hasCaptureCode || setTimeout(awaitCaptureCode, 30_000), failed);
};

// Tips wait for the rest, because the call that needs it would block the prompt.
let hasRest = false;
const awaitRest = () => {
  clusterLoaded.then(({ fetchRest }) => fetchRest?.()).then(() => (hasRest = true), () => setTimeout(awaitRest, 30_000));
};
restLoaded.then(awaitRest, failed);

const prefetch = async () => {
  const parts = await machineLoaded;
  await parts.prefetch(FIRST);
  postMessage('can answer');
  await restLoaded;
  awaitCaptureCode();
  if (/** @type {{ connection?: { saveData: boolean } }} */ (navigator).connection?.saveData) return;
  for (const name of LATER) await parts.prefetch([name], { priority: 'low' });
};

// The front page waits with its traffic until pods can answer it (src/link/world_link/history.rs).
addEventListener('message', async ({ data }) => {
  if (data !== 'servers') return;
  await restLoaded;
  const results = await (await machineLoaded).prefetch(['containers']);
  if (results.every(isFulfilled)) postMessage('servers');
});

// Loading a part writes its data into the memory, so all of them are loaded before a checkpoint is stored or restored.
const allLoaded = async () => {
  const parts = await machineLoaded;
  await Promise.all([restLoaded, parts.fetchAll()]);
  // Programs that wait for a part hear of it before the next task.
  await new Promise((done) => setTimeout(done));
};

/** @param {Cluster} cluster */
const run = (cluster) => {
  /** @type {Promise<void> | undefined} While a checkpoint or the code for a replay loads, the world and later messages wait. */
  let restoring;
  let hasBegun = false;
  /** @type {Promise<unknown> | undefined} */
  let preparing;
  /** @type {typeof import('./checkpoints.js') | undefined} Set once a checkpoint can be stored. */
  let checkpoints;

  /** @param {Uint8Array} message */
  const restore = async (message) => {
    const write = await import('./checkpoints.js')
      .then(({ find }) => find((label) => cluster.fit(message, label)))
      .then(async (found) => found && (await allLoaded(), found))
      .catch(() => undefined);
    if (!write) return cluster.receive(message);
    write(memories);
    cluster.resume(message);
  };

  /** @param {Uint8Array} message */
  const handle = (message) => {
    if (restoring) return void restoring.then(() => handle(message)).catch(failed);
    if (!hasCheckpoints || !cluster.may_resume(message)) return cluster.receive(message);
    restoring = restore(message).then(() => (restoring = undefined));
    restoring.catch(failed);
  };

  const store = () => {
    if (!cluster.wants_checkpoint()) return;
    if (checkpoints) return void checkpoints.store(cluster.checkpoint(), memories).catch(() => {});
    // Without a network, this session has no checkpoints.
    preparing ??= Promise.all([import('./checkpoints.js'), allLoaded()]).then(([loaded]) => (checkpoints = loaded), () => {});
  };

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let heardAt = performance.now();
  const isResting = () => performance.now() - heardAt > ATTENTION;
  let unread = 0;
  const pump = () => {
    if (hasRead !== undefined && ++unread > UNREAD) {
      if (!hasRead) return void (timer = setTimeout(pump, FRAME));
      [hasRead, unread] = [false, 1];
      postMessage('read');
    }
    const isBusy = !restoring && withinBudget(() => cluster.pump(hasRest && hasCaptureCode));
    if (hasCheckpoints && !restoring) store();
    timer = setTimeout(pump, isBusy ? 0 : isResting() ? RESTING : FRAME);
  };

  addEventListener('message', ({ data }) => {
    if (!(data instanceof Uint8Array)) return;
    if (isResting()) {
      clearTimeout(timer);
      timer = setTimeout(pump);
    }
    heardAt = performance.now();
    // The page has asked for the rest before the first world, which would otherwise stop the worker to fetch it.
    if (!hasBegun) restoring = comingRest?.then(() => machine && fetchCaptureCode()).then(() => (restoring = undefined));
    hasBegun = true;
    handle(data);
  });
  pump();
};

/** @param {() => boolean} pump */
const withinBudget = (pump) => {
  const check = () => {
    if (memories.reduce((sum, { buffer }) => sum + buffer.byteLength, 0) > BUDGET) throw new RangeError('out of memory');
  };
  try {
    return pump();
  } finally {
    // A module traps when its memory cannot grow.
    check();
  }
};

Promise.all([clusterLoaded.then(run), prefetch()]).catch(failed);
