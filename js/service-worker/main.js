// The service worker, with which the site opens without a network: see "The offline copy" in docs/internals/site.md.
import { answer } from './answer.js';
import { adoptEarlierCopy } from './earlier-release.js';
import { saveCurrentBuild } from './save.js';
import { CACHE, ROOT, deleteEarlierBuilds, savedBuilds } from './store.js';

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));

/** Firefox ends an installation after a minute, so this downloads nothing. */
const install = async () => {
  // The service worker of release 0.6 damages its copy, and has to go at once. A later one serves every saved build, and
  // stays until its tabs have closed, because Chromium can lose the requests of a page that loads during the handover.
  if (!(await caches.has(CACHE))) void worker.skipWaiting();
  await adoptEarlierCopy();
};

/** The page of the first visit works without a network too. A worker that still waits is refused. */
const claimTabsIfSaved = async () => {
  if ((await savedBuilds()).length > 0) await worker.clients.claim().catch(() => {});
};

worker.addEventListener('install', (event) => event.waitUntil(install()));
worker.addEventListener('activate', (event) => event.waitUntil(claimTabsIfSaved()));

/** @returns {Promise<'saved' | 'failed'>} */
const save = async () => {
  try {
    await saveCurrentBuild();
    await claimTabsIfSaved();
    return 'saved';
  } catch (error) {
    console.warn('The site could not be saved for offline use:', error);
    return 'failed';
  }
};

/** @type {ReturnType<typeof save> | undefined} All tabs share one attempt. */
let saving;

// Tabs of earlier builds send this message too (offline.js).
worker.addEventListener('message', (event) => {
  if (event.data !== 'save') return;

  const [port] = event.ports;
  port.postMessage('saving');
  saving ??= save().finally(() => (saving = undefined));
  event.waitUntil(saving.then((outcome) => port.postMessage(outcome)));
});

/** @param {FetchEvent} navigation */
const cleanUpIfFirstTab = async ({ resultingClientId }) => {
  const tabs = await worker.clients.matchAll({ includeUncontrolled: true });
  const hasOtherTab = tabs.some(({ id, url }) => id !== resultingClientId && url.startsWith(ROOT));

  // An attempt to save, also that of the next service worker, relies on the files that it has found.
  const mayBeSaving = saving ?? worker.registration.waiting;
  if (!hasOtherTab && !mayBeSaving) await deleteEarlierBuilds();
};

worker.addEventListener('fetch', (event) => {
  const { method, mode, url } = event.request;
  if (method !== 'GET' || !url.startsWith(ROOT)) return;

  event.respondWith(answer(event));
  if (mode === 'navigate') event.waitUntil(cleanUpIfFirstTab(event));
});
