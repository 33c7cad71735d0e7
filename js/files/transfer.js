// Reads what you drop, choose or fetch, and compresses it for the session (src/views/files/scripts.rs).
import { ARCHIVE, checkKind, unpack } from './archives.js';
import { BYTES_MAX, FILES_MAX, PATIENCE, TOO_LARGE, TOO_MANY, breathe, collect, gzip } from './bytes.js';
import { CLUTTER, OWN_FILE } from './names.js';
import { findNotes } from './notes.js';
import { openScenario } from './scenario.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {File | FileSystemEntry} Source */
/** @typedef {(words: string) => void} Progress */

/** How many files are opened or read at the same time. */
const AT_ONCE = 100;

let running = new AbortController();
const begin = () => (running = new AbortController()).signal;

/** Ends the running transfer. */
export function cancel() {
  running.abort(new Error('you canceled it'));
}

/**
 * Makes the page a place to drop files. On an element with `data-address`, a file is the download of that address.
 * @param {(isOver: boolean) => void} over
 * @param {(dropped: [Source[], string | undefined]) => void} dropped
 */
export function listen(over, dropped) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let leaving;
  /** @param {DragEvent} event */
  const handle = (event) => {
    if (!event.dataTransfer?.types.includes('Files')) return;
    // Otherwise, the browser would open the file, and the editor would insert it.
    event.preventDefault();
    event.stopPropagation();
    const address = event.target instanceof Element ? (event.target.closest('[data-address]')?.getAttribute('data-address') ?? undefined) : undefined;
    over(event.type !== 'drop' && !address);
    // `dragleave` also comes between two elements, but `dragover` repeats while the pointer is over the page.
    clearTimeout(leaving);
    leaving = setTimeout(over, 600, false);
    if (event.type !== 'drop') return;
    const items = [...event.dataTransfer.items].map((item) => item.webkitGetAsEntry() ?? item.getAsFile());
    dropped([items.filter((item) => item !== null), address]);
  };
  addEventListener('dragover', handle, true);
  addEventListener('drop', handle, true);

  // js/start.js has kept what you have dropped so far.
  const page = /** @type {{ earlyDrop?: (Source | null)[] }} */ (globalThis);
  const early = page.earlyDrop?.splice(0).filter((item) => item !== null);
  if (early?.length) dropped([early, undefined]);
}

/**
 * Opens the browser's dialog.
 * @param {boolean} isFolder
 * @returns {Promise<Source[] | undefined>}
 */
export function choose(isFolder) {
  const input = Object.assign(document.createElement('input'), { type: 'file', multiple: true, webkitdirectory: isFolder, hidden: true });
  return new Promise((done) => {
    input.onchange = input.oncancel = ({ type }) => {
      done(type === 'change' ? [...(input.files ?? [])] : undefined);
      input.remove();
    };
    // Safari forgets an input that is not in the page.
    document.body.append(input);
    input.click();
  });
}

/**
 * Yields the results of a function in their order. Each call waits for another process of the browser, so several run at once.
 * @template Item, Result
 * @param {Item[]} items
 * @param {(item: Item) => Promise<Result>} work
 * @param {AbortSignal} signal
 */
async function* batched(items, work, signal) {
  for (let at = 0; at < items.length; at += AT_ONCE) {
    for (const result of await Promise.all(items.slice(at, at + AT_ONCE).map(work))) {
      await breathe(signal);
      yield result;
    }
  }
}

/** @type {(source: Source) => string} */
const pathOf = (source) => (source instanceof File ? source.webkitRelativePath || source.name : source.fullPath.slice(1));

/** @param {Source} source */
async function open(source) {
  const [path, entry] = [pathOf(source), /** @type {FileSystemFileEntry} */ (source)];
  const file = source instanceof File ? source : await /** @type {Promise<File>} */ (new Promise((done, fail) => entry.file(done, fail))).catch(unreadable(path));
  return { path, file };
}

/**
 * The files in the sources with their paths, within the limits. None has been read yet.
 * @param {Source[]} sources
 * @param {AbortSignal} signal
 * @param {Progress} progress
 */
async function gather(sources, signal, progress, bytesMax = BYTES_MAX) {
  const [listed, folders] = [/** @type {Source[]} */ ([]), /** @type {FileSystemDirectoryEntry[]} */ ([])];
  /** @param {Source[]} some */
  const list = (some) => {
    for (const source of some.filter((one) => !CLUTTER.test(pathOf(one)))) {
      if (!(source instanceof File) && source.isDirectory) folders.push(/** @type {FileSystemDirectoryEntry} */ (source));
      else if (listed.push(source) > FILES_MAX) throw new Error(TOO_MANY);
    }
    progress(`Found ${listed.length} files…`);
    signal.throwIfAborted();
  };
  list(sources);
  for (let folder = folders.pop(); folder; folder = folders.pop()) {
    // A reader returns a hundred entries at a time.
    const [reader, fails] = [folder.createReader(), unreadable(pathOf(folder))];
    const more = () => /** @type {Promise<FileSystemEntry[]>} */ (new Promise((done, fail) => reader.readEntries(done, fail))).catch(fails);
    for (let some = await more(); some.length > 0; some = await more()) list(some);
  }
  const found = [];
  let size = 0;
  for await (const one of batched(listed, open, signal)) {
    if ((size += one.file.size) > bytesMax) throw new Error(TOO_LARGE);
    progress(`Opening file ${found.push(one)} of ${listed.length}…`);
  }
  return found.sort((one, other) => (one.path < other.path ? -1 : 1));
}

/** @type {(path: string) => () => never} */
const unreadable = (path) => () => {
  throw new Error(`the browser cannot read ${path}`);
};

/** @type {(found: { path: string, file: Blob }) => Promise<Bytes>} */
const read = async ({ path, file }) => new Uint8Array(await file.arrayBuffer().catch(unreadable(path)));

/**
 * Reads the files that the site keeps as notes; undefined if these are something else.
 * @param {import('./notes.js').Listed[]} listed
 * @param {import('./notes.js').SelectNotes} select
 * @param {AbortSignal} signal
 * @param {Progress} progress
 */
async function readNotes(listed, select, signal, progress) {
  const kept = await findNotes(listed, select);
  if (!kept) return undefined;
  const notes = [];
  for await (const note of batched(kept, async (one) => ({ path: one.path, content: await one.read() }), signal)) {
    progress(`Reading file ${notes.push(note)} of ${kept.length}…`);
  }
  const keptFiles = new Set(kept);
  return { notes, leftOut: listed.filter((one) => !keptFiles.has(one)) };
}

/**
 * Reads files, folders and archives. An archive in a folder stays as it is, because charts contain such. The result is
 * undefined for a scenario that the visitor has opened instead, and only has `dropped` for notes.
 * @param {Source[]} sources
 * @param {Progress} progress
 * @param {import('./notes.js').SelectNotes} [selectNotes]
 */
export async function pack(sources, progress, selectNotes) {
  const signal = begin();
  // Notes have limits of their own, and the videos beside them are never read.
  const found = await gather(sources, signal, progress, Infinity);
  const hasArchive = found.some(({ path }) => !path.includes('/') && ARCHIVE.test(path));
  if (selectNotes && !hasArchive) {
    // A slice costs another call to the browser's main process.
    const listed = found.map(({ path, file }) => ({ path, size: file.size, read: (length = Infinity) => read({ path, file: length < file.size ? file.slice(0, length) : file }) }));
    const dropped = await readNotes(listed, selectNotes, signal, progress);
    if (dropped) return { dropped };
  }
  if (found.reduce((sum, { file }) => sum + file.size, 0) > BYTES_MAX) throw new Error(TOO_LARGE);

  const [files, parts] = [/** @type {{ path: string, size: number, isExecutable: boolean }[]} */ ([]), /** @type {Bytes[]} */ ([])];
  const paths = new Set();
  let [size, links, count] = [0, 0, 0];
  for await (const { path, content } of batched(found, async (one) => ({ path: one.path, content: await read(one) }), signal)) {
    progress(`Reading file ${(count += 1)} of ${found.length}…`);
    const isAlone = !path.includes('/');
    if (isAlone) checkKind(path, content);
    // A browser does not know the permissions of a file, so a script is recognized by its `#!`.
    const plain = { path, content, isExecutable: content[0] === 0x23 && content[1] === 0x21 };
    for (const entry of isAlone && ARCHIVE.test(path) ? await unpack(path, content, signal) : [plain]) {
      if (!entry.content) {
        links += 1;
        continue;
      }
      if (paths.has(entry.path)) throw new Error(`two files have the name ${entry.path.slice(0, 80)}`);
      paths.add(entry.path);
      parts.push(entry.content);
      if (files.push({ path: entry.path, size: entry.content.length, isExecutable: entry.isExecutable }) > FILES_MAX) throw new Error(TOO_MANY);
      if ((size += entry.content.length) > BYTES_MAX) throw new Error('it expands to more than 64 MiB');
    }
  }
  if (files.length === 0) throw new Error('it contains no files');
  if (selectNotes && hasArchive) {
    const listed = files.map((file, at) => ({ ...file, read: async (length = file.size) => parts[at].subarray(0, length) }));
    const dropped = await readNotes(listed, selectNotes, signal, progress);
    if (dropped) return { dropped };
  }
  if (await openScenario(new Map(files.map(({ path }, at) => [path, parts[at]])))) return undefined;
  const hint = files.length === 1 && OWN_FILE.test(files[0].path) ? 'To open it in Kubarium instead, choose Import in Your clusters.' : '';
  const remark = links === 0 ? hint : `${links === 1 ? '1 link is' : `${links} links are`} left out.`;
  return { files, remark, gzip: await gzip(parts, signal, (done) => progress(`Compressing… ${Math.floor((done * 100) / size)} %`)) };
}

/**
 * Reads a single file as the download of an address.
 * @param {Source[]} sources
 * @param {string} address
 */
export async function packOne(sources, address) {
  const signal = begin();
  const found = await gather(sources, signal, () => {});
  if (found.length !== 1) throw new Error('an address needs exactly one file');
  const content = await read(found[0]);
  checkKind(address.split('?')[0].split('/').at(-1) ?? '', content);
  return gzip([content], signal);
}

/** @param {Bytes} bytes */
export function packBytes(bytes) {
  return bytes.length > BYTES_MAX ? Promise.reject(new Error(TOO_LARGE)) : gzip([bytes]);
}

/**
 * Fetches a file, without cookies or a referrer. The page's policy decides which hosts are allowed, also after a redirect.
 * @param {string} url
 * @param {Progress} progress
 */
export async function packUrl(url, progress) {
  const [signal, controller, { host, pathname }] = [begin(), running, new URL(url)];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  /** @param {number} size */
  const hear = (size) => {
    clearTimeout(timer);
    timer = setTimeout(() => controller.abort(new Error(`${host} has sent nothing for ${PATIENCE / 1000} seconds`)), PATIENCE);
    progress(`Fetching ${url}… ${size >> 10} KiB`);
  };
  /** @type {(reason: string) => (error: unknown) => never} */
  const explain = (reason) => (error) => {
    signal.throwIfAborted();
    throw error instanceof TypeError ? new Error(reason) : error;
  };
  try {
    hear(0);
    const answer = fetch(url, { credentials: 'omit', referrerPolicy: 'no-referrer', signal });
    // A browser does not tell a page which of these it is.
    const { status, body } = await answer.catch(explain(`${host} cannot be reached, redirects to another host, or does not let a page read this file`));
    if (status !== 200 || !body) throw new Error(status === 404 ? `${host} has no ${pathname}` : `${host} answered with the status ${status}`);
    const content = await collect(body, BYTES_MAX, TOO_LARGE, hear).catch(explain(`the connection to ${host} broke`));
    clearTimeout(timer);
    checkKind(pathname.split('/').at(-1) ?? '', content);
    return await gzip([content], signal);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Offers a file as a download.
 * @param {string} name
 * @param {Bytes} bytes
 */
export function save(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}
