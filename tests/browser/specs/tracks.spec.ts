// The learner's path: a track with its next steps, the home page, predictions, and the review of wrong answers.
import { button, door, excess, expect, test, violations } from '../support/site';

const DAY = 24 * 60 * 60 * 1000;

test('a track continues where you were, and a wrong answer comes back', async ({ site, page }) => {
  // The progress of a release without tracks counts.
  await page.addInitScript(() => localStorage.setItem('kubarium.progress', 'kubarium-progress 1\nsolved first-steps\n'));
  await site.ready();
  await door(page, 'Learn').click();
  await expect(page.getByRole('link', { name: 'Take the tour' })).toBeVisible();
  await page.locator('.tiles').getByRole('link', { name: 'etcd', exact: true }).click();
  await expect(page.getByText(/^1 of \d+ steps done$/)).toBeVisible();
  expect(await violations(page, '.note')).toEqual([]);
  await page.getByRole('link', { name: /^Continue/ }).click();
  await expect((await site.sidebar('Your track')).getByRole('link', { name: 'First steps' })).toBeVisible();
  await button(page, 'Contents').click();

  const quiz = page.locator('.quiz').filter({ hasText: 'Two of three members are down' });
  await quiz.getByRole('radio', { name: /^accept writes/ }).check();
  await quiz.getByRole('button', { name: 'Check the answer' }).click();
  await expect(quiz).toContainText('comes back in your review tomorrow');
  await page.getByRole('link', { name: /^Next step/ }).click();

  await expect(page.getByRole('heading', { level: 1 })).toContainText('key-value store');
  // The lab after this note is already solved.
  await expect(page.getByRole('link', { name: /^Next step/ })).toContainText('Search etcd for a value');

  await page.clock.setSystemTime(Date.now() + 1.1 * DAY);
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('');
  const resume = page.getByRole('region', { name: 'Where you were' });
  await expect(resume.getByRole('link', { name: /^Continue/ })).toContainText('key-value store');
  await expect(resume).toContainText(/2 of \d+ steps done/);
  expect(await excess(page)).toBeLessThanOrEqual(0);
  await resume.getByRole('link', { name: 'Review 1 question' }).click();
  await page.getByRole('radio', { name: /^keep its data/ }).check();
  await button(page, 'Check the answer').click();
  await expect(quiz).toContainText('comes back in your review in 3 days');
});

test('a block asks for a prediction before it runs', async ({ site, page }) => {
  await site.ready();
  const block = page.locator('.run').filter({ hasText: 'put meeting' });
  await expect(block.getByRole('group', { name: /the other member/ })).toBeVisible();
  await expect(block.locator('.outcome')).toHaveJSProperty('open', false);
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(block.getByText(/^Choose what you expect/)).toBeVisible();
  await expect(site.log).not.toContainText('meeting');
  await block.getByRole('radio', { name: 'nothing yet' }).check();
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(block).toContainText('The answer: the new value');
  await expect(site.log).toContainText(/OK.*meeting\s*at noon/s);
});

test('the right answer to its quiz finishes a note', async ({ site, page }) => {
  await site.ready('notes/etcd-tour');
  await page.getByRole('radio', { name: /^keep its data/ }).check();
  await button(page, 'Check the answer').click();
  await site.open('tracks/etcd');
  await expect(page.getByText(/^1 of \d+ steps done$/)).toBeVisible();
});
