// The worker's files that the first command needs. The worker would find them one after the other, each a round trip after
// the last, so on a fast line the page asks for them in advance, and they wait in the browser's cache.

/** @typedef {'etcd' | 'kubernetes'} ClusterKind */

/** The parts of the machine that the first commands need (crates/machine/wasm-machine/src/parts.rs). */
export const FIRST_PARTS = { etcd: ['interpreter', 'etcd'], kubernetes: ['interpreter', 'kubectl'] };

/**
 * The longest download of the site's code after which the line counts as fast, in milliseconds. On a slower line, these files
 * would delay what you can do without the cluster: the first click and the first caption.
 */
export const FAST_DOWNLOAD = 600;

/**
 * Reads a file into the browser's cache. After a failure, the worker fetches the file again.
 * @param {URL} address
 */
const warmCache = (address) => fetch(address, { priority: 'low' }).then((response) => response.arrayBuffer()).catch(() => {});

/**
 * Asks for the files in two rounds. The cluster comes first, because it can start while the machine is on its way.
 * @param {ClusterKind} cluster
 * @param {URL} workerScript
 */
export const askForFirstFiles = async (cluster, workerScript) => {
  const beside = (/** @type {string} */ name) => new URL(name, workerScript);
  const clusterFiles = [`kubarium-cluster-${cluster}_bg.wasm`, `kubarium-cluster-${cluster}.js`].map(beside);

  /** @type {Promise<{ filesOf: (parts: string[]) => URL[] }>} See fetch-parts.js. */
  const parts = import(beside('kubarium-machine_parts.js').href);
  const [{ filesOf }] = await Promise.all([parts, ...[...clusterFiles, workerScript].map(warmCache)]);

  await Promise.all([beside('kubarium-machine_bg.wasm'), ...filesOf(FIRST_PARTS[cluster])].map(warmCache));
};
