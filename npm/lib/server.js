// Serves the built site on this machine like a good static host: with MIME types, precompressed files, the headers of
// `_headers`, and a page for unknown addresses.
'use strict';

const { createReadStream, readFileSync } = require('node:fs');
const { stat } = require('node:fs/promises');
const { createServer } = require('node:http');
const { extname, join, resolve, sep } = require('node:path');

const HOST = '127.0.0.1';

const TYPES = {
  '.css': 'text/css; charset=utf-8',
  '.htm': 'text/html; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.md': 'text/plain; charset=utf-8',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
  '.wasm': 'application/wasm',
  '.webmanifest': 'application/manifest+json',
  '.woff2': 'font/woff2',
};

/** Parses the rules of a `_headers` file: addresses with their headers. */
function rules(text) {
  const found = [];
  for (const line of text.split('\n')) {
    const header = /^\s+([\w-]+):\s*(.*)$/.exec(line);
    if (header) found.at(-1)?.headers.push([header[1], header[2]]);
    else if (line.trim()) found.push({ address: line.trim(), headers: [] });
  }
  return found;
}

const fits = (rule, path) =>
  rule.endsWith('*') ? path.startsWith(rule.slice(0, -1)) : path === rule;

/** The headers from all matching rules. If several rules define the same header, it is sent several times. */
function headersOf(all, path) {
  const sent = {};
  for (const { address, headers } of all) {
    if (!fits(address, path)) continue;
    for (const [name, value] of headers) (sent[name] ??= []).push(value);
  }
  return sent;
}

/** The path of a request inside the folder; undefined if it is not valid or leads out of the folder. */
function inside(folder, path) {
  let decoded;
  try {
    decoded = decodeURIComponent(path);
  } catch {
    return undefined;
  }
  if (decoded.includes('\0') || decoded.includes('\\')) return undefined;
  const file = resolve(folder, `.${decoded}`);
  return file === folder || file.startsWith(folder + sep) ? file : undefined;
}

const sizeOf = async (file) => {
  const found = await stat(file).catch(() => undefined);
  return found?.isFile() ? found.size : undefined;
};

/** The file for a request's path. As on static hosts, `/notes/etcd` is `notes/etcd.html`. */
async function find(folder, path) {
  const file = inside(folder, path);
  if (!file) return undefined;
  const candidates = path.endsWith('/') ? [join(file, 'index.html')] : [file, `${file}.html`, join(file, 'index.html')];
  for (const candidate of candidates) if ((await sizeOf(candidate)) !== undefined) return candidate;
  return undefined;
}

/** The file, or its precompressed version if the browser accepts that. */
async function encoded(file, accepted) {
  const wanted = accepted.split(',').filter((part) => !/;\s*q=0(\.0*)?\s*$/.test(part));
  const codings = wanted.map((part) => part.split(';')[0].trim());
  for (const [coding, ending] of [['br', '.br'], ['gzip', '.gz']]) {
    const size = codings.includes(coding) ? await sizeOf(file + ending) : undefined;
    if (size !== undefined) return { file: file + ending, size, coding };
  }
  return { file, size: await sizeOf(file) };
}

function answerer(folder) {
  const known = rules(readFileSync(join(folder, '_headers'), 'utf8'));
  // This page is sent for any address, but refers to its files relative to the base address.
  const missing = readFileSync(join(folder, '404.html'), 'utf8').replace(/<base href="[^"]*"/, '<base href="/"');

  return async (request, response) => {
    const send = (status, headers, body = '') =>
      response.writeHead(status, headers).end(request.method === 'HEAD' ? undefined : body);
    const text = { 'Content-Type': 'text/plain; charset=utf-8' };
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      return send(405, { ...text, Allow: 'GET, HEAD' }, 'only GET and HEAD\n');
    }
    const [path] = request.url.split(/[?#]/);
    // Requests to the same machine are fast, and another version may have been installed: always revalidate.
    const headers = { 'Cache-Control': 'no-cache', Vary: 'Accept-Encoding', ...headersOf(known, path) };
    const file = await find(folder, path);
    if (!file) {
      // Addresses of the site's router have no extension. A missing file must be recognizable as missing.
      if (extname(path)) return send(404, text, 'no such file\n');
      return send(404, { ...headers, 'Content-Type': TYPES['.html'] }, missing);
    }
    const { file: found, size, coding } = await encoded(file, String(request.headers['accept-encoding'] ?? ''));
    headers['Content-Type'] = TYPES[extname(file)] ?? 'application/octet-stream';
    headers['Content-Length'] = size;
    if (coding) headers['Content-Encoding'] = coding;
    if (request.method === 'HEAD') return send(200, headers);
    response.writeHead(200, headers);
    createReadStream(found).on('error', () => response.destroy()).pipe(response);
  };
}

/** Serves a folder until the process ends. Resolves to the address for a browser. */
exports.serve = (folder, port) =>
  new Promise((listening, failed) => {
    const answer = answerer(resolve(folder));
    const server = createServer((request, response) => answer(request, response).catch(() => response.destroy()));
    server.on('error', failed);
    server.listen(port, HOST, () => listening(`http://${HOST}:${server.address().port}/`));
  });
