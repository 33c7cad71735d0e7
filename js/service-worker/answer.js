// Answers a request from the network or the offline copy. Hashed files come from the copy first. Pages and content come
// from the network first, but a tab whose code has been replaced keeps its content.
import { FRONT_PAGE, ROOT, addressOf, canRun, isHashed, keyOf, pathOf, read, savedBuilds, write } from './store.js';

/** How long a host may take before the copy is used, in milliseconds. */
const HOST_TIMEOUT = 4000;

/**
 * A redirected response must not be shown under the original address. The notes of a served folder say `no-store`.
 * @param {Response} response
 */
const isStorable = (response) =>
  response.ok && !response.redirected && !response.headers.get('Cache-Control')?.includes('no-store');

/**
 * @param {Build[]} builds
 * @param {string} path
 */
const firstCopy = async (builds, path) => {
  for (const build of builds) {
    const copy = await read(keyOf(build, path));
    if (copy) return copy;
  }
  return undefined;
};

/**
 * Gives way to the copy if the host fails, or is slow, even halfway through a response.
 * @param {Promise<Response>} fresh
 * @param {Response | undefined} copy
 * @returns {Promise<Response>}
 */
const freshOrCopy = (fresh, copy) => {
  if (!copy) return fresh;

  const complete = fresh.then(async (response) => {
    await response.clone().arrayBuffer();
    return response.status >= 500 || response.status === 429 ? copy : response;
  });
  return Promise.race([complete.catch(() => copy), new Promise((resolve) => setTimeout(resolve, HOST_TIMEOUT, copy))]);
};

/**
 * Streams a missing file to the page, which watches its progress.
 * @param {FetchEvent} event
 * @param {string} path
 */
const answerHashed = async (event, path) => {
  const copy = await read(addressOf(path));
  if (copy) return copy;

  const response = await fetch(event.request);
  if (isStorable(response)) event.waitUntil(write(addressOf(path), response.clone()).catch(() => {}));
  return response;
};

/**
 * Keeps the page of a route, which shows its text sooner than the front page can.
 * @param {string} path
 * @param {Response} page
 */
const keepVisited = async (path, page) => {
  if (canRun(currentBuild, await page.clone().text())) await write(keyOf(currentBuild, path), page);
};

/**
 * Only a complete build opens without a network.
 * @param {FetchEvent} event
 * @param {string} path
 */
const answerPage = async (event, path) => {
  const latest = (await savedBuilds()).slice(0, 1);
  // The site's router can show the requested page from the front page.
  const copy = (await firstCopy(latest, path)) ?? (await firstCopy(latest, FRONT_PAGE));

  // The browser's own cache may hold a page whose code is gone.
  const fresh = fetch(event.request, { cache: 'no-cache' }).then((page) => {
    if (isStorable(page) && !(path in currentBuild.files)) event.waitUntil(keepVisited(path, page.clone()).catch(() => {}));
    return page;
  });
  return freshOrCopy(fresh, copy);
};

/**
 * Whether the host's front page now has other code than this script.
 * @param {string} siteScript
 */
const isReplaced = async (siteScript) => {
  const page = await fetch(ROOT, { cache: 'no-cache' });
  return page.ok && !(await page.text()).includes(siteScript);
};

/**
 * @param {Request} request
 * @param {string} path
 * @param {string} siteScript The code that will read the content.
 */
const answerContent = async (request, path, siteScript) => {
  const builds = [...(await savedBuilds()), currentBuild];
  const ownCopy = await firstCopy(builds.filter(({ files }) => siteScript in files), path);

  // The tab may be unable to read the content of another build, so that is the last resort.
  if (!ownCopy) return fetch(request).catch(async () => (await firstCopy(builds, path)) ?? Response.error());

  const fresh = Promise.all([fetch(request), isReplaced(siteScript)]);
  return freshOrCopy(fresh.then(([response, isOutdatedTab]) => (isOutdatedTab ? ownCopy : response)), ownCopy);
};

/** @param {FetchEvent} event */
export const answer = async (event) => {
  const { request } = event;
  const path = pathOf(request.url);
  if (isHashed(path)) return answerHashed(event, path);
  if (request.mode === 'navigate') return answerPage(event, path);

  // page-downloads.js sets this header.
  const siteScript = request.headers.get('Kubarium-Site');
  if (siteScript) return answerContent(request, path, siteScript);

  const copy = await firstCopy(await savedBuilds(), path);
  return freshOrCopy(fetch(request), copy);
};
