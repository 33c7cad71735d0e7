// The files that the first command needs. The page and its worker would find them one after the other, each a round trip
// after the last, so on a fast line the page asks for all of them at once, and they wait in the browser's cache.

/** @typedef {'etcd' | 'kubernetes'} ClusterKind */

/** The parts of the machine that the first commands need (crates/machine/wasm-machine/src/parts.rs). */
export const FIRST_MACHINE_PARTS = { etcd: ['interpreter', 'etcd'], kubernetes: ['interpreter', 'kubectl'] };

/** The parts of the site that it loads before its console answers. */
const FIRST_SITE_PARTS = {
  etcd: ['messages', 'picture', 'timeline', 'library', 'stories'],
  kubernetes: ['messages', 'picture', 'timeline', 'library'],
};

/**
 * The longest download of the site's code after which the line counts as fast, in milliseconds. On a slower line, these files
 * would delay what you can do without the cluster: the first click and the first caption.
 */
const FAST_DOWNLOAD = 600;

/**
 * Reads a file into the browser's cache. After a failure, whoever needs the file fetches it again.
 * @param {URL} address
 */
const warmCache = (address) => fetch(address, { priority: 'low' }).then((response) => response.arrayBuffer()).catch(() => {});

/**
 * @param {URL} partsScript The script that lists the parts of a module (fetch-parts.js).
 * @param {string[]} parts
 */
const warmParts = async (partsScript, parts) => {
  /** @type {{ filesOf: (parts: string[]) => URL[] }} */
  const { filesOf } = await import(partsScript.href);
  await Promise.all(filesOf(parts).map(warmCache));
};

/**
 * Asks for the files of the first command, if the site's code has come quickly.
 * @param {object} page
 * @param {ClusterKind} page.cluster
 * @param {number} page.downloadTime How long the site's code has taken to arrive, in milliseconds.
 * @param {URL} page.siteScript
 * @param {URL} page.workerScript
 */
export const askForFirstFiles = ({ cluster, downloadTime, siteScript, workerScript }) => {
  // A service worker answers from its own copy, without a round trip.
  if (downloadTime > FAST_DOWNLOAD || navigator.serviceWorker?.controller) return;

  const ofWorker = [`kubarium-cluster-${cluster}.js`, `kubarium-cluster-${cluster}_bg.wasm`, 'kubarium-machine_bg.wasm'];
  void Promise.allSettled([
    warmParts(new URL('kubarium-site_parts.js', siteScript), FIRST_SITE_PARTS[cluster]),
    warmCache(workerScript),
    ...ofWorker.map((name) => warmCache(new URL(name, workerScript))),
    warmParts(new URL('kubarium-machine_parts.js', workerScript), FIRST_MACHINE_PARTS[cluster]),
  ]);
};
