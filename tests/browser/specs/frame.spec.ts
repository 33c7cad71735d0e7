// What all pages share: stored settings, dialogs, and views whose code loads later.
import { button, choose, expect, test } from '../support/site';

test('a setting outlasts a reload, and other tabs follow it', { tag: '@gate' }, async ({ site, page, context }) => {
  await site.open('learn');
  const other = await context.newPage();
  await other.goto('labs');
  await expect(button(other, 'Use the dark theme')).toBeVisible();

  await button(page, 'Use the dark theme').click();
  await expect(other.locator('html')).toHaveAttribute('data-theme', 'dark');
  await page.reload();
  await expect(button(page, 'Use the light theme')).toBeVisible();
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
});

test('a dialog that replaces another one stays open, and then gives the focus back', async ({ site, page }) => {
  await site.ready();
  await choose(page, 'Clusters', 'Share');
  await page.getByRole('dialog').getByRole('button', { name: 'Your clusters' }).click();

  const dialog = page.getByRole('dialog', { name: 'Your clusters' });
  await expect(dialog.getByRole('listitem')).toHaveCount(1);
  await dialog.getByRole('button', { name: 'Close' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(button(page, 'Clusters')).toBeFocused();
});

test('a view whose code is here never shows that it is loading', async ({ site, page }) => {
  await site.ready('etcd');
  // This button is in the same part as the search.
  await expect(site.tools).toBeAttached();

  const nextFrame = await button(page, 'Search Ctrl K').evaluate(async (search: HTMLElement) => {
    search.click();
    await new Promise(requestAnimationFrame);
    return { isLoading: Boolean(document.querySelector('.late')), isOpen: Boolean(document.querySelector('dialog[open]')) };
  });
  expect(nextFrame).toEqual({ isLoading: false, isOpen: true });
});
