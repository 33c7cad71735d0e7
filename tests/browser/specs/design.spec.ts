// The site's face: its typefaces, its left edge, the pictures of the indexes, and the development page.
import AxeBuilder from '@axe-core/playwright';
import type { Locator } from '@playwright/test';
import { door, expect, practice, test, violations } from '../support/site';

const left = async (element: Locator) => (await element.boundingBox())?.x;

test('every title begins below the name of the site, and every index has a picture of its own', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.open('');
  const edge = await left(page.getByRole('link', { name: 'Kubarium', exact: true }));
  const title = page.getByRole('heading', { level: 1 });
  await expect.poll(() => left(title)).toBe(edge);

  const pictures = new Set<string | null>();
  const check = async (name: string) => {
    await expect(title).toContainText(name, { ignoreCase: true });
    await expect.poll(() => left(title), name).toBe(edge);
    const picture = page.locator('.emblem, .mastery svg').first();
    await expect(picture, name).toBeInViewport({ ratio: 1 });
    pictures.add(await picture.getAttribute('aria-label'));
  };
  for (const name of ['Drills', 'Labs', 'Incidents', 'Exam']) {
    await practice(page, name);
    await check(name);
  }
  await door(page, 'Learn').click();
  await check('Learn');
  await page.locator('.tiles').getByRole('link', { name: 'The shell and containers' }).click();
  await check('The shell and containers');
  expect(pictures.size).toBe(6);

  await page.getByRole('link', { name: /^Start the track/ }).click();
  await expect(title).toHaveText('The shell');
  expect(await left(title)).toBe(edge);
});

test('the development page has its fonts, and pictures whose words fit', async ({ site, page }) => {
  await site.open('design');
  await expect(page.locator('.design .emblem').first()).toBeVisible();
  const loaded = await page.evaluate(async () => [...(await document.fonts.ready)].filter((font) => font.status === 'loaded').map((font) => font.family));
  expect(loaded).toEqual(expect.arrayContaining(['Instrument Sans', 'JetBrains Mono']));

  // Box-drawing characters and arrows come from another font.
  const widths = await page.locator('.design pre').first().evaluate((pre) =>
    ['m', '─', '→'].map((letter) => {
      const span = pre.appendChild(Object.assign(document.createElement('span'), { textContent: letter.repeat(80) }));
      return span.getBoundingClientRect().width;
    }),
  );
  expect(Math.max(...widths) - Math.min(...widths)).toBeLessThan(1);

  const overflowing = await page.locator('.emblem :is(.e-part, .e-pod, .e-console) > text').evaluateAll((texts: SVGTextElement[]) =>
    texts.filter((text) => {
      const words = text.getBBox();
      const outline = text.parentElement?.firstElementChild;
      if (!(outline instanceof SVGGraphicsElement)) return true;
      const shape = outline.getBBox();
      return words.x < shape.x || words.x + words.width > shape.x + shape.width;
    }).map((text) => text.textContent),
  );
  expect(overflowing).toEqual([]);
  expect(await violations(page, '.design > .specimens')).toEqual([]);

  // These need the page's own cluster.
  await expect(page.locator('.live .object-card').first()).toBeVisible({ timeout: 60_000 });
  await expect(page.locator('.live .in-figure')).toHaveCount(8);
});

test('the controls of /etcd are named by the words that they show', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('etcd');
  await expect(page.getByRole('button', { name: /etcd-2/ }).first()).toBeVisible();
  // axe leaves this rule out unless it is asked for.
  const axe = new AxeBuilder({ page }).setLegacyMode().withRules('label-content-name-mismatch');
  expect((await axe.analyze()).violations.flatMap((one) => one.nodes.map((node) => node.html))).toEqual([]);
});
