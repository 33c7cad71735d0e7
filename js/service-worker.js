// Caches the site, so that it opens without a network. The build adds its name (`build`) and the files to cache
// (`files`) before this text: what every visit needs, and all notes (xtask/src/offline.rs).
//
// With a network, pages and content are always requested, so they are never outdated. Files with a hash in their path
// never change, so they are taken from the cache first.
const scope = new URL('./', self.location).href;
const ours = `kubarium ${scope} `;
const name = ours + build;

/** @param {string} path From the root of the site. */
const isHashed = (path) => /^(site|style|start|worker)-/.test(path);

/** The number of files that are fetched together. Modules are large, and come one at a time. */
const BATCH = 12;

/** Waits until no cluster's worker is downloading, because a visitor may be waiting for that (start-worker.js). */
const idleLine = () => navigator.locks?.request('kubarium line', () => {}).catch(() => {});

const fillCache = async () => {
  const cache = await caches.open(name);
  let batch = [];

  for (const file of files) {
    // The browser's own cache may hold the page of an earlier build, whose code this build deletes.
    batch.push(new Request(new URL(file, scope), { cache: isHashed(file) ? 'default' : 'no-cache' }));
    const isLarge = file.startsWith('worker-') && file.endsWith('.wasm');
    if (batch.length < BATCH && !isLarge && file !== files.at(-1)) continue;

    await idleLine();
    await cache.addAll(batch);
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

const fetched = async (cache, event) => {
  const { request } = event;
  const response = await fetch(request);
  // A redirected response must not be shown under the original address.
  if (!response.ok || response.redirected) return response;

  // A large file streams to the page, which watches its progress. A page that stalls gives way to its cached copy.
  const stored = cache.put(request, response.clone()).catch(() => {});
  if (isHashed(request.url.slice(scope.length))) event.waitUntil(stored);
  else await stored;
  return response;
};

// How long a host may take before the cached copy is shown, in milliseconds.
const PATIENCE = 4000;

const answer = async (event) => {
  const { request } = event;
  const cache = await caches.open(name);
  const loosely = { ignoreSearch: true, ignoreVary: true };
  // After an update, the new page runs under this worker, and its files are in the cache of the next one.
  if (isHashed(request.url.slice(scope.length))) return (await caches.match(request, loosely)) ?? fetched(cache, event);
  const fresh = fetched(cache, event);
  const late = new Promise((resolve) => setTimeout(resolve, PATIENCE));
  const response = await Promise.race([fresh.catch(() => undefined), late]);
  if (response && response.status < 500) return response;
  // The site's router can show the requested page from any page.
  const page = request.mode === 'navigate' ? await cache.match(scope) : undefined;
  return (await cache.match(request, loosely)) ?? page ?? fresh;
};

self.addEventListener('fetch', (event) => {
  if (event.request.method === 'GET' && event.request.url.startsWith(scope)) event.respondWith(answer(event));
});
