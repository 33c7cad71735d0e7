// Whatever a picture names opens the panel, also outside of the diagram.
import { button, expect, test, violations } from '../support/site';

const SLOW = { timeout: 60_000 };

test('a drawing, an inside, the store and a scene answer in the panel', { tag: '@gate' }, async ({ site, page }) => {
  const panel = page.locator('.panel');
  const named = (name: string | RegExp) => page.getByRole('button', { name }).and(page.locator('[data-selects]')).first();

  await site.ready('notes/labels-and-selectors');
  await named('Pod till').click(SLOW);
  await expect(panel).toContainText(/till.*Running/);
  await named('Pod menu').press('Enter');
  await expect(named('Pod menu')).toHaveAttribute('aria-pressed', 'true');
  expect(await violations(page, '.mechanism-view')).toEqual([]);

  await site.ready('notes/kube-scheduler');
  await expect(page.locator('.lesson-inside')).toContainText('When you create a pod', SLOW);
  await site.run('kubectl run shop --image=nginx');
  await named(/^worker1/).press('Space', SLOW);
  await expect(panel.getByRole('heading', { level: 2 })).toContainText('worker1');
  expect(await violations(page, '.lesson-inside')).toEqual([]);

  await site.ready('notes/what-kubernetes-keeps');
  await page.getByRole('button', { name: 'minions/', expanded: false }).click(SLOW);
  await named('worker1').click();
  await expect(panel).toContainText(/\/registry\/minions\/worker1.*Revision \d+/);

  await site.ready('notes/quorum-and-raft');
  await page.locator('#scene-raft').evaluate((scene) => scene.scrollIntoView());
  await page.locator('.scene-picture').getByRole('button', { name: 'etcd-1', exact: true }).click(SLOW);
  await button(page, 'Kill etcd-1').click();
  await expect(button(page, 'Restart etcd-1')).toBeVisible();
});
