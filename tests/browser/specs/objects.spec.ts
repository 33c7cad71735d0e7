// The tab Objects: cards and their details, traffic, the keyboard, and a legible layout.
import type { Page } from '@playwright/test';
import { atEachSize, whilePaused } from '../support/scenes';
import { savePicture } from '../support/player';
import { button, choose, excess, expect, setSpeed, test, violations } from '../support/site';

const DENY = `echo '{"apiVersion":"networking.k8s.io/v1","kind":"NetworkPolicy","metadata":{"name":"deny"},"spec":{"podSelector":{}}}' | kubectl apply -f -`;

const METRICS = `curl -sL https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml |
  sed 's/- --secure-port.*/&\\n        - --kubelet-insecure-tls/' | kubectl apply -f -`.replace('\n', '');
const [accessModes, storage] = [['ReadWriteMany'], '1Gi'];
const STORAGE = {
  apiVersion: 'v1',
  kind: 'List',
  items: [
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'disk' }, spec: { accessModes, capacity: { storage }, hostPath: { path: '/srv' } } },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: { accessModes, storageClassName: '', resources: { requests: { storage } } } },
  ],
};
const MOUNT = { spec: { template: { spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] } } } };

async function objects(page: Page) {
  await page.getByRole('tab', { name: 'Objects', exact: true }).click();
  return page.getByRole('tabpanel', { name: 'Objects' });
}

/** Texts that are smaller than 11 pixels or that overlap, and cards that a line runs through. */
function illegible(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const texts = [...document.querySelectorAll('.object-sheet *')].filter((it) => it.childElementCount === 0 && it.textContent);
    const found = texts.filter((it) => parseFloat(getComputedStyle(it).fontSize) < 11).map((it) => `small: ${it.textContent}`);
    const boxes = texts.filter((it) => !it.closest('.visually-hidden')).flatMap((it) => [...it.getClientRects()].map((box) => ({ it, box })));
    boxes.forEach(({ it, box }, at) => {
      const overlaps = (other: DOMRect) => box.left + 2 < other.right && other.left + 2 < box.right && box.top + 3 < other.bottom && other.top + 3 < box.bottom;
      // A long line of facts is cut off at the end of its place.
      const lower = it.closest('.object-row, .object-group') ? undefined : boxes.slice(at + 1).find((other) => overlaps(other.box));
      if (lower) found.push(`overlap: ${it.textContent} and ${lower.it.textContent}`);
    });
    const origin = document.querySelector('.object-layer')?.getBoundingClientRect() ?? new DOMRect();
    const cards = [...document.querySelectorAll('.object-card')].map((card) => ({ card, box: card.getBoundingClientRect() }));
    for (const line of document.querySelectorAll<SVGPathElement>('.object-way')) {
      for (let along = 0; along < line.getTotalLength(); along += 4) {
        const point = line.getPointAtLength(along);
        const [x, y] = [origin.x + point.x, origin.y + point.y];
        const hit = cards.find(({ box }) => x > box.left + 2 && x < box.right - 2 && y > box.top + 2 && y < box.bottom - 2);
        if (hit) found.push(`crossed: ${hit.card.textContent}`);
      }
    }
    return [...new Set(found)];
  });
}

function check(page: Page, scene: string) {
  const isLegible = async (message: string) => {
    await expect.soft.poll(() => illegible(page), { message }).toEqual([]);
    expect(await excess(page)).toBeLessThanOrEqual(0);
  };
  return whilePaused(page, () => atEachSize(page, scene, isLegible));
}

test('traffic reaches the pods of a Service until a policy blocks it', async ({ site, page }) => {
  await site.ready('tour');
  const view = await objects(page);
  const service = view.getByRole('button', { name: /^Service website,/ });
  await expect(service).toContainText('3 ready endpoints');
  await button(page, 'Send traffic to website').click();
  await expect(service).toContainText(/\d+ answered/);
  await expect(view.locator('.object-flight').first()).toBeAttached();
  await site.outputOf(DENY);
  await expect(service).toContainText('The NetworkPolicy deny does not let the request in');
  await expect(view.getByRole('button', { name: /^NetworkPolicy deny,/ })).toContainText(/\d+ blocked/);
  await check(page, 'blocked');
  await button(page, 'Stop traffic to website').click();
  await expect(button(page, 'Send traffic to website')).toBeVisible();
  await button(page, 'Why? Requests to website have failed').click();
  const details = page.getByRole('region', { name: 'service default/website details' });
  await expect(details.getByRole('button', { name: 'Why?' })).toHaveAttribute('aria-pressed', 'true');
  await expect(details.getByRole('listitem').last()).toContainText('created the NetworkPolicy deny');
  expect(await violations(page, '.cluster, .panel')).toEqual([]);

  await site.outputOf('kubectl delete networkpolicy deny');
  await expect(details).not.toContainText('created the NetworkPolicy deny');
});

test('the view is one tab stop, and the details offer their commands', async ({ site, page }) => {
  await site.ready('tour');
  const view = await objects(page);
  await expect(view.getByRole('button', { name: /^Pod web-/ })).toHaveCount(3);
  await expect(view.locator('button:not([tabindex="-1"], .save-menu *)')).toHaveCount(1);
  await view.locator('[tabindex="0"]').focus();
  for (const key of ['ArrowDown', 'ArrowRight', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
  const details = page.getByRole('region', { name: 'Deployment web details' });
  await details.getByRole('button', { name: 'YAML' }).press('Enter');
  const yaml = page.getByRole('region', { name: 'The YAML of Deployment web' });
  await expect(yaml).toContainText('replicas: 3');
  await site.outputOf('kubectl scale deployment web --replicas=2');
  await expect(yaml).toContainText('replicas: 2');
  await yaml.getByRole('button', { name: 'kubectl get deployment web -n default -o yaml' }).click();
  await expect(site.input).toHaveValue('kubectl get deployment web -n default -o yaml');
  await site.wayBack.press('Enter');
  await expect(details.getByRole('button', { name: 'YAML', exact: true })).toBeFocused();
  await details.getByRole('button', { name: 'In etcd' }).press('Enter');
  await expect(details).toContainText('/registry/deployments/default/web');
  await page.keyboard.press('Escape');
  await expect(details).toBeHidden();
  await expect(view.getByRole('button', { name: /^Deployment web,/ })).toBeFocused();
});

test('a claim, an autoscaler and broken references are legible', async ({ site, page }) => {
  await site.ready('tour');
  const view = await objects(page);
  await site.outputOf(`echo '${JSON.stringify(STORAGE)}' | kubectl apply -f -; kubectl patch deployment web -p '${JSON.stringify(MOUNT)}'`);
  await expect(view.getByRole('button', { name: /^PersistentVolumeClaim data,/ })).toContainText('Bound');
  await setSpeed(page, 10);
  await site.outputOf('kubectl rollout status deployment web');
  await check(page, 'claim');

  await site.outputOf(`kubectl rollout undo deployment web; kubectl delete pvc/data pv/disk --wait=false; ${METRICS}`);
  await site.outputOf('kubectl set resources deployment web --requests=cpu=50m; kubectl autoscale deployment web --min=2 --max=5 --cpu=50%');
  await expect(view.getByRole('button', { name: /^HorizontalPodAutoscaler web,/ })).toContainText(/\d+ ?%.*50 ?%/);
  await check(page, 'autoscaler');

  await site.outputOf('kubectl create ingress door --rule=a.example/=gone:80 --rule=b.example/=website:80');
  await site.outputOf('kubectl create configmap settings --from-literal=A=1; kubectl set env deployment web --from=configmap/settings');
  await site.outputOf('kubectl delete configmap settings');
  await expect(view.getByRole('button', { name: /^Service gone,/ })).toContainText('does not exist');
  await expect(view.getByRole('button', { name: /^ConfigMap settings,/ })).toContainText('does not exist');
  await expect(view.locator('.object-line.severed')).toHaveCount(2);
  await check(page, 'broken');
});

test('a live figure shows what its block has created, and nothing else', async ({ site, page }) => {
  await site.ready('notes/services');
  const figure = page.locator('.live').first();
  await expect(figure).toContainText('does not have the Service web');
  await site.run('kubectl expose deployment web --port=80 --target-port=8080');
  await figure.getByRole('button', { name: 'Send traffic to web' }).click();
  await expect(figure.getByRole('button', { name: /^Service web,/ })).toContainText(/\d+ answered/);
  await expect(figure.getByRole('button', { name: /^Pod / })).toHaveCount(2);
  expect(await violations(page, '.live')).toEqual([]);
  await choose(page, 'Layout', 'All tools');
  await page.getByRole('tab', { name: 'etcd', exact: true }).click();
  await site.run('kubectl scale deployment web --replicas=3');
  await expect(figure.getByRole('button', { name: /^Pod / })).toHaveCount(3);
});

test('workloads that name each other form a chain, which can be saved as an image', async ({ site, page }) => {
  await site.ready('tour');
  const view = await objects(page);
  await site.outputOf('kubectl create deployment api --image=nginx; kubectl expose deployment api --port=80');
  await site.outputOf('kubectl set env deployment api DB_HOST=db; kubectl set env deployment web API=http://api; kubectl rollout status deployment web');
  await expect(view.locator('.object-tier')).toHaveText([/Deployment web,/, /Deployment api,/, /Service db,.*named in DB_HOST.*does not exist/]);
  await expect(view.getByRole('img', { name: /^The latest rollout/ }).first()).toBeVisible();
  await button(page, 'Send traffic to website').click();
  await button(page, '20/s').click();
  await expect(button(page, '20/s')).toHaveAttribute('aria-pressed', 'true');
  expect((await savePicture(page, 'PNG')).name).toBe('objects.png');
  await check(page, 'chain');
  expect(await violations(page, '.object-view')).toEqual([]);
});

test('an image is saved although a name has a control character', async ({ site, page }) => {
  await site.ready('tour');
  const view = await objects(page);
  await site.outputOf(`kubectl create role $'odd\\ename' --verb=get --resource=pods`);
  await expect(view).toContainText('odd\u001bname');

  expect((await savePicture(page, 'PNG')).name).toBe('objects.png');
});

test('a pod has the same panel in both views, until you leave the page', async ({ site, page }) => {
  await site.ready('tour');
  await page.getByRole('button', { name: /^pod default\/web-/ }).first().click();
  const panel = page.getByRole('region', { name: /^pod default\/web-.* details$/ });
  await panel.getByRole('button', { name: 'YAML' }).click();
  await expect(page.getByRole('region', { name: /^The YAML of Pod web-/ })).toContainText('kind: Pod');
  const view = await objects(page);
  await expect(view.getByRole('button', { name: /^Pod web-/, expanded: true })).toHaveCount(1);
  await view.getByRole('button', { name: /^Pod web-/, expanded: false }).first().click();
  await expect(panel.getByRole('button', { name: 'Open a terminal here' })).toBeVisible();
  await page.getByRole('banner').getByRole('link', { name: 'Playground' }).click();
  await expect(panel).toBeHidden();
});

test('the panel leaves its instruction in sight, and a double click on Restart does not stop the kubelet again', async ({ site, page }) => {
  await site.ready('tour');
  const instruction = page.locator('.pane-notes p').filter({ hasText: 'click the kubelet' });
  await instruction.evaluate((text) => text.scrollIntoView({ block: 'end' }));
  await site.act('kubelet worker1', 'Stop');
  await expect(instruction).toBeInViewport({ ratio: 0.9 });

  await button(page, 'Restart the kubelet').click();
  await button(page, 'Stop the kubelet').dispatchEvent('click', { detail: 2 });
  await expect.poll(() => site.outputOf('ssh worker1 systemctl is-active kubelet')).toEqual(['active']);
  await expect(button(page, 'Stop the kubelet')).toBeVisible();
});
