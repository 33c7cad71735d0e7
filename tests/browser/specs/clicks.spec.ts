// What a click on the diagram answers. After a change of wording, run with `--update-snapshots`, and read the difference
// in `references`: each sentence there has to be true of its part.
import type { Locator } from '@playwright/test';
import { button, expect, hold, type Site, test, violations } from '../support/site';

/** The facts of a panel that neither time nor chance changes. */
const STEADY_FACTS = /^(Status|Summary|Type|Selector|Ports|Images|Controlled by|Ready|Why .*)$/;

/** Hides the endings of generated names, and how many pods the lost node had. */
const masked = (text: string) =>
  text.replace(/hash=\w+/, 'hash=*').replace(/[12] of 3/, 'some of 3').replace(/\b(web|coredns|kube-proxy)(-[a-z\d]{5,10}){1,2}\b/g, '$1-*');

/** The sentences of the elements that match a selector, and the notes to which they link. */
function linesOf(answer: Locator, selector: string): Promise<string[]> {
  return answer.locator(selector).evaluateAll((all) =>
    all.map((it) => (it instanceof HTMLAnchorElement ? `Note: ${it.pathname.split('/').pop()}` : (it.textContent ?? '').trim())),
  );
}

/** What the panel and the details of the selected part say. */
async function readPanel(site: Site): Promise<string[]> {
  const { panel } = site;
  const title = ((await panel.getAttribute('aria-label')) ?? '').replace(/ details$/, '');
  const details = await site.details();
  await expect(details.locator('dt, p.quiet').or(panel.locator('p.quiet')).first()).toBeAttached();
  await expect(details).not.toContainText('Waiting for data');

  const words = [...(await linesOf(panel, '.about p, .about > a, p.quiet')), ...(await linesOf(details, '.partners li, p.quiet'))];
  const facts = await details.locator('dt').evaluateAll((all) => all.map((it) => [it.textContent ?? '', it.nextElementSibling?.textContent ?? '']));
  await site.wayBack.click();

  return [title, ...words, ...facts.filter(([name]) => STEADY_FACTS.test(name)).map((fact) => fact.join(': '))];
}

/** The latest decision depends on the moment, so only an example and an outage count. */
async function readInside({ inside, wayBack }: Site): Promise<string[]> {
  await expect(inside.locator('.in-body').first()).toBeVisible();
  await expect(inside).not.toContainText('Waiting for data');
  const words = await linesOf(inside, '.in-example, :is(.in-down, .in-body:has(> .in-rest)) ~ .player .player-text');
  await wayBack.click();
  return words;
}

/** Clicks each part, and looks inside if it can. Replicas with the same answer count once. */
async function clickParts(site: Site, selector = '[data-component]'): Promise<string[]> {
  const { page, panel } = site;
  const names = await page.locator(`.diagram ${selector}`).evaluateAll((all) => all.map((it) => it.getAttribute('data-component')));

  const answers = new Set<string>();
  for (const name of names) {
    await page.locator(`.diagram [data-component="${name}"]`).click();
    await expect(panel.getByRole('link', { name: 'Read the note' })).toBeVisible();

    const lines = await readPanel(site);
    if (await button(page, 'Look inside').isVisible()) {
      await button(page, 'Look inside').click();
      lines.push(...(await readInside(site)));
    } else {
      await button(page, 'Close the details').click();
    }

    // Chance decides whether the lost node had a pod of CoreDNS.
    const steady = lines.filter((line) => !(name?.includes('/coredns-') && line.endsWith('Node is not ready')));
    answers.add(masked([`# ${name}`, ...steady].join('\n')));
  }
  return [...answers].sort();
}

async function clickArrows({ page, panel }: Site): Promise<string[]> {
  const answers = new Set<string>();
  for (const arrow of await page.locator('.diagram :is(.edge, .visitors)').all()) {
    // The middle of a bent arrow is not on its line.
    await arrow.dispatchEvent('click');
    await expect(panel).toBeVisible();
    answers.add(`# ${(await linesOf(panel, 'h2, .panel-lead, a')).join('\n')}`);
    await page.keyboard.press('Escape');
    await expect(panel).toBeHidden();
  }
  return [...answers].sort();
}

/** Stops the clock, so that the answers do not depend on how long the clicks take. */
async function clickEverything(site: Site): Promise<string[]> {
  await button(site.page, 'Pause time').click();
  for (const fold of await site.page.locator('.diagram .fold', { hasText: 'system pods' }).getByRole('button').all()) {
    await fold.click();
    await expect(fold).toHaveAttribute('aria-expanded', 'true');
  }
  await expect(site.page.locator('.diagram [data-component^="pod kube-system/kube-proxy"]')).toHaveCount(3);

  return [...(await clickArrows(site)), ...(await clickParts(site))];
}

const compare = (answers: string[], reference: string) => expect(`${answers.join('\n\n')}\n`).toMatchSnapshot(reference);

test.use({ contextOptions: { reducedMotion: 'reduce' } });

test.describe('every target of the diagram has a true answer', () => {
  test.use({ viewport: { width: 1600, height: 1100 } });
  test.slow();

  test('in a healthy cluster', { tag: '@gate' }, async ({ site }) => {
    await site.open('./');
    await expect(site.page.locator('.diagram [data-component="Deployment web"]')).toBeVisible({ timeout: 120_000 });
    compare(await clickEverything(site), 'clicks-healthy.txt');
  });

  test('in a broken cluster', async ({ site, page }) => {
    await site.ready('./');
    await button(page, 'Switch worker2 off').click();
    await site.act('kube-scheduler', 'Stop');
    await button(page, 'Close the details').click();
    await site.outputOf('kubectl run waiting --image=nginx; kubectl create service clusterip lonely --tcp=80', 120_000);
    await site.outputOf('kubectl wait --for=condition=Available=False deployment/web --timeout=2m; sleep 2', 240_000);
    compare(await clickEverything(site), 'clicks-broken.txt');

    await site.act('etcd controlplane', 'Stop');
    await button(page, 'Close the details').click();
    const parts = ['node worker1', 'pod default/waiting', 'service default/website', 'Deployment web'];
    compare(await clickParts(site, `:is(${parts.map((name) => `[data-component="${name}"]`)})`), 'clicks-without-etcd.txt');

    await site.lookInside('etcd controlplane');
    await expect(site.inside).toContainText('It is stopped. Without it, nothing can be stored');
  });
});

test('each controller has a sentence, its note, and a command that makes it act', async ({ site, page }) => {
  await site.ready('./?inside=controllers');

  for (const [name, note, command, deed] of [
    ['Job', 'job-controller', 'Run a Job', /demo-\d+/],
    ['ServiceAccount', 'service-account-controllers', 'Create a namespace', /demo-\d+.*created 1 ServiceAccount/],
    ['Token', 'service-account-controllers', 'Ask for a token', /updated 1 Secret/],
    ['Replication', 'replica-sets', 'Ask for two pods', /wanted 2 pods for demo-/],
    ['ReplicaSet', 'deployments', 'Delete a pod', /saw 2, so it created 1 pod/],
    ['EndpointSlice', 'endpoints-controllers', 'Scale to 4', /4 ready endpoints/],
    ['Deployment', 'deployments', 'Start a rollout', /updated 1 ReplicaSet/],
    ['Node', 'node-controller', 'Stop a kubelet', /worker1 has missed a heartbeat/],
  ] as const) {
    await site.chooseController(name);
    await site.introduce();
    await expect(site.panel.locator('.about')).toContainText(`The ${name} controller`, { ignoreCase: true });
    await expect(site.panel.getByRole('link', { name: 'Read the note' })).toHaveAttribute('href', new RegExp(`/notes/${note}$`));

    await button(page, command).click();
    await expect(site.inside.locator('.player-text')).toContainText(deed, { timeout: 180_000 });
  }

  await button(page, 'Clean up').click();
  await expect(site.log).toContainText(/namespace "demo-\d+" deleted/);
  await expect(site.log).not.toContainText(/error/i);
});

test('beside the architecture, each inside fits and is about the application', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 700 });
  await site.open('notes/cluster-architecture');
  await expect(site.component('kube-scheduler')).toBeVisible({ timeout: 120_000 });

  for (const name of ['kube-apiserver', 'etcd', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'container-runtime', 'kube-proxy', 'coredns']) {
    await page.locator(`.overview-section:has([data-parts~="${name}"]) .look-inside`).click();
    await expect(site.inside.locator('.in-example'), name).toContainText('web');
    const hidden = () => site.inside.locator('.in-body').evaluateAll((all) => all.map((it) => it.scrollHeight - it.clientHeight));
    await expect.poll(hidden, name).toEqual([0]);
    await site.wayBack.click();
  }
});

for (const path of ['./', 'notes/cluster-architecture']) {
  test(`the poster at ${path} answers before any wasm, and before the simulator`, { tag: '@gate' }, async ({ site, page }) => {
    const releaseSite = await hold(page, /site.*\.wasm/);
    const releaseWorker = await hold(page, /start-worker/);
    const card = page.getByRole('dialog', { name: 'Introduction' });
    const part = (id: string) => page.locator(`.poster [data-intro="${id}"]:visible`);

    await page.goto(path, { waitUntil: 'domcontentloaded' });
    await part('kube-scheduler').click();
    if (path === './') {
      await expect(card.getByText('finds the nodes where the pod fits')).toBeInViewport({ ratio: 1 });
    } else {
      await expect(page.getByRole('heading', { name: 'The scheduler picks a node' })).toBeInViewport();
      await expect(card).toHaveCount(0);
      await part('system-pods').first().click();
      await expect(card).toBeVisible();
    }
    expect(await violations(page, '.poster-card')).toEqual([]);

    releaseSite();
    await expect(page.locator('#shell')).toHaveCount(0);
    await expect(card).toBeFocused();
    await page.keyboard.press('Escape');

    await button(page, 'Introduce each part').press('Enter');
    const first = await card.getByRole('heading').innerText();
    await button(page, 'Next part').press('Enter');
    await expect(card.getByRole('heading')).not.toHaveText(first);
    await page.keyboard.press('Escape');

    await part('system-pods').first().click();
    releaseWorker();
    await expect(page.locator('.poster')).toHaveCount(0);
    await expect(site.component('kube-scheduler')).toBeVisible();
    await expect(card).not.toContainText('Once the cluster runs');
    await card.getByRole('link', { name: 'Read the note' }).click();
    await expect(page).toHaveURL(/notes\/kubeadm-and-from-scratch$/);
    await expect(card).toHaveCount(0);
  });
}
