// Plays notes and labs, and saves a contact sheet of their finished steps. `cargo xtask sheet` sets the variables.
import type { Page } from '@playwright/test';
import { readdirSync, readFileSync } from 'node:fs';
import { saveSheets, type Shot } from '../support/contact-sheet';
import { figureFlaws } from '../support/figure-flaws';
import { isSolved, solve } from '../support/lab-solution';
import { expect, type Site, test } from '../support/site';

const SCREENS = [
  { name: 'laptop', size: { width: 1366, height: 650 }, columns: 2 },
  { name: 'phone', size: { width: 390, height: 664 }, columns: 6 },
  { name: 'projector', size: { width: 1920, height: 1080 }, columns: 2 },
];
const CONTENT = new URL('../../../content/', import.meta.url);
/** The time in which a picture shows the last messages of a command, in milliseconds. */
const SETTLING = 700;

const names = (process.env.KUBARIUM_SHEET ?? 'tracks/essentials').split(',');
const screens = (process.env.KUBARIUM_SCREENS ?? 'laptop').split(',').map((name) => {
  const screen = SCREENS.find((screen) => screen.name === name);
  if (!screen) throw new Error(`There is no screen "${name}". Choose laptop, phone or projector.`);
  return screen;
});

/** The addresses of the notes and labs that a name such as `labs`, `notes/pods` or `tracks/etcd` stands for. */
function pagesOf(name: string): string[] {
  const [folder, slug] = name.split('/');
  const slugOf = (file: string) => /^\d+-(.*)\.md$/.exec(file)?.[1];
  const all = ['notes', 'labs', 'tracks'].includes(folder) ? readdirSync(new URL(folder, CONTENT)).filter(slugOf) : [];
  const files = all.filter((file) => !slug || slugOf(file) === slug);
  if (files.length === 0) throw new Error(`There is no "${name}". Write a name such as notes/pods, tracks/etcd or labs.`);
  if (folder !== 'tracks') return files.map((file) => `${folder}/${slugOf(file)}`);

  const items = files.flatMap((file) => [...readFileSync(new URL(`tracks/${file}`, CONTENT), 'utf8').matchAll(/^- (note|lab):([\w-]+)/gm)]);
  return items.map(([, kind, slug]) => `${kind}s/${slug}`);
}

/** Follows a link, because loading the site again takes longer than playing most pages. */
async function turnTo(page: Page, address: string) {
  if (page.url() === 'about:blank') {
    await page.goto(address);
    return;
  }

  const title = await page.locator('.note h1').first().elementHandle();
  await page.evaluate((href) => {
    const link = document.body.appendChild(Object.assign(document.createElement('a'), { href }));
    link.click();
    link.remove();
  }, new URL(address, test.info().project.use.baseURL).href);
  await page.waitForFunction((title) => !title?.isConnected && document.querySelector('.note h1'), title);
}

/** Presses the next button on the way through a step, and says whether the step is done. Runs in the page. */
function advance(step: Element): boolean {
  // A scene above the step would keep the panes.
  step.scrollIntoView({ block: 'center' });
  if (step.getAttribute('data-state') === 'done') return !document.querySelector('.running.on');

  const labels = ["I don't know", 'Do it for me', 'Fast-forward', 'Begin this step'];
  const buttons = [...step.querySelectorAll('button')];
  if (step.hasAttribute('aria-current')) buttons.push(...document.querySelectorAll<HTMLButtonElement>('.task-bar.is-current button'));
  buttons.find((button) => labels.includes(button.textContent?.trim() ?? ''))?.click();
  return false;
}

/** Yields the name of each step when it is done. */
async function* playNote(site: Site, path: string) {
  const { page } = site;
  await turnTo(page, `${path}#one-page`);

  const steps = await page.$$('.note-step');
  if (steps.length === 0) {
    await site.answers();
    yield 'start';
  }
  for (const step of steps) {
    await page.waitForFunction(advance, step, { polling: 400, timeout: 180_000 });
    yield `${await step.getAttribute('id')}`;
  }
}

/** Sets the speed of the clock, without the scrolling and the focus of a real click. */
async function hurry(page: Page, factor: number) {
  const clock = page.locator('.timeline-bar button', { hasText: 'Clock' });
  await clock.dispatchEvent('click');
  await page.locator('.drawer-head select').selectOption(String(factor * 1000), { force: true });
  await clock.dispatchEvent('click');
}

async function* playLab(site: Site, path: string) {
  const { page } = site;
  await turnTo(page, path);
  await page.locator('.task-bar.is-current button', { hasText: 'Check' }).waitFor({ timeout: 180_000 });
  yield 'start';

  // A phone does not show the solution and the console together.
  await page.setViewportSize(SCREENS[0].size);
  await hurry(page, 10);
  await solve(site, page);
  await isSolved(page);
  await hurry(page, 1);
  yield 'solved';
}

/** Another size moves the text, and a question that comes into view then takes the panes. Runs in the page. */
function returnToTask() {
  const buttons = [...document.querySelectorAll<HTMLButtonElement>('.lent button')];
  buttons.find((button) => button.textContent?.trim() === 'Back to your cluster')?.click();
  document.querySelector(':is(.note-step, .lab-page) .task-bar')?.scrollIntoView({ block: 'end' });

  // A phone has the picture above the console.
  document.querySelector<HTMLElement>('#tab-pane-console[aria-selected=false]')?.click();
}

async function shoot(page: Page, caption: string, path: string): Promise<Shot> {
  // A pointer that rests on the diagram would dim it.
  await page.mouse.move(0, 0);

  // A flaw counts once it has outlasted the layout for a new size.
  let flaws: string[] = [];
  for (let look = 0; look < 4; look += 1) {
    await page.waitForTimeout(SETTLING / 2);
    await page.evaluate(returnToTask);
    await page.waitForTimeout(SETTLING / 2);

    const isLent = (await page.locator('body.lends').count()) > 0;
    flaws = isLent ? ['a scene or a question hides the picture'] : await page.locator('#pane-cluster').evaluate(figureFlaws);
    if (flaws.length === 0) break;
  }
  return { caption, flaws, png: await page.screenshot({ path }) };
}

test.use({ viewport: screens[0].size, colorScheme: process.env.KUBARIUM_DARK ? 'dark' : 'light', contextOptions: { reducedMotion: 'reduce' } });

test('each finished step has a whole, legible picture', { tag: '@gate' }, async ({ site, page, browser }, { project }) => {
  // Each wait has a limit of its own.
  test.setTimeout(0);
  const sheets = screens.map((screen) => ({ ...screen, shots: [] as Shot[] }));
  const failures: string[] = [];

  for (const path of new Set(names.flatMap(pagesOf))) {
    const known = failures.length;
    try {
      for await (const moment of path.startsWith('labs/') ? playLab(site, path) : playNote(site, path)) {
        // The first screen comes last, because the steps are played on it.
        for (const { name, size, shots } of sheets.toReversed()) {
          await page.setViewportSize(size);
          const shot = await shoot(page, `${path}: ${moment}`, `${project.outputDir}/${name}/${path}/${moment}.png`);
          shots.push(shot);
          if (shot.flaws.length > 0) failures.push(`${shot.caption}, ${name}: ${shot.flaws.slice(0, 4).join('; ')}`);
        }
      }
    } catch (error) {
      // The other pages still get their sheets.
      failures.push(`${path} is stuck: ${String(error)}`);
      await page.screenshot({ path: `${project.outputDir}/stuck/${path}.png` });
    }
    console.log(failures.slice(known).join('\n') || `${path}: ok`);
  }

  for (const { name, shots, columns } of sheets) await saveSheets(browser, shots, columns, `${project.outputDir}/${name}`);
  expect(failures).toEqual([]);
});
