import { expect, tapSingly, test, violations } from '../support/site';
import { expectTask, lead, readOn, taskBar, taskButton } from '../support/task';

const ESSAY = 'notes/how-kubernetes-works';

test('the first machine is not called a node', async ({ site, page }) => {
  await site.open(ESSAY);
  await taskButton(page, 'Do it for me').click();
  await expect(page.locator('.diagram .container')).toContainText('container, up', { timeout: 90_000 });

  await page.locator('.diagram').getByRole('button', { name: /^controlplane/ }).press('Enter');
  await expect(page.getByText('This Linux machine runs what you start on it.')).toBeVisible();
  await expect(page.getByText('This node runs the control plane')).toBeHidden();
  await expect(page.getByRole('button', { name: 'YAML' })).toBeHidden();
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('the essay shows your first container, and its crash', { tag: '@gate' }, async ({ site, page }) => {
    await site.open('./');
    await expect(page.getByRole('link', { name: 'Learn how Kubernetes works' })).toBeInViewport({ ratio: 1 });
    await site.open(ESSAY);
    const container = page.locator('.diagram .container');

    for (const [id, state] of [['run-container', 'up'], ['visit', 'up'], ['crash', 'down']]) {
      if (await taskButton(page, "I don't know").isVisible()) await tapSingly(taskButton(page, "I don't know"));
      await tapSingly(taskButton(page, 'Do it for me'));
      await expect(page.locator(`#step-${id}`)).toHaveAttribute('data-state', 'done', { timeout: 90_000 });
      await expect(container).toContainText(`container, ${state}`);
      await expect(container).toBeInViewport();
      if (id === 'crash') break;

      await tapSingly(taskButton(page, 'Next'));
      await expectTask(page, 'open');
    }

    // The step has asked for this error, so the tip on it is folded.
    await expect(site.log.getByText('A tip with more detail')).toBeVisible({ timeout: 60_000 });
    await expect(site.log.locator('.tip-card')).toBeHidden();
    await expect(site.log).not.toContainText('No Service, pod or node');

    await tapSingly(taskButton(page, 'Next'));
    await expect(site.log).toBeHidden();
    await taskButton(page, 'Go to the console').tap();
    await expect(site.input).toBeFocused();

    // A completion is a word to tap, and so is the command that the step shows.
    await site.input.pressSequentially('docke');
    await page.getByRole('toolbar', { name: 'Next words' }).getByRole('button', { name: 'docker', exact: true }).tap();
    await expect(site.input).toHaveValue('docker ');
    await taskBar(page).getByText('docker start hello').tap();
    await expect(site.input).toHaveValue(/^docker start hello/);

    await site.input.press('Enter');
    await expectTask(page, 'done');
    for (const part of [container, taskBar(page), site.input]) await expect(part).toBeInViewport();
  });
});

test('a chapter opens in its state, leads to the next, and is ticked off on Learn', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.open(`${ESSAY}#chapter-etcd-remembers-what-should-run`);
  const headings = page.locator('.chapter').getByRole('heading', { level: 2 });
  await expect(page.locator('#step-start-etcd')).toHaveAttribute('aria-current', 'step', { timeout: 120_000 });
  await expect(headings).toHaveText(['etcd remembers what should run']);
  await expect(page.locator('#step-start-etcd')).toBeInViewport();
  await expect(taskBar(page)).toContainText('Step 1 of 2', { timeout: 120_000 });
  await expect(site.log).toBeEmpty();

  await site.run('cp parts/etcd.yaml /etc/kubernetes/manifests');
  await expectTask(page, 'done');
  await site.outputOf('touch mine');
  await taskButton(page, 'Next').click();

  // A line that you type early runs after the earlier steps, in a cluster without your experiments.
  await page.getByRole('navigation', { name: 'Chapters' }).getByRole('link', { name: /More machines/ }).click();
  await site.input.pressSequentially('ls mine; kubectl get pods\n');
  await expect(site.log).toContainText(/No such file.*web-1/s, { timeout: 120_000 });
  await page.goBack();
  await expect(taskBar(page)).toContainText('Step 2 of 2', { timeout: 120_000 });
  expect(await site.outputOf('ls mine')).toEqual(['mine']);
  await site.run('source etcd.env; etcdctl put /desired/web "restartPolicy: Sometimes"');
  await taskButton(page, 'Next').click();
  await expect(taskBar(page)).toContainText('Finish the chapter');
  expect(await violations(page, '.chapters-head')).toEqual([]);

  await readOn(page);
  await expect(page.locator('.chapter-end .signpost:visible')).toBeInViewport();
  await page.keyboard.press('Enter');
  await expect(headings).toHaveText(['The API server guards the data']);
  await expect(taskBar(page)).toContainText('Step 1 of 4', { timeout: 120_000 });
  await expect(site.log).toBeEmpty();
  await expect(site.input).toBeFocused();

  await page.getByRole('link', { name: 'One page' }).click();
  await expect(headings).toHaveCount(await page.locator('.chapter').count());
  await site.open('learn');
  await expect(page.locator('.checklist li', { hasText: 'done' })).toHaveText([/^etcd remembers/]);
});

test('the whole essay can be done from the prompt', async ({ site, page }) => {
  test.setTimeout(1_200_000);
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready(ESSAY);
  const bar = taskBar(page);
  const commands = bar.locator('.step-commands pre');
  const enter = async (line: string) => {
    await expect(site.input).toBeFocused();
    await page.keyboard.insertText(line);
    await page.keyboard.press('Enter');
  };

  for (const step of await page.locator('.note-step').all()) {
    // Enter leads through the end of a chapter. A question on the way takes the panes once the text rests, and you can pass it.
    await expect(async () => {
      await page.waitForTimeout(1_000);
      if (await taskButton(page, 'Skip').isVisible()) await taskButton(page, 'Skip').press('Enter');
      else if (await lead(page).or(page.locator('.task-ending')).count()) await enter('');
      await expect(bar).toContainText(/Step \d of \d/, { timeout: 500 });
      await expect(lead(page)).toBeHidden({ timeout: 500 });
    }).toPass({ timeout: 60_000, intervals: [0] });
    await expect(step).toBeVisible();
    await expect(bar).toBeInViewport({ ratio: 1 });
    if (await bar.getByText('Predict:').isVisible()) await enter('a');
    await expect(taskButton(page, 'Do it for me')).toBeVisible();

    // Up to the answer, each `hint` opens one more stage.
    for (let asked = 0; asked < 3 && (await commands.count()) === 0; asked += 1) await enter('hint');
    await expect(commands.first()).toBeVisible();
    await enter((await commands.allInnerTexts()).join('\n').trim());

    await expectTask(page, 'done', 180_000);
    for (const part of [bar.locator('.task-said'), taskButton(page, 'Next')]) await expect(part).toBeInViewport({ ratio: 0.99 });
    await expect(page.locator('.running.on')).toHaveCount(0);
    await page.keyboard.press('Enter');
  }
  await expect(page.locator('.note-step:not([data-state=done])')).toHaveCount(0);
});
