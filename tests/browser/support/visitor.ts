// What a visitor does around the page: drop files from their disk, save downloads, share a link, and come back on a later day.
import type { Locator, Page } from '@playwright/test';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Site, button, choose, expect, test } from './site';

export type Files = Record<string, string | Buffer>;

const DAY = 24 * 60 * 60 * 1000;

/** Writes files to the test's own folder. Returns the paths of the files and folders at its top. */
export function onDisk(files: Files): string[] {
  const place = (path: string) => test.info().outputPath('disk', path);
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(place(path)), { recursive: true });
    writeFileSync(place(path), content);
  }
  return [...new Set(Object.keys(files).map((path) => place(path.split('/')[0])))];
}

/** Drags files and folders from the disk to an element. Unlike an event that a script makes, this can carry a folder. */
export async function dropOn(target: Locator, files: Files) {
  const data = { items: [], files: onDisk(files), dragOperationsMask: 1 };
  await target.scrollIntoViewIfNeeded();
  const box = await target.boundingBox();
  if (!box) throw new Error('the target of the drop is not visible');

  const devTools = await target.page().context().newCDPSession(target.page());
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const) {
    await devTools.send('Input.dispatchDragEvent', { type, x: box.x + box.width / 2, y: box.y + box.height / 2, data });
  }
  await devTools.detach();
}

/** Presses a button that asks for files or a folder, and chooses these. */
export async function chooseWith(opener: Locator, files: Files) {
  const [chooser] = await Promise.all([opener.page().waitForEvent('filechooser'), opener.click()]);
  await chooser.setFiles(onDisk(files));
}

/** Presses a button, and returns the content of its download. */
export async function downloadWith(opener: Locator): Promise<Buffer> {
  const [download] = await Promise.all([opener.page().waitForEvent('download'), opener.click()]);
  return readFileSync(await download.path());
}

/** Opens the Files tab, and returns its panel. */
export async function filesTab(page: Page): Promise<Locator> {
  await page.getByRole('tab', { name: 'Files', exact: true }).click();
  await expect(button(page, 'Add files')).toBeVisible();
  return page.getByRole('tabpanel', { name: 'Files' });
}

/** The message about what has happened to the open cluster. */
export function aboutCluster(page: Page): Locator {
  return page.getByRole('status', { name: 'About your cluster' });
}

/** Opens the list of clusters, which waits until the open one is stored. */
export async function yourClusters(page: Page): Promise<Locator> {
  await choose(page, 'Clusters', 'Your clusters');
  const dialog = page.getByRole('dialog', { name: 'Your clusters' });
  await expect(dialog).toBeVisible();
  return dialog;
}

/** Opens the dialog Share. */
export async function shareDialog(page: Page): Promise<Locator> {
  await choose(page, 'Clusters', 'Share');
  return page.getByRole('dialog', { name: 'Share this cluster' });
}

/** The link in that dialog. */
export function linkIn(dialog: Locator): Promise<string> {
  return dialog.getByRole('textbox', { name: 'Link to this cluster' }).inputValue();
}

/**
 * Leaves the page, so that its cluster stops using the machine, for a browser that has stored nothing and draws its own random numbers.
 * Declare the result with `await using`.
 */
export async function moveToAnotherBrowser(page: Page): Promise<Site & AsyncDisposable> {
  const browser = page.context().browser();
  if (!browser) throw new Error('a persistent context has no browser');

  await page.goto('about:blank');
  const context = await browser.newContext();
  return Object.assign(new Site(await context.newPage()), { [Symbol.asyncDispose]: () => context.close() });
}

/** Sets the browser's date to noon, so many days after a fixed day that is far from a change of daylight saving time. */
export async function goToDay(page: Page, day: number) {
  await page.clock.setSystemTime(new Date(2027, 4, 1, 12).getTime() + day * DAY);
}
