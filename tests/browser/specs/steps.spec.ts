// Steps and run blocks look at their results. crates/site/page/tests/page/reading has the rules.
import { expect, test, violations } from '../support/site';
import { expectTask, lead, taskBar, taskButton } from '../support/task';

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

const TASK = `---
title: Fruit
summary: Store a key.
section: Sample
---
\`\`\`step on-your-own
Store the key {{fruit}}
--- values fruit=fig|plum
--- solution
etcdctl put {{fruit}} ripe
--- check
key_is {{fruit}} ripe || { echo "There is no {{fruit}} yet."; exit 1; }
--- hint
The subcommand writes.
\`\`\`
`;

test('a closing task has help in stages, and is done alone with other values', async ({ site, page }) => {
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(TASK).toString('base64url')}`);
  const task = taskBar(page);
  await expect(taskButton(page, 'Hint')).toBeVisible({ timeout: 60_000 });
  await site.outputOf('etcdctl put fgi ripe');
  await expect(task).toContainText('fgi');

  await site.run('hint');
  await expect(task).toContainText('The subcommand writes.');
  await taskButton(page, 'Show part of it').click();
  await expect(task).toContainText('etcdctl put ___ r___');
  await expect(task).not.toContainText('etcdctl put fig ripe');
  await taskButton(page, 'Show the answer').click();
  expect(await violations(page, '.workbench')).toEqual([]);
  await site.outputOf('etcdctl put fig ripe');
  await expect(task).toContainText('You did it with help.');

  await taskButton(page, 'Do it again with other values').click();
  await expect(task).toContainText('Store the key plum');
  await expect(task).not.toContainText('The subcommand writes.');
  await expect(site.log).not.toContainText('fig ripe');
  await site.outputOf('etcdctl put plum ripe');
  await expect(task).toContainText('You did it alone.');
});

test('a mistake gets a reply and an Undo, and Enter goes on', { tag: '@gate' }, async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('notes/key-value-store');
  const picture = await page.locator('#pane-cluster').boundingBox();

  await page.locator('.note-footer').scrollIntoViewIfNeeded();
  await expect(lead(page)).toContainText('Add a fruit');
  await site.run('etcdctl put /fruit/banana yellow');
  await expectTask(page, 'wrong');
  await expect(taskBar(page).getByRole('status')).toContainText('/fruit/banana');
  await expect(taskBar(page)).toBeInViewport({ ratio: 1 });
  expect(await violations(page, '.task-bar')).toEqual([]);

  await taskButton(page, 'Undo').click();
  await expectTask(page, 'open');
  await expect(site.input).toHaveValue('etcdctl put /fruit/banana yellow');
  await site.answers();
  expect(await site.outputOf('etcdctl get /fruit/banana')).toEqual([]);

  await site.run('etcdctl put fruit/banana yellow');
  await expectTask(page, 'done');
  await expect(taskBar(page).locator('.task-said .step-result')).toBeInViewport({ ratio: 1 });
  expect(await violations(page, '.task-bar')).toEqual([]);
  await page.keyboard.press('Enter');
  await expect(taskBar(page)).toContainText('Step 2 of');
  await expect(page.locator('#step-banana .step-result')).toBeVisible();
  await expect(lead(page)).toContainText('Read on');
  while (await lead(page).isVisible()) await page.keyboard.press('Enter');
  await expect(taskBar(page)).toBeInViewport({ ratio: 1 });
  await expect(site.input).toBeFocused();
  expect(await page.locator('#pane-cluster').boundingBox()).toEqual(picture);
});

test('a command that you enter while the cluster starts runs afterward', async ({ site, page }) => {
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route('**/worker-*/kubarium-cluster-etcd_bg.wasm', (route) => released.then(() => route.continue()));
  await page.goto('notes/key-value-store');

  await site.input.pressSequentially('echo $((6 * 7))\n');
  await expect(site.input).toHaveAttribute('placeholder', /runs when the cluster is ready/);
  await expect(page.locator('.typed-ahead')).toContainText('echo $((6 * 7))');
  release();
  await expect(site.log).toContainText(/^42$|\)42/m, { timeout: 60_000 });
});

test('an author’s step ticks itself, and its prediction is only judged after a repair', async ({ site, page }) => {
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(NOTE).toString('base64url')}`);
  const put = page.getByRole('group', { name: 'Store a key' });
  const get = page.getByRole('group', { name: 'Read it' });
  await expect(taskButton(page, 'Do it for me')).toBeVisible({ timeout: 60_000 });
  await site.outputOf('printf blue | etcdctl put color');
  await expect(put).toHaveAttribute('data-state', 'done');

  await site.outputOf('etcdctl del color');
  await taskButton(page, 'Next').click();
  await expect(get.getByText('What happens')).toBeHidden();
  await taskBar(page).getByRole('button', { name: 'only the value' }).click();
  await taskButton(page, 'Do it for me').click();
  await expect(taskBar(page)).toContainText('The output lacks “blue”.', { timeout: 60_000 });
  await expect(get.locator('.verdict')).toHaveCount(0);
  expect(await violations(page, '.workbench')).toEqual([]);

  await taskButton(page, 'Restart this step').click();
  await expectTask(page, 'open');
  await taskButton(page, 'Do it for me').click();
  await expect(taskBar(page)).toContainText('That takes <b>an option</b>.', { timeout: 60_000 });
});

test('your prediction outlasts a reload', async ({ site, page }) => {
  await site.ready('notes/jobs');
  const first = taskBar(page).locator('.step-choices span').first();
  const choice = await first.innerText();
  await first.click();
  await site.answers();

  await page.reload();
  await expect(taskBar(page).getByRole('button', { pressed: true })).toContainText(choice, { timeout: 60_000 });
});

test('a note skips to a step, and lands there after a reload', async ({ site, page }) => {
  await site.ready('notes/pods');
  const third = page.locator('.note-step').nth(2);
  await third.getByRole('button', { name: 'Skip to here' }).click();
  await expect(third).toHaveAttribute('aria-current', 'step', { timeout: 60_000 });

  await page.reload();
  await expect(third).toHaveAttribute('aria-current', 'step', { timeout: 60_000 });
  await expect(third).toBeInViewport();
  await page.getByRole('link', { name: 'Continue at step 3' }).click();
  await expect(third).toBeInViewport();
});

test('the address #again leads to the last step, with the earlier ones done', async ({ site, page }) => {
  await site.open('notes/key-value-store#again');
  const last = page.locator('.note-step').last();
  await expect(last).toHaveAttribute('aria-current', 'step', { timeout: 60_000 });
  await expect(last).toBeInViewport();
  await expect(page).not.toHaveURL(/#again/);
});

test('you can pass a prediction, and the bar keeps the focus when its button goes', async ({ site: _, page }) => {
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(NOTE).toString('base64url')}`);
  const put = page.getByRole('group', { name: 'Store a key' });
  const get = page.getByRole('group', { name: 'Read it' });
  await taskButton(page, 'Do it for me').press('Enter', { timeout: 60_000 });
  await expect(put).toHaveAttribute('data-state', 'done', { timeout: 60_000 });
  await expect(taskBar(page)).toBeFocused();

  await taskButton(page, 'Next').click();
  await taskButton(page, "I don't know").click();
  await taskButton(page, 'Do it for me').click();
  await expect(get.locator('.verdict')).toHaveText('The answer: key and value');

  await put.getByRole('button', { name: 'Start again' }).click();
  await put.getByRole('button', { name: 'Keep this one' }).click();
  await expect(get).toHaveAttribute('data-state', 'done');
  await put.getByRole('button', { name: 'Start again' }).click();
  await put.getByRole('button', { name: 'Start a new cluster' }).click();
  await expect(put).toHaveAttribute('aria-current', 'step');
  await expect(get.locator('.verdict')).toHaveCount(0);
  await expect(get.locator('.step-outcome')).toHaveJSProperty('open', false);
});

test('Do it for me first takes back a mistyped command that is in its way', async ({ site, page }) => {
  await site.ready('notes/how-kubernetes-works');
  await site.run('docker run -d --name hello -p 8080:80 gcr.io/google-samples/hello-app:1.0');
  await expect(taskBar(page)).toContainText('has a typo');
  await site.run('curl controlplane:8080');
  await expect(site.log).toContainText('Empty reply');

  await taskButton(page, 'Do it for me').click();
  await expect(taskBar(page)).toHaveAttribute('data-state', 'done', { timeout: 60_000 });
  await expect(site.log).not.toContainText('already in use');
  await expect(site.input).toHaveValue('');
});
