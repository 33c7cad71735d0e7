// A worker that downloads one file for the cluster's worker. It keeps reading while that one is blocked, so a synchronous
// request for the same file can share the download through the browser's cache (fetch-rest.js).
addEventListener('message', async (/** @type {MessageEvent<string>} */ { data: address }) => {
  try {
    const response = await fetch(address);
    postMessage(response.ok ? await response.arrayBuffer() : null);
  } catch {
    postMessage(null);
  }
  close();
});
