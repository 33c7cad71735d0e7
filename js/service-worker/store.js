// The offline copy in the browser's cache storage. The key of a file depends on its content, so builds share the files
// that they have in common, and none overwrites those of another.

export const ROOT = new URL('./', location.href).href;
export const FRONT_PAGE = './';

/** Other sites can have caches on the same origin. */
const CACHE_PREFIX = `kubarium ${ROOT} `;
export const CACHE = `${CACHE_PREFIX}files`;
/** The key of the list of complete builds, and the name of the lock for changing it. */
const SAVED_BUILDS = `${ROOT}saved-builds`;

/** @param {string} address */
export const pathOf = (address) => address.slice(ROOT.length).replace(/[?#].*/, '') || FRONT_PAGE;

/** @param {string} path */
export const addressOf = (path) => new URL(`./${path}`, ROOT).href;

/**
 * Whether a file has a hash in its path, and therefore never changes.
 * @param {string} path
 */
export const isHashed = (path) => /^(site|style|start|worker)-/.test(path);

/** @param {string} path */
export const firstSegment = (path) => path.split('/')[0];

/**
 * A file that the build does not list, such as the page of a route, belongs to that build alone.
 * @param {Build} build
 * @param {string} path
 */
export const keyOf = (build, path) => {
  const digest = build.files[path];
  // The cluster's worker looks up hashed files by their addresses (start-worker.js).
  if (isHashed(path) || digest === null) return addressOf(path);
  return `${addressOf(path)}?${digest ?? build.name}`;
};

/**
 * Whether a build has all the code and styles that a page refers to.
 * @param {Build} build
 * @param {string} html
 */
export const canRun = (build, html) => {
  const available = new Set(Object.keys(build.files).map(firstSegment));
  const needed = html.match(/(?<=")[a-z-]+-[0-9a-f]{16}[^"/]*/g) ?? [];
  return needed.filter(isHashed).every((name) => available.has(name));
};

/** @param {string} key */
export const read = (key) => caches.match(key, { ignoreVary: true });

/**
 * @param {string} key
 * @param {Response} response
 */
export const write = async (key, response) => (await caches.open(CACHE)).put(key, response);

/** The oldest comes first. Up to release 0.6, each build had a cache of its own. */
export const cacheNames = async () => (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX));

/** @param {string} cacheName */
export const keysIn = async (cacheName) => (await (await caches.open(cacheName)).keys()).map(({ url }) => url);

/** @returns {Promise<Build[]>} The builds whose files are all stored, the latest first. */
export const savedBuilds = async () => (await read(SAVED_BUILDS))?.json() ?? [];

/**
 * Makes a build the one that opens without a network, in a single write.
 * @param {Build} build
 */
export const markAsSaved = (build) =>
  navigator.locks.request(SAVED_BUILDS, async () => {
    const earlier = (await savedBuilds()).filter(({ name }) => name !== build.name);
    await write(SAVED_BUILDS, Response.json([build, ...earlier]));
  });

/** @param {Build[]} builds */
const keepOnlyFilesOf = async (builds) => {
  // A hashed folder also has files that are only stored once you use them, such as the editor.
  const hashedNames = new Set(builds.flatMap(({ files }) => Object.keys(files).filter(isHashed).map(firstSegment)));
  const isNeeded = (/** @type {string} */ key) => {
    const path = pathOf(key);
    if (isHashed(path)) return hashedNames.has(firstSegment(path));
    return key === SAVED_BUILDS || builds.some((build) => keyOf(build, path) === key);
  };

  for (const name of await cacheNames()) {
    const cache = await caches.open(name);
    const requests = await cache.keys();
    const unused = requests.filter(({ url }) => !isNeeded(url));

    if (name !== CACHE && unused.length === requests.length) await caches.delete(name);
    else await Promise.all(unused.map((request) => cache.delete(request)));
  }
};

/** Keeps the latest complete build, and what has arrived of the current one. No tab of another build may be open. */
export const deleteEarlierBuilds = () =>
  navigator.locks.request(SAVED_BUILDS, async () => {
    const saved = await savedBuilds();
    const latest = saved.slice(0, 1);
    if (saved.length > 1) await write(SAVED_BUILDS, Response.json(latest));

    await keepOnlyFilesOf([currentBuild, ...latest]);
  });
