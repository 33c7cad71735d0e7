// Fetches the code that a new world does not call for its first commands. The build moves it to another file (`rest`) and adds this text to
// the script of its module, after a line with `rest` (xtask/src/rest).
const place = new URL(rest.file, import.meta.url);

// Links the file with the module. It uses functions that are in the module's table.
let isHere = false;
const link = (code) => {
  if (isHere) return;
  const functions = Array.from({ length: rest.count }, (_, at) => wasm[1].get(rest.from + at));
  new WebAssembly.Instance(code, { module: wasm, functions });
  // Only now: after a failure, the next use has to fetch the code again, because a moved function without its code calls
  // itself forever.
  isHere = true;
};

// Not every browser passes a synchronous request to the service worker, so its copy for offline use is read in advance.
let storedRest;
const lookedUp = globalThis.caches?.match(place.href, { ignoreVary: true }).then(async (found) => (storedRest = await found?.arrayBuffer())).catch(() => {});

// The module calls this when it needs the code before it has been fetched. The call returns when the code is there, so
// no time passes in the world.
const fetchNow = () => {
  if (storedRest) return link(new WebAssembly.Module(storedRest));
  const request = new XMLHttpRequest();
  request.open('GET', place, false);
  request.responseType = 'arraybuffer';
  // A synchronous request shows no progress, so this limits all of it. It is enough for 64 kbit/s.
  request.timeout = 180_000;
  request.send();
  if (request.status === 404) throw new Error('the site has probably been updated, so reload the page');
  if (request.status !== 200) throw new Error(`${place} could not be fetched (${request.status})`);
  link(new WebAssembly.Module(request.response));
};

// Browsers delay a request until an earlier one for the same address has ended, and then answer it from their cache. A
// download of this worker could not end while `fetchNow` waits, so another worker does it.
const download = () => new Promise((resolve, reject) => {
  const downloader = new Worker(new URL('download.js', import.meta.url));
  downloader.addEventListener('message', ({ data }) => (data ? resolve(data) : reject(new Error(`${place} could not be fetched`))));
  downloader.addEventListener('error', (event) => {
    event.preventDefault();
    reject(new Error(event.message));
  });
  downloader.postMessage(place.href);
});

// Fetches the code without blocking, unless `fetchNow` already has.
export const fetchRest = async () => {
  await lookedUp;
  if (isHere) return;

  const bytes = storedRest ?? (await download());
  if (!isHere) link(await WebAssembly.compile(bytes));
};
