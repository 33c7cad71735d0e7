// The limits of a transfer, and compression in steps that are too short to delay the page. The message of each error in
// these scripts is the end of a sentence (src/views/files/intake.rs).

/** The same as in crates/shared/protocol/src/files.rs. */
export const [BYTES_MAX, FILES_MAX] = [64 << 20, 10_000];
export const TOO_LARGE = 'it is larger than 64 MiB';
export const TOO_MANY = 'there are more than 10,000 files';
/** How long a server may be silent, in milliseconds. */
export const PATIENCE = 20_000;

/** How long a task may work before it lets the page draw, in milliseconds. */
const TURN = 8;
let turnBegan = 0;

/** @typedef {Uint8Array<ArrayBuffer>} Bytes */

/**
 * Continues in another task if this one has taken long, and throws if the transfer is cancelled.
 * @param {AbortSignal} [signal]
 */
export async function breathe(signal) {
  if (performance.now() - turnBegan > TURN) {
    // Unlike a timer, a message is not delayed in a hidden tab.
    const { port1, port2 } = new MessageChannel();
    await new Promise((done) => {
      port1.onmessage = done;
      port2.postMessage(null);
    });
    port1.close();
    turnBegan = performance.now();
  }
  signal?.throwIfAborted();
}

/**
 * Reads a stream to its end, or throws `excess` after `limit` bytes.
 * @param {ReadableStream<Bytes>} stream
 * @param {number} limit
 * @param {string} excess
 * @param {(bytes: number) => void} [progress]
 * @returns {Promise<Bytes>}
 */
export async function collect(stream, limit, excess, progress) {
  const [reader, chunks] = [stream.getReader(), /** @type {Bytes[]} */ ([])];
  let size = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    size += next.value.length;
    if (size > limit) {
      void reader.cancel().catch(() => {});
      throw new RangeError(excess);
    }
    chunks.push(next.value);
    progress?.(size);
  }
  return join(chunks);
}

/** @param {Bytes[]} chunks */
export async function join(chunks) {
  const all = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let size = 0;
  for (const chunk of chunks) {
    all.set(chunk, size);
    size += chunk.length;
    await breathe();
  }
  return all;
}

/**
 * A stream of slices. The browser compresses or expands each of them without a pause.
 * @param {Bytes[]} parts
 * @param {number} size
 * @param {AbortSignal} [signal]
 * @param {(bytes: number) => void} [progress]
 * @returns {ReadableStream<Bytes>}
 */
function slices(parts, size, signal, progress) {
  let [part, at, done] = [0, 0, 0];
  return new ReadableStream({
    async pull(controller) {
      await breathe(signal);
      while (part < parts.length && at >= parts[part].length) [part, at] = [part + 1, 0];
      if (part === parts.length) return controller.close();
      const slice = parts[part].subarray(at, (at += size));
      progress?.((done += slice.length));
      controller.enqueue(slice);
    },
  });
}

/**
 * Joins parts to one gzip file.
 * @param {Bytes[]} parts
 * @param {AbortSignal} [signal]
 * @param {(bytes: number) => void} [progress]
 */
export function gzip(parts, signal, progress) {
  return collect(slices(parts, 64 << 10, signal, progress).pipeThrough(new CompressionStream('gzip')), Infinity, '');
}

/**
 * Expands compressed data. Throws a `RangeError` beyond the limit, and a `TypeError` if the data is damaged.
 * @param {Bytes} bytes
 * @param {ReadableWritablePair<Bytes, Bytes>} expander
 * @param {number} limit
 * @param {AbortSignal} [signal]
 */
export function expand(bytes, expander, limit, signal) {
  const stream = slices([bytes], 4 << 10, signal).pipeThrough(expander);
  return collect(stream, limit, 'it expands to more than 64 MiB');
}
