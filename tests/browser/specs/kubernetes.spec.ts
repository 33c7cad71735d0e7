// A Kubernetes cluster: started by the learner, shown on the diagram, and described in the panels.
import { arrowTo, button, choose, excess, expect, newCluster, setSpeed, type Site, test, violations } from '../support/site';
import type { Page } from '@playwright/test';

const NODES = ['controlplane', 'worker1', 'worker2'];
const pods = (page: Page, name: string, phase: string) =>
  page.getByRole('button', { name: new RegExp(`^pod default/${name}[\\w-]*, ${phase}$`) });

/** Starts the cluster, and waits until its nodes are ready and its controllers work. */
async function begin(site: Site, page: Page, path?: string) {
  await site.open(path);
  await newCluster(page, /^Kubernetes/);
  // The setup takes a while, so it runs at a higher speed.
  await setSpeed(page, 10);
  for (const node of NODES) {
    await expect.poll(() => node_says(page, node), { timeout: 60_000 }).toMatch(/node, ready$/);
  }
  // Pods are rejected until their namespace has its service account, so a Deployment's pods appear later.
  // The two of CoreDNS are the last system pods.
  const folds = page.getByRole('button', { name: /^\d+ system pods? on/ });
  const systemPods = () => folds.evaluateAll((all) => all.reduce((sum, fold) => sum + Number.parseInt(fold.ariaLabel ?? ''), 0));
  await expect.poll(systemPods, { timeout: 60_000 }).toBe(9);
  await setSpeed(page, 1);
}

/** The description of the node's button, in lower case. */
async function node_says(page: Page, node: string): Promise<string> {
  const described = page.locator(`#view-diagram [data-component="node ${node}"] > desc`);
  return ((await described.textContent()) ?? '').toLowerCase();
}

test('a deployment becomes pods on the diagram, and a dead kubelet a node that is not ready, without violations', async ({ site, page }) => {
  await begin(site, page);
  await site.answers();
  const nodes = await site.outputOf('kubectl get nodes');
  for (const node of NODES) expect(nodes.join('\n')).toMatch(new RegExp(`^${node}\\s+Ready\\s`, 'm'));

  expect(await site.outputOf('kubectl create deployment web --image=nginx --replicas=3')).toEqual([
    'deployment.apps/web created',
  ]);
  await expect(pods(page, 'web', 'Running')).toHaveCount(3, { timeout: 60_000 });
  const pod = pods(page, 'web', 'Running').first();
  const name = ((await pod.getAttribute('aria-label')) ?? '').replace(/, Running$/, '');
  await pod.click();
  const panel = page.getByRole('region', { name: `${name} details`, exact: true });
  await expect(panel).toContainText('Running');
  await expect(panel).toContainText(/worker[12]/);
  const details = await site.details();
  await expect(details).toContainText(/10\.244\.[12]\.\d+/);
  await expect(details).toContainText('nginx');
  await site.wayBack.click();
  await expect(panel.getByRole('button', { name: /^(Kill|Stop|More)/ })).toHaveCount(0);
  await panel.getByRole('button', { name: 'Close the details' }).click();
  await expect(pod).toBeFocused();

  await site.act('kubelet worker1', 'Stop');
  await expect.poll(() => site.saysOf('kubelet worker1')).toContain('stopped');
  await setSpeed(page, 10);
  await expect.poll(() => node_says(page, 'worker1'), { timeout: 90_000 }).toContain('notready');
  await expect.poll(async () => (await site.outputOf('kubectl get nodes')).join('\n')).toMatch(/^worker1\s+NotReady\s/m);
  // Everything that can be drawn: pods, a node that is not ready, a stopped component and an open panel.
  await site.act('kube-scheduler', 'Stop');
  expect(await violations(page)).toEqual([]);
  await site.act('kube-scheduler', 'Restart');
  await site.act('kubelet worker1', 'Restart');
  await expect.poll(() => node_says(page, 'worker1'), { timeout: 60_000 }).toMatch(/node, ready$/);
});

test('its modules are fetched for it alone, what was done is there after a reload, and etcd comes back with its own', async ({ site, page }) => {
  const fetched: string[] = [];
  page.on('request', (request) => fetched.push(request.url()));
  const modules = () => fetched.filter((url) => url.includes('-kubernetes'));
  await site.ready();
  expect(modules()).toEqual([]);
  await begin(site, page);
  expect(modules().some((url) => url.endsWith('kubarium-cluster-kubernetes_bg.wasm'))).toBe(true);
  await site.answers();
  await site.outputOf('kubectl run lone --image=nginx');
  await expect(pods(page, 'lone', 'Running')).toHaveCount(1, { timeout: 60_000 });
  await page.reload();
  await expect(pods(page, 'lone', 'Running')).toHaveCount(1, { timeout: 60_000 });

  await choose(page, 'Clusters', 'New cluster');
  await expect(page.getByRole('radio', { name: /^Kubernetes/ })).toBeChecked();
  await page.getByRole('radio', { name: /^Three etcd members/ }).check();
  await button(page, 'Start').click();
  await site.answers();
  await site.leader();
  await expect(pods(page, 'lone', 'Running')).toHaveCount(0);
  expect(await site.outputOf('kubectl; echo code $?')).toContain('code 127');
});

test('a component is cut off and connected again by keys alone', async ({ site, page }) => {
  await begin(site, page);
  await page.getByRole('tab', { name: 'Diagram', exact: true }).focus();
  await arrowTo(page, 'kube-scheduler');
  await page.keyboard.press('Enter');
  const panel = page.getByRole('region', { name: 'kube-scheduler details' });
  await panel.getByRole('button', { name: 'More', exact: true }).press('Enter');
  await expect(panel.getByRole('button', { name: 'Cut off', exact: true })).toBeVisible();
  for (const [action, state] of [
    ['Cut off', 'cut off'],
    ['Reconnect', 'running'],
    ['Pause', 'paused'],
    ['Resume', 'running'],
    ['Stop the scheduler', 'stopped'],
    ['Restart the scheduler', 'running'],
    // The kubelet restarts it.
    ['Kill the scheduler', 'running'],
  ]) {
    await panel.getByRole('button', { name: action, exact: true }).focus();
    await page.keyboard.press('Enter');
    await expect.poll(() => site.saysOf('kube-scheduler'), { message: action }).toContain(state);
    await expect(page.locator('.panel:focus-within'), action).toBeVisible();
  }
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('the cluster fits the screen, and a pod is opened by a tap', async ({ site, page }) => {
    await begin(site, page, 'cluster');
    await page.getByRole('tab', { name: 'Console', exact: true }).tap();
    await site.answers();
    await site.outputOf('kubectl create deployment web --image=nginx --replicas=2');
    await page.getByRole('tab', { name: 'Cluster', exact: true }).tap();
    await expect(pods(page, 'web', 'Running')).toHaveCount(2, { timeout: 60_000 });
    expect(await excess(page)).toBeLessThanOrEqual(0);
    await pods(page, 'web', 'Running').first().tap();
    await expect(page.getByRole('region', { name: /^pod default\/web-.* details$/ })).toContainText('Running');
  });
});
