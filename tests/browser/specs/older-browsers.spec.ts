// The oldest browsers that we support lack features that Chromium has (stylelint.config.mjs).
import type { Locator, Page } from '@playwright/test';
import { OPTIONAL_FEATURES } from '../stylelint.config.mjs';
import { excess, expect, test } from '../support/site';

const LONG = `etcdctl put ${'/a/long/key'.repeat(24)} value`;

/** How many pixels of a field's text are out of view, and how many lines it is high. */
const measure = (field: Locator) =>
  field.evaluate((it) => ({
    hidden: it.scrollHeight - it.clientHeight,
    lines: Math.floor(it.clientHeight / parseFloat(getComputedStyle(it).lineHeight) + 0.1),
  }));

test('you can read a wrapped command without field-sizing', { tag: '@gate' }, async ({ site, page }) => {
  await page.addInitScript(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('* { field-sizing: fixed !important; }');
    document.adoptedStyleSheets = [sheet];
  });
  const prompts = [
    { field: site.input, open: () => site.ready('etcd') },
    { field: page.getByRole('textbox', { name: 'Your command' }), open: () => page.goto('drills#keys/get') },
  ];

  for (const { field, open } of prompts) {
    await page.setViewportSize({ width: 1440, height: 800 });
    await open();
    await expect(field).toBeEditable();
    const empty = await measure(field);

    await field.fill(LONG);
    for (const width of [1440, 390]) {
      await page.setViewportSize({ width, height: 800 });
      await expect.poll(async () => (await measure(field)).hidden).toBeLessThanOrEqual(1);
      expect((await measure(field)).lines).toBeGreaterThan(empty.lines);
    }

    await field.press('Control+u');
    await page.setViewportSize({ width: 1440, height: 800 });
    await expect.poll(() => measure(field)).toEqual(empty);
  }
});

/** Gives each optional feature a name that no browser knows, so that Chromium drops what an older browser drops. */
function withoutOptionalFeatures(css: string): string {
  const before: Record<string, string> = { properties: '[{;(]\\s*', selectors: '::', 'at-rules': '@|[{;]\\s*' };
  for (const feature of OPTIONAL_FEATURES) {
    const [group, ...names] = feature.split('.');
    css = css.replaceAll(new RegExp(`(${before[group]})(${names.at(-1)})(?=\\s*[:,{)])`, 'g'), '$1unknown-$2');
  }
  return css.replaceAll(/\banchor\(/g, 'unknown-anchor(');
}

/** Serves the stylesheets as an older browser reads them. Returns how many names it has replaced so far. */
async function dropOptionalFeatures(page: Page): Promise<() => number> {
  let dropped = 0;
  await page.route('**/*.css', async (request) => {
    const response = await request.fetch();
    const body = withoutOptionalFeatures(await response.text());
    dropped += body.split('unknown-').length - 1;
    await request.fulfill({ body, contentType: 'text/css' });
  });
  return () => dropped;
}

for (const route of ['', 'etcd']) {
  test(`vi has its full height on /${route} without the optional styles`, { tag: '@gate' }, async ({ site, page }) => {
    const dropped = await dropOptionalFeatures(page);
    await page.setViewportSize({ width: 390, height: 800 });
    await site.ready(route);
    expect(dropped()).toBeGreaterThan(0);

    await site.input.fill('vi notes.txt');
    await site.input.press('Enter');
    const screen = page.locator('.pane-console .full');
    await expect(screen).toContainText('notes.txt');
    for (const width of [390, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      await expect.poll(async () => (await screen.boundingBox())?.height).toBeGreaterThan(width === 390 ? 500 : 250);
    }
  });
}

/** The edges of the headings, fields and panes, in pixels. */
const edges = (page: Page) =>
  page.locator('h1, textarea, [role=log], .diagram').evaluateAll((all) => all.flatMap((it) => {
    const { left, top, right } = it.getBoundingClientRect();
    return [left, top, right];
  }));

for (const route of ['', 'notes/pods', 'etcd', 'drills#keys/get', 'your-notes']) {
  test(`/${route} has the same layout without the optional styles`, async ({ site, page }) => {
    const open = async () => {
      await page.goto('about:blank');
      await site.open(route);
      await expect(page.getByRole('textbox', { name: /^(Console input|Your command)$/ }).first()).toBeEditable({ timeout: 120_000 });
    };
    const usual = new Map<number, number[]>();
    await open();
    for (const width of [390, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      await page.screenshot();
      usual.set(width, await edges(page));
    }

    const dropped = await dropOptionalFeatures(page);
    await open();
    expect(dropped()).toBeGreaterThanOrEqual(OPTIONAL_FEATURES.length);

    for (const [width, expected] of usual) {
      await page.setViewportSize({ width, height: 800 });
      // A scrollbar may take room.
      const shift = async () => Math.max(...(await edges(page)).map((edge, at) => Math.abs(edge - expected[at])));
      await expect.poll(shift).toBeLessThanOrEqual(20);
      expect(await excess(page)).toBe(0);
    }
  });
}
