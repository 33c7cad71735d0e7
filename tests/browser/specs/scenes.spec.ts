// Scenes: the figures that the reader controls. crates/kubarium-cli/tests/scenes has the rules of their flow.
import type { Locator, Page } from '@playwright/test';
import { figureFlaws } from '../support/figure-flaws';
import { button, excess, expect, test, violations } from '../support/site';

const SLOW = { timeout: 120_000 };
const GOAL = `\`\`\`scene two
The shop has one pod.
--- show Deployment/shop
--- setup
kubectl create deployment shop --image=nginx
kubectl rollout status deployment shop
--- slider Replicas: 0..3 = 1
kubectl scale deployment shop --replicas={{value}}
--- goal Have <b>two</b> ready pods.
[ "$(kubectl get deployment shop -o jsonpath={.status.readyReplicas})" = 2 ] || { echo "That is not two."; exit 1; }
--- solution
Replicas: 2
--- result
The ReplicaSet counts them.
\`\`\`
`;

/** Other workers only download a file. */
const worlds = (page: Page) => page.workers().filter((worker) => worker.url().includes('start-worker'));
const bar = (page: Page) => page.getByRole('region', { name: 'Your task' });
const cluster = (page: Page) => page.getByRole('region', { name: 'The cluster of this figure' });
const commands = (page: Page) => page.locator('.scene-console').getByRole('log');
const prompt = (page: Page) => page.locator('.scene-console').getByRole('textbox', { name: 'Console input' });

async function show(scene: Locator) {
  await scene.evaluate((figure) => figure.scrollIntoView());
  await expect(scene).toHaveAttribute('data-at', '', SLOW);
  await expect(scene).toHaveAttribute('data-has-picture', '', SLOW);
}

test('a scene borrows the panes, in which a leader without links loses its write', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('notes/quorum-and-raft');
  const scene = page.locator('#scene-raft');
  expect(worlds(page)).toHaveLength(1);
  await show(scene);
  await expect(prompt(page)).toBeFocused();
  await expect(page.getByRole('textbox')).toHaveCount(1);

  for (const other of ['etcd-1', 'etcd-2']) await cluster(page).getByRole('button', { name: new RegExp(`^Cut.*etcd-0.*${other}`) }).press('Enter');
  await scene.getByRole('button', { name: 'Write to etcd-0' }).press('Enter');
  await expect(commands(page)).toContainText(/put key.*Error/s, SLOW);
  expect(await violations(page)).toEqual([]);

  await scene.getByRole('button', { name: 'Write to etcd-1' }).click();
  await expect(scene).toHaveAttribute('data-ticking');
  await page.getByRole('heading', { level: 1 }).scrollIntoViewIfNeeded();
  await expect(cluster(page)).toBeHidden(SLOW);
  await expect(scene).not.toHaveAttribute('data-ticking');
  expect(await site.outputOf('etcdctl get key; echo code $?')).toEqual(['code 0']);

  await (await site.sidebar()).getByRole('link', { name: 'Reading consistently', exact: true }).click();
  await expect.poll(() => worlds(page).length).toBe(1);
});

test('only a readiness probe stops a broken rollout, and the console continues with its cluster', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('notes/deployments');
  const scene = page.locator('#scene-rollout');
  await show(scene);

  await scene.getByRole('button', { name: 'Roll out a broken version' }).click();
  await expect(scene.getByRole('log')).toContainText('$((++release))');
  await expect(scene.locator('.scene-live svg.scene')).toHaveAccessibleName(/readiness probe fails/, SLOW);
  await expect(scene).toContainText('Waiting for you', SLOW);
  await expect(scene).toContainText('none failed');

  await scene.getByRole('switch', { name: 'Readiness probe' }).press('Space');
  await expect(scene.locator('.scene-live .of-requests')).toContainText(/\d+ failed/, SLOW);
  await expect(bar(page)).toBeInViewport({ ratio: 1 });
  expect(await violations(page, '#scene-rollout')).toEqual([]);
  expect(await excess(page)).toBeLessThanOrEqual(0);

  await scene.getByRole('button', { name: 'Open in the console' }).click();
  await page.setViewportSize({ width: 1366, height: 768 });
  await expect(page).toHaveURL(/playground/);
  expect(await site.outputOf('kubectl get deployment shop -o jsonpath={..image}; echo', 120_000)).toEqual(['example.com/shop:broken-1']);
});

test('of many scenes, one has a worker, and the others keep what you did', async ({ site, page }) => {
  await site.open('notes/probes');
  const scenes = page.locator('.scene-box');
  const [first, last] = [scenes.first(), scenes.last()];
  expect(await scenes.count()).toBeGreaterThanOrEqual(8);

  await show(first);
  await first.locator('.scene-live .scene-controls button').first().click();
  await expect(commands(page)).toContainText('scaled', SLOW);
  await expect(bar(page)).toHaveAttribute('data-state', 'wrong', SLOW);
  const before = await commands(page).innerText();

  await show(last);
  await expect.poll(() => worlds(page).length).toBeLessThanOrEqual(3);
  await show(first);
  await button(page, 'Keep running').click();
  await expect(first).toHaveAttribute('data-ticking', '', SLOW);
  expect(await commands(page).innerText()).toBe(before);
});

test('steps and scenes are one sequence, and the console belongs to the active card', async ({ site, page }) => {
  await site.open('notes/probes');
  const total = await page.locator('.note-step, .scene-box').count();
  const step = page.locator('.note-step').first();
  await expect(bar(page)).toContainText(`Step 1 of ${total}`, SLOW);
  await expect(prompt(page)).toBeVisible();
  await expect(step.locator('.task-buttons').getByRole('button')).toHaveText(['Do this step']);

  await bar(page).getByRole('button', { name: 'Skip' }).click();
  await expect(bar(page)).toContainText(`Step 2 of ${total}`);
  await site.answers();

  await show(page.locator('.scene-box').nth(1));
  await expect(bar(page)).toContainText('Step 5 of');
  await bar(page).getByRole('button', { name: 'Skip' }).click();
  await expect(bar(page)).toContainText('Step 6 of');
  await expect(prompt(page)).toBeVisible();
});

test('you can go back to the failure of a scene, which is legible at three sizes', async ({ site, page }) => {
  await site.open('notes/probes');
  const scene = page.locator('#scene-running-is-not-ready');
  const drawing = page.locator('.scene-picture > .scene-sides .mechanism');
  const moment = page.getByRole('slider', { name: 'The moment shown' });
  await show(scene);

  await scene.getByRole('button', { name: 'Scale to 3 pods' }).click();
  await expect(bar(page)).toHaveAttribute('data-state', 'wrong', SLOW);
  await moment.press('Home');
  await expect(drawing.getByRole('img')).toHaveAccessibleName(/not created yet/);
  await moment.press('End');
  await expect(drawing.getByRole('img')).toHaveAccessibleName(/requests failed until.*got requests before it listened.*failed request/);

  await button(page, 'Show the failure').click();
  await expect(drawing.getByRole('img')).toHaveAccessibleName(/counts as ready, but does not listen/);
  await expect(bar(page)).toContainText(/The picture shows the cluster \d+ seconds ago/);
  expect(await violations(page)).toEqual([]);

  for (const [width, height] of [[1920, 1080], [1024, 700], [390, 664]]) {
    await page.setViewportSize({ width, height });
    await expect(async () => {
      await scene.evaluate((figure) => figure.scrollIntoView());
      await expect(drawing.first().getByRole('img')).toHaveAccessibleName(/does not listen/, { timeout: 1_000 });
      expect(await drawing.first().evaluate(figureFlaws)).toEqual([]);
      await expect(drawing.first().locator('text:not(.mechanism *)', { hasText: /…$/ })).toHaveCount(0);
    }).toPass(SLOW);
  }
});

test('the panel of a pod and a tip put a drawing in the place of the diagram', async ({ site, page }) => {
  const drawing = page.getByRole('region', { name: 'Drawing' });
  await site.ready('tour');
  await page.getByRole('button', { name: /^pod default\// }).first().click();

  await site.details();
  for (const [name, words] of [
    ['Containers', /Container nginx.*running/],
    ['Probes and requests', /web-\w+ ready/],
    ['Resources', /Memory of web runs.*CPU of web runs, and uses/],
    ['Connections', /Who can reach web\?.*port 80/],
    ['Permissions', /ServiceAccount default No binding/],
  ] as const) {
    if (name !== 'Containers') await button(page, 'Back to Details').click();
    await page.getByRole('group', { name: 'Draw' }).getByRole('button', { name }).click();
    await expect(drawing.getByRole('img')).toHaveAccessibleName(words, SLOW);
  }
  expect(await violations(page)).toEqual([]);
  await site.outputOf('kubectl create rolebinding reader --clusterrole=view --serviceaccount=default:default');
  await expect(drawing.getByRole('img')).toHaveAccessibleName(/RoleBinding reader.*ClusterRole view/);
  await button(page, 'Back to Details').click();
  await button(page, 'Back to Diagram').click();
  await expect(page.locator('.diagram')).toBeVisible();

  await site.run('kubectl set resources deployment web --requests=cpu=6; sleep 6; kubectl get pods');
  await expect(site.log).toContainText('Show in the picture', SLOW);
  await site.unfoldTip();
  await button(page, 'Show in the picture').click();
  await expect(drawing.getByRole('img')).toHaveAccessibleName(/worker1.*Pending.*requests 6000m/, SLOW);
});

test('a goal keeps its tick, Enter gives the panes back, and a cluster of etcd continues at /etcd', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.open('notes/leases-and-locks#scene-choose-a-ttl');
  const scene = page.locator('#scene-choose-a-ttl');
  await expect(scene).toHaveAttribute('data-has-picture', '', SLOW);

  await scene.getByRole('slider', { name: 'TTL' }).and(page.locator(':enabled')).fill('1');
  await expect(bar(page)).toHaveAttribute('data-state', 'waiting');
  await expect(bar(page)).toHaveAttribute('data-state', 'open', SLOW);
  await scene.getByRole('button', { name: 'Crash the server' }).click();
  await expect(bar(page)).toHaveAttribute('data-state', 'done', SLOW);
  await expect(bar(page)).toBeInViewport({ ratio: 1 });
  await expect(scene.locator('.scene-result')).toBeInViewport();
  await prompt(page).press('Enter');
  await expect(site.input).toBeFocused();
  await expect(scene.locator('+ *')).toBeInViewport();

  await page.reload();
  await expect(bar(page)).toContainText('You reached this goal earlier.', SLOW);
  await expect(scene.locator('.scene-result')).toBeVisible();

  await prompt(page).fill('etcdctl put mine 42');
  await prompt(page).press('Enter');
  await expect(commands(page)).toContainText('OK', SLOW);
  await button(page, 'Open in the console').click();
  await expect(page).toHaveURL(/\/etcd$/);
  await site.answers();
  await page.reload();
  expect(await site.outputOf('etcdctl get mine --print-value-only', 120_000)).toEqual(['42']);
  await expect(page.locator('.cluster-name')).toHaveText(/^Cluster: Figure in Leases/);
  await expect(page.locator('.banner:visible')).toHaveCount(0);
});

test('a scene has a picture without scripts', async ({ browser, baseURL }) => {
  const context = await browser.newContext({ javaScriptEnabled: false, baseURL });
  const page = await context.newPage();
  await page.goto('notes/deployments');

  const tile = page.locator('#scene-rollout .scene-still .pod .body').first();
  await expect(tile).toBeVisible();
  await expect(tile).toHaveCSS('fill', 'rgb(205, 239, 251)');
  await context.close();
});

test("another author's scene runs on its own, and its goal ticks", async ({ page }) => {
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(GOAL).toString('base64url')}`);
  const scene = page.locator('#scene-two');
  await expect(scene.locator('.scene-task')).toContainText('<b>two</b>', SLOW);
  await expect(page.locator('#pane-console')).toBeHidden();

  // A control waits for its cluster.
  await scene.getByRole('slider', { name: 'Replicas' }).and(page.locator(':enabled')).press('Home');
  await expect(scene.getByRole('status')).toHaveText('That is not two.', SLOW);
  await expect(bar(page)).toContainText('Have <b>two</b> ready pods');
  await expect(scene.getByText('The ReplicaSet counts them.')).toBeHidden();
  await scene.getByRole('slider', { name: 'Replicas' }).fill('2');
  await expect(scene.getByText('The ReplicaSet counts them.')).toBeVisible(SLOW);

  await button(page, 'Start again').click();
  await expect(scene.getByRole('slider', { name: 'Replicas' })).toHaveValue('1');
  await expect(scene.getByRole('status')).toHaveText('You reached this goal earlier.');
});

test('a note that opens on a scene has a console with the promised names', async ({ site, page }) => {
  await site.open('notes/pod-does-not-start');
  await expect(prompt(page)).toBeVisible(SLOW);

  await site.run('echo one two');
  await expect(site.log).toContainText(/echo one two\s*one two/, SLOW);
});
