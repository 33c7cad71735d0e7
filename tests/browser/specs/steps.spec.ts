// Steps and run blocks look at their results. crates/page/tests/page/reading has the rules.
import { expect, test, violations } from '../support/site';

const NOTE = `---
title: Colors
summary: Store a key.
section: Sample
---
\`\`\`step put
Store a key
--- do
etcdctl put color blue
--- check
key_is color blue || { echo "There is no color yet."; exit 1; }
\`\`\`
\`\`\`step get
Read it
--- predict
What does it print?
- [x] key and value
- [ ] only the value
  > That takes <b>an option</b>.
--- do
etcdctl get color
--- output
blue
\`\`\`
`;

test('an author’s step ticks itself, and its prediction is only judged after a repair', async ({ site, page }) => {
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(NOTE).toString('base64url')}`);
  const put = page.getByRole('group', { name: 'Store a key' });
  const get = page.getByRole('group', { name: 'Read it' });
  await expect(put).toContainText('There is no color yet.', { timeout: 60_000 });
  await site.outputOf('printf blue | etcdctl put color');
  await expect(put).toHaveAttribute('data-state', 'done');

  await site.outputOf('etcdctl del color');
  await get.getByRole('radio', { name: 'only the value' }).check();
  await get.getByRole('button', { name: 'Do it for me' }).click();
  await expect(get).toContainText('The output lacks “blue”.', { timeout: 60_000 });
  await expect(get.locator('.verdict')).toBeEmpty();
  expect(await violations(page, '.note')).toEqual([]);

  await get.getByRole('button', { name: 'Redo this in a new cluster' }).click();
  await expect(get.locator('.verdict')).toContainText('That takes <b>an option</b>.', { timeout: 60_000 });
});

test('a note skips to a step, and is still there after a reload', async ({ site, page }) => {
  await site.ready('notes/pods');
  const third = page.locator('.note-step').nth(2);
  await third.getByRole('button', { name: 'Skip to here' }).click();
  await expect(third).toHaveAttribute('aria-current', 'step', { timeout: 60_000 });

  await page.reload();
  await expect(third).toHaveAttribute('aria-current', 'step', { timeout: 60_000 });
});

test('a step reminds of its prediction once, and keeps the focus when its button goes', async ({ site: _, page }) => {
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(NOTE).toString('base64url')}`);
  const put = page.getByRole('group', { name: 'Store a key' });
  const get = page.getByRole('group', { name: 'Read it' });
  await put.getByRole('button', { name: 'Do it for me' }).press('Enter', { timeout: 60_000 });
  await expect(put).toHaveAttribute('data-state', 'done', { timeout: 60_000 });
  await expect(put.locator('.step-controls')).toBeFocused();

  await get.getByRole('button', { name: 'Do it for me' }).click();
  await expect(get.locator('.verdict')).toHaveText(/^Choose what you expect/);
  await get.getByRole('button', { name: 'Do it for me' }).click();
  await expect(get.locator('.verdict')).toHaveText('The answer: key and value');

  await put.getByRole('button', { name: 'Start again' }).click();
  await expect(put).toHaveAttribute('aria-current', 'step');
  await expect(get.locator('.verdict')).toBeEmpty();
  await expect(get.locator('.step-outcome')).toHaveJSProperty('open', false);
});
