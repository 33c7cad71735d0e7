// The internals of the cluster: Raft's ring and messages, the keys in the store, and watches.
import type { Page } from '@playwright/test';
import { excess, expect, MEMBERS, test, violations } from '../support/site';

async function view(page: Page) {
  const name = 'etcd';
  await page.getByRole('tablist', { name: 'Cluster views' }).getByRole('tab', { name }).click();
  return page.getByRole('tabpanel', { name });
}

test('the ring shows who leads, and the logs stand side by side', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  const leader = await site.leader();
  const raft = await view(page);
  expect(await site.leader()).toBe(leader);
  await site.outputOf('etcdctl put greeting hello');
  const logs = raft.getByRole('table', { name: /^Logs side by side/ });
  const entry = logs.getByRole('row').filter({ hasText: 'put greeting' });
  await expect(entry).toContainText(/applied.*applied.*applied/);
  await expect(raft.getByRole('table', { name: `Progress of its peers, as ${leader} sees them` })).toContainText('replicate');
  await expect(raft.getByRole('list', { name: /^What just happened/ })).toContainText('applied up to');
  // The members on the ring open the same panels as those on the diagram.
  await site.inspect(leader);
});

test('an election whose vote requests are dropped by keys comes to nothing until the next', async ({ site, page }) => {
  await site.ready();
  const leader = await site.leader();
  const raft = await view(page);
  await page.getByRole('button', { name: 'Pause time' }).click();
  await site.act(leader, 'Kill');
  await page.getByRole('button', { name: 'Close the details' }).click();
  const next = raft.getByRole('button', { name: 'Stop at the next message' });
  const drop = raft.getByRole('button', { name: /^Drop: pre-vote request/ });
  await expect(async () => {
    await next.click();
    await expect(drop.first()).toBeVisible({ timeout: 3_000 });
  }).toPass();
  await expect(raft.getByRole('list', { name: /^What just happened/ })).toContainText('asks for a pre-vote in term 3');
  for (let left = await drop.count(); left > 0; left -= 1) {
    await drop.first().focus();
    await page.keyboard.press('Enter');
    await expect(drop).toHaveCount(left - 1);
  }
  await expect(raft.getByRole('status').filter({ hasText: /^Dropped: pre-vote request/ })).toBeVisible();
  const row = (name: string) => raft.getByRole('table', { name: 'Members' }).getByRole('row', { name: new RegExp(`^${name}`) });
  for (const name of MEMBERS.filter((name) => name !== leader)) await expect(row(name)).toContainText(/candidate|follower/);
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await site.leader(MEMBERS.filter((name) => name !== leader));
});

test('a key tells its history with differences, and a lease runs down', async ({ site, page }) => {
  await site.ready();
  await site.leader();
  const spec = (replicas: number) => `'{"kind":"ReplicaSet","spec":{"replicas":${replicas},"paused":false}}'`;
  const key = '/registry/replicasets/default/web';
  await site.outputOf(`etcdctl put ${key} ${spec(1)}; etcdctl put ${key} ${spec(3)}; etcdctl put flat one`);
  const keys = await view(page);
  const row = (name: string) => keys.getByRole('table', { name: 'Keys' }).getByRole('row', { name: new RegExp(`^${name} `) });
  await expect(row('flat')).toContainText(/one.*written/);
  await keys.getByRole('table', { name: 'Keys' }).getByRole('button', { name: key }).press('Enter');
  const change = site.panel.getByRole('group', { name: 'What revision 3 changed' });
  await expect(change.getByRole('deletion')).toHaveText(/"replicas": 1/);
  await expect(change.getByRole('insertion')).toHaveText(/"replicas": 3/);
  await expect(site.panel.getByRole('group', { name: 'What revision 2 changed' })).toBeVisible();

  await site.outputOf("id=$(etcdctl lease grant 30 | awk '{print $2}'); etcdctl put lock mine --lease=$id");
  const left = keys.getByRole('progressbar', { name: /^Time left of lease/ });
  const first = Number(await left.getAttribute('value'));
  await expect.poll(async () => Number(await left.getAttribute('value'))).toBeLessThan(first);
  await expect(row('lock')).toContainText('of 30 s');

  await keys.getByRole('button', { name: 'Previous revision' }).click();
  await expect(keys).toContainText('Revision 4 wrote flat');
  await expect(row('lock')).toBeHidden();
  await keys.getByRole('button', { name: 'Latest revision' }).click();

  // Each member has its own store.
  await keys.getByRole('combobox', { name: 'Store of' }).selectOption(MEMBERS[2]);
  await expect(left).toBeVisible();
  await keys.getByRole('textbox', { name: 'Keys that begin with' }).fill('fl');
  await expect(row('flat')).toBeVisible();
  await expect(row(key)).toBeHidden();
});

test('a watch is drawn, and listed at the member', async ({ site, page }) => {
  await site.ready();
  await site.leader();
  await site.run('etcdctl watch --prefix /registry/ &');
  await site.outputOf('etcdctl put /registry/a 1; etcdctl put /registry/b 2');
  await expect(page.getByText('/registry/… · 2 events', { exact: true })).toBeVisible();
  await site.inspect('etcd-0');
  const details = await site.details();
  await expect(details.getByRole('list', { name: 'Watch streams' })).toContainText('your machine watches /registry/… at etcd-0');
});

test('the views have no violations and fit, also on a phone', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put /registry/a one; etcdctl put /registry/a two; etcdctl lease grant 60 > /dev/null');
  await page.goto('cluster');
  const raft = await view(page);
  await site.leader();
  await raft.getByRole('button', { name: 'Stop at the next message' }).click();
  await expect(raft.getByRole('table', { name: /^Logs side by side/ })).toContainText('put /registry/a');
  const keys = await view(page);
  await keys.getByRole('button', { name: '/registry/a', exact: true }).click();
  await expect(site.panel.getByRole('group', { name: 'What revision 3 changed' }).getByRole('deletion')).toHaveText(/one/);
  for (const viewport of [{ width: 1280, height: 800 }, { width: 390, height: 664 }]) {
    await page.setViewportSize(viewport);
    expect(await violations(page), `${viewport.width} wide`).toEqual([]);
    expect(await excess(page)).toBeLessThanOrEqual(0);
  }
});

test('the only member of a cluster leaves room for the store, and keeps its log when it is stopped', async ({ site, page }) => {
  await site.ready('tour');
  const etcd = await view(page);
  await expect(etcd.getByRole('table', { name: 'Keys' }).getByText(/^(written|deleted)$/).first()).toBeInViewport();
  await etcd.getByRole('button', { name: 'etcd controlplane', exact: true }).click();
  await expect(page.getByRole('region', { name: 'etcd controlplane details' })).toBeVisible();
  await site.act('etcd controlplane', 'Stop');
  await etcd.getByRole('button', { name: 'Raft log' }).click();
  await expect(etcd.getByRole('cell', { name: 'on its disk' }).first()).toBeInViewport();
});

test('the worker waits for a page that does not read its messages', async ({ site, page }) => {
  await site.ready();
  // No message reaches the page from here on, so it answers none.
  const sent = await page.workers()[0].evaluateHandle(() => {
    const messages: unknown[] = [];
    Object.assign(self, { postMessage: (message: unknown) => messages.push(message) });
    return messages;
  });
  await expect.poll(() => sent.evaluate((messages) => messages.includes('read'))).toBe(true);
  await expect.poll(() => sent.evaluate((messages) => messages.splice(0).length), { intervals: [1_000] }).toBe(0);
});
