// Runs axe on every kind of page and its dialogs, in the light and the dark theme.
import { readdirSync } from 'node:fs';
import { isSampled } from '../support/sample.mjs';
import { button, door, expect, hold, practice, test, violations } from '../support/site';

const notes = readdirSync(new URL('../../../content/notes', import.meta.url)).filter((name) => name.endsWith('.md'));

test('the page has two looks, and neither has violations, wherever one is', async ({ site, page }) => {
  await site.ready();
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const seen = new Set<string>();
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    seen.add(await background());
  }
  expect(seen.size).toBe(2);
  const exercises = ['Drills', 'Labs', 'Incidents', 'Exam'];
  for (const place of ['Learn', 'Practice', ...exercises, 'Playground']) {
    await (exercises.includes(place) ? practice(page, place) : door(page, place).click());
    await expect(page.getByRole('heading', { level: 1, name: place })).toBeVisible();
    expect(await violations(page), place).toEqual([]);
  }
  await button(page, 'Layout').click();
  expect(await violations(page, '.site-header')).toEqual([]);
  await button(page, 'Only the cluster').click();
  expect(await violations(page), 'the cluster').toEqual([]);
  for (const link of ['Kubarium', 'Manual']) {
    await page.getByRole('link', { name: link, exact: true }).click();
    await expect(page.getByRole('link', { name: 'Embed it in your page' })).toBeVisible();
    expect(await violations(page), link).toEqual([]);
  }
  await site.open('nowhere');
  await expect(page.getByRole('heading', { level: 1, name: 'There is no such page' })).toBeVisible();
  expect(await violations(page)).toEqual([]);
});

/**
 * Marks the elements of a note that have a style which no earlier note of this page had, and returns their selector. Checking
 * the colors of all text takes most of axe's time, and the notes use the same few styles.
 */
function markNewStyles(): string {
  const known = ((window as { styles?: Set<string> }).styles ??= new Set());
  const style = (element: Element | null): string => (element ? `${style(element.parentElement)}>${element.tagName}.${element.classList}` : '');
  const hasText = (element: Element) => [...element.childNodes].some((node) => node instanceof Text && node.data.trim());
  for (const element of document.querySelectorAll('.note *')) {
    const isNew = hasText(element) && element.checkVisibility() && !known.has(style(element));
    if (isNew) known.add(style(element));
    element.toggleAttribute('data-new-style', isNew);
  }
  // With the title, because axe refuses a selector without a match.
  return '.note :is(h1, [data-new-style])';
}

/** The notes are divided into several tests, which can run in parallel. */
const SHARES = 10;
/** One in this many of those tests runs. */
const SHARE_SAMPLE = 5;
/** Of the notes that have only markup which was checked before, one in this many is checked. */
const SAMPLE = 3;

for (let share = 0; share < SHARES; share += 1) {
  if (!isSampled(share, SHARE_SAMPLE)) continue;

  test(`no note has violations, part ${share + 1} of ${SHARES}`, async ({ site, page }) => {
    test.setTimeout(300_000);
    // axe only checks visible elements, so the window is as high as a long note.
    await page.setViewportSize({ width: 1280, height: 9_000 });
    // Notes start their clusters, which would make the browser paint the whole high window again and again.
    await hold(page, '**/worker-*/start-worker.js');
    await site.open();
    await expect(site.input).toBeVisible();
    const links = (await site.sidebar()).locator('a[href*="/notes/"]');
    await expect(links).toHaveCount(notes.length);
    for (const [at, link] of (await links.all()).filter((_, at) => at % SHARES === share).entries()) {
      // The essay has no list of notes.
      if (page.url().endsWith('/how-kubernetes-works')) await page.goBack();
      await site.sidebar();

      const title = (await link.textContent()) ?? '';
      await link.click();
      await expect(page.getByRole('heading', { level: 1, name: title, exact: true })).toBeVisible();
      const coloured = await page.evaluate(markNewStyles);
      if (!isSampled(at, SAMPLE) && (await page.locator('[data-new-style]').count()) === 0) continue;
      // The rest of the page is the same for all notes.
      expect(await violations(page, '.note', coloured), title).toEqual([]);
    }
  });
}

test('an open panel and a used console have no violations', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.inspect(await site.leader());
  await site.outputOf('etcdctl put a b; frobnicate');
  expect(await violations(page)).toEqual([]);
});

test('a phone has no violations', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open();
  for (const tab of ['Notes', 'Cluster', 'Console']) {
    await page.getByRole('tab', { name: tab, exact: true }).click();
    expect(await violations(page), tab).toEqual([]);
  }
});

test('controls have the names of earlier releases', async ({ site, page }) => {
  await site.ready('notes/etcd-playground');
  const timeline = page.getByRole('group', { name: 'Clock of the cluster', exact: true });
  await expect(timeline.getByRole('timer', { name: 'Time in the cluster', exact: true })).toHaveText(/\d:\d\d/);

  await page.getByRole('button', { name: /^Search/ }).click();
  for (const name of ['Search notes and labs', 'Search the site']) await expect(page.getByRole('dialog', { name })).toBeVisible();
});
