// Records a walk through the components as an animated PNG, and one of its steps as a picture.
// Usage: node screenshot.mjs PICTURE ANIMATION
import { chromium, expect as base } from '@playwright/test';
import { writeFileSync } from 'node:fs';
import UPNG from 'upng-js';
import { CHROMIUM } from './support/chromium.mjs';

const VIEWPORT = { width: 1440, height: 780 };
/** The shortest time between two frames, in milliseconds. */
const INTERVAL = 125;
const COLORS = 256;

const [picture, animation] = process.argv.slice(2);
if (!picture || !animation) throw new Error('usage: node screenshot.mjs PICTURE ANIMATION');
// The limit only delays a failure, so it is long enough for a busy machine.
const expect = base.configure({ timeout: 120_000 });

const browser = await chromium.launch(CHROMIUM);
try {
  const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light', serviceWorkers: 'block' });
  await page.goto(process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/');
  await expect(page.getByRole('group', { name: 'Timeline' })).toContainText('answered requests');
  await page.evaluate(() => document.fonts.ready);

  /** @type {{ at: number, png: string }[]} */
  const frames = [];
  const screen = await page.context().newCDPSession(page);
  screen.on('Page.screencastFrame', ({ data, sessionId }) => {
    frames.push({ at: Date.now(), png: data });
    // The browser waits for the answer, which fails once the recording has stopped.
    setTimeout(() => screen.send('Page.screencastFrameAck', { sessionId }).catch(() => {}), INTERVAL);
  });
  await screen.send('Page.startScreencast', { format: 'png' });
  await page.waitForTimeout(2_000);
  const press = (/** @type {string | RegExp} */ name) => page.getByRole('button', { name, exact: true }).click();
  const player = page.locator('.player');

  await press('Scale web up');
  await page.waitForTimeout(3_000);
  await press(/^Follow: /);
  for (const title of ['asks the API server', 'etcd stores it', 'Deployment controller', 'ReplicaSet controller', 'The scheduler', 'The kubelet', 'EndpointSlice']) {
    await expect(player).toContainText(title);
    await page.waitForTimeout(2_500);
    if (title === 'The scheduler') {
      await page.screenshot({ path: picture, animations: 'disabled' });
      await player.getByRole('button', { name: 'Look inside' }).click();
      await page.waitForTimeout(5_000);
      await press('Back to Diagram');
    }
    await press('Next');
  }
  await page.waitForTimeout(2_500);
  await screen.send('Page.stopScreencast');

  const kept = [...new Map(frames.map((frame) => [Math.floor(frame.at / INTERVAL), frame])).values()];
  const pixels = kept.flatMap(({ png }) => UPNG.toRGBA8(UPNG.decode(Uint8Array.from(Buffer.from(png, 'base64')).buffer)));
  const delays = kept.map(({ at }, index) => (kept[index + 1]?.at ?? at + 2_000) - at);
  writeFileSync(animation, Buffer.from(UPNG.encode(pixels, VIEWPORT.width, VIEWPORT.height, COLORS, delays)));
} finally {
  await browser.close();
}
