// The trial of a track: tasks without help, and a result that says what you can do and what to repeat.
import { button, excess, expect, hold, tapSingly, test, violations } from '../support/site';

test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

test('a trial survives a reload on a phone, and its result leads to the first note to repeat', { tag: '@gate' }, async ({ site, page }) => {
  test.slow();
  await page.goto('trials/etcd');
  await button(page, 'Start the trial').tap();
  await page.getByRole('link', { name: 'Task 1' }).tap();
  const task = page.locator('.exam-task');
  await expect(task).toContainText('A script has written');
  const key = await task.getByRole('button', { name: '/limit' }).innerText();
  expect(await excess(page)).toBeLessThanOrEqual(0);
  await expect(page.getByRole('tab', { name: 'Cluster' })).toBeHidden();

  await page.getByRole('tab', { name: 'Console' }).tap();
  await expect(site.input).toBeEditable({ timeout: 90_000 });
  expect((await site.outputOf('why')).join('\n')).toContain('command not found');
  const [earlier] = await site.outputOf(`timeout 2 etcdctl watch ${key} --rev=1 | grep '^[1-9]' | tail -n 1`);
  await site.outputOf(`etcdctl put ${key} ${earlier}`);

  await page.reload();
  await expect(task).toContainText(key);
  await expect(page.getByRole('link', { name: 'worked on' })).toHaveText(['1']);
  await tapSingly(button(page, 'Finish'));
  await expect(page.getByRole('main').getByText('You have left out tasks 2, 3, 4, 5 and 6.')).toBeVisible();
  await tapSingly(button(page, 'Yes, finish the trial'));

  await expect(page.getByText('You passed 1 of 6 tasks without help.')).toBeVisible({ timeout: 90_000 });
  await expect(page.getByText('You can get a value back from the history.')).toBeVisible();
  await expect(page.getByRole('link', { name: 'Read this first, because task 3 needs it' })).toHaveAttribute('href', /notes\/quorum-and-raft$/);
  expect(await excess(page)).toBeLessThanOrEqual(0);
  expect(await violations(page, '.trial-page')).toEqual([]);

  const printed = (await page.pdf({ format: 'Letter' })).toString('latin1');
  expect(printed.match(/\/Type\s*\/Page\b/g)).toHaveLength(1);

  await page.goto('tracks/etcd');
  await expect(page.getByText(/done · trial: 1 of 6 passed$/)).toBeVisible();
});

test('a drawing survives Next task and a reload, and is judged when the trial ends', async ({ page }) => {
  const part = (name: RegExp) => page.locator('.question-board').getByRole('button', { name });
  await page.goto('trials/architecture');
  await button(page, 'Start the trial').tap();
  const places = page.locator('button.question-area');
  for (let at = 0; at < 7; at += 1) await places.nth(at % 2).tap({ position: { x: 8, y: 8 } });
  await part(/^etcd/).tap();
  await part(/^kubelet/).tap();
  const arrows = page.locator('.question-arrow');
  await expect(arrows).toHaveCount(1);
  await expect(button(page, 'Check my answer')).toBeHidden();

  await tapSingly(button(page, 'Next task'));
  await expect(arrows).toHaveCount(0);
  await page.reload();
  await tapSingly(button(page, 'Previous'));
  await expect(arrows).toHaveCount(1);

  await tapSingly(button(page, 'Finish'));
  await tapSingly(button(page, 'Yes, finish the trial'));
  await expect(page.getByRole('region', { name: 'Your tasks' })).toBeVisible({ timeout: 90_000 });
  await expect(page.locator('.trial-outcome')).toContainText(/etcd (never called|did not call)/);
  await page.locator('summary', { hasText: 'Draw the cluster' }).tap();
  await expect(page.getByRole('list', { name: 'Your mistakes' })).toBeVisible({ timeout: 90_000 });
});

test('a command that you enter while a cluster starts stays with its task', async ({ site, page }) => {
  const turnTo = async (task: string) => {
    await page.getByRole('tab').first().tap();
    await page.getByRole('link', { name: task }).tap();
    await page.getByRole('tab', { name: 'Console' }).tap();
  };
  const release = await hold(page, '**/worker-*/kubarium-cluster-etcd_bg.wasm');
  await page.goto('trials/etcd');
  await button(page, 'Start the trial').tap();
  await page.getByRole('link', { name: 'Task 1' }).tap();
  await page.getByRole('tab', { name: 'Console' }).tap();
  await expect(page.locator('.task-slot')).toContainText('Task 1 of');

  // A phone's keyboard inserts text without a key for each letter.
  await site.input.tap();
  await page.keyboard.insertText('echo $((6 * 7))nd');
  await page.keyboard.press('Enter');
  await expect(site.input).toHaveAttribute('placeholder', /runs when the cluster is ready/);

  await turnTo('Task 2');
  release();
  await site.answers();
  await expect(site.log).not.toContainText('42nd');
  await turnTo('Task 1');
  await expect(site.log).toContainText('42nd');
});
