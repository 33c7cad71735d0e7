// Fetches the files of the author's page, because the frame has no connection to that host.

/** How long to wait for a file, and for a message from the frame after it has loaded, in milliseconds. */
export const PATIENCE = 20_000;
/** The most kibibytes of a file in the folder of a lab. */
const PART_MAX = 4096;

/**
 * The last part of an address, without its query.
 * @param {string} address
 */
export const fileName = (address) => address.replace(/[?#].*/, '').replace(/.*\//, '');

/**
 * Throws an error whose message is the end of a sentence.
 * @param {string} address
 * @param {number} kibibytes
 */
async function fetchBytes(address, kibibytes) {
  /** @type {(error: Error) => never} */
  const lost = ({ name }) => {
    throw new Error(name === 'TimeoutError'
      ? `it did not arrive within ${PATIENCE / 1000} seconds`
      : 'the browser could not fetch it. Another host has to send Access-Control-Allow-Origin, and a Content-Security-Policy has to allow it in connect-src');
  };
  const response = await fetch(address, { signal: AbortSignal.timeout(PATIENCE) }).catch(lost);
  if (!response.ok) throw new Error(`the server answered ${response.status}`);
  const bytes = new Uint8Array(await response.arrayBuffer().catch(lost));
  if (bytes.length > kibibytes << 10) throw new Error(`it is larger than ${kibibytes} KiB`);
  // Some hosts answer unknown addresses with their front page, and others convert Markdown.
  const isPage = /^\s*<!doctype html/i.test(new TextDecoder().decode(bytes.subarray(0, 200)));
  if (isPage && !/\.html?$/.test(fileName(address))) throw new Error('the server answered with a web page');
  return bytes;
}

/**
 * Throws an error that names the file and the cause.
 * @param {string} address
 * @param {number} kibibytes
 */
export async function fetchText(address, kibibytes) {
  /** @type {(cause: { message: string }) => never} */
  const refuse = ({ message }) => {
    throw new Error(`The file “${address}” could not be used: ${message}.`);
  };
  const bytes = await fetchBytes(address, kibibytes).catch(refuse);
  // Windows PowerShell writes UTF-16.
  const text = new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes);
  return text.includes('\0') ? refuse({ message: 'it is not text' }) : text;
}

/**
 * Answers the frame's request for a file beside a lab (src/pages/author/folder.rs).
 * @param {string} lab Its address.
 * @param {string} path
 */
export async function fromFolder(lab, path) {
  try {
    const folder = new URL('./', new URL(lab, document.baseURI)).href;
    const { href } = new URL(path.split('/').map(encodeURIComponent).join('/'), folder);
    return href.startsWith(folder) ? { bytes: await fetchBytes(href, PART_MAX) } : { error: 'it is outside of the lab’s folder' };
  } catch (error) {
    return { error: /** @type {Error} */ (error).message };
  }
}
