// Your clusters: no tab, link, lab or failed write loses a session.
import { button, choose, ETCD, expect, newCluster, Site, test, violations } from '../support/site';
import { HOUR, sessionFile, sessionLink, WORLDS } from '../support/session';
import type { Page } from '@playwright/test';

const dialog = (page: Page) => page.getByRole('dialog', { name: 'Your clusters' });
const about = (page: Page) => page.getByRole('status', { name: 'About your session' });
const putting = (value: string) => [`etcdctl put mine ${value}`];
const mine = (site: Site) => site.outputOf('etcdctl get mine --print-value-only');

/** Opens the list, which waits until the current session is written. */
async function listed(page: Page, count: number) {
  await choose(page, 'Clusters', 'Your clusters');
  await expect(dialog(page).getByRole('listitem')).toHaveCount(count);
}

async function written(page: Page, count = 1) {
  await listed(page, count);
  await page.keyboard.press('Escape');
}

test('two links leave your cluster, which you can rename, open, export, delete and import', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine own');
  for (const value of ['one', 'two']) {
    await page.evaluate((hash) => (location.hash = hash), sessionLink(WORLDS.etcd, putting(value), 6_000_000));
    await expect(site.log).toContainText(`put mine ${value}`);
  }
  await listed(page, 3);
  expect(await violations(page, 'dialog')).toEqual([]);
  await dialog(page).getByRole('listitem').filter({ hasText: 'Your cluster' }).getByRole('button', { name: /^Rename/ }).click();
  await expect(dialog(page).getByRole('textbox', { name: 'Name' })).toBeFocused();
  await dialog(page).getByRole('textbox', { name: 'Name' }).fill('<b>work</b>');
  await page.keyboard.press('Enter');
  await expect(button(page, 'Open <b>work</b>')).toBeVisible();

  const download = page.waitForEvent('download');
  await button(page, 'Export everything').click();
  const backup = await (await download).path();
  await button(page, 'Delete <b>work</b>').click();
  await button(page, 'Yes, delete <b>work</b>').click();
  await expect(dialog(page).getByRole('listitem')).toHaveCount(2);
  await page.getByLabel('Import', { exact: true }).setInputFiles(backup);
  await expect(dialog(page).getByRole('status')).toContainText('Imported 1 cluster');
  await button(page, 'Open <b>work</b>').click();
  await expect(site.log).toContainText('put mine own');
  expect(await mine(site)).toEqual(['own']);
});

test('an idle tab replaces nothing, and two tabs that type keep a cluster each', async ({ site, page, context }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine first');
  await written(page);
  const [idle, other] = [new Site(await context.newPage()), new Site(await context.newPage())];
  for (const tab of [idle, other]) {
    await tab.open();
    await expect(tab.log).toContainText('put mine first');
  }
  await site.outputOf('etcdctl put mine second');
  await written(page);
  await idle.page.goto('about:blank');
  await other.outputOf('etcdctl put mine other');
  await expect(about(other.page)).toContainText('Both are kept');
  for (const [tab, value] of [[site, 'second'], [other, 'other']] as const) {
    await tab.page.reload();
    await expect(tab.log).toContainText(`put mine ${value}`);
    expect(await mine(tab)).toEqual([value]);
  }
  await listed(page, 2);
});

test('a full storage is reported with the download, until a write succeeds', async ({ site, page }) => {
  await site.ready();
  await page.evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...values) {
      if (document.documentElement.dataset.storage === 'free') return put.apply(this, values);
      throw new DOMException('full', 'QuotaExceededError');
    };
  });
  await site.outputOf('etcdctl put mine unsaved');
  const alert = page.getByRole('alert', { name: 'Your work is not stored' });
  await expect(alert).toContainText('full');
  await newCluster(page, /^Three etcd/);
  await expect(alert).toBeVisible();
  const download = page.waitForEvent('download');
  await button(page, 'Download what is not stored').click();
  expect((await download).suggestedFilename()).toBe('kubarium-session.txt');
  await page.evaluate(() => (document.documentElement.dataset.storage = 'free'));
  await site.answers();
  await expect(alert).toBeHidden();
  await listed(page, 2);
});

test('a tab that dies between the two halves of a write leaves the session before it', async ({ site, page, context }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine whole');
  await written(page);
  const stuck = page.waitForEvent('console', (message) => message.text() === 'stuck');
  await page.evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...values) {
      if (this.name !== 'entries') return put.apply(this, values);
      console.log('stuck');
      for (;;);
    };
  });
  const typed = site.run('etcdctl put mine half').catch(() => {});
  await stuck;
  await page.close();
  await typed;
  const next = new Site(await context.newPage());
  await next.open();
  await expect(next.log).toContainText('put mine whole');
  await next.answers();
  expect(await mine(next)).toEqual(['whole']);
});

test('what earlier releases have stored moves in whole', async ({ site, page }) => {
  await page.goto('robots.txt');
  const old = {
    'kubarium.session': sessionFile(WORLDS.etcd, putting('own'), 6_000_000),
    'kubarium.session.damaged': sessionFile(WORLDS.etcd, putting('aside'), 6_000_000),
    'kubarium.session.unread': 'no session',
  };
  await page.evaluate((old) => Object.assign(localStorage, old) && undefined, old);
  await site.open();
  await expect(site.log).toContainText('put mine own');
  await listed(page, 3);
  expect(await page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith('kubarium.session')))).toEqual([]);
  await dialog(page).getByRole('button', { name: /^Open/ }).click();
  await expect(site.log).toContainText('put mine aside');
});

test('each task of an exam keeps its cluster', async ({ site, page }) => {
  await page.goto('robots.txt');
  const exam = `kubarium-exam 1\nCKA ${Date.now() + 600_000}\nfirst-steps 0 0 0\nranges 0 0 0\n`;
  await page.evaluate((exam) => localStorage.setItem('kubarium.exam', exam), exam);
  await site.open('labs/first-steps');
  await expect(button(page, 'Start over')).toBeVisible();
  await site.answers();
  await site.outputOf('echo kept > notes.txt');
  await page.getByRole('link', { name: /^Task 2/ }).click();
  await expect(site.log).not.toContainText('notes.txt');
  await page.getByRole('link', { name: /^Task 1/ }).click();
  await expect(site.log).toContainText('notes.txt');
  expect(await site.outputOf('cat notes.txt')).toEqual(['kept']);
});

test('a link that takes too long is cancelled, and is never stored', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine own');
  for (const leave of [() => button(page, 'Cancel').click(), () => page.goto(ETCD)]) {
    await page.evaluate((hash) => (location.hash = hash), sessionLink(WORLDS.etcd, [], 1000 * HOUR));
    await expect(page.getByText('Restoring your session')).toBeVisible();
    await leave();
    await expect(site.log).toContainText('put mine own');
  }
  await listed(page, 1);
});
