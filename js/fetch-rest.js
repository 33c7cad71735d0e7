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

const background = new AbortController();

// Not every browser passes a synchronous request to the service worker, so its copy for offline use is read in advance.
let storedRest;
globalThis.caches?.match(place.href, { ignoreVary: true }).then(async (found) => (storedRest = await found?.arrayBuffer())).catch(() => {});

// The module calls this when it needs the code before it has been fetched. The call returns when the code is there, so
// no time passes in the world.
const fetchNow = () => {
  // Two downloads of the file would share the line.
  background.abort();
  if (storedRest) return link(new WebAssembly.Module(storedRest));
  const request = new XMLHttpRequest();
  // Browsers delay a request for an address until earlier ones have ended, which they cannot while this script waits.
  request.open('GET', `${place}?now`, false);
  request.responseType = 'arraybuffer';
  request.send();
  if (request.status !== 200) throw new Error(`${place} could not be fetched (${request.status})`);
  link(new WebAssembly.Module(request.response));
};

// Fetches the code without blocking, unless `fetchNow` already has.
export const fetchRest = async () => {
  if (!isHere) link(await WebAssembly.compileStreaming(fetch(place, { signal: background.signal })));
};
