// A phone of ordinary size: one pane at a time, nothing wider than the screen.
import { button, excess, expect, test } from '../support/site';

test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

test('every page fits the screen, and its tabs a thumb', async ({ site, page }) => {
  for (const path of ['', 'learn', 'docs/embed', 'nowhere', 'playground', 'notes/how-etcd-works', 'cluster']) {
    await site.open(path);
    await expect(button(page, 'Clusters')).toBeVisible();
    expect(await excess(page), `/${path}`).toBeLessThanOrEqual(0);
  }
  for (const name of ['Notes', 'Cluster', 'Console']) {
    const box = await page.getByRole('tab', { name }).boundingBox();
    expect(box?.height ?? 0, name).toBeGreaterThanOrEqual(40);
  }
});

test('reading, watching and typing are a tap apart', { tag: '@gate' }, async ({ site, page }) => {
  await site.open();
  await page.getByRole('tab', { name: 'Console' }).tap();
  await site.answers();
  await page.getByRole('tab', { name: 'Cluster' }).tap();
  const leader = await site.leader();
  await site.component(leader).tap();
  await expect(page.getByRole('region', { name: `${leader} details` })).toBeVisible();
  await page.getByRole('tab', { name: 'Console' }).tap();
  expect(await site.outputOf('etcdctl put phone yes')).toEqual(['OK']);
  await page.getByRole('tab', { name: 'Notes' }).tap();
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  await page.getByRole('tab', { name: 'Console' }).tap();
  await button(page, 'Menu').tap();
  await page.getByRole('link', { name: 'Practice', exact: true }).tap();
  await page.getByRole('link', { name: 'Labs', exact: true }).tap();
  await expect(page.getByRole('heading', { level: 1, name: 'Labs' })).toBeVisible();
});

test('what a command of the notes does is seen below them', async ({ site, page }) => {
  await site.open('tour');
  const block = page.locator('.run').filter({ hasText: 'kubectl get pods' }).first();
  await block.getByRole('button', { name: 'Run in console' }).tap();
  await expect(site.log).toContainText('1/1');
  await expect(site.log.getByText(/^web-.* Running/).first()).toBeInViewport();
  await expect(page.getByRole('button', { name: /^pod default\/web-[\w-]+, Running$/ }).first()).toBeInViewport();
  await expect(block).toBeInViewport();
  expect(await excess(page)).toBeLessThanOrEqual(0);
  await site.tools.tap();
  await expect(site.cluster).toBeInViewport();
  await site.tools.tap();
  await button(page, 'Close cluster and console').tap();
  await expect(site.log).toBeHidden();
  await expect(block).toBeVisible();
});

test('the list of notes opens and closes on request', async ({ site, page }) => {
  await site.open('notes/pods');
  const link = page.getByRole('navigation', { name: 'Notes' }).getByRole('link', { name: 'Deployments', exact: true });
  const contents = page.getByRole('button', { name: /Contents$/ });
  await contents.tap();
  await expect(link).toBeVisible();
  await contents.tap();
  await expect(link).toBeHidden();
});

test('no field corrects what you type, or makes iOS zoom in', async ({ site, page }) => {
  const fields = page.locator('textarea:not([readonly]), input:is([type=text], [type=search], :not([type]))');

  for (const [path, last] of [['etcd', '.store-filters input'], ['drills#keys/put', '#drill-input'], ['write', '#lab-text'], ['your-notes', '#pasted-notes']]) {
    await site.open(path);
    await expect(page.locator(last)).toBeAttached();
    for (const field of await fields.all()) {
      await expect(field, path).toHaveAttribute('autocorrect', 'off');
      await expect(field, path).toHaveAttribute('autocapitalize', 'off');
      await expect(field, path).toHaveCSS('font-size', '16px');
    }
  }
});

test('a new page begins at its top', async ({ site, page }) => {
  await site.ready('');
  await page.getByRole('link', { name: /etcd playground/ }).last().tap();

  await expect(page).toHaveURL(/\/etcd$/);
  await expect(page.getByRole('heading', { level: 1 })).toBeInViewport();
});

test('on Architecture, the output appears below its block, and the diagram is one tap away', async ({ site, page }) => {
  await site.open('notes/cluster-architecture');
  const block = page.locator('.run').filter({ hasText: 'kubectl get nodes' }).first();
  await block.getByRole('button', { name: 'Run', exact: true }).tap();
  const output = block.getByRole('log', { name: 'Output' });
  await expect(output).toContainText(/worker1 +Ready/, { timeout: 120_000 });
  await expect(output).toBeInViewport({ ratio: 0.99 });
  await expect(site.log).toBeHidden();
  expect(await excess(page)).toBeLessThanOrEqual(0);

  await block.getByRole('button', { name: 'Show the diagram' }).tap();
  await expect(site.component('kube-apiserver').first()).toBeInViewport();
  await page.getByRole('tab', { name: 'Notes' }).tap();
  await expect(output).toBeInViewport();
});

test('above the keyboard, a drill has its task, the prompt and four lines of output', async ({ page }) => {
  await page.goto('drills#keys/get');
  const task = page.locator('.drills .task-title');
  await expect(task).toHaveText(/^Read the key/, { timeout: 120_000 });
  await page.setViewportSize({ width: 390, height: 360 });
  const prompt = page.getByRole('textbox', { name: 'Your command' });
  await prompt.fill('seq 101 104');
  await prompt.press('Enter');

  const output = page.locator('.drill-output').filter({ hasText: /101\s+102\s+103\s+104/ });
  for (const part of [output, task, prompt]) await expect(part).toBeInViewport({ ratio: 0.99 });
});

test('above the keyboard, a lab keeps its task', async ({ site, page }) => {
  await site.open('labs/first-pod');
  await page.getByRole('tab', { name: 'Console' }).tap();
  await site.answers();
  await page.setViewportSize({ width: 390, height: 360 });
  await site.run('seq 101 104');
  for (const part of [page.locator('.task-slot .task-title'), site.log.getByText('104', { exact: true }), site.input]) {
    await expect(part).toBeInViewport();
  }
});
