// You see what a command did to etcd's store.
import type { Locator } from '@playwright/test';
import { savePicture } from '../support/player';
import { button, expect, tabTo, test, violations } from '../support/site';

const SLOW = { timeout: 60_000 };
const WHOLE = { ratio: 0.9 };

async function expectMarksInView(store: Locator) {
  const marked = store.locator('tr[data-mark]');
  await expect(marked.first()).toBeInViewport(WHOLE);
  await expect(marked.last()).toBeInViewport(WHOLE);
}

for (const path of ['./', 'playground']) {
  test(`etcdctl opens the store at ${path}, which then keeps your object`, { tag: '@gate' }, async ({ site, page }) => {
    await page.setViewportSize({ width: 1366, height: 700 });
    await site.ready(path);
    if (path === 'playground') await page.getByRole('tab', { name: 'Diagram' }).click();
    const store = page.getByRole('region', { name: 'The store of etcd' });
    const arrow = page.locator('.diagram .to-etcd');

    await site.run('etcdctl put greeting "Hello, etcd"');
    await expect(store.getByRole('row', { name: /^greeting Hello, etcd/ })).toBeInViewport({ ...WHOLE, ...SLOW });
    await expect(store.locator('.is-folder')).toHaveText([/^\/registry\/\d+ keys$/]);
    await expect(arrow).toBeInViewport();
    await expect(site.input).toBeFocused();

    await site.run('etcdctl snapshot save');
    await expect(store).toContainText('no request reached etcd', SLOW);
    await expect(arrow).toHaveCount(0);
    await site.run('etcdctl get greeting');
    await expect(arrow).toBeInViewport();

    await site.run('kubectl create deployment cafe --image=nginx');
    await site.outputOf('kubectl rollout status deployment cafe', SLOW.timeout);
    await expect(store.locator('.store-title')).toHaveText('You created cafe');
    await expect(store.getByRole('row', { name: /cafe Deployment.*created$/ })).toBeInViewport(WHOLE);
    await expect(arrow).toHaveCount(0);
    if (path === './') expect(await violations(page, '.panel')).toEqual([]);

    await button(page, 'Close the details').click();
    await expect(store).toBeHidden();
    if (path === './') return;

    await page.getByRole('tab', { name: 'etcd', exact: true }).click();
    await expect(page.getByRole('row', { name: /cafe Deployment.*created$/ })).toBeInViewport(WHOLE);
  });
}

test("beside Architecture's text, your key is a row in etcd, and only a click opens it", { tag: '@gate' }, async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 700 });
  await site.ready('notes/cluster-architecture');
  await site.run('etcdctl put greeting "Hello, etcd"');
  await expect(button(page, 'key greeting')).toContainText('Hello, etcd', SLOW);
  await expect(page.locator('.diagram .to-etcd')).toBeInViewport();
  await expect(site.panel).toBeHidden();

  await button(page, 'key greeting').click();
  await expect(site.panel).toContainText('Hello, etcd', SLOW);
});

for (const [device, viewport] of [['laptop', { width: 1366, height: 700 }], ['phone', { width: 390, height: 664 }]] as const) {
  test(`the marked rows of /etcd are in view with the prompt on a ${device}`, async ({ site, page }) => {
    await page.setViewportSize(viewport);
    await site.ready('etcd');
    await site.outputOf('for key in a b c d e f g h i j k l; do etcdctl put $key 1; done; etcdctl put l 2');
    const store = page.locator('#etcd-keys');

    for (const [command, title] of [
      ['etcdctl get b k', 'You read 9 keys'],
      ['etcdctl get "" --prefix --limit=2 --order=DESCEND', 'You read 2 keys'],
      ['etcdctl get l --rev=13', 'at revision 13'],
      [`printf 'value("a") = "1"\\n\\nput k 2\\n\\n\\n' | etcdctl txn`, 'first branch'],
      ['id=$(etcdctl lease grant 60 | cut -d" " -f2); etcdctl put z 1 --lease=$id; etcdctl lease revoke $id', 'revoked'],
    ]) {
      await site.run(command);
      await expect(store.locator('.store-title')).toContainText(title);
      await expectMarksInView(store);
      await expect(site.input).toBeInViewport(WHOLE);
    }

    await store.getByRole('button', { name: /more keys$/ }).first().click();
    await expect(store.locator('.is-key')).toHaveCount(12);
  });
}

test('All keys lists what your command was not about, and a key opens its versions', async ({ site, page }) => {
  await site.ready('./');
  await site.outputOf('etcdctl put greeting hello; etcdctl put greeting bye');
  await button(page, 'All keys').click(SLOW);
  const all = page.getByRole('region', { name: 'All keys' });
  await expect(all.getByRole('button', { name: 'pods/', exact: true })).toBeVisible();
  await expect(all.locator('tr[data-mark]')).toHaveCount(0);

  await all.getByRole('button', { name: 'greeting' }).click();
  await expect(page.getByRole('region', { name: 'greeting details' })).toContainText(/− hello.*\+ bye/);
  await expect(all.getByRole('button', { name: 'greeting', pressed: true })).toBeInViewport();
});

test("the front page's suggestion shows its result across a phone", async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('./');
  await expect(page.locator('.diagram [data-component="Deployment web"]')).toBeVisible(SLOW);
  await page.getByRole('link', { name: /Run it$/ }).click();

  await expect(page.locator('.panel .store-title')).toContainText('You stored', SLOW);
  expect((await page.locator('.pane-cluster').boundingBox())?.width).toBeGreaterThan(350);
});

test('Tab leads to the prompt of /etcd past its folded tables', async ({ site, page }) => {
  await site.ready('etcd');
  await button(page, 'Tables').focus();
  await tabTo(page, 'Console input', 'Tab', 25);
  await expect(page.getByRole('group', { name: 'Members on a ring' })).toBeInViewport(WHOLE);
  expect((await savePicture(page, 'PNG')).name).toBe('etcd.png');

  await button(page, 'Tables').click();
  await expect(button(page, 'Stop at the next message')).toBeInViewport();
});
