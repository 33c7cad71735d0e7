// Every kind of exercise has its task, its reply and its buttons in view, and at most one prompt.
import type { Page } from '@playwright/test';
import { button, excess, expect, test, violations } from '../support/site';
import { taskBar } from '../support/task';

const KINDS = [
  { kind: 'step', path: 'notes/key-value-store' },
  { kind: 'scene', path: 'notes/leases-and-locks#scene-choose-a-ttl' },
  { kind: 'question', path: 'questions#find-member' },
  { kind: 'drill', path: 'drills#keys/get' },
  { kind: 'lab', path: 'labs/first-steps' },
  { kind: 'incident', path: 'incidents#easy-35' },
  { kind: 'trial', path: 'trials/etcd', start: 'Start the trial' },
  { kind: 'exam', path: 'exam', start: 'Start the exam' },
];
const SCREENS = [
  { name: 'laptop', viewport: { width: 1366, height: 650 } },
  { name: 'phone', viewport: { width: 390, height: 664 } },
];

/** Keeps a picture of each theme in the folder that `SCENES` names, to compare the kinds side by side. */
async function keepPictures(page: Page, name: string) {
  if (!process.env.SCENES) return;
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${process.env.SCENES}/${name}-${colorScheme}.png` });
  }
}

for (const { name, viewport } of SCREENS) {
  for (const { kind, path, start } of KINDS) {
    test(`the bar of each kind is in view: ${kind} on a ${name}`, async ({ site, page }) => {
      await page.setViewportSize(viewport);
      await site.open(path);
      if (start) await button(page, start).click();

      const bar = taskBar(page);
      await expect(bar).toHaveAttribute('data-state', 'open', { timeout: 120_000 });
      await expect(bar.getByRole('button').first()).toBeVisible();
      await keepPictures(page, `${kind}-${name}`);

      await expect(bar).toBeInViewport({ ratio: 1 });
      expect(await page.locator('textarea:visible').count()).toBeLessThanOrEqual(1);
      expect(await excess(page)).toBeLessThanOrEqual(0);
      expect(await violations(page, '.task-bar:not([hidden])')).toEqual([]);
    });
  }
}
