// Solves a lab with the solution on its page.
import type { Page } from '@playwright/test';
import { expect, newMark, type Site } from './site';
import { reply } from './task';

/** A lab checks itself, with pauses that grow on a slow machine. */
export async function isSolved(page: Page) {
  await expect(reply(page)).toHaveText(/^Solved\./, { timeout: 60_000 });
}

/** Submits the text in the console's input, and waits until it has run. */
export async function runDraft(site: Site) {
  const mark = newMark();
  await site.input.fill(`${await site.input.inputValue()}\necho e''${mark}`);
  await site.input.press('Enter');
  await expect(site.log).toContainText(`e${mark}`, { timeout: 240_000 });
}

/** Follows the steps of the page's solution. */
export async function solve(site: Site, page: Page) {
  const solution = page.locator('details.solution');
  await solution.locator('summary').click();
  for (const step of await solution.locator('.typed, .pressed').all()) {
    const pressed = await step.locator('strong').allTextContents();
    if (pressed.length > 0) {
      const [, action, component] = /^(Kill|Stop|Restart|Pause|Resume|Cut off|Reconnect) (.*)$/.exec(pressed[0]) ?? [];
      if (await page.locator('.no-picture').isVisible()) await page.getByRole('button', { name: 'Whole cluster' }).click();
      await site.act(component, action);
    } else {
      await step.getByRole('button', { name: 'Put into the console' }).click();
      await runDraft(site);
    }
  }
}
