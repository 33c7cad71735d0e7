// A long session continues from a checkpoint, and a worker that hangs or grows too large is replaced.
import { button, clock, expect, test } from '../support/site';
import { HOUR, sessionLink, WORLDS } from '../support/session';
import type { Page } from '@playwright/test';

const LINES = ['colour=blue', 'kubectl create configmap kept --from-literal=a=b', 'kubectl scale deployment web --replicas=1'];

/** Counts the worker's reports of progress, one for every ten seconds that it replays. */
async function countReports(page: Page) {
  await page.addInitScript(() => {
    const REPLAYING = 1;
    window.Worker = class extends Worker {
      constructor(...values: ConstructorParameters<typeof Worker>) {
        super(...values);
        const { dataset } = document.documentElement;
        this.addEventListener('message', ({ data }) => data[0] === REPLAYING && (dataset.reports = `${dataset.reports ?? ''}.`));
      }
    };
  });
  return () => page.evaluate(() => document.documentElement.dataset.reports?.length ?? 0);
}

const hasCheckpoint = (page: Page) =>
  page.evaluate(async () => {
    if (!(await indexedDB.databases()).some(({ name }) => name === 'kubarium-checkpoints')) return false;
    const done = <T>(request: IDBRequest<T>) => new Promise<T>((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await done(indexedDB.open('kubarium-checkpoints'));
    const count = await done(database.transaction('memories').objectStore('memories').count());
    database.close();
    return count > 0;
  });

test('a long session reopens and goes back without its replay, and with it if the checkpoint is gone', { tag: '@gate' }, async ({ site, page }) => {
  const reports = await countReports(page);
  await site.open(sessionLink(WORLDS.atWork, LINES, HOUR / 4));
  await site.answers();
  expect(await reports()).toBeGreaterThan(5);
  await expect.poll(() => hasCheckpoint(page)).toBe(true);
  await site.outputOf('colour=red');

  await page.reload();
  await expect(site.log).toContainText('configmap/kept created');
  expect(await site.outputOf('echo $colour; kubectl get configmap kept -o name')).toEqual(['red', 'configmap/kept']);
  await clock(page).click();
  await page.getByRole('button', { name: /^Continue from before .*colour=red/ }).click();
  await expect(site.log).not.toContainText('colour=red');
  await expect(site.log).toContainText('configmap/kept created');
  await button(page, 'Play').click();
  expect(await site.outputOf('echo $colour')).toEqual(['blue']);
  expect(await reports()).toBeLessThan(4);

  await page.evaluate(() => new Promise((done) => (indexedDB.deleteDatabase('kubarium-checkpoints').onsuccess = () => done(true))));
  await page.reload();
  await site.answers();
  expect(await reports()).toBeGreaterThan(5);
  expect(await site.outputOf('echo $colour')).toEqual(['blue']);
});

test('a browser that stores no Blobs still has checkpoints', async ({ site, page }) => {
  await site.ready();
  await page.workers()[0].evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (images, key) {
      if (images[0].data instanceof Blob) throw new DOMException('no Blobs', 'UnknownError');
      return put.call(this, images, key);
    };
  });
  await page.evaluate((hash) => (location.hash = hash), sessionLink(WORLDS.etcd, ['colour=blue'], HOUR / 4));
  await expect.poll(() => hasCheckpoint(page), { timeout: 90_000 }).toBe(true);
  await site.answers();
  const reports = await countReports(page);
  await page.reload();
  expect(await site.outputOf('echo $colour')).toEqual(['blue']);
  expect(await reports()).toBeLessThan(4);
});

test('Ctrl-C ends a command even if the simulation hangs', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put before hang');
  await site.run('sleep 12345');
  await expect(site.log).toContainText('sleep 12345');
  // From now on, this worker only gets what the test passes on.
  const stuck = await page.evaluateHandle(() => {
    const { postMessage } = Worker.prototype;
    const held: (() => void)[] = [];
    const workers = new Set<Worker>();
    Worker.prototype.postMessage = function (message) {
      const send = () => postMessage.call(this, message);
      const isHeld = message instanceof Uint8Array && workers.add(this).size === 1;
      return isHeld ? void held.push(send) : send();
    };
    return held;
  });

  // It takes one more input, but never the Ctrl-C.
  await site.input.press('Control+d');
  const early = await stuck.evaluateHandle((held) => held.splice(0));
  await site.input.press('Control+c');
  await early.evaluate((messages) => messages.forEach((send) => send()));
  await expect(page.getByRole('status').filter({ hasText: '"sleep 12345" did not stop for Ctrl-C' })).toBeVisible();
  await site.answers();
  expect(await site.outputOf('etcdctl get before')).toEqual(['before', 'hang']);
});
