// Whatever a picture names opens the panel, also outside of the diagram.
import { button, expect, test, violations } from '../support/site';

const SLOW = { timeout: 60_000 };

test('a drawing, an inside, the store and a scene answer in the panel', { tag: '@gate' }, async ({ site, page }) => {
  const panel = page.locator('.panel');
  const named = (name: string | RegExp) => page.getByRole('button', { name }).and(page.locator('[data-selects]')).first();

  await site.ready('notes/labels-and-selectors');
  await named('Pod till').click(SLOW);
  await expect(panel).toContainText(/till.*Running/);
  await named('Pod menu').press('Enter');
  await expect(named('Pod menu')).toHaveAttribute('aria-pressed', 'true');
  expect(await violations(page, '.mechanism-view')).toEqual([]);

  await site.ready('notes/container-runtime');
  await expect(page.locator('.lesson-inside')).toContainText('held by the process pause', SLOW);
  await named(/^jukebox/).press('Space', SLOW);
  await expect(panel.getByRole('heading', { level: 2 })).toContainText('jukebox');
  expect(await violations(page, '.lesson-inside')).toEqual([]);

  await site.ready('notes/what-kubernetes-keeps');
  await page.getByRole('button', { name: 'minions/', expanded: false }).click(SLOW);
  await named('worker1').click();
  await expect(panel).toContainText(/\/registry\/minions\/worker1.*Revision \d+/);

  await site.ready('notes/quorum-and-raft');
  await page.locator('#scene-raft').evaluate((scene) => scene.scrollIntoView());
  await page.locator('.scene-picture').getByRole('button', { name: 'etcd-1', exact: true }).click(SLOW);
  await button(page, 'Kill etcd-1').click();
  await expect(button(page, 'Restart etcd-1')).toBeVisible();
});

test('a user and a volume answer, although they are not objects', async ({ site, page }) => {
  for (const [note, scene, name, words] of [
    ['roles-and-rights', 'where-it-applies', 'User mia', 'stores no object for it'],
    ['storage', 'what-survives', 'emptyDir scratch', 'The container shop mounts it at'],
  ] as const) {
    await site.open(`notes/${note}#scene-${scene}`);
    await page.locator('.scene-picture [data-selects]').and(button(page, name)).press('Enter', SLOW);
    await expect(page.getByRole('region', { name: `${name} details` })).toContainText(words);
  }
});

test('members, leases and users in the store answer', async ({ site, page }) => {
  await site.ready('etcd');
  for (const [command, table, words] of [
    ['member list', 'Member list', /Its log reaches entry/],
    ['lease grant 600', 'Leases', /It has \d+ of 600 seconds left/],
    ['user add mia:secret', 'Users and roles', /It has no role/],
  ] as const) {
    await site.run(`etcdctl ${command}`);
    await page.getByRole('table', { name: table }).getByRole('button').first().press('Enter');
    await expect(site.panel).toContainText(words);
    expect(await violations(page, '.store, .panel')).toEqual([]);
  }
});

test("a key in a drill answers, and a question's picture opens it", async ({ site, page }) => {
  await page.goto('drills#keys/get');
  const key = page.locator('.drill-state [data-selects]').first();
  await key.press('Enter', SLOW);
  await expect(site.panel.getByText(/Revision \d+ set it to/)).toBeInViewport();
  await page.keyboard.press('Escape');
  await expect(site.panel).toBeHidden();
  await expect(key).toBeFocused();

  await page.goto('questions');
  await page.locator('.question-picture').first().click();
  await expect(page.locator('.question-page')).toBeVisible();
});
