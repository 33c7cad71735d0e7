import { expect, test, violations } from '../support/site';

test('a fault stays on the picture until you repair it or take a new cluster', { tag: '@gate' }, async ({ site, page }) => {
  const line = page.getByRole('group', { name: 'Fault', exact: true });
  await site.ready('playground');
  await site.outputOf('touch mine; ssh worker1 systemctl stop kubelet');
  await expect(line).toContainText('The kubelet on worker1 is stopped.');
  expect(await violations(page, '.fault-place')).toEqual([]);

  await page.reload();
  await line.getByRole('button', { name: 'Start it' }).press('Enter', { timeout: 60_000 });
  await expect(line).toBeHidden();
  await expect.poll(() => site.outputOf('ssh worker1 systemctl is-active kubelet')).toEqual(['active']);

  await site.outputOf('ssh worker2 systemctl stop kubelet');
  await line.getByRole('button', { name: 'New cluster' }).click();
  await site.answers();
  await expect(line).toBeHidden();
  expect(await site.outputOf('test -e mine || echo gone')).toEqual(['gone']);
});
