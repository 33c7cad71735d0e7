// Measures what a first visit downloads behind a slow line until `kubectl get pods` has answered.
// Usage: node first-answer.mjs LIMIT, in kilobytes of 1,000 bytes.
import { chromium } from '@playwright/test';
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { CHROMIUM } from './support/chromium.mjs';

/** 1.6 Mbit/s and a round trip of 150 ms, like Lighthouse's phone. */
const [BYTES_PER_MS, ROUND_TRIP] = [200, 150];
const CHUNK = 4_000;

const site = new URL(process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/');
const limit = Number(process.argv[2]);
if (!limit) throw new Error('usage: node first-answer.mjs LIMIT');

/** A proxy whose responses share one line, so that it also slows down and counts the requests of the worker. */
async function slowLine() {
  /** @type {Map<string, number>} */
  const sent = new Map();
  let freeAt = 0;
  const server = createServer(async ({ url = '/', headers }, response) => {
    const [answer] = await once(get(site, { path: url, headers: { ...headers, host: site.host } }), 'response');
    const [body] = await Promise.all([buffer(answer), sleep(ROUND_TRIP)]);
    response.writeHead(answer.statusCode, answer.headers);
    for (let at = 0; at < body.length && !response.destroyed; at += CHUNK) {
      const chunk = body.subarray(at, at + CHUNK);
      freeAt = Math.max(freeAt, performance.now()) + chunk.length / BYTES_PER_MS;
      await sleep(freeAt - performance.now());
      response.write(chunk);
      sent.set(url, (sent.get(url) ?? 0) + chunk.length);
    }
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return { server, sent, url: `http://127.0.0.1:${port}${site.pathname}` };
}

const browser = await chromium.launch(CHROMIUM);
try {
  for (const moment of ['before', 'at']) {
    const { server, sent, url } = await slowLine();
    const page = await browser.newPage({ viewport: { width: 1366, height: 650 } });
    page.setDefaultTimeout(120_000);
    await page.goto(url, { waitUntil: 'commit' });
    if (moment === 'at') await page.getByText(/^root@\S+:~#/).first().waitFor();
    const input = page.getByRole('textbox', { name: 'Console input' });
    await input.fill('kubectl get pods');
    await input.press('Enter');
    const answered = () => document.querySelector('[role=log]')?.textContent?.includes('RESTARTS') && performance.now();
    const time = await page.waitForFunction(answered, undefined, { polling: 20 });
    const files = [...sent];
    const kB = files.reduce((sum, [, bytes]) => sum + bytes, 0) / 1000;
    const seconds = Number(await time.jsonValue()) / 1000;
    console.log(`typed ${moment} the first prompt: ${kB.toFixed(0)} of ${limit} kB, ${seconds.toFixed(1)} s`);
    if (kB > limit) {
      for (const [path, bytes] of files) console.log(`${(bytes / 1000).toFixed(1).padStart(9)}  ${path}`);
      process.exitCode = 1;
    }
    await page.close();
    server.close().closeAllConnections();
  }
} finally {
  await browser.close();
}
