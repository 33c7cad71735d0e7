// Takes the README's screenshot: the first screen, with the answer to a command. Usage: node screenshot.mjs FILE
import { chromium, expect as base } from '@playwright/test';
import { CHROMIUM } from './support/chromium.mjs';

const COMMAND = 'kubectl get pods -o wide';
const PODS = 3;
// Wide enough that the console shows each row of the answer in one line.
const VIEWPORT = { width: 1760, height: 990 };

const file = process.argv[2];
if (!file) throw new Error('usage: node screenshot.mjs FILE');
// The limit only delays a failure, so it is long enough for a busy machine.
const expect = base.configure({ timeout: 120_000 });

const browser = await chromium.launch(CHROMIUM);
try {
  const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light', serviceWorkers: 'block' });
  await page.goto(process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/');
  await expect(page.getByRole('button', { name: /^pod default\/web-[\w-]+, Running$/ })).toHaveCount(PODS);

  const input = page.getByRole('textbox', { name: 'Console input' });
  await expect(input).toBeEditable();
  await input.fill(COMMAND);
  await input.press('Enter');
  // A command gets this button when it has ended.
  await expect(page.getByRole('button', { name: `Follow: ${COMMAND}` })).toBeVisible();
  const log = page.getByRole('log', { name: 'Console output' });
  await expect.poll(async () => (await log.innerText()).match(/web-\S+ +1\/1 +Running/g)?.length).toBe(PODS);

  await page.evaluate(() => document.fonts.ready);
  await page.screenshot({ path: file, animations: 'disabled' });
} finally {
  await browser.close();
}
