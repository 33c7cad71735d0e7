// What has to work before a site is published (`cargo xtask smoke`). It names no note, because a fork has its own.
import { door, expect, test } from '../support/site';

test('both clusters answer, and a note opens from a link and from its address', async ({ site, page }) => {
  await site.ready('');
  expect(await site.outputOf('kubectl get nodes -o name')).toContain('node/controlplane');

  await site.ready('etcd');
  expect(await site.outputOf('etcdctl put published yes')).toEqual(['OK']);

  await door(page, 'Learn').click();
  await page.getByRole('main').locator('a[href*="notes/"]').filter({ visible: true }).first().click();
  await expect(page).toHaveURL(/notes\//);

  expect((await page.reload())?.status()).toBe(200);
  await expect(page.locator('#shell')).toHaveCount(0);
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
});
