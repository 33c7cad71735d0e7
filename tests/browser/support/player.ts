// The player of stories, followed commands and insides, and the pictures that it names.
import { readFileSync } from 'node:fs';
import { expect, type FrameLocator, type Locator, type Page } from '@playwright/test';

/** The player with this title: that of a story, or "Follow" with a command. */
export function player(page: Page | FrameLocator, title: string | RegExp): Locator {
  return page.getByRole('region', { name: title, exact: true });
}

/** Presses Next, and waits for the next step. */
export async function next(bar: Locator) {
  const current = bar.locator('[aria-current=step]:enabled');
  const before = (await current.getAttribute('aria-label')) ?? '';
  await bar.getByRole('button', { name: 'Next' }).click();
  await expect(current).not.toHaveAttribute('aria-label', before);
}

/** Waits until the story of a followed command has all its steps. */
export async function ended(bar: Locator) {
  await expect(bar).toBeVisible();
  await expect(bar.getByRole('button', { name: /still to come$/ })).toHaveCount(0);
}

/** Whether the main button is no longer Next. */
export async function isAtEnd(bar: Locator): Promise<boolean> {
  return (await bar.getByRole('button', { name: 'Next' }).count()) === 0;
}

/** Presses Next until the last step, and returns the captions on the way, one in each line. */
export async function playToEnd(bar: Locator): Promise<string> {
  const captions: string[] = [];
  await bar.locator('[aria-current=step]:enabled').waitFor();

  for (;;) {
    captions.push((await bar.locator('.player-caption').textContent()) ?? '');
    if (await isAtEnd(bar)) return captions.join('\n');
    await next(bar);
  }
}

/** Saves the visible picture, and returns the name and the content of its file. */
export async function savePicture(page: Page, format: 'PNG' | 'SVG'): Promise<{ name: string; content: Buffer }> {
  const saving = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save as image' }).click();
  await page.getByRole('button', { name: `Save as ${format}` }).click();

  const download = await saving;
  return { name: download.suggestedFilename(), content: readFileSync(await download.path()) };
}
