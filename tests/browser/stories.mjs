// Plays the stories of the front page and of /etcd on a laptop and on a phone, and saves a contact sheet for each page and size.
// Usage: node stories.mjs URL FOLDER [light|dark] [PATTERN]. The pattern selects by names such as "etcd-390 leader".
import { chromium, expect as base } from '@playwright/test';
import { CHROMIUM } from './support/chromium.mjs';

const SCREENS = [
  { viewport: { width: 1366, height: 700 }, hasTouch: false, columns: 4 },
  { viewport: { width: 390, height: 664 }, hasTouch: true, columns: 8 },
];
const PAGES = [
  { name: 'kubernetes', path: './', stories: ['pod', 'image', 'plug', 'etcd'] },
  { name: 'etcd', path: 'etcd', stories: ['write', 'leader', 'split', 'restore'] },
];
/** The time in which the camera reaches a step, in milliseconds. */
const GLIDE = 900;

const [url, folder, theme, pattern = ''] = process.argv.slice(2);
if (!url || !folder) throw new Error('usage: node stories.mjs URL FOLDER [light|dark] [PATTERN]');
// The limit only delays a failure, so it is long enough for a busy machine.
const expect = base.configure({ timeout: 180_000 });

/**
 * Returns a screenshot of each step.
 * @param {import('@playwright/test').Page} page
 * @param {string} story
 */
async function play(page, story) {
  const button = page.locator(`button[data-break="${story}"]`);
  const player = page.getByRole('region', { name: await button.locator('strong').innerText(), exact: true });
  const current = player.locator('[aria-current=step]:enabled');
  const next = player.getByRole('button', { name: 'Next' });
  await button.click();
  // A pointer that rests on the diagram would dim it.
  await page.mouse.move(0, 0);
  await expect(current).toBeVisible();

  const shots = [];
  for (;;) {
    await page.waitForTimeout(GLIDE);
    shots.push(await page.screenshot());
    console.log(`  ${await player.locator('.player-caption').textContent()}`);
    if ((await next.count()) === 0) return shots;

    const before = (await current.getAttribute('aria-label')) ?? '';
    await next.click();
    await expect(current).not.toHaveAttribute('aria-label', before);
  }
}

const browser = await chromium.launch(CHROMIUM);
try {
  for (const { name, path, stories } of PAGES) {
    for (const { viewport, hasTouch, columns } of SCREENS) {
      const title = `${name}-${viewport.width}`;
      const chosen = stories.filter((story) => new RegExp(pattern).test(`${title} ${story}`));
      if (chosen.length === 0) continue;

      console.log(title);
      const page = await browser.newPage({ viewport, hasTouch, colorScheme: theme === 'dark' ? 'dark' : 'light', serviceWorkers: 'block' });
      page.on('pageerror', (error) => {
        console.error(error);
        process.exitCode = 1;
      });
      await page.goto(new URL(path, url).href);
      // Before the cluster runs, a button would open a recording.
      await expect(page.locator('.diagram .pod, .raft-member.is-leader').first()).toBeAttached();
      await expect(page.locator('.poster')).toHaveCount(0);

      const shots = [];
      for (const story of chosen) shots.push(...(await play(page, story)));
      await page.close();

      const sheet = await browser.newPage({ viewport: { width: 3200, height: 100 } });
      const images = shots.map((shot) => `<img width="100%" src="data:image/png;base64,${shot.toString('base64')}">`);
      await sheet.setContent(`<!doctype html><body style="display: grid; grid-template-columns: repeat(${columns}, 1fr); gap: 8px; background: gray">${images.join('')}`);
      await sheet.screenshot({ path: `${folder}/${title}.png`, fullPage: true });
      await sheet.close();
    }
  }
} finally {
  await browser.close();
}
