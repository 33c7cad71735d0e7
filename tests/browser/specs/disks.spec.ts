// The disks of a session outlast a deployment, and its files can be saved while another cluster is open.
import { button, choose, ETCD, expect, test } from '../support/site';
import { HOUR, sessionLink, WORLDS } from '../support/session';
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';

const hasDisks = (page: Page) =>
  page.evaluate(async () => {
    if (!(await indexedDB.databases()).some(({ name }) => name === 'kubarium')) return false;
    const done = <T>(request: IDBRequest<T>) => new Promise<T>((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await done(indexedDB.open('kubarium'));
    const count = await done(database.transaction('files').objectStore('files').count());
    database.close();
    return count > 0;
  });

/** Gives the worker of later pages another address, as a deployment does. */
const deploy = (page: Page) =>
  page.addInitScript(() => {
    const { getAttribute } = Element.prototype;
    Element.prototype.getAttribute = function (name) {
      const value = getAttribute.call(this, name);
      return name === 'content' && this.matches('meta[name="kubarium-worker"]') ? `${value}?next` : value;
    };
  });

test('after a deployment, a long session starts from its disks and says so', { tag: '@gate' }, async ({ site, page }) => {
  await site.open(`${ETCD}${sessionLink(WORLDS.bare, ['echo my-$((6 * 7)) > notes.txt'], 5 * HOUR)}`);
  await expect.poll(() => hasDisks(page), { timeout: 60_000 }).toBe(true);

  await page.goto('labs');
  await choose(page, 'Clusters', 'Your clusters');
  await button(page, 'More for A bare machine').click();
  const download = page.waitForEvent('download');
  await button(page, 'Save files A bare machine').click();
  expect(readFileSync(await (await download).path(), 'latin1')).toContain('my-42');

  await deploy(page);
  for (let visit = 0; visit < 2; visit++) {
    await site.open();
    await expect(page.getByRole('status', { name: 'About your cluster' })).toContainText('started from their disks');
    await expect(site.log).toContainText('> notes.txt');
  }
  expect(await site.outputOf('cat notes.txt')).toEqual(['my-42']);
  await choose(page, 'Clusters', 'Your clusters');
  await expect(button(page, 'Open A bare machine (before the restart)')).toBeVisible();
});
