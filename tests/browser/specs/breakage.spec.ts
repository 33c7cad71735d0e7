// The four buttons of the front page.
import { next, player, playToEnd } from '../support/player';
import { button, expect, test, violations } from '../support/site';
import type { Page } from '@playwright/test';

const SLOW = { timeout: 60_000 };
const card = (page: Page) => player(page, /^(Kill a pod|Ship a bad image|Pull a node's plug|Stop etcd|Without the scheduler)$/);
const press = (page: Page, name: string) => page.locator(`button[data-break="${name}"]`).click();

test('each button tells its story, answers Why? and leaves no trace', { tag: '@gate' }, async ({ site, page }) => {
  test.slow();
  await site.open('./');
  for (const [name, told, cause] of [
    ['pod', /A controller notices.*picks a node.*A new pod is ready/s, 'you deleted the pod web-'],
    ['image', /cannot start.*keeps 3 old pods/s, 'to nginx:no-such-tag'],
    ['plug', /is NotReady.*evicted \(5:\d\d in\).*\d+ of \d+ requests failed/s, 'has no power'],
    ['etcd', /no answer.*The website is still up/s, 'you stopped'],
  ] as const) {
    await press(page, name);
    expect(await playToEnd(card(page))).toMatch(told);
    await button(page, 'Why?').click();
    await expect(page.getByRole('dialog')).toContainText(cause);
    await page.keyboard.press('Escape');
    if (name === 'etcd') expect(await violations(page, '.player')).toEqual([]);
    await button(page, 'Take the cluster back').click();
    await expect(card(page)).toBeHidden(SLOW);
  }
  await site.answers();
  await expect(site.log).not.toContainText(/delete pod|set image/);
  await site.run('kubectl get deployment web -o name');
  await expect(site.log.getByText('deployment.apps/web', { exact: true })).toBeVisible();
  expect((await site.outputOf('why')).join(' ')).toContain('has checked');
});

test('the stories follow a changed cluster, and leave its work alone', async ({ site, page }) => {
  test.slow();
  await site.ready('./');
  await site.outputOf('kubectl scale deployment web --replicas=5; kubectl rollout status deployment web; kubectl cordon worker1 worker2');
  await site.run('cat');
  await press(page, 'etcd');
  await expect(card(page)).toContainText('You stop etcd', SLOW);
  await press(page, 'pod');
  await expect(card(page)).toContainText('You delete a pod', SLOW);
  expect(await playToEnd(card(page))).toMatch(/asks for 5 pods.*nowhere to go/s);
  await expect(page.getByRole('tab', { name: /Terminal 2/ })).toBeVisible();

  await site.outputOf('kubectl delete deployment web');
  await press(page, 'image');
  await expect(card(page)).toContainText('web does not exist', SLOW);
  await button(page, 'Use a new cluster').click();
  await expect(card(page)).toContainText('You ship a bad image', SLOW);
  await expect(button(page, 'Bring it back')).toBeVisible();
});

test('a first visit has traffic, which does not count as work', async ({ site, page }) => {
  await site.open('./');
  await expect(page.getByRole('group', { name: 'Timeline' })).toContainText('answered requests', SLOW);
  expect(await page.evaluate(() => localStorage.getItem('kubarium.current'))).toBeNull();
});

test('the next page gets a cluster that works', async ({ site, page }) => {
  await site.ready('./');
  await press(page, 'etcd');
  await next(card(page));
  await expect(card(page)).toContainText('no answer');
  await page.getByRole('navigation', { name: 'Site' }).getByRole('link', { name: 'Playground' }).click();
  await site.answers();
  expect(await site.outputOf('kubectl get deployments -o name')).toEqual(['deployment.apps/web']);
});

test('on a phone, the panel of a component tells what happens without it, with caption and picture in view', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('./?inside=scheduler');
  await site.introduce();
  await button(page, 'What happens without it?').click(SLOW);
  expect(await playToEnd(card(page))).toContain('The new pod stays Pending');
  for (const shown of [card(page), page.locator('.diagram-window')]) await expect(shown).toBeInViewport({ ratio: 0.95 });
  await button(page, 'Look inside: scheduler').click();
  await expect(page.getByRole('region', { name: 'Inside the component' })).toContainText('stopped');
});

test('the story of an address stays behind if you leave before its cluster is ready', async ({ site, page }) => {
  await site.ready('./');
  await press(page, 'etcd');
  await expect(page).toHaveURL(/\?/);

  let release = () => {};
  const hasLeft = new Promise<void>((resolve) => (release = resolve));
  await page.context().route('**/kubarium-cluster-*.wasm', (route) => hasLeft.then(() => route.continue()));
  await page.reload();
  await expect(site.log).toBeAttached(SLOW);
  await page.getByRole('link', { name: /Read the architecture/ }).first().click();
  release();

  await site.answers();
  expect(await site.outputOf('kubectl get deployments -o name')).toEqual(['deployment.apps/web']);
  await expect(card(page)).toBeHidden();
});

for (const [path, name] of [['./', 'Kill a pod'], ['./', 'Stop etcd'], ['etcd', 'Lose the majority'], ['etcd', 'Split the network']] as const) {
  test(`a reload returns to the step of “${name}”, and breaks nothing twice`, async ({ site, page }) => {
    const story = player(page, new RegExp(`^${name}$`));
    await site.ready(path);
    await button(page, name).click();
    await next(story);
    await expect(page).toHaveURL(/step=2/, SLOW);

    await page.reload();
    await expect(story).toContainText(/A controller notices|no answer|their disks are gone|cannot copy it/, SLOW);
    await expect(site.log).not.toContainText(/delete pod.*delete pod/s);
  });
}

test('a story leaves the address once you have typed, and Back returns to one that you have only watched', async ({ site, page }) => {
  await site.ready('./');
  await press(page, 'pod');
  await expect(card(page)).toContainText('You delete a pod', SLOW);
  await expect(page).toHaveURL(/story=/);
  await site.run('ls');
  await expect(page).not.toHaveURL(/story=/, SLOW);

  await press(page, 'etcd');
  await expect(card(page)).toContainText('You stop etcd', SLOW);
  await expect(page).toHaveURL(/story=etcd/);
  await page.getByRole('navigation', { name: 'Site' }).getByRole('link', { name: 'Playground' }).click();
  await site.answers();
  await expect(site.log).toContainText('delete pod');
  await page.goBack();
  await expect(card(page)).toContainText('You stop etcd', SLOW);
});

test('a command makes the copy yours, with its fault, and the next story offers the repair', async ({ site, page }) => {
  test.slow();
  const image = () => site.outputOf('kubectl get deployment web --no-headers -o custom-columns=:..image');
  await site.ready('./');
  await press(page, 'image');
  await playToEnd(card(page));
  await expect(card(page)).not.toContainText('This is now your cluster.');
  expect(await image()).toEqual(['nginx:no-such-tag']);
  await expect(card(page)).toContainText('This is now your cluster.');
  await expect(button(page, 'Roll back')).toBeVisible();

  await page.reload();
  await site.answers();
  await press(page, 'pod');
  await button(page, 'Roll back').click(SLOW);
  await expect(card(page)).toContainText('You delete a pod', SLOW);
  await button(page, 'Close the player').click();
  await site.answers();
  expect(await image()).toEqual(['nginx']);
});
