// "Cluster architecture": its text, picture and console move together, and it prints on two pages.
import type { Page } from '@playwright/test';
import { expect, test, violations } from '../support/site';

const PATH = 'notes/cluster-architecture';

async function expectTwoPages(page: Page) {
  for (const format of ['A4', 'Letter']) {
    const pdf = await page.pdf({ format });
    expect(pdf.toString('latin1').match(/\/Type \/Page\b/g), format).toHaveLength(2);
  }
}

test.use({ viewport: { width: 1366, height: 700 } });

test('the picture follows the text, the text follows a click, and commands run in any order', async ({ site, page }) => {
  await site.ready(PATH);
  const bar = page.getByRole('navigation', { name: 'On this page' });
  const subject = page.locator('.diagram [data-emphasis="subject"]');
  const run = (command: string) => page.locator('.run', { hasText: command }).getByRole('button', { name: 'Run', exact: true }).click();

  await bar.getByRole('link', { name: 'etcd' }).click();
  await expect(subject).toHaveText([/etcd/]);
  await expect(bar.locator('[aria-current="location"]')).toHaveText('etcd');

  await page.locator('.diagram').getByRole('button', { name: /^kube-scheduler/ }).click();
  await expect(page.getByRole('heading', { name: 'The scheduler picks a node' })).toBeInViewport();
  await expect(page.locator('.diagram .part.acts')).toHaveText([/kube-scheduler/]);
  await expect(page.locator('.diagram')).toBeInViewport({ ratio: 0.99 });

  await page.locator('.diagram').getByRole('button', { name: /^pod default/ }).first().click();
  await expect(site.panel.getByText('Running').first()).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole('heading', { name: 'The scheduler picks a node' })).toBeInViewport();

  const scheduler = page.locator('.diagram').getByRole('button', { name: /^kube-scheduler/ });
  await page.keyboard.press('Escape');
  await scheduler.press('Enter');
  await expect(page.locator('#the-scheduler-picks-a-node:focus, .panel:focus-within')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(scheduler).toBeFocused();

  await page.locator('[data-current]').getByRole('button', { name: 'Look inside' }).click();
  await expect(site.inside).toBeFocused();
  await expect(page).toHaveURL(/inside=scheduler/);

  await page.locator('#the-runtime-runs-the-containers').evaluate((heading) => heading.scrollIntoView());
  await expect(site.inside).toBeHidden();
  await expect(bar.locator('[aria-current="location"]')).toHaveText('Workers');

  await run('etcd-controlplane');
  await expect(site.log).toContainText('/registry/pods/default/web-', { timeout: 60_000 });
  await expect(page.locator('.run', { hasText: 'etcd-controlplane' })).toBeInViewport();
  await run('put greeting');
  await expect(site.log).toContainText(/OK.*greeting\s*Hello, etcd/s);
  expect(await violations(page, '.overview-text')).toEqual([]);
  await expectTwoPages(page);
});

test('on a phone, a tap in the diagram explains its part, and turns the text to its section', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open(PATH);
  await expect(page.getByRole('button', { name: 'Print' })).toBeInViewport({ ratio: 0.99, timeout: 60_000 });

  await page.getByRole('tab', { name: 'Cluster', exact: true }).click();
  await expect(page.locator('.diagram .pod').first()).toBeVisible({ timeout: 60_000 });
  await page.locator('.diagram').getByRole('button', { name: /^kube-scheduler/ }).click();
  await expect(site.panel.getByText('finds the nodes where the pod fits')).toBeInViewport();

  await page.getByRole('tab').first().click();
  await expect(page.getByRole('heading', { name: 'The scheduler picks a node' })).toBeInViewport();
});

test('old addresses lead to where their subject is now', { tag: '@gate' }, async ({ site, page }) => {
  await site.open('notes/cluster-in-brief#when-a-machine-fails');
  await expect(page).toHaveURL(/cluster-architecture#controllers-close-the-gap$/);
  await expect(page.getByRole('heading', { name: 'Controllers close the gap' })).toBeInViewport();

  await site.open('notes');
  await site.open(`${PATH}#what-breaks-when-a-component-stops`);
  await expect(page.getByRole('heading', { name: 'Find the component that has stopped' })).toBeInViewport();

  await site.open(`${PATH}?inside=kubelet/worker2`);
  await expect(site.inside).toBeVisible({ timeout: 60_000 });
  await expect(page.getByRole('heading', { name: 'The kubelet looks after the pods' })).toBeInViewport();
});

test.describe('without scripts', () => {
  test.use({ javaScriptEnabled: false });

  test('its bar leads to the sections, and it prints on two pages with the diagram', { tag: '@gate' }, async ({ page }) => {
    await page.goto(PATH);
    await page.getByRole('navigation', { name: 'On this page' }).getByRole('link', { name: 'etcd' }).click();
    await expect(page.getByRole('heading', { name: 'etcd remembers everything' })).toBeInViewport();

    await page.emulateMedia({ media: 'print' });
    await expect(page.locator('.overview-diagram svg:visible')).toContainText('kube-apiserver');
    await expectTwoPages(page);
  });
});
