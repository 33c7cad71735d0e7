// Expands gzip files with pako, a port of zlib. The browser's own streams refuse a file that has several members, or zeros
// after them, which gunzip accepts (RFC 1952, 2.2).
import { Inflate } from 'pako';
import type { Bytes } from '../files/bytes.js';

/** The option with which zlib accepts only the gzip format. */
const GZIP = { windowBits: 15 + 16 };

/** A stream that expands a gzip file. Like the browser's streams, it fails with a `TypeError` if the file is damaged. */
export function gunzipStream(): TransformStream<Bytes, Bytes> {
  let inflate = new Inflate(GZIP);
  return new TransformStream({
    transform(slice, controller) {
      // pako continues with the next member only if that member begins within the same slice.
      if (inflate.ended) {
        if (slice.every((byte) => byte === 0)) return;
        inflate = new Inflate(GZIP);
      }
      inflate.onData = (chunk) => controller.enqueue(chunk);
      if (!inflate.push(slice)) throw new TypeError(inflate.msg);
    },
    flush() {
      if (!inflate.ended) throw new TypeError('unexpected end of file');
    },
  });
}
