// The search finds text on all pages, and leads to the matching section.
import { expect, test } from '../support/site';

test('a word of the text leads to its passage, other names and slips do as well', { tag: '@gate' }, async ({ page }) => {
  await page.goto('notes/quorum-and-raft');
  await page.getByRole('button', { name: /^Search/ }).click();
  const dialog = page.getByRole('dialog', { name: 'Search the site' });
  const field = dialog.getByRole('searchbox', { name: 'Search for' });
  const first = dialog.getByRole('listitem').first();
  await field.fill('pvc');
  await expect(first).toContainText('PersistentVolumeClaim');
  await field.fill('deploymnet');
  await expect(first).toContainText('Deployment');
  for (const [word, title] of [['incident', 'Incidents'], ['embed', 'Embed it in your page'], ['today', 'Today'], ['cka', 'CKA']]) {
    await field.fill(word);
    await expect(first.locator('strong')).toContainText(title);
  }
  await field.fill('xyzzyxyzzy');
  await expect(dialog.getByText('Nothing found.')).toBeVisible();
  await field.fill('CrashLoopBackOff');
  await expect(dialog.locator('mark').first()).toHaveText('CrashLoopBackOff');
  const address = await dialog.getByRole('link').first().getAttribute('href');
  await field.press('Enter');
  await expect(dialog).toBeHidden();
  await expect(page).toHaveURL(new RegExp(`${address}$`));
});

test('a question in the console without a ready answer leads to its search results', async ({ site, page }) => {
  await site.ready();
  await site.run('can I use a canary release');
  await page.getByRole('note', { name: 'Tip' }).getByRole('button', { name: 'Search the notes' }).click();
  const dialog = page.getByRole('dialog', { name: 'Search the site' });
  await expect(dialog.getByRole('searchbox', { name: 'Search for' })).toHaveValue('can I use a canary release');
  await expect(dialog.getByRole('listitem').first()).toContainText('canary');
});

test('the search opens with a Cyrillic layout, and leaves Enter to an input method', async ({ site, page }) => {
  await site.ready();
  await page.locator('body').dispatchEvent('keydown', { key: 'л', code: 'KeyK', ctrlKey: true });
  const dialog = page.getByRole('dialog', { name: 'Search the site' });
  const field = dialog.getByRole('searchbox', { name: 'Search for' });
  await field.fill('pvc');
  await expect(dialog.getByRole('listitem').first()).toContainText('PersistentVolumeClaim');

  await field.dispatchEvent('keydown', { key: 'Enter', isComposing: true });
  await field.fill('deployment');
  await expect(dialog.getByRole('listitem').first()).toContainText('Deployment');
});
