// The README's three things to try, in a row and in one profile, and the step after each.
import { ended, player, playToEnd } from '../support/player';
import { button, door, expect, test } from '../support/site';

test("the README's three things work, and a command confirms each", { tag: '@gate' }, async ({ site, page }) => {
  test.slow();
  await site.open('./');
  await button(page, 'Scale web up').click();
  await expect(site.log).toContainText('deployment.apps/web scaled', { timeout: 120_000 });
  expect((await site.outputOf('kubectl rollout status deployment web', 60_000)).at(-1)).toContain('successfully rolled out');
  await button(page, 'Follow: kubectl scale deployment web --replicas=4 -n default').click();
  await ended(player(page, /^Follow kubectl scale/));
  expect(await playToEnd(player(page, /^Follow kubectl scale/))).toMatch(/etcd.*scheduler.*kubelet/s);
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: /^Pull a node's plug/ }).click();
  expect(await playToEnd(player(page, "Pull a node's plug"))).toContain('requests failed');
  expect(await site.outputOf('kubectl get nodes | grep -c NotReady; kubectl get pods | grep -c Running')).toEqual(['1', '4']);

  await door(page, 'etcdctl').click();
  await expect(site.component('etcd-2')).toBeVisible();
  expect(await site.outputOf('etcdctl put color blue')).toEqual(['OK']);
  await page.getByRole('button', { name: /^Kill the leader/ }).click();
  expect(await playToEnd(player(page, 'Kill the leader'))).toMatch(/wins the election.*The old leader returns/s);
  expect(await site.outputOf('etcdctl get color')).toEqual(['color', 'blue']);

  await site.component('etcd-2').click();
  await expect(button(page, 'Kill etcd-2')).toBeInViewport({ ratio: 1 });
  await button(page, 'Kill etcd-2').click();
  await expect.poll(() => site.saysOf('etcd-2')).toContain('stopped');

  await door(page, 'Architecture').click();
  await button(page, 'Switch it on').click();
  await expect(page.locator('.fault-line')).toHaveText(/^worker\d is booting\.$/);
});
