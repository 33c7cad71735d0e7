// The oldest browsers that we support lack features that Chromium has (stylelint.config.mjs).
import type { Locator } from '@playwright/test';
import { expect, test } from '../support/site';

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
