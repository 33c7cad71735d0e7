// The cash register of the etcd lessons shows each outage, and a step that asks for none counts the lost sales.
import { expect, test, violations } from '../support/site';
import { expectTask, reply, taskButton } from '../support/task';

test('stopping two members is refused with the lost sales, and Undo opens the shop again', async ({ site, page }) => {
  test.slow();
  const register = page.locator('.etcd-figure .cash-register');
  await site.open('notes/etcd-maintenance#chapter-restart-one-member-at-a-time');
  await expect(register).toContainText(/\d+ sold/, { timeout: 180_000 });
  await expect(page.locator('.track-answered')).toHaveAttribute('d', /^M/);

  await site.run('systemctl stop etcd-1 etcd-2; sleep 3; systemctl start etcd-1 etcd-2');
  await expect(reply(page)).toContainText(/You lost \d+ sales/, { timeout: 60_000 });
  await expect(register).toContainText(/\d+ sales lost/);
  await expect(page.locator('.track-failed')).toHaveAttribute('d', /v[1-9]/);
  expect(await violations(page, '.cash-place')).toEqual([]);

  await taskButton(page, 'Undo').click();
  await expectTask(page, 'open');
  await site.answers();
  await site.run('etcdctl --endpoints=$ALL move-leader 91bc3c398fb3c146');
  await expectTask(page, 'done');
});
