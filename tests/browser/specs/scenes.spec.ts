// The figures that the reader controls, each on a cluster of its own.
import type { Page } from '@playwright/test';
import { button, excess, expect, test, violations } from '../support/site';

const stage = (page: Page) => page.locator('.x-stage');
const says = (page: Page, words: string | RegExp) => expect(stage(page).getByRole('status')).toContainText(words, { timeout: 60_000 });
/** Other workers only download a file. */
const worlds = (page: Page) => page.workers().filter((worker) => worker.url().includes('start-worker'));
const toggle = (page: Page, name: string | RegExp) => stage(page).getByRole('switch', { name }).press('Space');

test('a leader without links loses its write, and the figure runs only in view', async ({ site, page }) => {
  await site.ready('notes/quorum-and-raft');
  await says(page, 'starting');
  expect(worlds(page)).toHaveLength(1);
  await stage(page).scrollIntoViewIfNeeded();
  await says(page, 'etcd-0 leads term 2');
  await button(page, 'Pause the figure').press('Enter');
  await toggle(page, 'Link between etcd-0 and etcd-1');
  await toggle(page, 'Link between etcd-0 and etcd-2');
  await button(page, 'Write to etcd-0').press('Enter');
  await button(page, 'Resume the figure').press('Enter');
  await says(page, /etcd-[12] leads term .* got no OK/);
  const entry = stage(page).getByText('B', { exact: true });
  await expect(entry).toHaveCount(1);
  await toggle(page, 'Link between etcd-0 and etcd-1');
  await toggle(page, 'Link between etcd-0 and etcd-2');
  await expect(entry).toHaveCount(0, { timeout: 60_000 });
  await toggle(page, /^etcd-0/);
  await expect(stage(page).getByRole('switch', { name: /^etcd-0/ })).not.toBeChecked();
  expect(await violations(page, '.experiment')).toEqual([]);
  expect(await site.outputOf('etcdctl get A; echo code $?')).toEqual(['code 0']);

  await expect(stage(page)).toHaveAttribute('data-clock', 'running');
  await page.getByRole('heading', { level: 1 }).scrollIntoViewIfNeeded();
  await expect(stage(page)).toHaveAttribute('data-clock', 'stopped');
  await page.locator('.prose').getByRole('link', { name: 'reading consistently', exact: true }).click();
  await expect.poll(() => worlds(page).length).toBe(1);
});

test('only a readiness probe stops a broken rollout', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('notes/deployments');
  await stage(page).scrollIntoViewIfNeeded();
  await says(page, 'All 4 pods run v1');
  await page.getByRole('slider', { name: 'maxUnavailable' }).press('Home');
  await page.getByRole('slider', { name: 'maxSurge' }).press('Home');
  await says(page, 'cannot both be 0');
  await page.getByRole('slider', { name: 'maxSurge' }).fill('3');
  await button(page, 'Roll out a broken version').click();
  await says(page, 'stuck, because v2 does not become ready. No request has failed.');
  await expect(page.locator('.x-pod')).toHaveText(['v1', 'v1', 'v1', 'v1', 'v2', 'v2', 'v2']);
  // The pods stand side by side, once they have moved to their places.
  await expect(async () => {
    const boxes = await page.locator('.x-pod rect').evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
    expect(boxes.filter((box, at) => box.left >= (boxes[at - 1]?.right ?? 0))).toHaveLength(7);
  }).toPass({ timeout: 30_000 });
  await toggle(page, 'Readiness probe');
  await button(page, 'Roll out a broken version').click();
  await says(page, /All 4 pods run v3 and count as ready\. (Requests have|\d+ requests) failed/);
  expect(await violations(page, '.experiment')).toEqual([]);
  expect(await excess(page)).toBeLessThanOrEqual(0);
});

test('the autoscaler follows the load in both directions', async ({ site, page }) => {
  await site.open('notes/autoscaling');
  await stage(page).scrollIntoViewIfNeeded();
  await says(page, 'The Deployment has');
  await page.getByRole('slider', { name: 'Load' }).press('End');
  await says(page, /has 6 pods.*maxReplicas allows no more/);
  await page.getByRole('slider', { name: 'Scale down after' }).press('Home');
  await page.getByRole('slider', { name: 'Load' }).press('Home');
  await says(page, 'has 1 pod.');
  await button(page, 'Reset the figure').click();
  await expect(page.getByRole('slider', { name: 'Load' })).toHaveValue('4');
});
