// The inside of each component: the ways in and out, its commands, and what it says about them.
import { player, playToEnd, savePicture } from '../support/player';
import { button, excess, expect, test, violations } from '../support/site';

const SLOW = { timeout: 60_000 };

test('a click opens an inside with an address, and Escape and Back return', async ({ site, page }) => {
  const fetched: string[] = [];
  page.on('request', (request) => fetched.push(request.url()));
  const hasCode = () => fetched.some((url) => url.endsWith('_insides.wasm'));
  await site.ready('./');
  expect(hasCode()).toBe(false);

  await site.component('kubelet worker2').click();
  await expect(site.inside.getByRole('combobox', { name: 'Node' })).toHaveValue('worker2', SLOW);
  await expect(page).toHaveURL(/\?inside=kubelet\/worker2$/);
  expect(hasCode()).toBe(true);

  const node = site.inside.getByRole('combobox', { name: 'Node' });
  await node.selectOption('worker1');
  await expect(node.locator('[selected]')).toHaveText('worker1');
  await expect(node).toHaveValue('worker1');
  await page.keyboard.press('Escape');
  await expect(site.component('kubelet worker1')).toBeFocused();

  await site.component('kube-scheduler').click();
  await button(page, 'Stop').click();
  await expect(site.inside.getByRole('status')).toContainText('new pods stay Pending');
  await page.goBack();
  await expect(site.inside).toBeHidden();
  await expect.poll(() => site.saysOf('kube-scheduler')).toContain('stopped');
});

test('each inside tells what its component does about a command, without scrolling', async ({ site, page }) => {
  test.slow();
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('./?inside=apiserver');

  for (const [component, command, sentence] of [
    ['API server', 'Ask as a stranger', 'No rule allows stranger to list secrets'],
    ['etcd', 'Change a label', /you.*namespaces\/default/],
    ['controllers', 'Scale to 5', /wanted 5 pods for web-\w+ and saw 3, so it created 2 pods/],
    ['scheduler', 'Ask for 64 CPUs', 'No node passes the filters'],
    ['kubelet', 'Fail a probe', /fails its readiness probe.*404/],
    ['runtime', 'Run two containers', 'runs 2 containers'],
    ['CoreDNS', 'In another namespace', 'tried kube-dns.kube-system with one search domain after another'],
    ['kube-proxy', 'Scale to 4', 'one of 4 endpoints'],
  ] as const) {
    await button(page, component).click();
    await button(page, command).click();
    await expect(site.inside).toContainText(sentence, SLOW);

    const picture = site.inside.getByRole('group', { name: 'Its decision' });
    expect(await picture.evaluate((it) => it.scrollHeight - it.clientHeight), component).toBe(0);
    expect(await violations(page, '.insides'), component).toEqual([]);
  }

  expect((await savePicture(page, 'PNG')).name).toMatch(/^[a-z]+(-[a-z\d]+)+\.png$/);
});

test('etcd has one view, in which a write reaches a majority', async ({ site, page }) => {
  await site.ready();
  await site.component(await site.leader()).click();
  await expect(page.getByRole('tab', { name: 'etcd', selected: true })).toBeVisible();
  await button(page, 'Put a key').click();
  await expect(site.inside).toContainText(/✓ etcd-0.*✓ etcd-1.*✓ etcd-2.*Committed/);

  await button(page, 'Kill').press('Enter');
  await expect(site.inside.getByRole('status')).toContainText('The other members are a majority');
  await expect(button(page, 'Restart')).toBeFocused();
  expect(await violations(page, '.insides')).toEqual([]);

  await button(page, 'Members and Raft').press('Enter');
  await expect(page.getByRole('group', { name: 'Members on a ring' })).toBeVisible();
  await button(page, 'Writes').press('Enter');
  await expect(site.inside).toBeFocused();
});

test.describe('on a phone with the bars of its browser', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('a caption is in view with the picture, and the story leads inside', async ({ site, page }) => {
    await site.open('./');
    await page.getByRole('button', { name: /^Kill a pod/ }).tap();
    await playToEnd(player(page, 'Kill a pod'));
    const caption = player(page, 'Kill a pod').getByText(/^The kubelet on/);
    await expect(caption).toBeInViewport({ ratio: 1, ...SLOW });
    await expect(site.component('kube-apiserver')).toBeInViewport();

    await page.getByRole('button', { name: /^Look inside/ }).tap();
    await expect(site.inside.getByRole('status')).toContainText('saw 2, so it created 1 pod');
    await expect(site.inside.getByRole('status')).toBeInViewport();
    expect(await excess(page)).toBeLessThanOrEqual(0);
  });
});
