// Looks at a scene from a phone to a projector.
import type { Page } from '@playwright/test';
import { figureFlaws } from './figure-flaws';
import { button, expect } from './site';

export const SIZES = [
  { width: 1280, height: 720 },
  { width: 1440, height: 800 },
  { width: 1920, height: 1080 },
  { width: 390, height: 664 },
];

/** The pictures, and what the panel has. */
const PLACES = '#pane-cluster .cluster, .panel-place:not(.below-picture) :is(.panel, .player)';
/** What is as long as its content: lists, tables, logs, a diagram of many machines, and a panel with trouble. */
const SCROLLING =
  '.inside, .writes-table, .store-tables, .component-log, .object-pane, .object-pane *, .diagram-window, .panel-body:has(.panel-trouble)';
/** A phone has no room for all of an inside, of a panel, or of etcd's members with their logs. */
const SCROLLING_ON_PHONE = `${SCROLLING}, .insides, .panel-body, .player-caption, #etcd-members, .members-diagram`;
/** For how many milliseconds a flaw may last while the page follows a change. */
const SETTLING = 2_000;

async function flawsOf(page: Page): Promise<string[]> {
  const isPhone = (page.viewportSize()?.width ?? 0) < 860;
  const found = [];
  for (const place of await page.locator(PLACES).filter({ visible: true }).all()) {
    found.push(...(await place.evaluate(figureFlaws, { scrolling: isPhone ? SCROLLING_ON_PHONE : SCROLLING })));
  }
  return found;
}

/** Checks the words of the picture and of the panel as they are now. With SCENES=FOLDER, it saves a screenshot. */
export async function expectLegible(page: Page, scene: string) {
  const width = page.viewportSize()?.width;
  // A view first follows its size, and then draws.
  await page.evaluate(async () => {
    for (let frame = 0; frame < 4; frame += 1) await new Promise(requestAnimationFrame);
  });

  let flaws = await flawsOf(page);
  for (const end = Date.now() + SETTLING; flaws.length > 0 && Date.now() < end; flaws = await flawsOf(page)) {
    await page.waitForTimeout(SETTLING / 2);
  }
  expect.soft(flaws, `${scene} at ${width}`).toEqual([]);

  if (process.env.SCENES) {
    await page.screenshot({
      path: `${process.env.SCENES}/${scene.replace(/\W+/g, '-')}-${width}.png`,
      animations: 'disabled',
    });
  }
}

/** Checks what is on the screen at each size. */
export async function expectLegibleAtEachSize(page: Page, scene: string) {
  await atEachSize(page, scene, () => expectLegible(page, scene));
}

/** Runs a check at each size, and returns to the first. */
export async function atEachSize(page: Page, scene: string, check: (message: string) => Promise<void>) {
  for (const size of SIZES) {
    await page.setViewportSize(size);
    // Only some pages have tabs on a phone.
    if (
      size.width < 860 &&
      (await page.locator('.workbench:not(.front)').count()) > 0 &&
      !(await page.locator('.presented').count())
    ) {
      await page.getByRole('tab', { name: 'Cluster', exact: true }).click();
    }
    await check(`${scene} at ${size.width}`);
  }
  await page.setViewportSize(SIZES[0]);
}

/** Runs a check while the cluster's time stands still. */
export async function whilePaused(page: Page, check: () => Promise<void>) {
  await button(page, 'Pause time').click();
  await check();
  await button(page, 'Play').click();
}
