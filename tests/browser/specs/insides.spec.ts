// The inside of each component: the ways in and out, its commands, and what it says about them.
import type { Page } from '@playwright/test';
import { player, playToEnd, savePicture } from '../support/player';
import { button, excess, expect, type Site, test, violations } from '../support/site';

const SLOW = { timeout: 60_000 };

/** Each component in an address and in the diagram, words of its definition, and its note. */
const COMPONENTS = [
  ['apiserver', 'kube-apiserver', 'checks each request', 'kube-apiserver'],
  ['etcd', 'controlplane', 'stores each object under a key', 'key-value-store'],
  ['controllers', 'kube-controller-manager', 'compares the desired state', 'kube-controller-manager'],
  ['scheduler', 'kube-scheduler', 'finds the nodes where the pod fits', 'kube-scheduler'],
  ['kubelet', 'kubelet worker1', 'assigned to its node', 'kubelet'],
  ['runtime', 'container runtime worker1', 'pulls the images', 'container-runtime'],
  ['kube-proxy', 'kube-proxy worker1', 'writes kernel rules', 'kube-proxy'],
  ['coredns', 'coredns', 'name server', 'cluster-dns'],
] as const;

/** Goes to the address of another inside, as Forward does. Unlike a click, that leaves the choice of a node to the inside. */
async function turnTo({ page, inside, wayBack }: Site, name: string) {
  await wayBack.click();
  await expect(inside).toBeHidden();

  await page.evaluate((name) => {
    history.pushState(null, '', `${location.pathname}?inside=${name}`);
    dispatchEvent(new PopStateEvent('popstate'));
  }, name);
}

const caption = (page: Page) => page.locator('.insides .player-caption');

for (const [path, subject] of [['./', /web/], ['notes/taking-it-apart', /dns/]] as const) {
  test(`each inside at ${path} has an example, and its definition and its note in the panel`, async ({ site, page }) => {
    await page.setViewportSize({ width: 1366, height: 650 });
    await site.open(`${path}?inside=apiserver`);
    await expect(site.inside.locator('.in-toggle')).toBeVisible(SLOW);

    for (const size of [{ width: 1366, height: 650 }, { width: 390, height: 664 }]) {
      await page.setViewportSize(size);
      const tab = page.getByRole('tab', { name: 'Cluster', exact: true });
      if (size.width < 860 && path !== './') await tab.click();

      for (const [name, , definition, note] of COMPONENTS) {
        await turnTo(site, name);
        await expect(site.panel, name).toBeHidden();
        await site.introduce();
        await expect(site.panel.getByRole('link', { name: 'Read the note' })).toHaveAttribute('href', new RegExp(`/notes/${note}$`));
        await expect(site.panel.locator('.about p', { hasText: definition }), name).toBeInViewport({ ratio: 0.99 });
        await expect(site.panel, name).toContainText('Without it,');

        // Beside a step, an inside waits for your object instead.
        if (path !== './') await button(page, 'Show an example').click();
        await expect(site.inside.locator('.in-example'), name).toContainText(subject, SLOW);
        await expect(site.inside.locator('.in-slide'), name).not.toContainText(/minions|watch daemonsets|9153|2000001000/);
      }
    }
    expect(await violations(page, '.insides, .panel')).toEqual([]);
  });
}

test('the presentation of an inside has no text under 16 px', async ({ site, page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await site.open('./');
  await site.lookInside('kube-scheduler');

  await site.inside.getByRole('button', { name: /^Present/ }).click();
  await expect(page.locator('.presented')).toBeVisible();
  for (const [name, part] of COMPONENTS) {
    await site.wayBack.click();
    await page.locator(`.diagram [data-component="${part}"]`).click();
    await button(page, 'Look inside').click();
    await expect(site.inside.locator('.in-example'), name).toBeVisible(SLOW);

    const small = await page.locator(':is(.in-page, .panel) *').evaluateAll((all) => {
      const size = (it: Element) => parseFloat(getComputedStyle(it).fontSize) * ((it as SVGTextElement).getScreenCTM?.()?.a ?? 1);
      return all.filter((it) => !it.childElementCount && it.textContent && it.checkVisibility() && size(it) < 15.99).map((it) => it.textContent);
    });
    expect(small, name).toEqual([]);
  }
});

test('an example goes stage by stage, and gives way to what you do', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  await site.ready('./?inside=scheduler');
  const pod = site.inside.locator('.in-traveler');
  const picture = site.inside.getByRole('group', { name: 'Its decision' });
  await expect(caption(page)).toContainText('has no node yet', SLOW);
  await expect(picture).not.toContainText('taint');
  const start = await pod.boundingBox();

  for (const sentence of ['They leave 2 of 3 nodes', /points/, 'only writes that name']) {
    await site.inside.getByRole('button', { name: 'Next', exact: true }).click();
    await expect(caption(page)).toContainText(sentence);
  }
  await expect.poll(async () => (await pod.boundingBox())!.x).toBeGreaterThan(start!.x + 300);
  await site.inside.getByRole('button', { name: 'Back', exact: true }).click();
  await expect(caption(page)).toContainText(/points/);

  await button(page, 'Ask for 64 CPUs').click();
  await expect(caption(page)).toContainText('No node passes the filters', SLOW);
  await expect(site.inside).not.toContainText('An example');

  await turnTo(site, 'kubelet');
  await expect(picture).toContainText(/kubelet on worker\d.*sandbox at 10\.244.*running/);
});

test('an inside has an address, and Escape and Back return', async ({ site, page }) => {
  const fetched: string[] = [];
  page.on('request', (request) => fetched.push(request.url()));
  const hasCode = () => fetched.some((url) => url.endsWith('_insides.wasm'));
  await site.ready('./');
  expect(hasCode()).toBe(false);

  await site.lookInside('kubelet worker2');
  await expect(site.inside.getByRole('combobox', { name: 'Node' })).toHaveValue('worker2', SLOW);
  await expect(page).toHaveURL(/\?inside=kubelet\/worker2$/);
  expect(hasCode()).toBe(true);

  const node = site.inside.getByRole('combobox', { name: 'Node' });
  await node.selectOption('worker1');
  await expect(node.locator('[selected]')).toHaveText('worker1');
  await expect(node).toHaveValue('worker1');
  await expect(await site.introduce()).toHaveAccessibleName('kubelet worker1 details');
  await page.keyboard.press('Escape');
  await expect(site.panel).toBeHidden();
  await page.keyboard.press('Escape');
  await expect(site.inside).toBeHidden();
  await expect(site.component('kubelet worker1')).toBeFocused();

  await site.lookInside('kube-scheduler');
  await site.introduce();
  await button(page, 'Stop the scheduler').click();
  await expect(caption(page)).toContainText('new pods stay Pending');
  await page.goBack();
  await expect(site.inside).toBeHidden();
  await expect.poll(() => site.saysOf('kube-scheduler')).toContain('stopped');
});

test('each inside tells what its component does about a command, without scrolling', async ({ site, page }) => {
  test.slow();
  await page.setViewportSize({ width: 1366, height: 650 });
  // The pictures then show their results at once.
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await site.ready('./?inside=apiserver');

  for (const [component, command, sentence] of [
    ['apiserver', 'Ask as a stranger', 'No rule allows the user stranger to list secrets'],
    ['etcd', 'Change a label', 'All components watch the API server'],
    ['controllers', 'Scale to 5', /wanted 5 pods for web-\w+ and saw 3, so it created 2 pods/],
    ['scheduler', 'Ask for 64 CPUs', 'No node passes the filters'],
    ['kubelet', 'Fail a probe', /fails its readiness probe.*404/],
    ['runtime', 'Run two containers', 'runs 2 containers'],
    ['coredns', 'In another namespace', 'tried kube-dns.kube-system with one search domain after another'],
    ['kube-proxy', 'Scale to 4', 'one of 4 endpoints'],
  ] as const) {
    await turnTo(site, component);
    await button(page, command).click();
    await expect(caption(page)).toContainText(sentence, SLOW);
    if (component === 'etcd') await expect(site.inside).toContainText(/Namespace.*default.*demo.*You/);

    const picture = site.inside.getByRole('group', { name: 'Its decision' });
    expect(await picture.evaluate((it) => it.scrollHeight - it.clientHeight), component).toBe(0);
    expect(await violations(page, '.insides'), component).toEqual([]);
  }

  expect((await savePicture(page, 'PNG')).name).toMatch(/^[a-z]+(-[a-z\d]+)+\.png$/);
});

test('"acted next" leads with one pod from the Deployment controller to kube-proxy, and Back returns', { tag: '@gate' }, async ({ site, page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await site.ready('./');
  await button(page, 'Scale web up').click();
  await expect(site.log).toContainText('scaled');
  await site.outputOf('kubectl rollout status deployment web');
  await site.lookInside('kube-controller-manager');
  const deployment = page.getByRole('toolbar', { name: 'Controllers' }).getByRole('button', { name: 'Deployment' });
  await deployment.click();

  const [sees, writes] = ['Sees', 'Writes'].map((name) => site.inside.getByRole('group', { name, exact: true }));
  await expect(sees).toContainText(/Deployment\s*web.*replicas: 3 4.*You/);
  let pod = '';
  for (const [change, next, component] of [
    [/ReplicaSet.*replicas: 3 4/, 'ReplicaSet controller', 'kube-controller-manager'],
    [/Pod.*created without a node/, 'scheduler', 'kube-scheduler'],
    [/Pod.*nodeName: worker\d/, /^kubelet on worker\d$/, 'kubelet'],
    [/Pod.*Ready: False True/, 'EndpointSlice controller', 'kube-controller-manager'],
    [/EndpointSlice.*ready:.* true/, 'kube-proxy on 3 nodes', 'kube-proxy'],
  ] as const) {
    await expect(writes).toContainText(change);
    const revision = await writes.getByRole('button', { name: /^rev\./ }).innerText();
    const named = (await writes.innerText()).match(/web…\w{5}/)?.[0];
    pod ||= named ?? '';
    expect(named ?? pod).toBe(pod);

    await writes.getByRole('button', { name: next }).press('Enter');
    await expect(sees.getByRole('button', { name: /^rev\./ })).toHaveText(revision);
    await expect(sees).toContainText(change);
    await expect(site.inside.locator('.in-title')).toContainText(component);
    await expect(site.inside).toBeFocused();
  }
  await expect(site.inside.locator('.in-branch.is-taken')).toContainText(pod);
  await expect(site.panel).toBeHidden();
  await expect(site.wayBack).toHaveText('kube-controller-manager');
  expect(await violations(page, '.insides')).toEqual([]);

  await page.goBack();
  await expect(caption(page)).toContainText('The EndpointSlice controller');
  for (let step = 0; step < 4; step += 1) await site.wayBack.click();
  await expect(deployment).toHaveAttribute('aria-pressed', 'true');
  await expect(page).toHaveURL(/inside=controllers/);

  // A revision leads to its row in etcd, and that to the inside of its author.
  await writes.getByRole('button', { name: /^rev\./ }).click();
  await site.inside.getByRole('row', { name: /Deployment.*replicas: 3 4/ }).first().getByRole('button', { name: 'You' }).click();
  await expect(caption(page)).toContainText('deployments/scale for web passed every check');
});

test('a paused controller leaves its gap open, and corrects three changes at once', async ({ site, page }) => {
  await site.ready('./?inside=controllers');
  await button(page, 'Pause it, and scale').click();
  await expect(site.inside).toContainText('the last of 3 changes');
  await expect(caption(page)).toContainText('wants 4 up-to-date replicas and has 3');

  await site.outputOf('sleep 2');
  await page.getByRole('region', { name: 'Cluster' }).getByRole('button', { name: 'Resume it' }).click();
  await expect(caption(page)).toContainText('One correction covers 3 changes');
});

test('inside etcd, a write reaches a majority, and its members are one press away', async ({ site, page }) => {
  await site.ready();
  const leader = await site.leader();
  await site.lookInside(leader);
  await button(page, 'Put a key').click();
  await expect(site.inside).toContainText(/✓\s*etcd-0.*✓\s*etcd-1.*✓\s*etcd-2.*Committed/);

  await site.introduce();
  await button(page, `Kill ${leader}`).press('Enter');
  await expect(caption(page)).toContainText('The other members are a majority');
  await expect(button(page, `Restart ${leader}`)).toBeFocused();
  expect(await violations(page, '.insides, .panel')).toEqual([]);

  await button(page, 'Members and Raft').press('Enter');
  await expect(page.getByRole('group', { name: 'Members on a ring' })).toBeVisible();
  await site.wayBack.press('Enter');
  await expect(site.inside).toBeFocused();

  await page.getByRole('tab', { name: 'etcd', exact: true }).click();
  await button(page, 'Writes').press('Enter');
  await expect(site.inside).toBeFocused();
});

test.describe('on a phone with the bars of its browser', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('a caption is in view with the picture, and the story leads inside', { tag: '@gate' }, async ({ site, page }) => {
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
