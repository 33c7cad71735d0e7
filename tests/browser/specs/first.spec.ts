// The first visit, and which cluster a page starts.
import { button, choose, expect, newCluster, test } from '../support/site';
import type { Page } from '@playwright/test';

const pods = (page: Page) => page.getByRole('button', { name: /^pod default\/web-[\w-]+, Running$/ });

test('the first page shows a cluster at work, and the tour can be walked', async ({ site, page }) => {
  await site.ready('tour');
  await expect(pods(page)).toHaveCount(3);
  const listed = await site.outputOf('kubectl get pods --no-headers');
  expect(listed.filter((line) => /^web-\S+ +1\/1 +Running +0 /.test(line))).toHaveLength(3);
  expect(await site.outputOf('kubectl get nodes --no-headers | grep -c " Ready "')).toEqual(['3']);

  const [victim] = listed[0].split(' ');
  await page.locator('.run').filter({ hasText: 'kubectl delete' }).getByRole('button', { name: 'Run in console' }).click();
  await expect(site.log).toContainText(`pod "${victim}" deleted`);
  await expect(page.getByRole('button', { name: `pod default/${victim}, Running` })).toHaveCount(0);
  await expect(pods(page)).toHaveCount(3);

  await page.reload();
  await site.answers();
  const names = (await site.outputOf('kubectl get pods -o name')).join(' ');
  expect(names).not.toContain(victim);
  expect(names.match(/pod\/web-/g)).toHaveLength(3);
});

test('etcd dies and comes back while the pods run on', async ({ site }) => {
  await site.ready('tour');
  await site.act('etcd controlplane', 'Kill');
  await site.outputOf('until kubectl get pods > pods 2> /dev/null; do sleep 1; done');
  expect(await site.outputOf('grep -c Running pods')).toEqual(['3']);
});

test('a shell in a container shows what is typed there', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('tour');
  await site.run('kubectl exec -it deploy/web -- sh');
  await expect(page.locator('.console-line .prompt')).toContainText('root@web-');
  await site.run("echo fr''om inside");
  await expect(site.log).toContainText("echo fr''om inside");
  await expect(site.log).toContainText('from inside');
  await site.run('exit');
  await site.answers();
});

test('a block runs in the cluster of its page, wherever you came from', async ({ site, page }) => {
  await site.ready();
  expect(await site.outputOf('etcdctl member list | wc -l')).toEqual(['3']);
  // Only other people's pages link to the tour.
  await page.evaluate(() => document.querySelector('.prose')?.append(Object.assign(document.createElement('a'), { href: 'tour', text: 'Tour' })));
  await page.getByRole('link', { name: 'Tour', exact: true }).click();
  await page.locator('.run').filter({ hasText: 'kubectl get' }).first().getByRole('button', { name: 'Run in console' }).click();
  await expect(site.log).toContainText(/web-\S+ +1\/1 +Running/, { timeout: 60_000 });
});

test('a cluster without the application of the tour is offered it', async ({ site, page }) => {
  await site.ready('tour');
  await newCluster(page, /^Kubernetes/);
  const block = page.locator('.run').first();
  await expect(block.getByRole('status')).toContainText('which your cluster does not have');
  await block.getByRole('button', { name: 'Create web and run them' }).click();
  await expect(site.log).toContainText(/web-\S+ +1\/1 +Running/, { timeout: 90_000 });
  await expect(block.getByRole('status')).toBeHidden();
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(block.getByRole('status')).toBeHidden();
  await expect(pods(page)).toHaveCount(3);
});

test('the choice of clusters is grouped', async ({ site, page }) => {
  await site.ready('tour');
  await choose(page, 'Clusters', 'New cluster');
  const groups = page.getByRole('dialog', { name: 'New cluster' }).getByRole('group');
  await expect(groups).toHaveCount(3);
  await expect(groups.filter({ hasText: 'Explore etcd' }).getByRole('radio')).toHaveCount(3);
  await expect(page.getByRole('radio', { name: /^A cluster at work/ })).toBeChecked();
  await button(page, 'Cancel').click();
  await newCluster(page, /^Three etcd members/);
  // After a button was pressed, typed text goes to the prompt.
  await expect(site.input).toBeFocused();
  await site.answers();
  await page.reload();
  await site.answers();
  expect(await site.outputOf('etcdctl member list | wc -l')).toEqual(['3']);
});
