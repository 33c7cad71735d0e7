// The learner's path: Learn, a track with its next pages, predictions, and Today. crates/site/page/tests/page/{track,today}.rs have the rules.
import { labIsReady } from '../support/task';
import { putSetting } from '../support/lab-values';
import { button, door, excess, expect, test, violations } from '../support/site';

const DAY = 24 * 60 * 60 * 1000;

test('a track continues where you were, and a wrong answer comes back', async ({ site, page }) => {
  // The progress of a release without tracks counts.
  await page.addInitScript(() => localStorage.setItem('kubarium.progress', 'kubarium-progress 1\nsolved ranges\n'));
  await site.ready();
  await door(page, 'Learn').click();
  await expect(page.getByRole('link', { name: 'Read the overview' })).toBeVisible();
  await page.locator('.tiles').getByRole('link', { name: 'Operate etcd', exact: true }).click();
  await expect(page.getByText(/^1 of \d+ done$/)).toBeVisible();
  expect(await violations(page, '.note')).toEqual([]);
  await page.getByRole('link', { name: /^Continue/ }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('How etcd works');
  await expect((await site.sidebar('Your track')).getByRole('link', { name: 'Replace an etcd member' })).toBeVisible();
  await button(page, 'Contents').click();
  await site.ready('notes/key-value-store');

  const quiz = page.locator('.quiz').filter({ hasText: 'Which questions can etcd answer' });
  await quiz.getByRole('checkbox', { name: /^Who lives/ }).check();
  await quiz.getByRole('button', { name: 'Check the answer' }).click();
  await expect(quiz).toContainText('comes back tomorrow');
  // The lab after this note is already solved.
  await page.getByRole('link', { name: /^Next note/ }).click();

  await expect(page.getByRole('heading', { level: 1 })).toContainText('Reading consistently');
  await expect(page.locator('.track-nav')).toContainText('Watch and revisions');

  await page.clock.setSystemTime(Date.now() + 1.1 * DAY);
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('');
  const resume = page.getByRole('region', { name: 'Where you were' });
  await expect(resume).toContainText(/After that: .*Reading consistently/);
  await expect(resume.getByRole('link', { name: /Repeat 1 thing/ })).toBeInViewport({ ratio: 0.5 });
  expect(await excess(page)).toBeLessThanOrEqual(0);
  await resume.getByRole('link', { name: /Repeat 1 thing/ }).click();
  for (const name of [/^What is stored/, /^Which keys/]) await page.getByRole('checkbox', { name }).check();
  await button(page, 'Check the answer').click();
  await expect(quiz).toContainText('comes back in 3 days');
  await button(page, 'Next').click();
  await expect(page.getByRole('link', { name: /^Continue/ })).toContainText('Reading consistently');
});

test('Learn begins with the essay, and its parts light up with what you have done', { tag: '@gate' }, async ({ site, page }) => {
  await site.open('learn');
  const parts = page.getByRole('group', { name: 'What you know of each component' });
  await expect(parts.getByRole('link', { name: /not yet$/ })).toHaveCount(8);
  await expect(page.getByRole('link', { name: /^New here/ })).toHaveAttribute('href', /notes\/how-kubernetes-works$/);

  await page.evaluate(() => {
    localStorage.setItem('kubarium.learning', 'kubarium-learning 1\ndone notes/how-kubernetes-works\n');
    localStorage.setItem('kubarium.levels', 'alone notes/kubelet\nhelped notes/kube-scheduler\n');
  });
  await page.reload();
  await expect(parts.getByRole('link', { name: /: begun$/ })).toHaveCount(6);
  await expect(parts.getByRole('link', { name: 'scheduler: done' })).toBeVisible();
  await expect(page.locator('.checklist [aria-current]')).toContainText('Install etcd');
  await expect(page.getByText(/^2 of \d+ done$/).first()).toBeVisible();
  expect(await violations(page, '.note')).toEqual([]);
  await parts.getByRole('link', { name: 'kubelet: done' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('kubelet');
});

test('a lab with a hint comes back from its beginning, and Today then leads on', async ({ site, page }) => {
  const solve = async () => {
    await site.answers();
    await site.run(`${await putSetting(page, 'currency')}; ${await putSetting(page, 'retries')}`);
    await expect(page.getByRole('region', { name: 'After the lab' })).toBeVisible();
  };
  const levels = () => page.evaluate(() => localStorage.getItem('kubarium.levels'));

  await site.open('labs/first-steps');
  await labIsReady(page);
  await button(page, 'Hint').click();
  await expect(page.locator('.latest-hint .hint')).toBeVisible();
  await solve();
  await expect.poll(levels).toContain('helped labs/first-steps');

  await page.clock.setSystemTime(Date.now() + 1.1 * DAY);
  await door(page, 'Learn').click();
  await page.getByRole('link', { name: /Repeat 1 thing/ }).click();
  await page.getByRole('link', { name: /Try it without help/ }).click();
  await expect(page.getByRole('region', { name: 'Goal' }).getByRole('img', { name: 'Reached' })).toHaveCount(1);
  await solve();
  await expect.poll(levels).toContain('alone labs/first-steps');
  await expect(page.getByRole('region', { name: 'After the lab' })).toContainText('1 of 1 in Today');
});

test('a block asks for a prediction before it runs', async ({ site, page }) => {
  await site.ready();
  const block = page.locator('.run').filter({ hasText: 'put meeting' });
  await expect(block.getByRole('group', { name: /read it from etcd-2/ })).toBeVisible();
  await expect(block.locator('.outcome')).toHaveJSProperty('open', false);
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(block.getByText(/^Choose what you expect/)).toBeVisible();
  await expect(site.log).not.toContainText('meeting');
  await block.getByRole('radio', { name: 'nothing yet' }).check();
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(block).toContainText('The answer: the new value');
  await expect(site.log).toContainText(/OK.*meeting\s*at noon/s);

  await page.clock.setSystemTime(Date.now() + 1.1 * DAY);
  await site.open('today');
  await expect(page.getByRole('group', { name: /put (?!meeting)(\w+) .*get \1/s })).toBeVisible();
});

test('the right answer to its quiz only marks a note as seen', async ({ site, page }) => {
  await site.ready('notes/what-kubernetes-keeps#one-page');
  await page.getByRole('radio', { name: /minions\/worker1/ }).check();
  await button(page, 'Check the answer').click();
  await site.open('tracks/etcd');
  await expect(page.getByText(/^0 of \d+ done$/)).toBeVisible();
});
