// Each use has a door, and each page decides what stands beside it.
import { labIsReady } from '../support/task';
import { button, choose, door, expect, hold, test } from '../support/site';

test('the first screen has a picture before any code, and few controls', { tag: '@gate' }, async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  const come = await hold(page, /site.*\.wasm/);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await expect(page.locator('.poster').getByText('kube-apiserver').filter({ visible: true })).toBeInViewport();
  come();
  await expect(site.input).toBeEditable();
  await expect(page.locator('.poster')).toHaveCount(0);

  // These controls arrive last. The diagram and the tools in its corner do not count.
  await expect(button(page, 'Skip ahead')).toBeVisible();
  await expect(site.tools).toBeVisible();
  const controls = await page.locator('a, button, input, textarea, select, summary, [role=slider]').evaluateAll((all) =>
    all.filter((one) => {
      const { top, bottom } = one.getBoundingClientRect();
      return one.checkVisibility() && bottom > 0 && top < innerHeight && !one.closest('.diagram, .diagram-tools');
    }).length,
  );
  expect(controls).toBeLessThanOrEqual(26);
});

test('a phone gets the poster from another page, and a command on its first screen', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  const come = await hold(page, /start-worker/);
  await site.open('learn');
  await expect(page.locator('#shell')).toHaveCount(0);
  await page.getByRole('link', { name: 'Kubarium', exact: true }).click();
  await page.locator('.poster [data-intro="kube-scheduler"]:visible').click();
  await expect(page.getByRole('dialog', { name: 'Introduction' })).toContainText('finds the nodes where the pod fits');
  await page.keyboard.press('Escape');

  come();
  await expect(site.input).toBeEditable();
  const suggestion = page.getByRole('link', { name: /^etcdctl put greeting/ });
  await expect(suggestion).toBeInViewport({ ratio: 1 });
  await suggestion.click();
  await expect(site.log.getByText('OK', { exact: true })).toBeVisible();
});

test('a press before the code has loaded is remembered', async ({ site, page }) => {
  const come = await hold(page, /site.*\.wasm/);
  await hold(page, /story-pod\.json/);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await page.getByRole('button', { name: /^Kill a pod/ }).click();
  await expect(page.getByText('Your choice runs as soon as it is ready')).toBeVisible();
  come();
  await expect(site.log).toContainText(/pod "web-\S+" deleted/, { timeout: 60_000 });
});

test('the anchors of the tour still work on the front page, and Back returns to your place', async ({ site, page }) => {
  await site.ready('#step-5');
  await expect(page.getByRole('heading', { name: 'Stop a worker' })).toBeInViewport();
  await (await site.sidebar()).getByRole('link', { name: 'Pods', exact: true }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'Pods' })).toBeInViewport();
  const heading = page.locator('.note h2').nth(2);
  await heading.scrollIntoViewIfNeeded();
  await door(page, 'Practice').click();
  await expect(page.getByRole('link', { name: 'Labs', exact: true })).toBeVisible();
  await expect(site.input).toBeHidden();
  await page.goBack();
  await expect(page.getByRole('heading', { level: 1, name: 'Pods' })).toBeAttached();
  await expect(heading).toBeInViewport();
});

test('a note opens its view and its cluster, and your work is there when you return', async ({ site, page }) => {
  await site.open('');
  await expect(site.input).toBeEditable();
  await door(page, 'Learn').click();
  await page.getByRole('link', { name: 'Quorum and Raft' }).click();
  await expect(page.getByRole('tabpanel', { name: 'etcd' })).toBeVisible();
  await site.answers();
  expect(await site.outputOf('etcdctl member list | wc -l')).toEqual(['3']);
  await (await site.sidebar()).getByRole('link', { name: 'Jobs and CronJobs', exact: true }).click();
  await expect(page.getByRole('region', { name: 'Drawing' })).toContainText('Jobs will appear', { timeout: 60_000 });

  // A lesson keeps the tabs back until you ask.
  await expect(page.getByRole('tab', { name: 'Objects' })).toBeHidden();
  await choose(page, 'Layout', 'All tools');
  await expect(page.getByRole('tab', { name: 'Objects', selected: true })).toBeVisible();
  await expect(site.cluster).toContainText('Cluster: Jobs and CronJobs');
  await page.goBack();
  await expect(site.cluster).toContainText('Quorum and Raft');
  await expect(site.log).toContainText('member list');
});

test('the address decides the cluster and the view, whichever way you come', async ({ site, page }) => {
  await site.ready('./');
  await site.outputOf('etcdctl put greeting hello');
  await door(page, 'etcdctl').click();
  await expect(site.cluster).toContainText('Three etcd members');
  await door(page, 'Architecture').click();
  await expect(site.cluster).toContainText('Kubernetes with web');
  await site.answers();
  expect(await site.outputOf('etcdctl get greeting')).toEqual(['greeting', 'hello']);

  await door(page, 'etcdctl').click();
  await door(page, 'Practice').click();
  await page.getByRole('link', { name: 'Labs', exact: true }).click();
  await page.locator('a[href$="labs/first-pod"]').first().click();
  await labIsReady(page);
  await expect(page.locator('#view-etcd')).toBeHidden();
});

test('a page without a cluster starts none, and the front page has its own', async ({ site, page }) => {
  await site.ready();
  await site.open('labs');
  await expect(page.getByText(/\d+ solved$/)).toBeVisible();
  expect(page.workers()).toEqual([]);
  await page.getByRole('link', { name: 'Kubarium', exact: true }).click();
  await page.getByRole('button', { name: /^Kill a pod/ }).click();
  await expect(site.log).toContainText(/pod "web-\S+" deleted/, { timeout: 60_000 });
});

test('the Playground shows the application of the manifest in its editor, also during a lab', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await site.answers();
  await door(page, 'Playground').click();
  await expect(site.cluster).toContainText('Cluster: Kubernetes');
  await button(page, 'Apply').click();
  await expect(site.log).toContainText('service/cache created');
  await expect(page.getByRole('tabpanel', { name: 'Objects' })).toContainText('shop');
  await expect(button(page, 'Apply')).toBeVisible();
});

test('the first screen offers the three uses, and its etcdctl command works', { tag: '@gate' }, async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.open('');
  await expect(site.input).toBeEditable({ timeout: 120_000 });
  for (const name of ['Read the architecture', 'Practice etcdctl', 'Learn how Kubernetes works']) {
    await expect(page.getByRole('navigation', { name: 'Ways to begin' }).getByRole('link', { name })).toBeInViewport({ ratio: 1 });
  }

  const suggestion = page.locator('.front-starters code', { hasText: 'etcdctl' });
  await expect(suggestion).toBeInViewport();
  await site.run(await suggestion.innerText());
  await site.run('etcdctl get greeting');
  await expect(site.log.getByText('Hello, etcd', { exact: true })).toBeVisible({ timeout: 60_000 });
  await expect(site.log.getByText('etcdctl is an alias')).toHaveCount(1);

  // Without the alias, the error and its tip are taller than the console.
  await site.outputOf('unalias etcdctl');
  await site.run('etcdctl get a --command-timeout=1s');
  await expect(site.log.getByText('only accepts TLS')).toBeInViewport({ timeout: 60_000 });
  await expect(site.log.locator('[data-typed]').last()).toBeInViewport({ ratio: 0.9 });
  await expect(site.log.getByText('Error: context deadline exceeded')).toBeInViewport({ ratio: 0.9 });
  await site.unfoldTip();
  await button(page, 'Define an alias').click();
  await expect(site.input).toHaveValue(/^alias etcdctl='etcdctl --cacert=/);

  await door(page, 'etcdctl').click();
  await page.getByRole('navigation', { name: 'etcdctl' }).getByRole('link', { name: 'Cheat sheet' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('etcdctl cheat sheet');
  await expect(door(page, 'etcdctl')).toHaveAttribute('aria-current', 'page');
});
