// Takes the README's screenshot: the front page after one of its stories. Usage: node screenshot.mjs FILE
import { chromium, expect as base } from '@playwright/test';
import { CHROMIUM } from './support/chromium.mjs';

const VIEWPORT = { width: 1440, height: 780 };

const file = process.argv[2];
if (!file) throw new Error('usage: node screenshot.mjs FILE');
// The limit only delays a failure, so it is long enough for a busy machine.
const expect = base.configure({ timeout: 120_000 });

const browser = await chromium.launch(CHROMIUM);
try {
  const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light', serviceWorkers: 'block' });
  await page.goto(process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/');
  await expect(page.getByRole('group', { name: 'Timeline' })).toContainText('answered requests');
  await page.locator('button[data-break="plug"]').click();
  await expect(page.getByRole('button', { name: 'Plug it back in' })).toBeVisible();
  // The diagram shows the last messages one after the other.
  await page.waitForTimeout(4_000);

  await page.evaluate(() => document.fonts.ready);
  await page.screenshot({ path: file, animations: 'disabled' });
} finally {
  await browser.close();
}
