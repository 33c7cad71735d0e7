// The diagram's poster, its traffic, and what it says about pods and elections.
import { player } from '../support/player';
import { expect, test } from '../support/site';

test('the poster shows the first cluster, and the traffic follows its pods', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('');
  const visitors = page.getByRole('img', { name: /^Visitors of website/ });
  await expect(visitors).toHaveAccessibleName(/all OK now/);
  await expect(page.locator('.packets .k-visit').first()).toBeAttached();

  const [poster, live] = await page.evaluate((html) => {
    const stills = new DOMParser().parseFromString(html, 'text/html');
    return [stills.querySelector('.for-low'), document.querySelector('.diagram')].map((svg) =>
      [...(svg?.querySelectorAll('.part text') ?? [])].map((text) => text.textContent?.replace(/^web\w{5}$/, 'web').replace(/^10\.[\d.:]+$/, '')).sort(),
    );
  }, await (await page.request.get(page.url())).text());
  expect(live).toContain('kube-apiserver');
  expect(poster).toEqual(live);

  await site.run('kubectl scale deployment web --replicas=0');
  await expect(visitors).toHaveAccessibleName(/(some|only) errors/);
  await expect(page.locator('.packets .k-visit.lost').first()).toBeAttached();
});

test('what belongs together lights up, and a wire answers a click', async ({ site, page }) => {
  await site.ready('');
  await site.outputOf('kubectl run db --image=redis && kubectl wait --for=condition=Ready pod/db');
  await site.component('deployment default/web').hover();
  await expect(page.locator('.diagram .tile[data-lit]')).toHaveText([/web/, /web/, /web/]);
  await expect(page.locator('.diagram .record[data-lit]')).toHaveText([/Deployment/, /ReplicaSet/]);

  const pill = (await site.component('service default/website').boundingBox())!;
  const workers = (await page.locator('.diagram .nodes .frame').last().boundingBox())!;
  await page.mouse.click(workers.x - 8, pill.y - 20);
  await expect(site.panel).toContainText('Visitors');
});

test('a low pane shows the Services, and a hidden diagram is not drawn', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('tour');
  await expect(site.component('service default/website')).toBeInViewport({ ratio: 1 });
  expect(await page.locator('.diagram-window').evaluate((pane) => pane.scrollHeight - pane.clientHeight)).toBe(0);
  await page.getByRole('tab', { name: 'Objects', exact: true }).click();
  await site.outputOf('kubectl run unseen --image=nginx && kubectl wait --for=condition=Ready pod/unseen');
  const tile = page.locator('.diagram [data-part="pod default/unseen"]');
  await expect(tile).toHaveCount(0);
  await page.getByRole('tab', { name: 'Diagram', exact: true }).click();
  await expect(tile).toContainText('1/1 Running');
});

test('the scheduler that holds the Lease is the active one', async ({ site, page }) => {
  await site.ready('embed.htm?page=tour&world=ha');
  const schedulers = page.getByRole('button', { name: /^kube-scheduler / });
  await expect(schedulers.filter({ hasText: 'active' })).toHaveCount(1, { timeout: 60_000 });
  await expect(schedulers.filter({ hasText: 'waits' })).toHaveCount(2);
  await expect.poll(() => site.saysOf('worker2'), { timeout: 60_000 }).toContain('node, ready');
  const [holder] = await site.outputOf('kubectl -n kube-system get lease kube-scheduler -o jsonpath={.spec.holderIdentity}; echo');
  expect(await site.saysOf(`kube-scheduler ${holder.split('_')[0]}`)).toContain('active');
});

test('the diagram keeps its pods while the cluster is restored between two stories', async ({ site, page }) => {
  await site.ready('');
  await site.outputOf('kubectl run db --image=redis');
  const begin = async (title: string) => {
    await page.getByRole('button', { name: new RegExp(`^${title}`) }).click();
    await player(page, title).locator('[aria-current=step]:enabled').waitFor();
  };
  await begin('Kill a pod');

  const seen = await page.locator('.diagram').evaluateHandle((svg) => {
    const counts: number[] = [];
    new MutationObserver(() => counts.push(svg.querySelectorAll('.pod').length)).observe(svg, { childList: true, subtree: true });
    return counts;
  });
  await begin('Ship a bad image');
  expect(await seen.jsonValue()).not.toContain(0);
});

test('pods keep their places across a reload', async ({ site, page }) => {
  await site.ready('tour');
  // By its name, it would get the first seat.
  await site.outputOf('kubectl run a --image=nginx && kubectl wait --for=condition=Ready pod/a');
  await expect(page.getByRole('button', { name: 'pod default/a, Running' })).toBeVisible();
  const pods = page.locator('.diagram [data-component^="pod "]');
  const places = () => pods.evaluateAll((all) => all.map((pod) => ['data-component', 'x', 'y'].map((name) => pod.getAttribute(name)).join()).sort());
  const before = await places();

  await page.reload();
  await expect.poll(places, { timeout: 60_000 }).toEqual(before);
});

test('Follow can play by itself on a phone', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.ready('');
  await site.outputOf('kubectl scale deployment web --replicas=4');
  await page.getByRole('button', { name: /^Follow.* kubectl scale/ }).first().click();
  await page.getByRole('button', { name: 'Play by itself' }).click();
  await expect(page.getByRole('button', { name: 'Stop playing' })).toBeInViewport({ ratio: 1 });
});
