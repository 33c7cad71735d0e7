// Labs, incidents, drills and /etcd give the console its room, and keep what you have arranged.
import type { Page } from '@playwright/test';
import { button, choose, expect, test, violations } from '../support/site';
import { labIsReady, lead, readOn, reply, taskBar, taskButton } from '../support/task';

test.use({ viewport: { width: 1440, height: 800 } });

/** How many lines of the console are completely visible. */
function consoleLines(page: Page): Promise<number> {
  return page.locator('.console-log .line, .console-line').evaluateAll((lines) =>
    lines.filter((line) => {
      const { left, top, bottom } = line.getBoundingClientRect();
      return [top + 2, bottom - 2].every((y) => line.contains(document.elementFromPoint(left + 30, y)));
    }).length,
  );
}

const latestHint = (page: Page) => page.locator('.latest-hint .hint');

for (const { path, otherLayout, hasPicture } of [
  { path: 'labs/kustomize', otherLayout: 'Practice', hasPicture: true },
  { path: 'incidents#easy-35', otherLayout: 'Read', hasPicture: false },
]) {
  test(`${path} has a focused console of 20 lines, and keeps its layout and hints`, async ({ site, page, context }) => {
    test.slow();
    await context.grantPermissions(['clipboard-read', 'clipboard-write']);
    await site.open(path);
    await labIsReady(page);
    await expect(site.input).toBeFocused();
    await expect(page.locator('#pane-cluster')).toBeVisible({ visible: hasPicture });
    await site.outputOf('seq 60');
    await expect.poll(() => consoleLines(page)).toBeGreaterThanOrEqual(20);

    const name = page.locator('.copyable').first();
    await name.click();
    await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(await name.textContent());
    await expect(site.input).toBeFocused();

    await site.run('ssh worker1');
    await expect(page.locator('.console-line')).toContainText('@worker1');
    await site.run('check');
    await expect(reply(page)).toHaveText(/^Not yet/, { timeout: 60_000 });
    await site.run('hint');
    const hint = await latestHint(page).textContent();
    await expect(button(page, 'Ask Why?')).toBeHidden();
    expect(await violations(page, '.pane-notes')).toEqual([]);

    await choose(page, 'Layout', otherLayout);
    await page.reload();
    await labIsReady(page);
    await expect(latestHint(page)).toHaveText(hint ?? '');
    await expect(page.locator('#pane-cluster')).toBeVisible({ visible: !hasPicture });
  });

  test(`${path} shows the answers of Check and Hint at 720×400`, async ({ site, page }) => {
    await page.setViewportSize({ width: 720, height: 400 });
    await site.open(path);
    await labIsReady(page);
    await page.getByRole('tab', { name: 'Console' }).click();
    await site.outputOf('seq 60');

    await taskButton(page, 'Check').click();
    await expect(reply(page)).toHaveText(/^Not yet/, { timeout: 60_000 });
    await expect(reply(page)).toBeInViewport({ ratio: 0.99 });
    await taskButton(page, 'Hint').click();
    await expect(latestHint(page)).toBeInViewport({ ratio: 0.99, timeout: 60_000 });
    await expect(taskBar(page).locator('.task-buttons')).toBeInViewport({ ratio: 0.99 });
    expect(await consoleLines(page)).toBeGreaterThanOrEqual(12);
  });
}

test('why counts as help anywhere in a line', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await site.run('clear; why');
  await expect.poll(() => page.evaluate(() => localStorage.getItem('kubarium.levels') ?? '')).toContain('repeat lab first-steps');
});

test('Back finds your place in the list of labs', async ({ site, page }) => {
  await site.open('labs');
  await expect(page.getByText(/\d+ solved$/)).toBeVisible();
  const more = page.locator('.all-labs details').last();
  await more.locator('summary').click();
  // The page only hears of scrolling in the next frame.
  await more.getByRole('link').last().scrollIntoViewIfNeeded();
  await expect(more.getByRole('link').last()).toBeInViewport();
  await more.getByRole('link').last().click();
  await expect(taskBar(page)).toBeVisible();
  await page.goBack();
  await expect(more.getByRole('link').last()).toBeInViewport();
});

test('the divider of /etcd gives the console more lines, which it keeps', async ({ site, page }) => {
  await site.ready('etcd');
  await site.outputOf('seq 60');
  const divider = page.getByRole('separator', { name: 'Height of the diagram' });
  await divider.hover();
  await page.mouse.down();
  await page.mouse.move(720, 350);
  await page.mouse.up();
  await expect.poll(() => consoleLines(page)).toBeGreaterThanOrEqual(20);

  const place = await divider.boundingBox();
  await page.reload();
  await expect.poll(() => divider.boundingBox()).toEqual(place);
  await divider.press('Enter');
  await expect.poll(async () => (await divider.boundingBox())?.y).toBeGreaterThan(500);
});

test('a drill keeps the row of its door, and offers Run once there is a line', async ({ page }) => {
  await page.goto('drills#etcdctl');
  await expect(page.getByRole('navigation', { name: 'etcdctl' }).getByRole('link')).toHaveText(['Playground', 'Drills', 'Cheat sheet']);
  await expect(button(page, 'Skip all examples')).toBeVisible({ timeout: 60_000 });
  await expect(button(page, 'Run')).toBeHidden();

  await page.keyboard.type('ls');
  expect(await violations(page)).toEqual([]);
  await button(page, 'Run').click();
  await expect(page.locator('.drills .task-reply')).toContainText('looking is free');
});

test('in Today, Read on covers nothing of the question', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.addInitScript(() => localStorage.setItem('kubarium.levels', 'repeat question find-on-node 0 1\n'));
  await site.open('today');
  await expect(lead(page)).toBeVisible({ timeout: 60_000 });

  const endOfText = await page.locator('#text-pane').evaluate((text) => text.getBoundingClientRect().bottom);
  expect((await lead(page).boundingBox())?.y).toBeGreaterThanOrEqual(endOfText);
  await readOn(page);
});

test("on a phone, a lab's console has the room of the picture", async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('labs/first-steps');
  await labIsReady(page);
  await page.getByRole('tab', { name: 'Console' }).click();

  await site.outputOf('seq 40');
  await expect.poll(() => consoleLines(page)).toBeGreaterThanOrEqual(16);
});
