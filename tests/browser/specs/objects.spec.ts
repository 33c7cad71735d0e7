// The tab Objects: cards and their details, traffic, the keyboard, and a legible layout.
import type { Page } from '@playwright/test';
import { button, excess, expect, test, violations } from '../support/site';

const DENY = `echo '{"apiVersion":"networking.k8s.io/v1","kind":"NetworkPolicy","metadata":{"name":"deny"},"spec":{"podSelector":{}}}' | kubectl apply -f -`;

async function objects(page: Page) {
  await page.getByRole('tab', { name: 'Objects', exact: true }).click();
  return page.getByRole('tabpanel', { name: 'Objects' });
}

/** Texts that are smaller than 11 pixels, and cards that a line runs through. */
function illegible(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const texts = [...document.querySelectorAll('.object-sheet *')].filter((it) => it.childElementCount === 0 && it.textContent);
    const found = texts.filter((it) => parseFloat(getComputedStyle(it).fontSize) < 11).map((it) => `small: ${it.textContent}`);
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

test('traffic reaches the pods of a Service until a policy blocks it', async ({ site, page }) => {
  await site.ready('');
  const view = await objects(page);
  const service = view.getByRole('button', { name: /^Service website,/ });
  await expect(service).toContainText('3 ready endpoints');
  await button(page, 'Send traffic to website').click();
  await expect(service).toContainText(/\d+ answered/);
  await expect(view.locator('.object-flight').first()).toBeAttached();
  await site.outputOf(DENY);
  await expect(service).toContainText('The NetworkPolicy deny does not let the request in');
  await expect(view.getByRole('button', { name: /^NetworkPolicy deny,/ })).toContainText(/\d+ blocked/);
  await button(page, 'Stop traffic to website').click();
  await expect(button(page, 'Send traffic to website')).toBeVisible();
  await button(page, 'Why? Requests to website have failed').click();
  const details = page.getByRole('region', { name: 'Details of Service website' });
  await expect(details.getByRole('button', { name: 'Why?' })).toHaveAttribute('aria-pressed', 'true');
  expect(await violations(page, '.cluster')).toEqual([]);
});

test('the view is one tab stop, and the details offer their commands', async ({ site, page }) => {
  await site.ready('');
  const view = await objects(page);
  await expect(view.getByRole('button', { name: /^Pod web-/ })).toHaveCount(3);
  await expect(view.locator('button:not([tabindex="-1"])')).toHaveCount(1);
  await view.locator('[tabindex="0"]').focus();
  for (const key of ['ArrowDown', 'ArrowRight', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
  const details = page.getByRole('region', { name: 'Details of Deployment web' });
  await details.getByRole('button', { name: 'YAML' }).press('Enter');
  await expect(details).toContainText('replicas: 3');
  await site.outputOf('kubectl scale deployment web --replicas=2');
  await expect(details).toContainText('replicas: 2');
  await details.getByRole('button', { name: 'kubectl get deployment web -o yaml' }).click();
  await expect(site.input).toHaveValue('kubectl get deployment web -o yaml');
  await details.getByRole('button', { name: 'In etcd' }).press('Enter');
  await expect(details).toContainText('/registry/deployments/default/web');
  await page.keyboard.press('Escape');
  await expect(details).toBeHidden();
  await expect(view.getByRole('button', { name: /^Deployment web,/ })).toBeFocused();
});

test('broken references stay legible from a phone to a projector', async ({ site, page }) => {
  await site.ready('');
  await site.outputOf('kubectl create ingress door --rule=a.example/=gone:80 --rule=b.example/=website:80');
  await site.outputOf('kubectl create configmap settings --from-literal=A=1; kubectl set env deployment web --from=configmap/settings');
  await site.outputOf('kubectl autoscale deployment web --max=5; kubectl delete configmap settings');
  const view = await objects(page);
  await expect(view.getByRole('button', { name: /^Service gone,/ })).toContainText('does not exist');
  await expect(view.getByRole('button', { name: /^ConfigMap settings,/ })).toContainText('does not exist');
  for (const [width, height] of [[1920, 1080], [1280, 720], [390, 844]]) {
    await page.setViewportSize({ width, height });
    if (width < 860) await page.getByRole('tab', { name: 'Cluster', exact: true }).click();
    await expect(view.locator('.object-line.severed')).toHaveCount(2);
    await expect.poll(() => illegible(page)).toEqual([]);
    expect(await excess(page)).toBeLessThanOrEqual(0);
  }
});
