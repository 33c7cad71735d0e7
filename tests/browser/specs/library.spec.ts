// Your clusters: no tab, link, lab or failed write loses a session.
import { button, choose, ETCD, expect, newCluster, Site, test, violations } from '../support/site';
import { HOUR, sessionFile, sessionLink, WORLDS } from '../support/session';
import { readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';

const dialog = (page: Page) => page.getByRole('dialog', { name: 'Your clusters' });
const about = (page: Page) => page.getByRole('status', { name: 'About your cluster' });
const elsewhere = (page: Page) => page.getByRole('status', { name: 'Open in another tab' });
const file = (text: string | Buffer) => ({ name: 'x.txt', mimeType: 'text/plain', buffer: Buffer.from(text) });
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

test('two links leave your cluster, which you can rename, open, export, delete and import', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine own');
  for (const value of ['one', 'two']) {
    await page.evaluate((hash) => (location.hash = hash), sessionLink(WORLDS.etcd, putting(value), 6_000_000));
    await expect(site.log).toContainText(`put mine ${value}`);
  }
  await listed(page, 3);
  await expect(dialog(page).getByRole('listitem').first()).toContainText('Last command: etcdctl put mine two');
  expect(await violations(page, 'dialog')).toEqual([]);
  const own = dialog(page).getByRole('listitem').filter({ hasNotText: 'From a link' });
  await own.getByRole('button', { name: /^More/ }).click();
  await own.getByRole('button', { name: /^Rename/ }).click();
  await expect(dialog(page).getByRole('textbox', { name: 'Name' })).toBeFocused();
  await dialog(page).getByRole('textbox', { name: 'Name' }).fill('<b>work</b>');
  await page.keyboard.press('Enter');
  await expect(button(page, 'Open <b>work</b>')).toBeVisible();

  const download = page.waitForEvent('download');
  await button(page, 'Export everything').click();
  const backup = await (await download).path();
  expect((await download).suggestedFilename()).toBe('kubarium-backup.txt.gz');
  await button(page, 'More for <b>work</b>').click();
  await button(page, 'Delete <b>work</b>').click();
  await button(page, 'Yes, delete <b>work</b>').click();
  await expect(dialog(page).getByRole('listitem')).toHaveCount(2);
  await page.getByLabel('Import', { exact: true }).setInputFiles(backup);
  await expect(dialog(page).getByRole('status')).toContainText('Imported 1 cluster');
  await button(page, 'Open <b>work</b>').click();
  await expect(site.log).toContainText('put mine own');
  expect(await mine(site)).toEqual(['own']);
});

test('a second tab says so, and catches up when it takes over', async ({ site, page, context }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine first');
  await written(page);
  const other = new Site(await context.newPage());
  await other.open();
  await expect(other.log).toContainText('put mine first');
  await expect(elsewhere(other.page)).toBeVisible();
  await site.outputOf('etcdctl put mine second');
  expect(await mine(other)).toEqual(['second']);
  await expect(elsewhere(other.page)).toBeHidden();
  await other.outputOf('etcdctl put mine third');
  await button(page, 'Take over').click();
  await expect(site.log).toContainText('put mine third');
  await page.reload();
  await listed(page, 1);
  await expect(elsewhere(page)).toBeHidden();

  // A tab that does not answer loses the cluster, too.
  await other.page.evaluate(() => (BroadcastChannel.prototype.postMessage = () => {}));
  expect(await mine(other)).toEqual(['third']);
  await expect(elsewhere(page)).toBeVisible();
});

test('without locks, an idle tab replaces nothing, and two tabs that type keep a cluster each', async ({ site, page, context }) => {
  await context.addInitScript(() => Reflect.deleteProperty(Navigator.prototype, 'locks'));
  await site.ready();
  await site.outputOf('etcdctl put mine first');
  await written(page);
  const [idle, other] = [new Site(await context.newPage()), new Site(await context.newPage())];
  for (const tab of [idle, other]) {
    await tab.open();
    await expect(tab.log).toContainText('put mine first');
  }

  // A tab that stores its disks would notice the change and catch up, so this one has no database until it has typed.
  const reconnect = await other.page.evaluateHandle(() => {
    const { transaction } = IDBDatabase.prototype;
    IDBDatabase.prototype.transaction = () => {
      throw new DOMException('disconnected', 'UnknownError');
    };
    return () => void (IDBDatabase.prototype.transaction = transaction);
  });
  await site.outputOf('etcdctl put mine second');
  await written(page);
  await idle.page.goto('about:blank');
  await other.outputOf('etcdctl put mine other');
  // A command dismisses the notice, so no write may succeed before its Enter.
  await reconnect.evaluate((restore) => addEventListener('keydown', restore, { capture: true, once: true }));
  await other.answers();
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
  await button(page, 'Download what is not stored, with all its files').click();
  expect((await download).suggestedFilename()).toBe('kubarium-session-with-all-files.txt');
  await page.evaluate(() => (document.documentElement.dataset.storage = 'free'));
  await site.answers();
  await expect(alert).toBeHidden();
  await listed(page, 2);
});

test('without a database, a hidden page leaves its work, and one that cannot asks and exports it', async ({ site, page }) => {
  await page.addInitScript(() => Reflect.deleteProperty(window, 'indexedDB'));
  await site.ready();
  await site.outputOf('etcdctl put mine left');
  const fillUp = () => {
    Storage.prototype.setItem = () => {
      throw new DOMException('full', 'QuotaExceededError');
    };
  };
  const asked: string[] = [];
  page.on('dialog', (question) => {
    asked.push(question.type());
    void question.dismiss();
  });
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange', { bubbles: true })));
  await page.evaluate(fillUp);
  await page.reload();
  await expect(site.log).toContainText('put mine left');

  await page.evaluate(fillUp);
  await site.outputOf('etcdctl put mine refused');
  await page.close({ runBeforeUnload: true });
  await expect.poll(() => asked).toEqual(['beforeunload']);
  await listed(page, 1);
  const download = page.waitForEvent('download');
  await button(page, 'Export everything').click();
  const session = /^session \S+ (.*)$/m.exec(gunzipSync(readFileSync(await (await download).path())).toString())?.[1] ?? '';
  expect(atob(session)).toContain('put mine refused');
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

test('what earlier releases have stored moves in whole', { tag: '@gate' }, async ({ site, page }) => {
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

/** A browser in the formats of release 08b8b677: two sessions, a command that a closing page has left, and the export. */
const RELEASED: { values: object; rows: { id: string; entry: string; session: string }[]; backup: string } = JSON.parse(
  readFileSync(new URL('../support/stored-08b8b677.json', import.meta.url), 'utf8'),
);

test('the first version of the database moves in whole', { tag: '@gate' }, async ({ site, page }) => {
  await page.goto('robots.txt');
  await page.evaluate(async ({ values, rows }) => {
    Object.assign(localStorage, values);
    const opening = indexedDB.open('kubarium', 1);
    opening.onupgradeneeded = () => {
      const [entries, sessions] = ['entries', 'sessions'].map((name) => opening.result.createObjectStore(name));
      for (const { id, entry, session } of rows) {
        entries.put(Uint8Array.from(atob(entry), (letter) => letter.charCodeAt(0)), id);
        sessions.put(session, id);
      }
    };
    await new Promise((done) => (opening.onsuccess = done));
    opening.result.close();
  }, RELEASED);
  await site.open('labs/first-steps');
  await expect(site.log).toContainText(/put mine lab[^]*LEFT/);
  await expect(button(page, 'Use the light theme')).toBeVisible();
  await site.open();
  await expect(site.log).toContainText('put mine own');
  await site.outputOf('echo later');
  await written(page, 2);
  await page.reload();
  await expect(site.log).toContainText(/put mine own[^]*later/);
});

test('any button opens any of the files, and says what it has added', { tag: '@gate' }, async ({ site, page }) => {
  await site.open();
  await choose(page, 'Clusters', 'Share');
  await page.getByLabel('Open a file').setInputFiles(file(RELEASED.backup));
  await expect(page.getByRole('dialog').getByRole('status')).toHaveText(/^Imported 2 clusters, progress in labs.* and settings\. .* choose it in Your clusters\.$/);
  await page.keyboard.press('Escape');
  await listed(page, 2);
  for (const [text, said] of [
    ['kubarium-progress 1\nsolved watch\n', 'Imported progress in labs.'],
    [`\ufeff${RELEASED.backup.replaceAll('\n', '\r\n')}`, 'already has everything'],
    [gzipSync(RELEASED.backup).subarray(0, -20), 'it is damaged or cut short'],
    ['---\ntitle: Mine\n---\n', 'Imported drafts of labs.'],
  ] as const) {
    await page.getByLabel('Import', { exact: true }).setInputFiles(file(text));
    await expect(dialog(page).getByRole('status')).toContainText(said);
  }
  await button(page, 'Open Three etcd members').click();
  await expect(site.log).toContainText('put mine own');
});

test('a long list shows your own clusters, folds the others, and deletes several at once', async ({ site, page }) => {
  await site.open('labs');
  await choose(page, 'Clusters', 'Your clusters');
  const links = ['a', 'b', 'c'].map((value) => sessionFile(WORLDS.etcd, putting(value), 6_000_000));
  for (const [index, text] of [RELEASED.backup, ...links].entries()) {
    // An entry whose ID and name are the digit of the index.
    const entry = Buffer.from([1, 48 + index, 1, 48 + index, 0, 1, 1, 1, 1]).toString('base64');
    await page.getByLabel('Import', { exact: true }).setInputFiles(file(index ? `kubarium-backup 1\nsession ${entry} ${text}` : text));
    await expect(dialog(page).getByRole('listitem')).toHaveCount(index + 2);
  }
  await page.keyboard.press('Escape');
  await listed(page, 4);
  await dialog(page).getByText('Labs and incidents').click();
  await expect(dialog(page).getByRole('listitem').last()).toContainText('First steps');

  await dialog(page).getByRole('checkbox', { name: 'Select all in Your own' }).check();
  await dialog(page).getByRole('checkbox', { name: 'Select 2', exact: true }).uncheck();
  await button(page, 'Delete selected').click();
  await expect(button(page, 'Keep')).toBeFocused();
  expect(await violations(page, 'dialog')).toEqual([]);
  await button(page, 'Yes, delete').click();
  await expect(dialog(page).getByRole('status')).toContainText('Deleted 3 clusters');
  await expect(dialog(page).getByRole('listitem')).toHaveText([/put mine b/, /First steps/]);
});

test('two tabs of the editor for labs keep a draft each', async ({ page, context, site: _ }) => {
  const editor = (tab: Page) => tab.getByRole('textbox', { name: 'The lab in Markdown' });
  await page.goto('robots.txt');
  await page.evaluate(() => localStorage.setItem('kubarium.draft', 'old'));
  const other = await context.newPage();
  for (const tab of [page, other]) {
    await tab.goto('write');
    await expect(editor(tab)).toHaveValue('old');
  }
  await editor(other).fill('much work');
  await expect(button(page, 'Open the other draft')).toBeVisible();
  await other.close();
  await editor(page).fill('old ');
  await page.reload();
  await expect(editor(page)).toHaveValue('old ');
  await button(page, 'Open the other draft').click();
  await expect(editor(page)).toHaveValue('much work');
  await button(page, 'Delete the other draft').click();
  await button(page, 'Yes, delete it').click();
  await expect(button(page, 'Open the other draft')).toBeHidden();
  await page.getByLabel('Open', { exact: true }).setInputFiles(file(RELEASED.backup));
  await expect(page.getByText('Imported 2 clusters')).toBeVisible();
  await expect(editor(page)).toHaveValue('much work');
});

test('the open task of an exam of 0d361efc goes on as a lab', { tag: '@gate' }, async ({ site, page }) => {
  await page.goto('robots.txt');
  const exam = `kubarium-exam 1\nCKA ${Date.now() + 600_000}\nfirst-steps 0 0 0\nranges 0 0 0\n`;
  const old = { 'kubarium.exam': exam, 'kubarium.session.lab': RELEASED.rows.find(({ id }) => id === 'lab/first-steps')?.session };
  await page.evaluate((old) => void Object.assign(localStorage, old), old);
  await site.open('labs/first-steps');
  await expect(button(page, 'Start over')).toBeVisible();
  await site.answers();
  await expect(site.log).toContainText('put mine lab');
  expect(await mine(site)).toEqual(['lab']);
});

test('a link that takes too long is canceled, and is never stored', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine own');
  for (const leave of [() => button(page, 'Cancel').click(), () => page.goto(ETCD)]) {
    await page.evaluate((hash) => (location.hash = hash), sessionLink(WORLDS.etcd, [], 1000 * HOUR));
    await expect(page.getByText('Restoring your cluster')).toBeVisible();
    await leave();
    await expect(site.log).toContainText('put mine own');
  }
  await listed(page, 1);
});

test('a page that is frozen for the Back button gives up its transaction, and loses no work', async ({ site, page }) => {
  await site.ready();

  // Chromium does not freeze such a page, so the test sends Safari's events, in the middle of the next write.
  await page.evaluate(() => {
    const put = IDBObjectStore.prototype.put;
    IDBObjectStore.prototype.put = function (...given) {
      IDBObjectStore.prototype.put = put;
      this.transaction.addEventListener('abort', () => sessionStorage.setItem('aborted', 'yes'));

      const request = put.apply(this, given);
      request.addEventListener('success', () => dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true })));
      return request;
    };
  });
  await site.outputOf('etcdctl put kept yes');
  await expect.poll(() => page.evaluate(() => sessionStorage.getItem('aborted'))).toBe('yes');

  const reloaded = page.waitForEvent('load');
  await page.evaluate(() => dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true })));
  await reloaded;
  await site.answers();
  expect(await site.outputOf('etcdctl get kept')).toEqual(['kept', 'yes']);
});
