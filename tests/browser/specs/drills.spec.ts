// Drills: a round by keyboard, the map, the end of a note on a phone, and an embedded round.
import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { button, excess, expect, practice, test, violations } from '../support/site';

const prompt = (page: Page) => page.getByRole('textbox', { name: 'Your command' });
const verdict = (page: Page) => page.locator('.drills .task-reply');

/** Waits for a task, and returns its values. */
async function task(page: Page, words: RegExp): Promise<string[]> {
  await expect(page.locator('.drills .task-title')).toHaveText(words, { timeout: 60_000 });
  return page.locator('.drills .task-title code').allTextContents();
}

async function enter(page: Page, line = '') {
  await page.keyboard.insertText(line);
  await page.keyboard.press('Enter');
}

/** Stores drills that were known long ago, so that they come without examples. */
async function remember(page: Page, ...ids: string[]) {
  const record = ids.map((id) => `drill ${id} 1 1\n`).join('');
  await page.addInitScript((text) => localStorage.getItem('kubarium.drills') ?? localStorage.setItem('kubarium.drills', text), record);
}

test('a new command comes as an example, and then from memory', async ({ page }) => {
  await page.goto('drills#keys/get');
  const [shown] = await task(page, /^Read the key/);
  await expect(page.locator('.drill-words', { hasText: 'The answer' }).getByRole('term')).toHaveText(['etcdctl', 'get', `${shown}`]);
  expect(await violations(page)).toEqual([]);
  await enter(page, `etcdctl get ${shown}`);
  await expect(verdict(page)).toContainText('It comes again in this round');
  await expect(page.getByRole('group', { name: 'State of the cluster' })).toContainText(`You read ${shown}`);
  await enter(page);

  await expect(page.locator('#drill-example')).toBeEmpty();
  const [asked] = await task(page, /^Read the key/);
  await enter(page, 'ls');
  await expect(verdict(page)).toContainText('looking is free');
  await enter(page, `etcdctl gte ${asked}`);
  await page.getByRole('button', { name: /^Put at the prompt/ }).click();
  await expect(prompt(page)).toHaveValue(`etcdctl get ${asked}`);
  await enter(page);
  await expect(verdict(page)).toContainText('Right. This drill comes back in 3 days.');
  await enter(page);
  await expect(page.getByText('You know 1 of 40 everyday commands')).toBeVisible();

  await expect(page.getByText('Safari deletes it after seven days')).toBeVisible();
  await button(page, 'Export or import…').click();
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Export everything').click()]);
  expect(gunzipSync(readFileSync(await download.path())).toString()).toContain('value kubarium.drills ');
});

test('a drill says so if the storage is full, and starts no Kubernetes for etcdctl', { tag: '@gate' }, async ({ page, context }) => {
  const requested: string[] = [];
  context.on('request', (request) => requested.push(request.url()));
  await remember(page, 'keys/get');
  await page.goto('drills#keys/get');
  const [key] = await task(page, /^Read the key/);

  await page.evaluate(() => {
    for (let size = 1 << 23; size >= 1; size /= 2) {
      try {
        localStorage.setItem('filler', (localStorage.getItem('filler') ?? '') + 'x'.repeat(size));
      } catch {
        // A smaller piece may still fit.
      }
    }
  });
  await enter(page, `etcdctl get ${key}`);
  await expect(verdict(page)).toContainText('Right. Your progress could not be saved');

  expect(page.workers().filter((worker) => worker.url().includes('start-worker'))).toHaveLength(1);
  expect(requested.join()).toContain('cluster-etcd');
  expect(requested.join()).not.toContain('cluster-kubernetes');
});

test('a drill stays recorded if another tab writes its progress at the same instant', async ({ page, context }) => {
  await remember(page, 'keys/get');
  await page.goto('drills#keys/get');
  const [key] = await task(page, /^Read the key/);
  await page.clock.setFixedTime(Date.now());
  await enter(page, `etcdctl get ${key}`);
  await expect(verdict(page)).toContainText('comes back in 7 days');

  const other = await context.newPage();
  await other.goto('favicon.svg');
  await other.evaluate(() => localStorage.setItem('kubarium.drills', 'drill keys/get 1 1\ndrill keys/put 2 2\n'));
  const stored = () => other.evaluate(() => localStorage.getItem('kubarium.drills'));
  await expect.poll(stored).toMatch(/^drill keys\/get \d{5} 2\ndrill keys\/put 2 2\n/);
});

test('Today has the due drills, on the front page and at its former address', async ({ page }) => {
  await remember(page, 'keys/put', 'keys/get');
  await page.goto('');
  await expect(page.getByRole('link', { name: /Repeat 2 things/ })).toBeVisible();

  await page.goto('review');
  await expect(page.getByRole('region', { name: 'Your round' })).toContainText(/2 drills.*One container/);
  expect(await violations(page)).toEqual([]);
  await page.getByRole('link', { name: /Try it without help/ }).click();
  await task(page, /^Store \w+ under the key/);
});

test('a round works by keyboard, explains a mistake, and brings it back', async ({ page }) => {
  await remember(page, 'keys/put', 'keys/get', 'leases/put-lease');
  await page.goto('drills#keys/put,keys/get,leases/put-lease');
  const [color, name] = await task(page, /^Store \w+ under the key/);
  await enter(page, `printf ${color} | etcdctl put ${name}`);
  await expect(verdict(page)).toContainText('Right. This drill comes back in 7 days.');
  await enter(page);

  const [port] = await task(page, /^Read the key/);
  await enter(page, '?');
  await expect(page.locator('#drill-example')).toContainText(`etcdctl get ${port}`);
  await enter(page, `etcdctl get ${port}`);
  await enter(page);

  const [, key, lease] = await task(page, /disappears with the lease/);
  await enter(page, `etcdctl put "${key}" ready`);
  await expect(verdict(page)).toContainText('without a lease');
  await expect(page.getByRole('row').filter({ hasText: 'written' })).toContainText(`${key}`);
  expect(await violations(page)).toEqual([]);
  await page.keyboard.press('ArrowUp');
  await page.keyboard.insertText(` --lease ${lease?.slice(0, 2)}`);
  await page.keyboard.press('Tab');
  await expect(prompt(page)).toHaveValue(`etcdctl put "${key}" ready --lease ${lease}`);
  await enter(page);
  await expect(verdict(page)).toContainText('Right, this time. This drill comes back tomorrow.');
  await enter(page);
  await expect(page.getByRole('heading', { name: '1 of 3 from memory' })).toBeVisible();
  await expect(button(page, 'Repeat what you missed')).toBeFocused();
  await page.reload();
  await expect(page.getByRole('heading', { name: '1 of 3 from memory' })).toBeVisible();

  await practice(page, 'Drills');
  await expect(page.getByRole('link', { name: 'put: known' })).toBeVisible();
  await page.clock.setFixedTime(Date.now() + 49 * 3_600_000);
  await page.reload();
  await expect(page.getByRole('link', { name: 'put --lease: missed' })).toBeVisible();
  await expect(page.getByText('2 due today')).toBeVisible();
  await page.getByRole('link', { name: 'Start a round of etcdctl' }).press('Enter');
  await task(page, /^Read the key/);
  await expect(page.getByRole('img', { name: 'Drill 1 of 14' })).toBeVisible();
});

test('a note ends with drills, which fit a phone', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('notes/labels-and-selectors');
  // Until the page's code runs, the link leads to the page of the drills.
  await expect(button(page, 'Check the answer')).toBeVisible();
  await page.getByRole('link', { name: 'Try 3 drills' }).click();
  await task(page, /^List the pods with the label/);
  await button(page, 'kubectl').click();
  await page.keyboard.insertText('get po -l ');
  await page.locator('.drills .task-title code').click();
  await page.locator('.drills').getByRole('button', { name: 'Run', exact: true }).click();
  await expect(verdict(page)).toContainText('Right.');
  await expect(page).toHaveURL(/labels-and-selectors$/);
  expect(await excess(page)).toBeLessThanOrEqual(0);
});

test('an embedded round recovers from a failed download, and reports its end', async ({ page }) => {
  await page.route('**/drills.txt', (route) => route.fulfill({ body: 'another file' }), { times: 1 });
  await page.goto('embed.htm?page=drills#keys/version');
  await button(page, 'Try again').click();
  await task(page, /^Print the version/);
  const solved = page.evaluate(() => new Promise((done) => addEventListener('message', ({ data }) => data.type === 'kubarium-solved' && done(true))));
  await prompt(page).click();
  await enter(page, 'etcdctl version');
  await button(page, 'Next').click();
  expect(await solved).toBe(true);
});

test('a round alternates between the clusters of its drills', async ({ page }) => {
  test.slow();
  await page.goto('drills#keys/get,backups/snapshot-save,etcd-in-kubernetes/cacert-cert-key');
  for (const words of [/^Read the key/, /^Back up etcd/, /^Check the health/]) {
    await task(page, words);
    await page.getByRole('button', { name: 'Skip', exact: true }).click();
  }

  const [key] = await task(page, /^Read the key/);
  await enter(page, `etcdctl get ${key}`);
  await expect(verdict(page)).toContainText('Right.');
});
