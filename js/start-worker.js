// Runs the wasm modules of the Web Worker: it loads first the cluster's, then the one with the learner's machine. The
// worker's name selects the cluster: `etcd` or `kubernetes`.
import { FIRST_PARTS } from './first-files.js';
import { STAGE, stages } from './stages.js';
import { requireCode, transfer } from './transfer.js';

/**
 * The exports of crates/cluster/wasm-cluster.
 * @typedef {object} Cluster
 * @property {(message: Uint8Array) => void} receive
 * @property {(hasRest: boolean) => boolean} pump
 * @property {() => boolean} wants_checkpoint
 * @property {() => string} checkpoint
 * @property {(message: Uint8Array) => boolean} may_resume
 * @property {(message: Uint8Array, label: string) => number | undefined} fit
 * @property {(message: Uint8Array) => void} resume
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
// The parts of the machine that the first commands need, and those of the next commands
// (crates/machine/wasm-machine/src/parts.rs). Any other part is fetched when a command needs it.
const [FIRST, COMMON] = self.name === 'kubernetes' ? [FIRST_PARTS.kubernetes, ['extras']] : [FIRST_PARTS.etcd, []];
/** What the essay needs instead of `FIRST`. Its cluster is switched off, so it begins without `kubectl`. */
const FIRST_OF_ESSAY = ['interpreter', 'utilities', 'containers', 'linux'];
/** The pause before a download in the background is tried again, in milliseconds. */
const RETRY_DELAY = 30_000;
/** For how long a worker keeps the line for code that it may not fetch yet, in milliseconds. */
const IDLE_CLAIM = 60_000;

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
 * Keeps the copy for offline use off the line until a download has ended (service-worker/save.js).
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
Object.assign(globalThis, { fetch: fetchFirst, stages });

/** @param {string} name A script that the build writes. */
const script = (name) => import(new URL(`${name}.js`, import.meta.url).href);
/** @returns {Promise<typeof import('./checkpoints.js')>} */
const loadCheckpoints = () => script('checkpoints');

/** @type {WebAssembly.Memory[]} The cluster's, and then the machine's. */
const memories = [];
/**
 * Fetches the script and the module with this name at the same time.
 * @param {string} name
 */
const load = async (name) => {
  const file = `${name}_bg.wasm`;
  const [module, module_or_path] = await Promise.all([script(name), fetch(file)]);
  const exports = await module.default({ module_or_path });
  // A divided module exports its memory under two names.
  memories.push(...new Set(Object.values(exports).filter((value) => value instanceof WebAssembly.Memory)));

  stages.describe(module.plans);
  await stages.add(file, exports);
  return module;
};

// The world's calls to the machine. They return nothing until the machine is loaded (crates/cluster/wasm-cluster, `ask_machine`).
/** @type {{ answer: (question: Uint8Array) => Uint8Array } | undefined} */
let machine;
Object.assign(globalThis, { askMachine: (/** @type {Uint8Array} */ question) => machine?.answer(question) });

// The page says when the remaining code may use the network, and whether the browser may store checkpoints
// (src/link/world_link/worker.rs).
let allowPrefetch = () => {};
const mayPrefetch = new Promise((done) => (allowPrefetch = () => done(true)));
addEventListener('message', ({ data }) => data === 'prefetch' && allowPrefetch());
const mayPrefetchCommon = new Promise((done) => {
  mayPrefetch.then(done);
  addEventListener('message', ({ data }) => data === 'prefetch common' && done(true));
});
let hasCheckpoints = false;
addEventListener('message', ({ data }) => (hasCheckpoints ||= data === 'checkpoints'));

/** @type {boolean | undefined} Only a page that has offered to answer is asked. */
let hasRead;
addEventListener('message', ({ data }) => data === 'read' && (hasRead = true));

/** @type {Promise<Cluster>} */
const clusterLoaded = load(`kubarium-cluster-${self.name}`);

/** Whether the worker has been given a session to replay. */
let hasPast = false;
const machineLoaded = clusterLoaded.then(async () => {
  const loaded = await load('kubarium-machine');
  // A replay begins when the machine is there.
  if (hasPast) await fetchRest();
  machine = loaded;
  return script('kubarium-machine_parts');
});

/** @param {PromiseSettledResult<unknown>} result */
const isFulfilled = ({ status }) => status === 'fulfilled';

/**
 * Returns whether the code of a stage has arrived. If not, it is fetched when it is called.
 * @param {number} stage
 */
const fetchStage = (stage) => stages.reach(stage).then(() => true, () => false);

// Tips and captures of the disks can call any code. They wait for all of it, because a call that fetches its code would
// block the prompt, or stop the cluster if it fails. The replay of an exam needs tips, so a replay waits for one attempt.
let hasRest = false;
const fetchRest = async () => {
  const parts = await script('kubarium-machine_parts');
  const hasCaptureCode = (await parts.prefetch(['utilities'])).every(isFulfilled);
  hasRest = (await fetchStage(STAGE.rest)) && hasCaptureCode;
};
const awaitRest = async () => {
  await fetchRest();
  if (!hasRest) setTimeout(() => awaitRest().catch(failed), RETRY_DELAY);
};

let firstParts = FIRST;
const canAnswer = machineLoaded.then(async (parts) => {
  await parts.prefetch(firstParts);
  postMessage('can answer');
  return parts;
});

const commonLoaded = Promise.all([canAnswer, mayPrefetchCommon]).then(async ([parts]) => {
  await Promise.all([fetchStage(STAGE.common), parts.prefetch([...FIRST, ...COMMON])]);
  return parts;
});

// The front page waits with its traffic until pods can answer it (src/link/world_link/history.rs).
/** @type {Promise<void> | undefined} */
let serversLoaded;
const fetchServers = async () => {
  const parts = await commonLoaded;
  if ((await parts.prefetch(['containers'])).every(isFulfilled)) postMessage('servers');
};
addEventListener('message', ({ data }) => data === 'servers' && (serversLoaded = fetchServers().catch(() => {})));

/** Fetches the later stages, in the order in which visitors need them. */
const prefetch = async () => {
  await commonLoaded;
  await serversLoaded;
  postMessage('has common code');

  await mayPrefetch;
  await fetchStage(STAGE.lessons);
  await awaitRest();
};

/**
 * Waits for the code that the page announces before it starts a world (src/link/world_link/worker.rs). The world would
 * otherwise stop the worker to fetch it.
 * @param {'essay' | 'lesson' | 'replay'} kind
 */
const fetchCodeFor = async (kind) => {
  if (kind === 'essay') {
    firstParts = FIRST_OF_ESSAY;
    return fetchStage(STAGE.essay);
  }
  if (kind === 'lesson') return fetchStage(STAGE.lessons);

  hasPast = true;
  allowPrefetch();
  await fetchStage(STAGE.rest);
  if (machine && !hasRest) await fetchRest();
};

/**
 * @typedef {Uint8Array | 'essay' | 'lesson' | 'replay' | 'resume'} ForWorld
 * @type {ForWorld[]} The cluster's module reports that it has loaded before this script is ready for the answer.
 */
const earlyMessages = [];
let onMessage = (/** @type {ForWorld} */ message) => void earlyMessages.push(message);
addEventListener('message', ({ data }) => (data instanceof Uint8Array || ['essay', 'lesson', 'replay', 'resume'].includes(data)) && onMessage(data));

// Loading a part writes its data into the memory, so all of them are loaded before a checkpoint is stored or restored.
const allLoaded = async () => {
  const parts = await machineLoaded;
  await parts.fetchAll();
  await stages.reach(STAGE.rest);
  // Programs that wait for a part hear of it before the next task.
  await new Promise((done) => setTimeout(done));
};

/** @param {Cluster} cluster */
const run = (cluster) => {
  /** @type {Promise<void> | undefined} While a checkpoint or the code for a replay loads, the world and later messages wait. */
  let restoring;
  /** @type {Promise<unknown> | undefined} */
  let preparing;
  /** @type {typeof import('./checkpoints.js') | undefined} Set once a checkpoint can be stored. */
  let checkpoints;
  /** Whether the next message starts the session that the world has just played, as before a chapter. */
  let isResuming = false;

  /** @param {Uint8Array} message */
  const restore = async (message) => {
    const write = await loadCheckpoints()
      .then(({ find }) => find((label) => cluster.fit(message, label)))
      .then(async (found) => found && (await allLoaded(), found))
      .catch(() => undefined);
    if (!write) return cluster.receive(message);
    write(memories);
    cluster.resume(message);
  };

  /** @param {Promise<unknown>} loading */
  const waitFor = (loading) => {
    restoring = loading.then(() => (restoring = undefined));
    restoring.catch(failed);
  };

  /** @param {ForWorld} message */
  const handle = (message) => {
    if (restoring) return void restoring.then(() => handle(message)).catch(failed);
    if (message === 'resume') return void (isResuming = true);
    if (typeof message === 'string') return waitFor(fetchCodeFor(message));
    if (isResuming) {
      isResuming = false;
      return cluster.resume(message);
    }
    return hasCheckpoints && cluster.may_resume(message) ? waitFor(restore(message)) : cluster.receive(message);
  };

  const store = () => {
    if (!cluster.wants_checkpoint()) return;
    if (checkpoints) return void checkpoints.store(cluster.checkpoint(), memories).catch(() => {});
    // Without a network, this session has no checkpoints.
    preparing ??= Promise.all([loadCheckpoints(), prefetched.then(allLoaded)]).then(([loaded]) => (checkpoints = loaded), () => {});
  };

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let heardAt = performance.now();
  const isResting = () => performance.now() - heardAt > ATTENTION;
  let unread = 0;

  // A timer would leave a busy worker idle for 4 ms after each pump, so it sends itself a message instead.
  const { port1: waker, port2: sleeper } = new MessageChannel();
  let isAwake = false;
  const pumpSoon = () => {
    clearTimeout(timer);
    if (!isAwake) waker.postMessage(null);
    isAwake = true;
  };
  sleeper.onmessage = () => {
    isAwake = false;
    pump();
  };

  const pump = () => {
    if (hasRead !== undefined && ++unread > UNREAD) {
      if (!hasRead) return void (timer = setTimeout(pump, FRAME));
      [hasRead, unread] = [false, 1];
      postMessage('read');
    }
    const isBusy = !restoring && withinBudget(() => cluster.pump(hasRest));
    if (hasCheckpoints && !restoring) store();
    if (isBusy) pumpSoon();
    else timer = setTimeout(pump, isResting() ? RESTING : FRAME);
  };

  onMessage = (message) => {
    pumpSoon();
    heardAt = performance.now();
    handle(message);
  };
  earlyMessages.splice(0).forEach(handle);
  pumpSoon();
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

const prefetched = prefetch();
// A tab that stays idle gives up the line, because the copy for offline use of another tab may be waiting for it.
claimLine(Promise.race([prefetched, new Promise((done) => setTimeout(done, IDLE_CLAIM))]));
mayPrefetch.then(() => claimLine(prefetched));
Promise.all([clusterLoaded.then(run), prefetched]).catch(failed);
