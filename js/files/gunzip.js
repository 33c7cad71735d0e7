// Expands a gzip file as gunzip does: it may have several members, and zeros after them (RFC 1952, 2.2). The browser
// takes only a single member, and does not say where one ends, so this script finds the ends.
import { breathe, expand, join } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/**
 * A canonical Huffman code: the number of codes of each length, and the symbols in the order of their codes.
 * @typedef {{ counts: number[], symbols: number[] }} Code
 */

/** The flags of a member's header. */
const [FHCRC, FEXTRA, FNAME, FCOMMENT] = [2, 4, 8, 16];
const END_OF_BLOCK = 256;
/** The order in which a block lists the lengths of its code for lengths (RFC 1951, 3.2.7). */
const ORDER = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];

/** @type {(count: number, value: number) => number[]} */
const repeated = (count, value) => Array.from({ length: count }, () => value);

/** @type {(lengths: number[]) => Code} */
const codeOf = (lengths) => {
  const symbols = [...lengths.keys()].filter((symbol) => lengths[symbol] > 0).sort((one, other) => lengths[one] - lengths[other]);
  const counts = repeated(16, 0);
  for (const symbol of symbols) counts[lengths[symbol]] += 1;
  return { counts, symbols };
};

/** The codes for literals and for distances in a block without its own (RFC 1951, 3.2.6). */
const FIXED = [[...repeated(144, 8), ...repeated(112, 9), ...repeated(24, 7), ...repeated(8, 8)], repeated(30, 5)].map(codeOf);

/** Reads bits, the lowest of each byte first. Like the browser, it throws a `TypeError` for damaged data. */
class Reader {
  at = 0;

  /** @param {Bytes} bytes */
  constructor(bytes) {
    this.bytes = bytes;
  }

  /** @param {number} count */
  bits(count) {
    if (this.at + count > this.bytes.length * 8) throw new TypeError('cut short');
    let value = 0;
    for (let bit = 0; bit < count; bit += 1, this.at += 1) value |= ((this.bytes[this.at >>> 3] >> (this.at & 7)) & 1) << bit;
    return value;
  }

  /**
   * Skips the rest of the current byte, and this many more.
   * @param {number} bytes
   */
  skip(bytes) {
    this.at = (Math.ceil(this.at / 8) + bytes) * 8;
  }

  /** @param {Code} code */
  symbol({ counts, symbols }) {
    for (let [length, rank, shorter] = [1, 0, 0]; length < counts.length; length += 1) {
      rank = rank * 2 + this.bits(1);
      if (rank < counts[length]) return symbols[shorter + rank];
      rank -= counts[length];
      shorter += counts[length];
    }
    throw new TypeError('no such code');
  }
}

/** @param {Reader} reader */
function dynamicCodes(reader) {
  const [literals, distances, listed] = [reader.bits(5) + 257, reader.bits(5) + 1, reader.bits(4) + 4];
  const first = repeated(ORDER.length, 0);
  for (const symbol of ORDER.slice(0, listed)) first[symbol] = reader.bits(3);
  const [code, lengths] = [codeOf(first), /** @type {number[]} */ ([])];
  while (lengths.length < literals + distances) {
    const symbol = reader.symbol(code);
    if (symbol < 16) lengths.push(symbol);
    else if (symbol === 16) lengths.push(...repeated(3 + reader.bits(2), lengths.at(-1) ?? 0));
    else lengths.push(...repeated(symbol === 17 ? 3 + reader.bits(3) : 11 + reader.bits(7), 0));
  }
  return [lengths.slice(0, literals), lengths.slice(literals)].map(codeOf);
}

/**
 * The size of the first member in bytes. The browser checks its content afterwards.
 * @param {Bytes} bytes
 * @param {AbortSignal} signal
 */
async function memberSize(bytes, signal) {
  const [reader, flags] = [new Reader(bytes), bytes[3]];
  reader.skip(10);
  if (flags & FEXTRA) reader.skip(reader.bits(16));
  for (const text of [FNAME, FCOMMENT]) while (flags & text && reader.bits(8) !== 0);
  if (flags & FHCRC) reader.skip(2);
  for (let isLast = false; !isLast; await breathe(signal)) {
    isLast = reader.bits(1) === 1;
    const type = reader.bits(2);
    if (type === 0) {
      reader.skip(0);
      reader.skip(reader.bits(16) + 2);
      continue;
    }
    const [literals, distances] = type === 1 ? FIXED : dynamicCodes(reader);
    for (let [symbol, count] = [reader.symbol(literals), 1]; symbol !== END_OF_BLOCK; symbol = reader.symbol(literals), count += 1) {
      if (count % 0x8000 === 0) await breathe(signal);
      if (symbol < END_OF_BLOCK) continue;
      // The extra bits of a length and of its distance (RFC 1951, 3.2.5).
      reader.bits(symbol < 265 || symbol === 285 ? 0 : (symbol - 261) >> 2);
      reader.bits(Math.max(0, (reader.symbol(distances) >> 1) - 1));
    }
  }
  // The checksum and the size.
  reader.skip(8);
  return reader.at / 8;
}

/**
 * Throws like {@link expand}.
 * @param {Bytes} bytes
 * @param {number} limit
 * @param {AbortSignal} signal
 */
export async function gunzip(bytes, limit, signal) {
  try {
    // Most files have one member and nothing else, and the browser alone is much faster.
    return await expand(bytes, 'gzip', limit, signal);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
  const members = [];
  for (let [rest, room] = [bytes, limit]; rest.some((byte) => byte !== 0); ) {
    const size = await memberSize(rest, signal);
    const member = await expand(rest.subarray(0, size), 'gzip', room, signal);
    members.push(member);
    [rest, room] = [rest.subarray(size), room - member.length];
  }
  return join(members);
}
