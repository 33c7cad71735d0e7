// The record of writes: etcd's table, a watch, a binary value, and the events in Follow.
import { ended, player, playToEnd } from '../support/player';
import { button, expect, test, violations } from '../support/site';

const PKI = '/etc/kubernetes/pki/etcd';
const ETCDCTL = `etcdctl --cacert ${PKI}/ca.crt --cert ${PKI}/server.crt --key ${PKI}/server.key`;
const SCALE = 'kubectl scale deployment web --replicas=4';

test('each write shows who made it and who acted next, in a watch, in Follow and inside etcd', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('./');
  const table = page.getByRole('table', { name: 'Writes' });

  await site.run(`${ETCDCTL} watch --prefix /registry/pods`);
  await expect(table).toContainText('None of these keys has changed yet');
  await site.useTool('New terminal');
  await site.run(SCALE);
  await expect(table.getByRole('row', { name: /nodeName: worker\d.*scheduler/ })).toBeAttached();
  await expect(table.getByRole('row', { name: / Ready: False True/ }).first()).toBeAttached();
  await expect(table.getByRole('row').last()).toBeInViewport();
  await page.getByRole('tab', { name: /1/ }).first().click();
  await site.input.press('Control+c');
  await expect(table).toBeHidden();
  await page.getByRole('tab', { name: /2/ }).first().click();

  await button(page, `Follow: ${SCALE}`).click();
  const follow = player(page, /^Follow kubectl scale/);
  await ended(follow);
  expect(await playToEnd(follow)).toMatch(/Nobody called the kubelet.*kube-proxy on every node adds a rule/s);
  await expect(page.locator('.diagram .follow-event')).toContainText('watch: EndpointSlice changed');
  await page.keyboard.press('Escape');

  await site.lookInside('etcd controlplane');
  await expect(table.getByRole('row', { name: /^Revision \d/ })).toHaveText([
    /Deployment.*replicas: 3 4.*You.*Deployment controller/,
    /ReplicaSet.*Deployment controller.*ReplicaSet controller/,
    /Pod.*created without a node.*ReplicaSet controller.*scheduler/,
    /Pod.*nodeName: worker\d.*scheduler.*kubelet on worker\d/,
    /Pod.*Ready: False True.*kubelet on worker\d.*EndpointSlice controller/,
    /EndpointSlice.*ready:.*true.*EndpointSlice controller.*kube-proxy on 3 nodes/,
  ]);
  await table.getByRole('button', { name: /^Revision/ }).nth(2).press('Enter');
  await expect(site.inside).toContainText('Nobody called the scheduler');
  expect(await violations(page, '.insides')).toEqual([]);

  // The pod has a node by now, but not at this revision.
  await table.getByRole('button', { name: /^etcdctl get/ }).filter({ hasText: /\/registry\/pods\/default\/web-.* --rev=\d+$/ }).click();
  const yaml = page.getByRole('region', { name: /^\/registry\/pods\/.* at revision/ });
  await expect(yaml).toContainText('phase: Pending');
  await expect(yaml).not.toContainText('nodeName');
  await site.wayBack.click();
  await expect(site.log.getByRole('note').last()).toContainText('is protobuf');
  await site.log.getByRole('button', { name: 'Show as YAML' }).last().click();
  await expect(yaml).toContainText('phase: Pending');
});

test('the events of a watch stay in the panel beside all keys', async ({ site, page }) => {
  await site.ready('./');
  await site.run('etcdctl watch /registry/deployments --prefix');
  await expect(page.getByText('What you watch')).toBeVisible();
  await page.getByRole('button', { name: 'Scale web up' }).click();
  await page.getByRole('button', { name: 'All keys' }).click();

  await expect(page.getByText(/^The store at revision/)).toBeVisible();
  await expect(page.getByText(/^Your watch on .*\d events?/)).toBeVisible();
});
