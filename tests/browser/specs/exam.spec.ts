// The mock exam: labs against the clock, without hints, and with a score at the end.
import { button, excess, expect, test, violations } from '../support/site';

const outcome = (name: string | RegExp) => ({ level: 2, name });

test('an exam starts its tasks by itself, hides their hints, and ends with a score', async ({ site, page }) => {
  await site.open('labs');
  await page.getByRole('combobox', { name: 'Length of the exam' }).selectOption('30 minutes');
  await button(page, 'Start the exam').click();
  const bar = page.getByRole('region', { name: 'Mock exam' });
  await expect(bar.getByRole('timer')).toHaveText(/^(30:00|29:\d\d)$/);
  await expect(page.getByRole('heading', { level: 2, name: 'Hints' })).toBeHidden();
  await expect(page.getByText("The diagram and the console now show this lab's cluster.")).toBeVisible({ timeout: 60_000 });
  expect(await violations(page, '.lab-page')).toEqual([]);

  const first = await page.getByRole('heading', { level: 1 }).innerText();
  await bar.getByRole('link', { name: /^Task 2: / }).click();
  await expect(page.getByRole('heading', { level: 1 })).not.toHaveText(first);
  await expect(bar.getByRole('link', { name: /^Task 2: / })).toHaveAttribute('aria-current', 'page');
  // The list of labs leads back to the exam.
  await page.getByRole('link', { name: 'Labs', exact: true }).click();
  await expect(page.getByText(/^Your exam is running\. Minutes left: (30|29)\.$/)).toBeVisible();
  await page.getByRole('link', { name: 'Continue' }).click();

  await button(page, 'End the exam').click();
  await button(page, 'Yes, end the exam').click();
  await expect(page.getByRole('heading', outcome('Mock CKA exam: 0 %'))).toBeVisible();
  await button(page, 'New exam').click();
  await expect(button(page, 'Start the exam')).toBeVisible();
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });

  test('the score counts the goals that were reached, also after a reload', async ({ site, page }) => {
    await site.open('labs');
    // The browser stores an exam in this format.
    const exam = `kubarium-exam 1\nCKAD ${Date.now() + 600_000}\nfirst-steps 0 0 0\n`;
    await page.evaluate((exam) => localStorage.setItem('kubarium.exam', exam), exam);
    await page.reload();
    await page.getByRole('link', { name: 'Continue' }).tap();
    await expect(page.getByRole('timer')).toHaveText(/^9:\d\d$/);
    expect(await excess(page)).toBeLessThanOrEqual(0);
    await expect(button(page, 'Start over')).toBeVisible({ timeout: 60_000 });
    // Of the three goals, one is reached from the start and does not count.
    const stored = () => page.evaluate(() => localStorage.getItem('kubarium.exam'));
    await expect.poll(stored, { timeout: 60_000 }).toContain('first-steps 1 1 3');
    await page.getByRole('tab', { name: 'Console' }).tap();
    await site.answers();
    await site.outputOf('etcdctl put /pay/currency EUR');
    await expect.poll(stored, { timeout: 60_000 }).toContain('first-steps 1 2 3');
    await page.reload();
    await button(page, 'End the exam').tap();
    await button(page, 'Yes, end the exam').tap();
    await expect(page.getByRole('heading', outcome('Mock CKAD exam: 50 %'))).toBeVisible();
    await expect(page.getByRole('listitem').filter({ hasText: '1 of 2 goals' })).toBeVisible();
  });
});
