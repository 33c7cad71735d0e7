// Checks that the shipped worker answers with the same bytes as the native world. Usage: node parity.mjs MESSAGES WORKER
//
// MESSAGES is the output of crates/cluster/world/examples/parity.rs, and WORKER is the path of the worker's script in the site.
import { readFileSync } from 'node:fs';
import { chromium } from '@playwright/test';
import { CHROMIUM } from './support/chromium.mjs';

/** Runs in the page. Sends the page's messages of a session, and returns the first difference in the answers, if any. */
async function difference({ script, world, lines }) {
  // The first bytes of `FromWorld::Replaying` and `FromWorld::Fetching`, which depend on the speed of the machine.
  const PROGRESS = [1, 12];
  const PATIENCE_MILLIS = 300_000;
  const worker = new Worker(script, { type: 'module', name: world });
  const answers = new ReadableStream({
    start(queue) {
      worker.onmessage = ({ data }) => typeof data === 'string' || PROGRESS.includes(data[0]) || queue.enqueue(data);
      worker.onerror = ({ message }) => queue.error(new Error(message));
      setTimeout(() => queue.error(new Error('the worker sends fewer messages than the native world')), PATIENCE_MILLIS);
    },
  }).getReader();
  // The worker first reports that it has loaded.
  await answers.read();
  for (const [at, [sender, hex]] of lines.entries()) {
    if (sender === 'page') {
      worker.postMessage(Uint8Array.from(hex.match(/../g), (byte) => parseInt(byte, 16)));
      continue;
    }
    const answer = Array.from((await answers.read()).value, (byte) => byte.toString(16).padStart(2, '0')).join('');
    if (answer !== hex) return `message ${at + 1} differs\nnative: ${hex}\nwasm:   ${answer}`;
  }
  return null;
}

const [messages, script] = process.argv.slice(2);
const sessions = readFileSync(messages, 'utf8').split(/^session /m).slice(1);
if (sessions.length === 0) throw new Error(`${messages} contains no session`);
const browser = await chromium.launch(CHROMIUM);
try {
  for (const session of sessions) {
    const [[world], ...lines] = session.trim().split('\n').map((line) => line.split(' '));
    const page = await browser.newPage();
    // A file of the site without a world of its own.
    await page.goto(new URL(script, process.env.KUBARIUM_URL).href);
    const found = await page.evaluate(difference, { script: page.url(), world, lines });
    console.log(found ? `FAILED  ${world}: ${found}` : `ok      ${world}: all ${lines.length} messages are the same`);
    if (found) process.exitCode = 1;
    await page.close();
  }
} finally {
  await browser.close();
}
