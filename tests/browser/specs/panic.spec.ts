// A panic gives its message and its place, on the page and in the report.
import { button, choose, expect, test, violations } from '../support/site';

test.use({ expectedComplaints: [/panicked|unreachable|RuntimeError/] });

test('a panic of the page offers a report and a reload, which loses nothing', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put before panic');
  // Leptos expects that it can create any element.
  await page.evaluate(() => {
    const create = document.createElement.bind(document);
    document.createElement = (name: string) => {
      if (name === 'dialog') throw new Error('<b>planned</b>');
      return create(name);
    };
  });
  await choose(page, 'Clusters', 'Share');

  const banner = page.getByRole('alert', { name: 'The page stopped' });
  await expect(banner).toContainText(/panicked at \S+\.rs:\d+:\d+: .*<b>planned<\/b>/);
  await banner.getByText('Report a mistake').click();
  await expect(banner.getByRole('textbox', { name: 'The report' })).toHaveValue(
    /^- Kubarium: \d.*\n- Page: \S*\/notes\/etcd-playground\n- Panic: panicked at \S+\.rs:\d+:\d+: .*planned/,
  );
  expect(await violations(page, '.panic')).toEqual([]);

  await banner.getByRole('button', { name: 'Reload the page' }).click();
  await expect(banner).toHaveCount(0);
  await site.answers();
  expect(await site.outputOf('etcdctl get before')).toEqual(['before', 'panic']);
});

test('a panic of the worker is shown and reported, also after the cluster has recovered', async ({ site, page }) => {
  const panic = 'panicked at crates/cluster/world/src/lib.rs:12:5: planned';
  await site.ready();
  await site.run('sleep 12345');
  await page.workers()[0].evaluate((message) => {
    setTimeout(() => {
      throw new Error(message);
    }, 500);
  }, panic);

  const banner = page.getByRole('alert', { name: 'The simulation failed' });
  await expect(banner).toContainText(panic);
  await expect(page.getByRole('status').filter({ hasText: '"sleep 12345" made the simulation fail' })).toBeVisible();
  await site.answers();

  await banner.getByRole('button', { name: 'Report a mistake' }).click();
  const dialog = page.getByRole('dialog', { name: 'Report a mistake' });
  await expect(dialog.getByRole('textbox', { name: 'The report' })).toHaveValue(new RegExp(`\n- Panic: ${panic}\n`));
  await button(page, 'Close').click();
  await banner.getByRole('button', { name: 'Dismiss' }).click();
  await expect(banner).toBeHidden();
});

test("the worker's module gives the message and the place of its panic", async ({ site, page }) => {
  await site.ready();
  // A message in the middle of a step finds the world borrowed.
  await page.workers()[0].evaluate(() => {
    Object.assign(globalThis, { askMachine: () => void dispatchEvent(new MessageEvent('message', { data: new Uint8Array(1) })) });
  });
  await site.run('true');

  await expect(page.getByRole('alert', { name: 'The simulation failed' })).toContainText(/panicked at \S+\.rs:\d+:\d+:\s.*already borrowed/);
});
