// Reads tar and zip archives, and recognizes files that are not what their names say.
import { BYTES_MAX, FILES_MAX, PATIENCE, TOO_MANY, breathe, expand } from './bytes.js';
import { CLUTTER, decodeName } from './names.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/**
 * A file. Links and devices have no content.
 * @typedef {{ path: string, content?: Bytes, isExecutable: boolean }} Entry
 */

/** The endings of the archives that are unpacked. */
export const ARCHIVE = /\.(tar|tar\.gz|tgz|zip)$/i;
const BLOCK = 512;
/** Not a literal in the import, because only the build creates this file. */
const GUNZIP = './gunzip.js';
const DAMAGED = 'it is damaged or cut short';
/** The extra fields of a zip entry with its large numbers, and with its name in UTF-8 (APPNOTE.TXT, 4.5.3 and 4.6.9). */
const [ZIP64, UNICODE_PATH] = [0x0001, 0x7075];

const decoder = new TextDecoder();
/** @type {(bytes: Bytes, from: number, length: number) => string} */
const text = (bytes, from, length) => decoder.decode(bytes.subarray(from, from + length)).split('\0')[0];
/** @type {typeof text} */
const nameAt = (bytes, from, length) => {
  const field = bytes.subarray(from, from + Math.min(length, 0xffff));
  return decodeName(field.includes(0) ? field.subarray(0, field.indexOf(0)) : field);
};

/**
 * Throws if the beginning of a file contradicts its name.
 * @param {string} name
 * @param {Bytes} bytes
 */
export function checkKind(name, bytes) {
  const isManifest = /\.(ya?ml|json)$/i.test(name);
  if ((isManifest || ARCHIVE.test(name)) && /^\s*<(!doctype html|html)/i.test(text(bytes, 0, 200))) {
    throw new Error(`${name} is a web page; download the raw file instead`);
  }
  const isUtf16 = bytes[0] + bytes[1] === 0xff + 0xfe;
  /** @type {[boolean, boolean, string][]} */
  const kinds = [
    [isManifest, isUtf16 || !bytes.subarray(0, 4096).includes(0), 'text'],
    [/\.t?gz$/i.test(name), bytes[0] === 0x1f && bytes[1] === 0x8b, 'in gzip format'],
    [/\.zip$/i.test(name), text(bytes, 0, 2) === 'PK', 'a zip archive'],
  ];
  for (const [claims, is, kind] of kinds) if (claims && !is) throw new Error(`${name} is not ${kind}, although its name says so`);
}

/**
 * The files of an archive. If it only holds archives, as an export of Notion can, they are the files of those.
 * @param {string} name
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 * @returns {Promise<Entry[]>}
 */
export async function unpack(name, bytes, signal) {
  const outer = await unpackOnce(name, bytes, signal);
  const archives = outer.flatMap(({ path, content }) => (content && ARCHIVE.test(path) ? [{ path, content }] : []));
  if (archives.length < outer.length) return outer;

  const entries = /** @type {Entry[]} */ ([]);
  let size = 0;
  for (const { path, content } of archives) {
    for (const entry of await unpackOnce(path.slice(path.lastIndexOf('/') + 1), content, signal)) {
      if (entries.push(entry) > FILES_MAX) throw new Error(TOO_MANY);
      if ((size += entry.content?.length ?? 0) > BYTES_MAX) throw new Error('it expands to more than 64 MiB');
      // A view would keep the whole archive in memory, with all that is not counted.
      entry.content = entry.content?.slice();
    }
  }
  return entries;
}

/**
 * The files of an archive, in one folder: its own, or else one with its name.
 * @param {string} name
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 * @returns {Promise<Entry[]>}
 */
async function unpackOnce(name, bytes, signal) {
  try {
    // Each file of a tar archive has up to three blocks of headers, and padding.
    const tar = () => (/gz$/i.test(name) ? gunzip(bytes, BYTES_MAX + FILES_MAX * 4 * BLOCK, signal) : bytes);
    const isZip = /zip$/i.test(name);
    const found = await (isZip ? unzip(bytes, signal) : untar(await tar(), signal));
    const all = found.map((entry) => ({ ...entry, path: inside(entry.path) }));
    // `tar --append` adds the newer version of a file under the same name.
    const entries = isZip ? all : [...new Map(all.map((entry) => [entry.path, entry])).values()];
    const top = `${entries[0]?.path.split('/')[0]}/`;
    const folder = entries.every(({ path }) => path.startsWith(top)) ? '' : `${name.replace(ARCHIVE, '').replace(/^\.*$/, 'archive')}/`;
    return entries.map((entry) => ({ ...entry, path: folder + entry.path }));
  } catch (error) {
    signal.throwIfAborted();
    throw new Error(`${name} cannot be unpacked, because ${error instanceof Error && !(error instanceof TypeError) ? error.message : DAMAGED}`);
  }
}

/**
 * Expands a gzip file, and throws like {@link expand}.
 * @param {Bytes} bytes
 * @param {number} limit
 * @param {AbortSignal} signal
 */
async function gunzip(bytes, limit, signal) {
  // An import cannot be canceled, and has no time limit of its own.
  const tooLate = AbortSignal.any([signal, AbortSignal.timeout(PATIENCE)]);
  const givingUp = new Promise((_, fail) => tooLate.addEventListener('abort', () => fail(tooLate.reason)));

  /** @type {typeof import('../bundles/gunzip.js')} */
  const { gunzipStream } = await Promise.race([import(GUNZIP), givingUp]).catch((cause) => {
    throw new Error('the script that expands it could not be loaded', { cause });
  });
  return expand(bytes, gunzipStream(), limit, signal);
}

/** @param {string} path */
const isClutter = (path) => CLUTTER.test(path.replaceAll('\\', '/'));

/** @param {string} path */
function inside(path) {
  const parts = path.split(/[/\\]/).filter((part) => part !== '' && part !== '.');
  if (/^([/\\]|[a-z]:[/\\])/i.test(path) || parts.includes('..') || parts.length === 0) {
    throw new Error(`it names a path outside of its folder: ${path.slice(0, 80)}`);
  }
  return parts.join('/');
}

/**
 * Reads ustar, with the long names of GNU tar and pax.
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 */
async function untar(bytes, signal) {
  const entries = /** @type {Entry[]} */ ([]);
  let longName;
  if (text(bytes, 257, 5) !== 'ustar') throw new Error('it is not a tar archive');
  for (let at = 0; bytes[at] !== 0; await breathe(signal)) {
    const [size, start] = [parseInt(text(bytes, at + 124, 12), 8), at + BLOCK];
    if (text(bytes, at + 257, 5) !== 'ustar' || !(size >= 0 && start + size <= bytes.length)) throw new Error(DAMAGED);
    const kind = text(bytes, at + 156, 1) || '0';
    if (kind === 'L') longName = nameAt(bytes, start, size);
    else if (kind === 'x') longName = /^\d+ path=(.*)$/m.exec(text(bytes, start, size))?.[1];
    else if (kind !== 'g' && kind !== 'K') {
      // GNU tar has times in the field for the folder.
      const folder = bytes[at + 262] === 0 ? nameAt(bytes, at + 345, 155) : '';
      const path = longName ?? (folder && `${folder}/`) + nameAt(bytes, at, 100);
      const content = kind === '0' ? bytes.subarray(start, start + size) : undefined;
      if (kind !== '5' && !isClutter(path)) entries.push({ path, content, isExecutable: (parseInt(text(bytes, at + 100, 8), 8) & 0o100) !== 0 });
      longName = undefined;
    }
    if (entries.length > FILES_MAX) throw new Error(TOO_MANY);
    at = start + Math.ceil(size / BLOCK) * BLOCK;
  }
  return entries;
}

/**
 * Reads the central directory and its files (PKWARE's APPNOTE.TXT, 4.3).
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 */
async function unzip(bytes, signal) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  /** @type {(at: number, size: 2 | 4 | 8) => number} */
  const number = (at, size) => {
    if (at < 0 || at + size > bytes.length) throw new Error(DAMAGED);
    if (size === 8) return Number(view.getBigUint64(at, true));
    return size === 2 ? view.getUint16(at, true) : view.getUint32(at, true);
  };
  let end = bytes.length - 22;
  // A comment of up to 64 KiB follows the last record.
  while (number(end, 4) !== 0x06054b50) end = end > bytes.length - 22 - 0xffff ? end - 1 : -1;
  const entries = /** @type {Entry[]} */ ([]);
  const end64 = end >= 20 && number(end - 20, 4) === 0x07064b50 ? number(end - 12, 8) : undefined;
  let [at, left] = end64 === undefined ? [number(end + 16, 4), number(end + 10, 2)] : [number(end64 + 48, 8), number(end64 + 32, 8)];
  /** @type {(id: number) => number | undefined} Where the data of an extra field of the current entry begins. */
  const extra = (id) => {
    const first = at + 46 + number(at + 28, 2);
    for (let field = first; field + 4 <= first + number(at + 30, 2); field += 4 + number(field + 2, 2)) if (number(field, 2) === id) return field + 4;
    return undefined;
  };
  for (let room = BYTES_MAX; left > 0; left -= 1, await breathe(signal)) {
    if (number(at, 4) !== 0x02014b50) throw new Error(DAMAGED);
    const [method, mode, nameSize] = [number(at + 10, 2), number(at + 40, 2), number(at + 28, 2)];
    // Each number that has its highest value is in the extra field instead.
    let large = extra(ZIP64);
    const [, storedSize, header] = [24, 20, 42].map((field) => number(at + field, 4)).map((value) => (large && value === 0xffffffff ? number((large += 8) - 8, 8) : value));
    // The name in UTF-8 has the checksum of the other one, in case an older program has renamed the file.
    const unicode = extra(UNICODE_PATH);
    const isCurrent = unicode && number(unicode + 1, 4) === (await crc32(bytes.subarray(at + 46, at + 46 + nameSize), signal));
    const path = (isCurrent && nameAt(bytes, unicode + 5, number(unicode - 2, 2) - 5)) || nameAt(bytes, at + 46, nameSize);
    if (number(at + 8, 2) & 1) throw new Error('it is encrypted');
    if (method !== 0 && method !== 8) throw new Error('it uses another compression than Deflate');
    if (!/[/\\]$/.test(path) && !isClutter(path)) {
      const start = header + 30 + number(header + 26, 2) + number(header + 28, 2);
      const stored = bytes.subarray(start, start + storedSize);
      const content = method === 8 ? await expand(stored, new DecompressionStream('deflate-raw'), room, signal) : stored;
      if ((room -= content.length) < 0) throw new Error('it expands to more than 64 MiB');
      if ((await crc32(content, signal)) !== number(at + 16, 4)) throw new Error(DAMAGED);
      const isLink = (mode & 0o170000) === 0o120000;
      if (entries.push({ path, content: isLink ? undefined : content, isExecutable: (mode & 0o100) !== 0 }) > FILES_MAX) throw new Error(TOO_MANY);
    }
    at += 46 + nameSize + number(at + 30, 2) + number(at + 32, 2);
  }
  return entries;
}

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, value) => {
  for (let bit = 0; bit < 8; bit += 1) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1;
  return value;
});

/**
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 */
async function crc32(bytes, signal) {
  let sum = -1;
  for (let at = 0; at < bytes.length; await breathe(signal)) {
    for (const end = Math.min(at + (256 << 10), bytes.length); at < end; at += 1) sum = CRC_TABLE[(sum ^ bytes[at]) & 0xff] ^ (sum >>> 8);
  }
  return ~sum >>> 0;
}
