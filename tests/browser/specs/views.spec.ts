// Some views are in a separate part of the page's module. While it loads, they say so.
import { expect, hold, test, violations } from '../support/site';

/** The part with the view of etcd. */
const PART = '**/kubarium-site_stories.wasm';
const coming = 'Loading this part of the page…';

test('a view that is still on its way says so, and then stands there', async ({ site, page }) => {
  const come = await hold(page, /kubarium-site_(stories|views)\.wasm$/);
  await site.ready();
  await page.getByRole('tab', { name: 'etcd', exact: true }).click();
  const raft = page.getByRole('tabpanel', { name: 'etcd' });
  await expect(raft.getByRole('status')).toHaveText(coming);
  expect(await violations(page)).toEqual([]);
  await page.keyboard.press('Control+k');
  await expect(page.getByText(coming)).toHaveCount(2);
  come();
  await expect(page.getByRole('dialog', { name: 'Search notes and labs' })).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(raft.getByRole('group', { name: 'Members on a ring' })).toBeVisible();
});

test('the part comes by itself when the cluster stands, and once', async ({ site, page }) => {
  const fetched: string[] = [];
  page.on('response', (response) => fetched.push(new URL(response.url()).pathname));
  await site.ready();
  const parts = () => fetched.filter((path) => path.endsWith('kubarium-site_stories.wasm'));
  await expect.poll(() => parts().length).toBe(1);
  await page.getByRole('tab', { name: 'etcd', exact: true }).click();
  await expect(page.getByRole('tabpanel', { name: 'etcd' }).getByRole('combobox')).toBeVisible();
  expect(parts().length).toBe(1);
});

test.describe('when the part does not come', () => {
  test.use({ expectedComplaints: [/ERR_FAILED|Failed to load resource/] });

  test('only who opens such a view hears of it, and can try again', async ({ site, page }) => {
    // The page also fetches the part by itself, at any time. That has to fail until the button is pressed.
    await page.route(PART, async (route) => ((await page.evaluate(() => 'hasRetried' in window)) ? route.continue() : route.abort()));
    await page.addInitScript(() => {
      const noteRetry = ({ target }: Event) => (target as Element).textContent === 'Try again' && Object.assign(window, { hasRetried: true });
      addEventListener('click', noteRetry, { capture: true });
    });
    await site.ready();
    await page.getByRole('tab', { name: 'etcd', exact: true }).click();
    const raft = page.getByRole('tabpanel', { name: 'etcd' });
    await expect(raft.getByRole('alert')).toContainText('could not be loaded');
    await raft.getByRole('button', { name: 'Try again' }).click();
    await expect(raft.getByRole('group', { name: 'Members on a ring' })).toBeVisible();
    expect(await site.outputOf('echo all the same')).toEqual(['all the same']);
  });
});

test('the Playground has a picture even if the address asks for the files', async ({ site, page }) => {
  await site.open('playground?view=files');
  await expect(page.getByRole('tab', { name: 'Objects' })).toHaveAttribute('aria-selected', 'true');
});
