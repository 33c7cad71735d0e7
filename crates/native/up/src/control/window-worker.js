// Takes the place of js/start-worker.js in the window of `kubarium up`: it passes messages between the page and the program.

const socket = new WebSocket(`ws://${location.host}/up/window`);
socket.binaryType = 'arraybuffer';
socket.addEventListener('open', () => postMessage('can answer'));
socket.addEventListener('message', ({ data }) => postMessage(new Uint8Array(data)));
// The page shows the errors of its worker.
socket.addEventListener('close', () => {
  throw new Error('kubarium up has ended, or another page shows its cluster. Open the address that it has printed');
});

addEventListener('message', ({ data }) => {
  if (data instanceof Uint8Array && socket.readyState === WebSocket.OPEN) socket.send(new Uint8Array(data));
});
