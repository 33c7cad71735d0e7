// Stores copies of the worker's memories in IndexedDB, so that a long session opens without its whole replay
// (crates/cluster/driver/src/replay/checkpoint.rs). They are a cache: each belongs to one build, and any failure only costs time.

/**
 * A memory without its empty pages.
 * @typedef {{ pages: number[], count: number, data: Blob | ArrayBuffer }} Image
 */
/**
 * When it was stored, by which build, and its label.
 * @typedef {[number, string, string]} Key
 */

const PAGE = 64 << 10;
/** How many are kept. Going back needs the ones before the latest. */
const KEPT = 4;
/** Also named in src/link/store/database.rs, which deletes it when the storage is full. */
const NAME = 'kubarium-checkpoints';
/** How long the database may take, in milliseconds. In Safari, the frozen worker of an earlier page can block it for good. */
const READ_TIMEOUT = 15_000;
/** The worker's folder has a hash of its files in its name. */
const BUILD = `${import.meta.url} ${self.name}`;

/**
 * @template T
 * @param {IDBRequest<T>} request
 * @returns {Promise<T>}
 */
const result = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

/**
 * A transaction can still abort after its last request has succeeded.
 * @param {IDBTransaction} transaction
 */
const committed = (transaction) =>
  new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
  });

/**
 * @template T
 * @param {IDBTransactionMode} mode
 * @param {(store: IDBObjectStore) => Promise<T>} work
 */
const withStore = async (mode, work) => {
  const opening = indexedDB.open(NAME, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore('memories');
  const database = await result(opening);
  try {
    return await work(database.transaction('memories', mode).objectStore('memories'));
  } finally {
    database.close();
  }
};

/**
 * The keys, oldest first.
 * @param {IDBObjectStore} store
 */
const keysOf = async (store) => /** @type {Key[]} */ (await result(store.getAllKeys()));

/**
 * @param {WebAssembly.Memory} memory
 * @returns {Image & { data: Blob }}
 */
const copy = ({ buffer }) => {
  const count = buffer.byteLength / PAGE;
  const words = new Int32Array(buffer);
  const pages = [];
  for (let page = 0; page < count; page++) {
    const end = ((page + 1) * PAGE) / 4;
    let at = end - PAGE / 4;
    while (at < end && words[at] === 0) at++;
    if (at < end) pages.push(page);
  }
  return { pages, count, data: new Blob(pages.map((page) => new Uint8Array(buffer, page * PAGE, PAGE))) };
};

/**
 * Copies the memories at once, and stores them if that leaves room for the sessions.
 * @param {string} label
 * @param {WebAssembly.Memory[]} memories
 */
export const store = async (label, memories) => {
  const images = memories.map(copy);
  const size = images.reduce((sum, { data }) => sum + data.size, 0);
  // A page without HTTPS cannot ask.
  const { quota = Infinity, usage = 0 } = (await navigator.storage?.estimate()) ?? {};
  if (quota - usage < 4 * size) return;
  /** @param {Image[]} value */
  const put = (value) =>
    withStore('readwrite', async (store) => {
      for (const key of (await keysOf(store)).slice(0, 1 - KEPT)) store.delete(key);
      store.put(value, [Date.now(), BUILD, label]);
      await committed(store.transaction);
    });
  // In a private window, Safari stores no Blobs.
  await put(images).catch(async () => put(await Promise.all(images.map(async (image) => ({ ...image, data: await image.data.arrayBuffer() })))));
};

/**
 * Reads the latest checkpoint of a session. Returns the function that writes it into the memories.
 * @param {(label: string) => number | undefined} fit The world time of a checkpoint that belongs to the session.
 * @returns {Promise<((memories: WebAssembly.Memory[]) => void) | undefined>}
 */
export const find = async (fit) => {
  /** @type {Promise<Image[] | undefined>} */
  const reading = withStore('readonly', async (store) => {
    const own = (await keysOf(store)).filter(([, build]) => build === BUILD);
    const times = own.map(([, , label]) => fit(label) ?? -1);
    const best = own[times.indexOf(Math.max(0, ...times))];
    return best && result(store.get(best));
  });
  /** @type {Promise<undefined>} */
  const deadline = new Promise((done) => setTimeout(done, READ_TIMEOUT));
  const images = await Promise.race([reading, deadline]);
  if (!images) return undefined;

  const contents = await Promise.all(images.map(async ({ data }) => (data instanceof Blob ? data.arrayBuffer() : data)));
  if (images.some(({ pages }, at) => contents[at].byteLength !== pages.length * PAGE)) return undefined;
  return (memories) => {
    for (const [at, { pages, count }] of images.entries()) {
      const memory = memories[at];
      // New pages are empty, and touching them would only take time and memory.
      new Uint8Array(memory.buffer).fill(0);
      memory.grow(Math.max(0, count - memory.buffer.byteLength / PAGE));
      const bytes = new Uint8Array(memory.buffer);
      pages.forEach((page, place) => bytes.set(new Uint8Array(contents[at], place * PAGE, PAGE), page * PAGE));
    }
  };
};
