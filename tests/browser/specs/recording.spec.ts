// The recordings that the buttons of the front page play while the cluster is loading.
import { button, door, expect, hold, test, violations } from '../support/site';
import type { Page } from '@playwright/test';

const SLOW = { timeout: 60_000 };
const recording = (page: Page) => page.getByRole('region', { name: 'A recording of the story' });
const live = (page: Page) => page.getByRole('region', { name: 'What happens' });
const press = (page: Page, name: string) => page.getByRole('button', { name }).click();

test('a recording says what it is, and the live story takes over with the same pod', async ({ site, page }) => {
  const releaseSite = await hold(page, /site.*\.wasm/);
  const releaseCluster = await hold(page, /start-worker\.js/);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await press(page, 'Kill a pod');

  await expect(page.getByText('Recording. Your live cluster is loading.')).toBeVisible();
  const pod = /web-[\w-]+/.exec(await recording(page).innerText())?.[0];
  await expect(recording(page)).toContainText('The ReplicaSet notices');
  await button(page, 'Pause').click();
  expect(await violations(page, '.front')).toEqual([]);

  releaseSite();
  await expect(page.locator('#shell')).toHaveCount(0);
  await expect(page.locator('.recorded-bar').getByRole('button', { name: 'Play' })).toBeFocused();

  releaseCluster();
  await expect(live(page)).toBeVisible(SLOW);
  expect(await live(page).getByRole('listitem').count()).toBeGreaterThan(1);
  await expect(recording(page)).toHaveCount(0);
  await expect(site.log).toContainText(`pod "${pod}" deleted`);
});

test('another button plays its own recording, and another page ends it', async ({ page }) => {
  await hold(page, /start-worker\.js/);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await press(page, 'Kill a pod');
  await expect(recording(page)).toContainText('You delete a pod');

  await press(page, "Pull a node's plug");
  await expect(recording(page)).toContainText(/loses power.*is NotReady/);
  await recording(page).getByRole('button', { name: /loses power/ }).click();
  await expect(page.getByText('Kubernetes does not know yet').filter({ visible: true }).first()).toBeVisible();

  await expect(page.locator('#shell')).toHaveCount(0);
  await door(page, 'Labs').click();
  await expect(page.locator(':root')).not.toHaveAttribute('data-recorded');
});
