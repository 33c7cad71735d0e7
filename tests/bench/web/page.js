// Starts the worker and sends its lines to the server, which prints them. The query of the page's address is the
// workload.
const report = (line) => fetch(`report?${encodeURIComponent(line)}`);

const worker = new Worker('worker.js', { type: 'module' });
worker.onmessage = ({ data }) => report(data);
worker.onerror = ({ message }) => report(`error\t${message}`);
worker.postMessage(Object.fromEntries(new URLSearchParams(location.search)));
