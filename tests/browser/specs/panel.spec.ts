// A click selects, and the panel answers in view. crates/site/page/tests/page/shown.rs has the rules of what is shown.
import { next, player } from '../support/player';
import { button, expect, test, violations } from '../support/site';
import { expectTask, readOn, taskBar } from '../support/task';

const WHOLE = { ratio: 0.99 };
const SCREENS = { laptop: { width: 1366, height: 650 }, phone: { width: 390, height: 664 } };
const PAGES = [
  { path: '', part: 'kube-scheduler' },
  { path: 'etcd', part: 'etcd-1' },
  { path: 'notes/cluster-architecture', part: 'kube-scheduler' },
  { path: 'notes/taking-it-apart', part: 'kube-apiserver', hasTask: true },
];

test.use({ viewport: SCREENS.laptop, contextOptions: { reducedMotion: 'reduce' } });

for (const [screen, size] of Object.entries(SCREENS)) {
  for (const { path, part, hasTask } of PAGES) {
    const tag = path === 'etcd' && screen === 'phone' ? ['@gate'] : [];

    test(`on a ${screen}, /${path} has a part, its first sentence and its buttons in view`, { tag }, async ({ site, page }) => {
      await page.setViewportSize(size);
      await site.open(`./${path}`);
      if (hasTask) {
        await expectTask(page, 'open', 120_000);
        await readOn(page);
      }
      if (screen === 'phone' && path === 'etcd') await button(page, 'The members').click();
      // A lesson has its picture and its task above the console.
      if (screen === 'phone' && path.startsWith('notes/')) await page.getByRole('tab', { name: hasTask ? 'Console' : 'Cluster' }).click();

      const panel = await site.inspect(part);
      // Beside the text of Architecture, the section explains a component, and the panel begins with what it has done.
      const isExplained = screen === 'laptop' && path.endsWith('architecture');
      await expect(panel.locator(isExplained ? '.panel-now' : '.about > p:first-child')).toBeInViewport(WHOLE);
      await expect(panel.locator('.panel-buttons', { hasText: 'Look inside' })).toBeInViewport(WHOLE);
      await expect(site.component(part)).toBeInViewport(WHOLE);
      // Nothing lies over it.
      await site.component(part).click({ trial: true });
      if (hasTask) await expect(taskBar(page).locator('.task-title')).toBeInViewport(WHOLE);
      expect(await violations(page)).toEqual([]);
    });
  }
}

test('on Architecture, Back returns from a component to where you were reading', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  const text = page.locator('#text-pane');
  await text.evaluate((text) => (text.scrollTop = 300));

  await site.inspect('kube-proxy worker1');
  await expect(page.locator('[data-parts^="kube-proxy"]')).toBeInViewport();
  await page.goBack();
  await expect(text).toHaveJSProperty('scrollTop', 300);
});

test('after Follow, the next chapter of the etcd story has its own picture', async ({ site, page }) => {
  await site.ready('notes/how-etcd-works#chapter-a-service-keeps-etcd-running');
  await site.run('./etcdctl put color blue');
  await page.getByRole('button', { name: /^Follow: .*put color/ }).click();
  await expect(page.locator('.raft-ring .is-step').first()).toBeVisible();

  await page.getByRole('navigation', { name: 'Chapters' }).getByRole('link', { name: /Programs share their keys/ }).click();
  await site.answers();
  await expect(page.locator('.etcd-figure .store')).toBeInViewport();
  await expect(page.locator('.raft-ring:visible')).toHaveCount(0);
  await expect(player(page, /^Follow /)).toBeHidden();
});

test('on /cluster, a command from the panel brings the console, and the picture stays', async ({ site, page }) => {
  await site.open('cluster');
  await page.locator('.stage [data-component^="pod "]').first().click({ timeout: 60_000 });
  const before = await page.locator('.stage').boundingBox();

  await (await site.details()).getByRole('button', { name: /^kubectl describe/ }).click();
  await expect(site.input).toBeFocused();
  await expect(site.input).toHaveValue(/^kubectl describe pod/);
  expect(await page.locator('.stage').boundingBox()).toEqual(before);
});

test('during Follow, the objects and the log of etcd are those of the step', async ({ site, page }) => {
  await site.ready('playground');
  await site.run('kubectl run db --image=redis');
  const pod = page.getByRole('button', { name: /^Pod db,/ });
  await expect(pod).toContainText('Running');

  await button(page, 'Follow: kubectl run db --image=redis').click();
  await next(player(page, /^Follow/));
  await page.getByRole('tab', { name: 'etcd', exact: true }).click();
  await expect(page.locator('#etcd-members')).toContainText('/registry/pods/');
  await page.getByRole('tab', { name: 'Objects' }).click();
  await expect(pod).toContainText('Pending');

  await page.keyboard.press('Escape');
  await expect(pod).toContainText('Running');
});

test('the panel of a process on a node without power offers to start the node', async ({ site, page }) => {
  await site.ready('');
  await button(page, 'Switch worker1 off').click();
  const panel = await site.inspect('kubelet worker1');

  await panel.getByRole('button', { name: /^Restart .*worker1/ }).click();
  await expect(button(page, 'Switch worker1 off')).toBeVisible();
});

test('the details of all kubelets say which one they quote', async ({ site, page }) => {
  await site.open('labs/kubelet-configuration');
  await expectTask(page, 'open', 120_000);

  await taskBar(page).getByRole('link', { name: 'kubelet' }).click();
  await expect((await site.details()).locator('.panel-now')).toContainText(/^For example, on (worker|controlplane)/);
});

test('closing a story in a short window leaves the page where it is', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 560 });
  await site.ready('etcd');
  await page.getByRole('button', { name: /^Kill the leader/ }).click();
  const story = player(page, 'Kill the leader');
  await next(story);

  await page.getByRole('main').evaluate((main) => (main.scrollTop = 0));
  await page.keyboard.press('Escape');
  await expect(story).toBeHidden();
  await expect(page.getByRole('heading', { level: 1 })).toBeInViewport();
});
