// What docs/manual.md promises about the tasks of a mock exam, and about the results that the browser keeps.
import type { Page } from '@playwright/test';
import { number, text } from '../support/session';
import { button, expect, test } from '../support/site';

const DAY = 24 * 60 * 60 * 1000;
/** The record with the exams, and its first line (crates/site/page/src/store/kinds/exams.rs). */
const RECORD = { key: 'kubarium.exams', head: 'kubarium-exams 1\n' };

/** The percentages of the CNCF's curricula, by the IDs of their domains. */
const CURRICULA = {
  CKA: { troubleshooting: 30, cluster: 25, networking: 20, workloads: 15, storage: 10 },
  CKAD: { environment: 25, build: 20, deployment: 20, networking: 20, observability: 15 },
};

/** Starts an exam of two hours, and ends it at once. */
async function sitExam(page: Page, name: string, level: 'Normal' | 'Hard') {
  await page.getByRole('combobox', { name: 'Exam to practise' }).selectOption(name);
  await page.getByRole('combobox', { name: 'Level of the exam' }).selectOption(level);
  await button(page, 'Start the exam').click();
  await button(page, 'End the exam').click();
  await button(page, 'Yes, end the exam').click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(new RegExp(`^Mock ${name}\\b.* exam: 0 %$`));
}

/** The bytes of the stored exams, as text in which you can look for a word. */
async function storedExams(page: Page): Promise<string> {
  const record = await page.evaluate((key) => localStorage.getItem(key), RECORD.key);
  if (record === null) throw new Error('no exam is stored');
  return Buffer.from(record.slice(RECORD.head.length), 'base64').toString('latin1');
}

/** A finished exam as it is stored, with one task that was not attempted. */
function finishedExam(moment: number): number[] {
  const sheet = [...text('downward-api'), 1, ...text('ckad-environment'), 5, 0, 0, 0, 1, 0];
  return [...text('CKAD'), ...number(moment), ...number(moment), 1, 0, ...number(moment), 1, ...sheet];
}

for (const [name, domains] of Object.entries(CURRICULA)) {
  test(`the mock ${name} is weighted like its curriculum`, async ({ site, page }) => {
    await site.open('exam');
    await sitExam(page, name, 'Normal');
    await expect(page.locator('.exam-sheets > li')).toHaveCount(16);

    // The result does not name the domain of each task.
    const stored = await storedExams(page);
    for (const [domain, percent] of Object.entries(domains)) {
      const tasks = stored.split(`${name.toLowerCase()}-${domain}`).length - 1;
      expect(Math.abs(tasks - (16 * percent) / 100), domain).toBeLessThan(1);
    }
  });
}

test('there are 17 hard tasks, so a second long exam repeats most of its tasks', async ({ site, page }) => {
  await site.open('exam');
  const pool = await (await page.request.get('content/exam.txt')).text();
  const tasks = pool.split('\x1e').map((task) => task.split('\x1f'));
  const hardTasks = tasks.filter((fields) => fields[6] === 'true').map(([slug]) => slug);
  expect(hardTasks).toHaveLength(17);

  await sitExam(page, 'CKA', 'Hard');
  await sitExam(page, 'CKA', 'Hard');
  const stored = await storedExams(page);
  const repeated = hardTasks.filter((slug) => stored.indexOf(slug) !== stored.lastIndexOf(slug));
  expect(repeated.length).toBeGreaterThan((await page.locator('.exam-sheets > li').count()) / 2);
});

test('the browser keeps your last 100 results', async ({ site, page }) => {
  const firstDay = new Date(2026, 0, 1, 12).getTime();
  const exams = Array.from({ length: 100 }, (_, day) => finishedExam(firstDay + day * DAY));
  const record = RECORD.head + Buffer.from([...number(exams.length), ...exams.flat()]).toString('base64');
  await site.open('robots.txt');
  await page.evaluate(({ key, record }) => localStorage.setItem(key, record), { key: RECORD.key, record });

  const results = page.getByRole('button', { name: /^CKAD?, \d+ tasks?, / });
  await site.open('exam');
  await expect(results).toHaveCount(100);
  await expect(results.last()).toContainText('2026-01-01');

  await sitExam(page, 'CKA', 'Normal');
  await page.reload();
  await expect(results).toHaveCount(100);
  await expect(results.first()).toContainText('CKA, 16 tasks');
  await expect(results.last()).toContainText('2026-01-02');
});
