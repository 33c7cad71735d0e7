// A learner's first steps: read, elect, write, follow, kill, write again.
import { ALL_ENDPOINTS, clock, expect, MEMBERS, setSpeed, test } from '../support/site';

test('a write survives the death of the leader', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await expect(page.getByRole('navigation', { name: 'Notes' })).toBeVisible();
  const first = await site.leader();

  expect(await site.outputOf('etcdctl put greeting "Hello, etcd"')).toEqual(['OK']);
  expect(await site.outputOf('etcdctl get greeting')).toEqual(['greeting', 'Hello, etcd']);

  await site.act(first, 'Kill');
  await expect(site.component(first)).toBeVisible();
  const second = await site.leader(MEMBERS.filter((name) => name !== first));
  expect(second).not.toBe(first);

  expect(await site.outputOf(`etcdctl ${ALL_ENDPOINTS} put greeting "Still here"`, 45_000)).toEqual(['OK']);
  await site.act(first, 'Restart');
  await expect.poll(() => site.saysOf(first), { timeout: 30_000 }).toContain('follower');
  expect(await site.outputOf('etcdctl get greeting', 45_000)).toEqual(['greeting', 'Still here']);
});

test('a command is followed as a waterfall, code of a note runs, and every component explains itself', async ({ site, page }) => {
  await site.ready();
  await site.leader();
  await site.outputOf('etcdctl put greeting "Hello, etcd"');
  await page.getByRole('button', { name: /^Follow: .*put greeting/ }).first().click();
  await page.getByRole('region', { name: /^Follow / }).getByRole('button', { name: 'List all messages' }).click();
  const waterfall = page.getByRole('region', { name: 'Messages details' });
  await expect(waterfall).toBeVisible();
  for (const name of MEMBERS) await expect(waterfall).toContainText(name);
  // The waterfall has the focus, so Escape returns to the player.
  await page.keyboard.press('Escape');
  await expect(waterfall).toBeHidden();

  await (await site.sidebar()).getByRole('link', { name: 'Experiment with etcd' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Experiment with etcd');
  await page.getByRole('button', { name: 'Run in console' }).first().click();
  await expect(site.log).toContainText('etcd-v3.6');

  await page.getByRole('tab', { name: 'Diagram' }).click();
  const absent = ['kube-apiserver', 'kube-scheduler', 'kube-controller-manager', 'kubelet', 'kube-proxy', 'container runtime'];
  for (const name of [...MEMBERS, ...absent]) {
    const panel = await site.inspect(name);
    await expect(panel.getByRole('paragraph').first()).toBeVisible();
    await expect(panel.getByRole('link').first()).toBeVisible();
  }
});

test('each member can be paused, cut off and brought back', async ({ site }) => {
  await site.ready();
  const leader = await site.leader();
  const follower = MEMBERS.find((name) => name !== leader) ?? '';

  await site.act(follower, 'Pause');
  await site.act(follower, 'Resume');
  await site.act(leader, 'Cut off');
  // The isolated member may consider itself the leader for a moment longer, but the others elect a new one.
  await site.leader(MEMBERS.filter((name) => name !== leader));
  await site.act(leader, 'Reconnect');
  await expect.poll(() => site.saysOf(leader), { timeout: 30_000 }).toContain('follower');
});

test('two members of three gone means no writes, and nothing is lost', async ({ site }) => {
  await site.ready();
  const leader = await site.leader();
  expect(await site.outputOf('etcdctl put kept yes')).toEqual(['OK']);
  for (const name of MEMBERS.filter((name) => name !== leader)) await site.act(name, 'Kill');

  const refused = await site.outputOf(`etcdctl ${ALL_ENDPOINTS} put kept no; echo code=$?`, 45_000);
  expect(refused.at(-1)).toBe('code=1');
  for (const name of MEMBERS.filter((name) => name !== leader)) await site.act(name, 'Restart');
  await site.leader();
  // As with the real etcd, a write that timed out can still succeed later, so both values are correct.
  const [, value] = await site.outputOf(`etcdctl ${ALL_ENDPOINTS} get kept`, 45_000);
  expect(['yes', 'no']).toContain(value);
});

test('time can be paused, stepped and played', async ({ site, page }) => {
  await site.ready();
  await site.leader();
  await page.getByRole('button', { name: 'Pause time' }).click();
  await page.getByRole('button', { name: 'Next message', exact: true }).click();
  await expect(page.locator('.timeline-note')).toHaveText(/^etcd.* → etcd.*: /);
  await site.run('etcdctl put while paused');
  const play = page.getByRole('button', { name: 'Play', exact: true });
  await expect(play).toBeVisible();
  const before = await site.log.innerText();
  await page.getByRole('button', { name: 'Next message', exact: true }).click();
  await page.getByRole('button', { name: 'Next message', exact: true }).click();
  expect(before).not.toMatch(/^OK$/m);
  await play.click();
  await expect.poll(() => site.log.innerText()).toMatch(/^OK$/m);
  await expect(clock(page)).toHaveText(/ \d\d:\d\d1×$/);
  await setSpeed(page, 0.01);
  await expect(clock(page)).toHaveText(/\.\d{3} \d{3}1\/100×$/);
});
