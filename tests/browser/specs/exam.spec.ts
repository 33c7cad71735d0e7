// The mock exam: tasks against the clock, each in its own cluster, and a score from their final state.
import { readOn, reply, taskButton } from '../support/task';
import { button, excess, expect, Site, test, violations } from '../support/site';

const outcome = (name: string | RegExp) => ({ level: 2, name });

test('an exam keeps the work on each task, and scores the final state, whatever a second tab does', async ({ site, page, context }) => {
  test.slow();
  // With a pool of two tasks, the test knows what is drawn.
  let fetches = 0;
  await context.route('**/content/exam.txt', async (route) => {
    fetches += 1;
    const [common, ...tasks] = (await (await route.fetch()).text()).split('\x1e');
    const chosen = tasks.filter((task) => task.startsWith('paused-rollout') || task.startsWith('downward-api'));
    await route.fulfill({ body: [common, ...chosen].join('\x1e') });
  });
  await site.open('exam');
  await page.getByRole('combobox', { name: 'Exam to practise' }).selectOption('CKAD');
  await page.getByRole('combobox', { name: 'Length of the exam' }).selectOption('30 minutes');
  const bar = page.getByRole('region', { name: 'Mock exam' }).filter({ has: page.getByRole('timer') });
  expect(fetches).toBe(0);
  await button(page, 'Start the exam').click();
  await expect(bar.getByRole('timer')).toHaveText(/^(30:00|29:\d\d)$/);
  await expect(page.getByRole('navigation', { name: 'Site' })).toBeHidden();

  const text = page.locator('.exam-task');
  const [own, other] = (await text.innerText()).includes('Complete the update') ? [1, 2] : [2, 1];
  await bar.getByRole('link', { name: `Task ${own}` }).click();
  await expect(text).toContainText('Complete the update');
  const [ssh, app, namespace] = await text.getByRole('button').allInnerTexts();
  const wording = await text.innerText();
  await expect(site.input).toBeEditable({ timeout: 90_000 });
  await site.run(ssh);
  await site.answers();
  // The tip for a mistake stays hidden until the review.
  await site.run('kubectl get nodse');
  await expect(site.log.locator('.tip-card')).toBeAttached({ timeout: 60_000 });
  await expect(site.log.locator('.tip-card')).toBeHidden();
  await site.input.fill(`k get namespace ${namespace.slice(0, -1)}`);
  await site.input.press('Tab');
  await expect(site.input).toHaveValue(`k get namespace ${namespace} `, { timeout: 30_000 });
  // This tab keeps showing the task without its solution.
  const second = new Site(await context.newPage());
  await second.open('notes/kubectl');
  await expect(second.log).toContainText('ready-', { timeout: 90_000 });
  await second.outputOf('echo aside');
  // The rollout has only begun when the task is left.
  await site.outputOf(`k -n ${namespace} rollout resume deployment ${app}`, 90_000);
  await expect(site.log).toContainText('echo aside');
  await button(page, 'Flag').click();
  expect(await violations(page, '.exam-top, .exam-page, .task-bar')).toEqual([]);
  await bar.getByRole('link', { name: `Task ${other}` }).click();
  await expect(site.log).not.toContainText('resumed');
  await page.reload();
  await expect(bar.getByRole('link', { name: `Task ${own}, flagged` })).toBeVisible();

  // A hidden tab leaves the scoring to the other one.
  await page.evaluate(() => void Object.defineProperty(document, 'hidden', { value: true, configurable: true }));
  await button(page, 'End the exam').click();
  await button(page, 'Yes, end the exam').click();
  await expect(button(page, 'Score it here')).toBeVisible();
  await expect(page.getByRole('heading', { level: 1, name: 'Mock CKAD exam: 25 %' })).toBeVisible({ timeout: 90_000 });
  await second.page.close();
  await page.evaluate(() => Reflect.deleteProperty(document, 'hidden'));
  await expect(page.getByText('.spec.revisionHistoryLimit is 10, not')).toBeVisible();
  await expect(page.getByRole('link', { name: `Read this first, because task ${own} needs it` })).toHaveAttribute('href', /notes\//);
  expect(await violations(page, '.exam-page')).toEqual([]);
  await button(page, 'Open my cluster as I left it').click();
  await expect(site.log).toContainText('resumed', { timeout: 60_000 });
  await expect(site.log.getByRole('note', { name: 'Tip' })).toContainText('nodes');

  // You can finish the task for practice, but the score stays.
  const kept = /to (\d) old ReplicaSets/.exec(wording)?.[1];
  await site.outputOf(`k -n ${namespace} patch deployment ${app} -p 'spec: {revisionHistoryLimit: ${kept}}'`);
  await button(page, 'Check it as it is now').click();
  await expect(page.getByRole('status').getByRole('img', { name: 'Reached' })).toHaveCount(2, { timeout: 60_000 });
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Mock CKAD exam: 25 %');

  await button(page, 'Retry with new values').click();
  await expect(text).toContainText('Complete the update');
  const again = await text.innerText();
  expect(again).not.toBe(wording);
  await page.reload();
  await expect(text).toHaveText(again, { useInnerText: true, timeout: 30_000 });
  await expect(page.locator('.exam-clock')).toBeHidden();
  await button(page, 'Check').click();
  await expect(reply(page)).toHaveText(/^Not yet/, { timeout: 90_000 });
  await expect(page.getByRole('img', { name: 'Missed' })).toHaveCount(2);
  expect(await violations(page, '.exam-page')).toEqual([]);
  await button(page, 'Leave the task').click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Mock CKAD exam: 25 %');

  // The missed task decides the advice, and has an address at which Today brings it back.
  await page.goto('today');
  const lab = await page.getByRole('link', { name: 'You lost points on' }).getAttribute('href');
  await page.goto('labs');
  await expect(page.getByRole('link', { name: 'Next for you' })).toHaveAttribute('href', lab ?? '');
  await page.goto('exam#retry-paused-rollout');
  await expect(text).toContainText('Complete the update', { timeout: 30_000 });
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('a running exam of an earlier release becomes a result', { tag: '@gate' }, async ({ site, page }) => {
    await site.open('labs');
    // The releases 899eb4f and 0d361efc stored an exam in this format. Of the three goals, one was reached from the start.
    const exam = `kubarium-exam 1\nCKAD ${Date.now() + 600_000}\nfirst-steps 1 2 3\n`;
    await page.evaluate((exam) => localStorage.setItem('kubarium.exam', exam), exam);
    await page.reload();
    await expect(page.getByRole('heading', outcome('Mock CKAD exam: 50 %'))).toBeVisible();
    await expect(page.getByRole('listitem').filter({ hasText: '1 of 2 goals' })).toBeVisible();
    expect(await excess(page)).toBeLessThanOrEqual(0);
  });
});

test('an editor hides neither the task nor the question whether to end the exam', async ({ site, page }) => {
  await site.open('exam');
  await button(page, 'Start the exam').click();
  await expect(site.input).toBeEditable({ timeout: 90_000 });
  await site.answers();
  await site.run('vi notes');
  await expect(site.screen).toBeVisible();
  await expect(page.getByRole('region', { name: 'Your task' })).toBeVisible();

  await button(page, 'End the exam').click();
  await expect(button(page, 'Yes, end the exam')).toBeVisible();
  await expect(button(page, 'End the exam')).toBeDisabled();
  await button(page, 'Keep working').click();
  await expect(button(page, 'End the exam')).toBeEnabled();
});

test('the front page leads back to an exam that is being scored', async ({ site, page }) => {
  await site.open('exam');
  await button(page, 'Start the exam').click();
  await site.answers();
  await button(page, 'End the exam').click();

  // The scoring could end before a click from outside the page arrives.
  const hasLeft = page.waitForFunction(() => {
    const home = document.querySelector('.exam-scoring') && document.querySelector<HTMLElement>('.site-header .brand');
    home?.click();
    return home !== null;
  });
  await button(page, 'Yes, end the exam').click();
  await hasLeft;
  await expect(page.getByRole('heading', { level: 1, name: /^Mock CKA exam: \d+ %/ })).toBeVisible({ timeout: 90_000 });
});

test('an exam that is being scored offers the notes instead of the header, which returns with the result', async ({ site, page }) => {
  await site.open('exam');
  await button(page, 'Start the exam').click();
  await site.answers();
  await button(page, 'End the exam').click();

  // The scoring could end before a look from outside the page arrives.
  const waiting = page.waitForFunction(() => {
    const way = document.querySelector('[aria-label="While you wait"] a');
    return way && { way: way.textContent, hasHeader: document.querySelector('.site-header')?.checkVisibility() };
  });
  await button(page, 'Yes, end the exam').click();
  expect(await (await waiting).jsonValue()).toEqual({ way: 'Notes', hasHeader: false });
  await expect(page.getByRole('heading', { level: 1, name: /^Mock CKA exam: \d+ %/ })).toBeVisible({ timeout: 90_000 });
  await expect(page.locator('.site-header')).toBeVisible();
});

test('a note says why its cluster does not open during an exam', async ({ site, page }) => {
  await site.open('exam');
  await button(page, 'Start the exam').click();
  await site.answers();

  await site.open('notes/containers');
  await readOn(page);
  await taskButton(page, 'Open their cluster').click();
  await expect(page.getByText('Finish your exam first.')).toBeInViewport();
});
