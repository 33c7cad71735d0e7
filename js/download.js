// A worker that downloads one file for the cluster's worker. It keeps reading while that one is blocked, so a synchronous
// request for the same file can share the download through the browser's cache (stages.js).
import { requireCode, transfer } from './transfer.js';

addEventListener('message', async (/** @type {MessageEvent<string>} */ { data: address }) => {
  try {
    const response = await transfer(address).then(requireCode);
    postMessage(await response.arrayBuffer());
  } catch {
    postMessage(null);
  }
  close();
});
