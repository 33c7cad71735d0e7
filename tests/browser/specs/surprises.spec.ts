// What goes wrong with etcd has a picture, and what a result quotes is in view.
import type { Page } from '@playwright/test';
import { expect, test, violations } from '../support/site';
import { expectTask } from '../support/task';

const SLOW = { timeout: 120_000 };

/** Skips to a step, and has it done. */
async function finish(page: Page, id: string) {
  const advance = (step: Element) => {
    step.scrollIntoView({ block: 'center' });
    if (step.getAttribute('data-state') === 'done') return true;

    const labels = ["I don't know", 'Do it for me', 'Fast-forward', 'Begin this step'];
    const buttons = [...step.querySelectorAll('button')];
    if (step.hasAttribute('aria-current')) buttons.push(...document.querySelectorAll<HTMLButtonElement>('.task-bar.is-current button'));
    buttons.find((button) => labels.includes(button.textContent?.trim() ?? ''))?.click();
    return false;
  };
  await expect.poll(() => page.locator(`#step-${id}`).evaluate(advance), { ...SLOW, intervals: [400] }).toBe(true);
}

test('a quoted column comes into view beside the first one, and a log entry answers', async ({ site, page }) => {
  await site.ready('notes/quorum-and-raft');
  await site.run('etcdctl endpoint status --cluster -w table');
  await expectTask(page, 'done');
  await expect(page.locator('[data-quoted]', { hasText: 'IS LEADER' })).toBeInViewport({ ratio: 1 });
  await expect(page.locator('.first-column', { hasText: '127.0.0.1:22379' })).toBeInViewport({ ratio: 0.9 });

  await site.run('etcdctl put color blue');
  const entry = page.getByRole('list', { name: 'The newest log entries' }).getByRole('button', { name: 'put color blue' });
  await entry.press('Enter');
  await expect(site.panel).toContainText('etcd-0, etcd-1 and etcd-2 have it on disk. It is committed');
  expect(await violations(page, '.etcd-figure, .panel')).toEqual([]);
  await page.keyboard.press('Escape');

  await site.run('sleep 6; etcdctl member add spare --learner --peer-urls=http://127.0.0.1:42380');
  await page.getByRole('button', { name: /^new,? unstarted/ }).click(SLOW);
  await expect(site.panel).toContainText('http://127.0.0.1:42380, but it has not started yet');
});

test('the files fill toward their quota, in the store of the member that answered', async ({ site, page }) => {
  await site.ready('notes/etcd-maintenance');
  const files = page.getByRole('table', { name: 'Database files' });
  await expect(files).toContainText(/etcd-2\d+ kB of 4.2 MB/, SLOW);

  await site.run('etcdctl --endpoints=127.0.0.1:22379 get devices/printer');
  await expect(page.locator('.store-label').getByRole('button')).toHaveText('etcd-1');

  await finish(page, 'fill');
  await expect(files).toContainText(/MB of 4.2 MB.*alarm NOSPACE/);
  await expect(page.locator('.store-title')).toContainText('[200 kB, binary]');
});

test('members that have founded their own clusters stand apart', async ({ site, page }) => {
  await site.ready('notes/backup-and-restore');
  for (const step of ['back-up', 'lightning', 'three-times', 'doubt']) await finish(page, step);

  await expect(page.getByRole('heading', { name: '3 separate clusters' })).toBeVisible();
  await expect(page.locator('.raft-cluster', { hasText: 'put orders/2 cake' })).toHaveCount(1);
});

test('a wrong address stands beside the right one', async ({ site, page }) => {
  await site.ready('notes/replace-a-member#chapter-the-member-gives-a-wrong-address');
  await expect(page.locator('.raft-addresses .is-wrong')).toHaveText('etcd-2127.0.0.1:32397:32379', SLOW);

  for (const step of ['verify', 'advertise']) await finish(page, step);
  await expect(page.locator('.raft-addresses tbody tr:not(.is-wrong)')).toHaveCount(3);
});
