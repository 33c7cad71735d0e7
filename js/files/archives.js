// Reads tar and zip archives, and recognizes files that are not what their names say.
import { BYTES_MAX, FILES_MAX, TOO_MANY, breathe, expand } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/**
 * A file. Links and devices have no content.
 * @typedef {{ path: string, content?: Bytes, isExecutable: boolean }} Entry
 */

/** The endings of the archives that are unpacked. */
export const ARCHIVE = /\.(tar|tar\.gz|tgz|zip)$/i;
const BLOCK = 512;
const DAMAGED = 'it is damaged or cut short';

const decoder = new TextDecoder();
/** @type {(bytes: Bytes, from: number, length: number) => string} */
const text = (bytes, from, length) => decoder.decode(bytes.subarray(from, from + length)).split('\0')[0];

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
 * The files of an archive, in one folder: its own, or else one with its name.
 * @param {string} name
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 * @returns {Promise<Entry[]>}
 */
export async function unpack(name, bytes, signal) {
  try {
    // Each file of a tar archive has up to three blocks of headers, and padding.
    const tar = () => (/gz$/i.test(name) ? expand(bytes, 'gzip', BYTES_MAX + FILES_MAX * 4 * BLOCK, signal) : bytes);
    const found = await (/zip$/i.test(name) ? unzip(bytes, signal) : untar(await tar(), signal));
    const entries = found.map((entry) => ({ ...entry, path: inside(entry.path) })).filter(({ path }) => !path.startsWith('__MACOSX/'));
    const top = `${entries[0]?.path.split('/')[0]}/`;
    const folder = entries.every(({ path }) => path.startsWith(top)) ? '' : `${name.replace(ARCHIVE, '').replace(/^\.*$/, 'archive')}/`;
    return entries.map((entry) => ({ ...entry, path: folder + entry.path }));
  } catch (error) {
    signal.throwIfAborted();
    throw new Error(`${name} cannot be unpacked, because ${error instanceof Error && !(error instanceof TypeError) ? error.message : DAMAGED}`);
  }
}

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
    if (kind === 'L') longName = text(bytes, start, size);
    else if (kind === 'x') longName = /^\d+ path=(.*)$/m.exec(text(bytes, start, size))?.[1];
    else if (kind !== 'g' && kind !== 'K') {
      // GNU tar has times in the field for the folder.
      const folder = bytes[at + 262] === 0 ? text(bytes, at + 345, 155) : '';
      const path = longName ?? (folder && `${folder}/`) + text(bytes, at, 100);
      const content = kind === '0' ? bytes.subarray(start, start + size) : undefined;
      if (kind !== '5') entries.push({ path, content, isExecutable: (parseInt(text(bytes, at + 100, 8), 8) & 0o100) !== 0 });
      longName = undefined;
    }
    if (entries.length > FILES_MAX) throw new Error(TOO_MANY);
    at = start + Math.ceil(size / BLOCK) * BLOCK;
  }
  return entries;
}

/**
 * Reads the central directory and its files (PKWARE's APPNOTE.TXT, 4.3), without ZIP64.
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 */
async function unzip(bytes, signal) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  /** @type {(at: number, size: 2 | 4) => number} */
  const number = (at, size) => {
    if (at < 0 || at + size > bytes.length) throw new Error(DAMAGED);
    return size === 2 ? view.getUint16(at, true) : view.getUint32(at, true);
  };
  let end = bytes.length - 22;
  // A comment of up to 64 KiB follows the last record.
  while (number(end, 4) !== 0x06054b50) end = end > bytes.length - 22 - 0xffff ? end - 1 : -1;
  const entries = /** @type {Entry[]} */ ([]);
  let [at, room] = [number(end + 16, 4), BYTES_MAX];
  for (let left = number(end + 10, 2); left > 0; left -= 1) {
    if (number(at, 4) !== 0x02014b50) throw new Error(DAMAGED);
    const [method, mode, header] = [number(at + 10, 2), number(at + 40, 2), number(at + 42, 4)];
    const path = text(bytes, at + 46, number(at + 28, 2));
    if (number(at + 8, 2) & 1) throw new Error('it is encrypted');
    if (method !== 0 && method !== 8) throw new Error('it uses another compression than Deflate');
    if (!/[/\\]$/.test(path)) {
      const start = header + 30 + number(header + 26, 2) + number(header + 28, 2);
      const stored = bytes.subarray(start, start + number(at + 20, 4));
      const content = method === 8 ? await expand(stored, 'deflate-raw', room, signal) : stored;
      if ((room -= content.length) < 0) throw new Error('it expands to more than 64 MiB');
      if ((await crc32(content, signal)) !== number(at + 16, 4)) throw new Error(DAMAGED);
      const isLink = (mode & 0o170000) === 0o120000;
      if (entries.push({ path, content: isLink ? undefined : content, isExecutable: (mode & 0o100) !== 0 }) > FILES_MAX) throw new Error(TOO_MANY);
    }
    at += 46 + number(at + 28, 2) + number(at + 30, 2) + number(at + 32, 2);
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
