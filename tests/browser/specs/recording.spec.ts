// The recordings that the buttons of the front page play while the cluster is loading.
import { next, player } from '../support/player';
import { button, door, expect, hold, test, violations } from '../support/site';
import type { Page } from '@playwright/test';

const SLOW = { timeout: 60_000 };
const recording = (page: Page) => player(page, 'A recording of the story');
const live = (page: Page) => player(page, 'Kill a pod');
const press = (page: Page, name: string) => page.getByRole('button', { name }).click();

test('a recording says what it is, and the live story takes over with the same pod', async ({ site, page }) => {
  const releaseSite = await hold(page, /site.*\.wasm/);
  const releaseCluster = await hold(page, /start-worker\.js/);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await press(page, 'Kill a pod');

  await expect(page.getByText('Recording. Your live cluster is loading.')).toBeVisible();
  const pod = /web-[\w-]+/.exec(await recording(page).innerText())?.[0];
  await next(recording(page));
  await expect(recording(page)).toContainText('A controller notices');
  expect(await violations(page, '.front')).toEqual([]);

  releaseSite();
  await expect(page.locator('#shell')).toHaveCount(0);
  await expect(button(page, 'Next')).toBeFocused();

  releaseCluster();
  await expect(live(page)).toBeVisible(SLOW);
  await expect(live(page)).toContainText('A controller notices');
  await expect(recording(page)).toHaveCount(0);
  await expect(button(page, 'Next')).toBeFocused();
  await expect(site.log).toContainText(`pod "${pod}" deleted`);
});

test('another button plays its own recording, and another page ends it', async ({ page }) => {
  await hold(page, /start-worker\.js/);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await press(page, 'Kill a pod');
  await expect(recording(page)).toContainText('You delete a pod');

  await press(page, "Pull a node's plug");
  await expect(recording(page)).toContainText('loses power');
  await next(recording(page));
  await expect(recording(page)).toContainText('is NotReady');
  await button(page, 'Back').click();
  await expect(page.getByText('Kubernetes does not know yet').filter({ visible: true }).first()).toBeVisible();

  await expect(page.locator('#shell')).toHaveCount(0);
  await door(page, 'Practice').click();
  await expect(page.locator(':root')).not.toHaveAttribute('data-recorded');
});
