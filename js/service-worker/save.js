// Completes the offline copy of the current build. Each file is stored as it arrives, so saving can stop at any moment.
import { transferQuietly } from '../transfer.js';
import { FRONT_PAGE, addressOf, cacheNames, canRun, isHashed, keyOf, keysIn, markAsSaved, pathOf, read, write } from './store.js';

/** The number of files that are fetched together. The worker's modules are large, and come one at a time. */
const BATCH = 12;
/** The types of files that some hosts minify or add to. */
const REWRITABLE = /html|css|javascript|svg/;

/** Waits until no cluster's worker is downloading, because a visitor may be waiting for that (start-worker.js). */
const idleLine = () => navigator.locks.request('kubarium line', () => {});

/**
 * @param {Response} response
 * @param {string} path
 */
const hasDigestOf = async (response, path) => {
  const hash = await crypto.subtle.digest('SHA-256', await response.clone().arrayBuffer());
  return new DataView(hash).getBigUint64(0).toString(16).padStart(16, '0') === currentBuild.files[path];
};

/** @param {string} path */
const withoutHash = (path) => path.replace(/-[0-9a-f]{16}/, '');

/**
 * Finds a file under the key of another build. One changed module renames the folder of all the others.
 * @param {string} path
 * @param {string[]} storedKeys
 */
const findStored = async (path, storedKeys) => {
  const name = withoutHash(path);
  for (const key of storedKeys.filter((key) => withoutHash(pathOf(key)) === name)) {
    const response = await read(key);
    if (response && (await hasDigestOf(response, path))) return response;
  }
  return undefined;
};

/**
 * Whether a file with an unexpected digest was changed by the host, and not by another deployment.
 * @param {Response} response
 * @param {string} path
 */
const isRewritten = async (response, path) => {
  if (!REWRITABLE.test(response.headers.get('Content-Type') ?? '')) return false;
  if (path === FRONT_PAGE && !canRun(currentBuild, await response.clone().text())) return false;

  const deployedScript = await transferQuietly(location.href, { cache: 'no-cache' });
  return (await deployedScript.text()).includes(currentBuild.name);
};

/** @param {string} path */
const download = async (path) => {
  // The browser's own cache may hold the content of an earlier build.
  const response = await transferQuietly(addressOf(path), { cache: isHashed(path) ? 'default' : 'no-cache' });
  if (!response.ok) throw new Error(`the server answered ${path} with status ${response.status}`);

  if ((await hasDigestOf(response, path)) || (await isRewritten(response, path))) return response;
  throw new Error(`${path} belongs to another build`);
};

/**
 * @param {string} path
 * @param {string[]} storedKeys
 */
const saveFile = async (path, storedKeys) => {
  const key = keyOf(currentBuild, path);
  // A tab may have fetched it in the meantime.
  if (await read(key)) return;

  const response = (await findStored(path, storedKeys)) ?? (await download(path));
  // A response remembers its address, and a script would import from the folder that it came from.
  await write(key, new Response(await response.arrayBuffer(), { headers: response.headers }));
};

/** @param {string[]} paths */
function* inBatches(paths) {
  let batch = [];
  for (const path of paths) {
    batch.push(path);
    const isLarge = path.startsWith('worker-') && path.endsWith('.wasm');
    if (batch.length < BATCH && !isLarge && path !== paths.at(-1)) continue;

    yield batch;
    batch = [];
  }
}

/** Fails if a file does not arrive, or the storage is full. */
export const saveCurrentBuild = async () => {
  const storedKeys = (await Promise.all((await cacheNames()).map(keysIn))).flat();
  const missing = Object.keys(currentBuild.files).filter((path) => !storedKeys.includes(keyOf(currentBuild, path)));

  for (const batch of inBatches(missing)) {
    await idleLine();
    await Promise.all(batch.map((path) => saveFile(path, storedKeys)));
  }
  await markAsSaved(currentBuild);
};
