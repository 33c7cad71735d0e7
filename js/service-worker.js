// Caches the site, so that it opens without a network. The build adds its name (`build`) and the files to cache
// (`files`) before this text: what every visit needs, and all notes (xtask/src/build/offline.rs).
//
// With a network, pages and content are always requested, but a tab whose code has been replaced keeps its content.
// Files with a hash in their path never change, so they are taken from the cache first.
const scope = new URL('./', self.location).href;
const ours = `kubarium ${scope} `;
const name = ours + build;

/** @param {string} path From the root of the site. */
const isHashed = (path) => /^(site|style|start|worker)-/.test(path);

/** The number of files that are fetched together. Modules are large, and come one at a time. */
const BATCH = 12;

/** Waits until no cluster's worker is downloading, because a visitor may be waiting for that (start-worker.js). */
const idleLine = () => navigator.locks?.request('kubarium line', () => {}).catch(() => {});

/** The pause before each further attempt at a batch, in milliseconds. A host that throttles needs a while. */
const RETRY_DELAYS = [3_000, 15_000];

/**
 * @param {Cache} cache
 * @param {Request[]} batch
 */
const storeBatch = async (cache, batch) => {
  for (const delay of RETRY_DELAYS) {
    try {
      return await cache.addAll(batch);
    } catch {
      await new Promise((done) => setTimeout(done, delay));
    }
  }
  return cache.addAll(batch);
};

const fillCache = async () => {
  const cache = await caches.open(name);
  let batch = [];

  for (const file of files) {
    // The browser's own cache may hold the page of an earlier build, whose code this build deletes.
    batch.push(new Request(new URL(file, scope), { cache: isHashed(file) ? 'default' : 'no-cache' }));
    const isLarge = file.startsWith('worker-') && file.endsWith('.wasm');
    if (batch.length < BATCH && !isLarge && file !== files.at(-1)) continue;

    await idleLine();
    await storeBatch(cache, batch);
    batch = [];
  }
};

self.addEventListener('install', (event) => event.waitUntil(fillCache()));

// When this version takes over, no tab of an earlier build is open any more.
self.addEventListener('activate', (event) => {
  const old = (key) => key.startsWith(ours) && key !== name;
  const cleaned = caches.keys().then((keys) => Promise.all(keys.filter(old).map((key) => caches.delete(key))));
  // The page of the first visit works without a network too.
  event.waitUntil(cleaned.then(() => self.clients.claim()));
});

/** How long a host may take before the cached copy is used, in milliseconds. */
const HOST_TIMEOUT = 4000;
const LOOSELY = { ignoreSearch: true, ignoreVary: true };

/** Streams a file to the page, which watches its progress, and adds it to the cache. */
const fetchAndStore = async (cache, event, path) => {
  const { request } = event;
  // The browser's own cache may hold a page whose code is gone.
  const response = await (request.mode === 'navigate' ? fetch(request, { cache: 'no-cache' }) : fetch(request));

  // A redirected response must not be shown under the original address, and this build keeps its own content.
  const isOwnContent = path.startsWith('content/') && files.includes(path);
  if (response.ok && !response.redirected && !isOwnContent) event.waitUntil(cache.put(request, response.clone()).catch(() => {}));
  return response;
};

/** Whether the host's front page now has other code than this script. */
const isReplaced = async (siteScript) => {
  const page = await fetch(scope, { cache: 'no-cache' });
  return page.ok && !(await page.text()).includes(siteScript);
};

/** After an update, the new page runs under this worker, and its files are in the cache of the next one. */
const newestCopy = async (request) => {
  const cacheName = (await caches.keys()).findLast((key) => key.startsWith(ours));
  return caches.match(request, { ...LOOSELY, cacheName });
};

const answer = async (event) => {
  const { request } = event;
  const path = request.url.slice(scope.length);
  const cache = await caches.open(name);
  if (isHashed(path)) return (await caches.match(request, LOOSELY)) ?? fetchAndStore(cache, event, path);

  // A request for content names the code that will read it (page-downloads.js).
  const siteScript = request.headers.get('Kubarium-Site');
  const isOwnTab = files.includes(siteScript);

  let copy = siteScript && !isOwnTab ? await newestCopy(request) : undefined;
  copy ??= await cache.match(request, LOOSELY);
  // The site's router can show the requested page from any page.
  if (request.mode === 'navigate') copy ??= await cache.match(scope);

  const fresh = fetchAndStore(cache, event, path);
  if (!copy) return fresh;

  // A response that stalls halfway gives way to the copy too.
  const complete = fresh.then((response) => response.clone().arrayBuffer().then(() => response));
  const usable = Promise.all([complete, isOwnTab && isReplaced(siteScript)]).then(
    ([response, isOutdatedTab]) => (isOutdatedTab || response.status >= 500 || response.status === 429 ? copy : response),
    () => copy,
  );
  return Promise.race([usable, new Promise((resolve) => setTimeout(resolve, HOST_TIMEOUT, copy))]);
};

self.addEventListener('fetch', (event) => {
  if (event.request.method === 'GET' && event.request.url.startsWith(scope)) event.respondWith(answer(event));
});
