// Panes keep their sizes, except for an editor, on a small laptop and on a phone.
import { labIsReady } from '../support/task';
import type { Page } from '@playwright/test';
import { button, choose, expect, type Site, test, violations } from '../support/site';

test.use({ viewport: { width: 1366, height: 650 } });

/** How many of these lines are completely visible. */
function visibleLines(page: Page, selector: string): Promise<number> {
  return page.locator(selector).evaluateAll((lines) =>
    lines.filter((line) => {
      const { left, top, bottom } = line.getBoundingClientRect();
      return [top + 2, bottom - 2].every((y) => line.contains(document.elementFromPoint(left + 30, y)));
    }).length,
  );
}

const consoleLines = (page: Page) => visibleLines(page, '.console-log .line, .console-line');
const editorLines = (page: Page) => visibleLines(page, '.screen-rows > :not(:last-child)');
const box = (page: Page, selector: string) => page.locator(selector).evaluate((it) => it.getBoundingClientRect().toJSON());

async function checkRoom(site: Site, page: Page) {
  await site.outputOf('seq 40');
  await expect.poll(() => consoleLines(page)).toBeGreaterThanOrEqual(14);
  const before = await box(page, '#pane-console');

  await site.run('kubectl edit deployment coredns -n kube-system');
  await expect(site.screen).toContainText('kind: Deployment');
  await expect.poll(() => editorLines(page)).toBeGreaterThanOrEqual(24);

  await page.keyboard.type(':q\n');
  await expect.poll(() => box(page, '#pane-console')).toEqual(before);
}

test('beside a note without a task, the console has 14 lines and an editor 24', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('notes/kubectl');
  await checkRoom(site, page);

  await site.run('seq 100 | less');
  await expect.poll(() => editorLines(page)).toBeGreaterThanOrEqual(24);
  await page.keyboard.type('q');
  await expect(site.screen).toBeHidden();

  await site.run('watch kubectl get pods');
  await expect(site.screen).toContainText('READY');
  await expect(page.locator('#pane-cluster')).toBeVisible();
});

test('in a lab, the console has 14 lines and an editor 24', async ({ site, page }) => {
  await site.open('labs/first-pod');
  await labIsReady(page);
  await site.answers();
  await checkRoom(site, page);
  expect(await site.outputOf('k get namespace default -o name')).toEqual(['namespace/default']);
});

test('neither a click nor typing moves a pane', async ({ site, page }) => {
  await site.open('tour');
  await expect(site.input).toBeEditable();
  const atRest = await box(page, '#pane-console');
  const text = await box(page, '#text-pane');
  await site.input.click();
  expect(await box(page, '#pane-console')).toEqual(atRest);

  await site.answers();
  expect(await box(page, '#pane-console')).toEqual(atRest);
  expect((await box(page, '#text-pane')).width).toBeCloseTo(text.width, 0);
  expect(await violations(page, '.notes-nav')).toEqual([]);
  const scale = () => page.locator('svg.diagram').evaluate((svg: SVGSVGElement) => svg.getScreenCTM()?.a);
  // At this scale, the smallest text has 12 px.
  await expect.poll(scale).toBeGreaterThan(0.92);

  const panel = await site.inspect('worker1');
  await panel.hover();
  expect(await box(page, '#pane-console')).toEqual(atRest);

  await button(page, 'Contents').click();
  await site.input.hover();
  await site.answers();
  await expect(page.getByRole('link', { name: 'All notes' })).toBeVisible();
});

test('a size that you chose stays, until you reset it', async ({ site, page }) => {
  await site.ready();
  const separator = page.getByRole('separator', { name: 'Height of the diagram' });
  await separator.press('PageDown');
  const { height } = await box(page, '#pane-console');

  await page.reload();
  await site.answers();
  expect((await box(page, '#pane-console')).height).toBe(height);
  await separator.press('Enter');
  expect((await box(page, '#pane-console')).height).toBeGreaterThan(height);
});

for (const [path, width, height] of [['', 1366, 650], ['tour?layout=teach', 1280, 720], ['console', 390, 664]] as const) {
  test(`a wide table scrolls sideways at /${path}`, async ({ site, page }) => {
    await page.setViewportSize({ width, height });
    await site.ready(path);
    const [header] = await site.outputOf('kubectl get pods -o wide');
    expect(header).toMatch(/^NAME {3,}READY {3}STATUS .* READINESS GATES$/);

    const table = site.log.getByRole('group', { name: 'Table' });
    const heights = await table.locator('.line').evaluateAll((rows) => rows.map((row) => Math.round(row.clientHeight / Number.parseFloat(getComputedStyle(row).lineHeight))));
    expect(heights).toEqual([1, 1, 1, 1]);
    expect(await table.evaluate((it) => it.scrollWidth > it.clientWidth)).toBe(true);
  });
}

test('a note prints whole', async ({ site, page }) => {
  await site.ready('notes/backup-and-restore');
  await page.emulateMedia({ media: 'print' });
  await expect(site.log).toBeHidden();
  const note = await box(page, 'div.note');
  expect(note.left).toBe(0);
  expect((await box(page, 'body')).bottom).toBeGreaterThanOrEqual(note.bottom);
  await expect(page.locator('.drawing-step').nth(2)).toBeVisible();
  await expect(page.locator('.copy-button').filter({ visible: true })).toHaveCount(0);

  await site.open('labs');
  await expect(page.locator('.note details li').last()).toBeVisible();
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('the console stays above a keyboard that covers the page without shrinking it, as in Safari', async ({ site, page }) => {
    await site.ready('');
    await site.outputOf('seq 40');
    await page.evaluate(() => {
      Object.defineProperties(visualViewport!, { height: { value: 360 }, offsetTop: { value: 40 } });
      visualViewport!.dispatchEvent(new Event('resize'));
    });

    expect(await box(page, '.pane-console')).toMatchObject({ top: 40, bottom: 400 });
    await expect.poll(async () => (await box(page, '#console-input')).bottom).toBeLessThanOrEqual(400);
  });

  for (const path of ['', 'console']) {
    test(`the console of /${path} has the screen above an open keyboard`, async ({ site, page }) => {
      await site.ready(path);
      await page.setViewportSize({ width: 390, height: 360 });
      await site.outputOf('seq 40');
      await expect.poll(() => consoleLines(page)).toBeGreaterThanOrEqual(14);
      for (const part of [site.log.getByText('1', { exact: true }), site.input]) await expect(part).toBeInViewport();

      await site.run('kubectl edit deployment web');
      await expect.poll(() => editorLines(page)).toBeGreaterThanOrEqual(12);
      await expect(button(page, 'Escape')).toBeInViewport();

      await page.setViewportSize({ width: 390, height: 664 });
      await expect.poll(() => editorLines(page)).toBeGreaterThanOrEqual(22);
      await site.input.blur();
      await site.screen.tap();
      await expect(site.input).toBeFocused();
    });
  }
});

test('the layout for teaching has the task above a wide console', async ({ site, page }) => {
  await site.ready('notes/how-kubernetes-works');
  await expect(page.locator('.note .task-bar.is-current')).toBeVisible();
  await choose(page, 'Layout', 'Teach');
  await expect(page.locator('#pane-notes')).toBeHidden();

  const task = await box(page, '.task-slot');
  const pane = await box(page, '#pane-console');
  expect(pane.width).toBeGreaterThan(480);
  expect(pane.y).toBeGreaterThanOrEqual(task.y + task.height);
});
