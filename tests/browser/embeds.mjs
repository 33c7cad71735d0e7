// Prints the bytes and the processor time of a page with five embeds, one of them in view. Usage: node embeds.mjs URL
// URL is that of a built site. The page and the site come through a proxy, which counts the bytes and, like a host that
// follows `_headers`, lets the browser keep files with a hash in their name.
import { chromium, expect } from '@playwright/test';
import { createServer, request } from 'node:http';
import { CHROMIUM } from './support/chromium.mjs';

/** How long the late parts get to load and compile, and how long a steady page is measured, in milliseconds. */
const [SETTLING, STEADY] = [12_000, 20_000];
const site = new URL(process.argv[2] ?? 'http://127.0.0.1:8080/');
const PAGE = `<!doctype html><title>Five embeds</title><script type="module" src="${site.pathname}elements.js"></script>
  <script>addEventListener('kubarium-ready', ({ target }) => (target.dataset.ready = ''))</script>
  <main style="width: 820px">${'<kubarium-cluster world="at-work" console></kubarium-cluster><p style="height: 1500px"></p>'.repeat(5)}</main>`;

let bytes = 0;
const proxy = createServer(({ url = '/', headers }, reply) => {
  if (url === '/five') return void reply.setHeader('Content-Type', 'text/html').end(PAGE);
  request(new URL(url, site), { headers: { ...headers, host: site.host } }, (answer) => {
    const kept = /\/(site|start|style|worker)-/.test(url) ? { 'cache-control': 'max-age=31536000, immutable' } : {};
    answer.on('data', (chunk) => (bytes += chunk.length)).pipe(reply.writeHead(answer.statusCode ?? 502, { ...answer.headers, ...kept }));
  }).end();
});
await new Promise((listening) => proxy.listen(0, '127.0.0.1', () => listening(undefined)));
const { port } = /** @type {import('node:net').AddressInfo} */ (proxy.address());

// A temporary profile has a cache on disk, as a reader's browser does. The one in memory does not keep large modules.
const context = await chromium.launchPersistentContext('', { ...CHROMIUM, viewport: { width: 1366, height: 650 } });
try {
  const [page, system] = [await context.newPage(), await context.browser()?.newBrowserCDPSession()];
  if (!system) throw new Error('Chromium does not report the time of its processes');
  const seconds = async () => (await system.send('SystemInfo.getProcessInfo')).processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  const start = await seconds();
  /** @param {string} about */
  const report = async (about) => {
    await page.waitForTimeout(SETTLING);
    const before = await seconds();
    await page.waitForTimeout(STEADY);
    const share = (((await seconds()) - before) * 100_000) / STEADY;
    const started = await page.locator('[data-ready]').count();
    console.log(`${about}: ${started} started, ${(bytes / 1000).toFixed(0)} kB and ${(before - start).toFixed(1)} s of processor time so far, then ${share.toFixed(1)} % of a core`);
  };
  await page.goto(`http://127.0.0.1:${port}/five`);
  for (const [at, embed] of (await page.locator('kubarium-cluster').all()).entries()) {
    await embed.evaluate((element) => element.scrollIntoView());
    await expect(embed).toHaveAttribute('data-ready', { timeout: 300_000 });
    if (at === 0) await report('the first in view');
  }
  await report('the fifth in view, after scrolling past the others');
  await page.evaluate(() => scrollBy(0, 1000));
  await report('none in view');
} finally {
  await context.close();
  proxy.close();
}
