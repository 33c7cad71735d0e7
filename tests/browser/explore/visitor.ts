// Acts on the site as a person can, and checks the rules after each action.
import { writeFileSync } from 'node:fs';
import type { Page, Request, TestInfo } from '@playwright/test';
import { saveSheets, type Shot } from '../support/contact-sheet';
import { DOUBLE_TAP, newMark, test as base } from '../support/site';
import { storedText } from '../support/stored';
import { type Control, installEyes, type Sight } from './eyes';

export type Action =
  | { open: string }
  | { press: Control; mayBeIgnored?: boolean }
  | { key: string }
  | { type: string }
  | { browser: 'back' | 'reload' }
  | { resize: { width: number; height: number } };

/** How long the page may load, in milliseconds. */
const LOADING_MAX = 120_000;
/** How long a request counts as loading, in milliseconds. One of a worker that has ended may never report its end. */
const REQUEST_MAX = 5_000;
const SHOT_INTERVAL = 10;

export class Visitor {
  readonly actions: Action[] = [];
  /** Each broken rule, once. */
  readonly failures: string[] = [];
  readonly shots: Shot[] = [];
  /** Those of the latest screen. */
  controls: Control[] = [];
  /** How long a rule may stay broken, in milliseconds. It only delays failures. */
  patience = 60_000;
  /** Whether every tenth screen goes onto a contact sheet. */
  takesShots = false;

  private viewport: Script['viewport'];
  private errors: string[] = [];
  /** The words that identify the typed lines, before and after the console has shown them. */
  private typedMarks: string[] = [];
  private shownMarks = new Set<string>();
  private hasBrowserAnswered = false;
  /** The open requests, and when each began. */
  private requests = new Map<Request, number>();
  private latestTap = { x: 0, y: 0, time: 0 };

  constructor(readonly page: Page, private info: TestInfo, private hasTouch: boolean) {
    this.viewport = page.viewportSize();
    const answered = () => (this.hasBrowserAnswered = true);
    this.page.on('download', answered).on('filechooser', answered);
    this.page.on('popup', (popup) => popup.close().then(answered));
    this.page.on('pageerror', (error) => this.errors.push(`error: ${error.message}`));

    const ended = (request: Request) => this.requests.delete(request);
    this.page.on('request', (request) => this.requests.set(request, Date.now())).on('requestfinished', ended).on('requestfailed', ended);
  }

  /** Returns `false` if the action is not possible on this screen. */
  async act(action: Action): Promise<boolean> {
    if (!(await this.perform(action))) return false;
    this.actions.push(action);

    const flaws = await this.settle();
    if (flaws.length > 0) await this.report(flaws);
    if (this.takesShots && this.actions.length % SHOT_INTERVAL === 0) {
      this.shots.push({ caption: `${this.actions.length} ${JSON.stringify(action)}`, png: await this.page.screenshot(), flaws });
    }

    await this.page.evaluate(() => [eyes.expectNothing(), eyes.excuseFocus()]);
    return true;
  }

  private async perform(action: Action): Promise<boolean> {
    const { page } = this;
    if ('press' in action) return this.press(action.press, action.mayBeIgnored);
    if ('type' in action) return this.type(action.type);

    if ('open' in action) {
      // Otherwise, an address that only differs in its anchor would not load.
      await page.goto('robots.txt');
      await page.goto(action.open);
    } else if ('resize' in action) {
      if (await page.evaluate(() => document.fullscreenElement !== null)) return false;
      await page.setViewportSize(action.resize);
    } else if ('key' in action) {
      if (action.key === 'Escape') await page.evaluate(() => eyes.expectEscape());
      await page.keyboard.press(action.key);
      if (action.key.endsWith('Tab')) await page.evaluate(() => eyes.excuseFocus());
    } else if (action.browser === 'reload') {
      await page.reload();
    } else {
      await page.goBack();
      if (page.url().endsWith('robots.txt')) await page.goForward();
    }
    return true;
  }

  private async press(control: Control, mayBeIgnored = false): Promise<boolean> {
    const { page } = this;
    const point = await page.evaluate((control) => eyes.aim(control), control);
    if (!point) return false;

    if (control.name.startsWith('Yes, delete')) {
      this.typedMarks = [];
      this.shownMarks.clear();
    }
    this.hasBrowserAnswered = false;

    await (this.hasTouch ? this.avoidDoubleTap(point) : page.mouse.move(point.x, point.y));
    await page.evaluate((mayBeIgnored) => eyes.expectAnswer(mayBeIgnored), mayBeIgnored);
    await (this.hasTouch ? page.touchscreen.tap(point.x, point.y) : page.mouse.click(point.x, point.y));
    this.latestTap = { ...point, time: Date.now() };

    // The browser draws the list of a select, which only keys reach.
    if (control.kind.includes('> select.')) {
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Enter');
    }
    return true;
  }

  private async avoidDoubleTap({ x, y }: { x: number; y: number }) {
    const isNear = Math.hypot(x - this.latestTap.x, y - this.latestTap.y) < DOUBLE_TAP.distance;
    const rest = this.latestTap.time + DOUBLE_TAP.time - Date.now();
    if (isNear && rest > 0) await this.page.waitForTimeout(rest);
  }

  private async type(line: string): Promise<boolean> {
    const prompt = this.controls.find(({ name }) => /^(Console input|Your command)/.test(name));
    if (!prompt || !(await this.press(prompt))) return false;

    const mark = newMark();
    this.typedMarks.push(mark);
    await this.page.evaluate(() => eyes.expectNothing());
    await this.page.keyboard.insertText(`${line} # ${mark}`);
    await this.page.keyboard.press('Enter');
    return true;
  }

  /** Waits until the page is at rest and keeps all rules. Returns those that it keeps breaking. */
  private async settle(): Promise<string[]> {
    const began = Date.now();
    let loadedAt = began;
    let previous: string | undefined;

    for (let round = 0; ; round += 1) {
      const { isLoading, controls, flaws } = await this.look(round > 0);
      const kinds = controls.map(({ kind }) => kind).join();
      this.controls = controls;

      if (isLoading) loadedAt = Date.now();
      else if (flaws.length === 0 && kinds === previous) return [];

      if (Date.now() - loadedAt > this.patience) return flaws;
      if (loadedAt - began > LOADING_MAX) return ['never loads'];
      previous = isLoading ? undefined : kinds;

      // Looking all the time would slow the page down.
      await this.page.waitForTimeout(Math.min(50 * round, 500));
    }
  }

  /** The screen, with the flaws that are new. */
  private async look(readsStore: boolean): Promise<Sight> {
    let sight: Sight;
    try {
      // Playwright's own encoding of objects is slow.
      sight = JSON.parse(await this.page.evaluate((hasAnswered) => eyes.look(hasAnswered).then(JSON.stringify), this.hasBrowserAnswered));
      sight.flaws.push(...this.errors);
      // What arrives late would pass for the answer to the next press.
      sight.isLoading ||= [...this.requests.values()].some((began) => Date.now() - began < REQUEST_MAX);
      if (readsStore) sight.flaws.push(...(await this.lostWork()));
    } catch (error) {
      if (!String(error).includes('navigation')) throw error;
      return { isLoading: true, controls: [], flaws: [] };
    }

    const isNew = (flaw: string) => !this.failures.includes(flaw);
    const withCause = (flaw: string) => (flaw.startsWith('focus lost') ? `${flaw} after ${JSON.stringify(this.actions.at(-1))}` : flaw);
    return { ...sight, flaws: [...new Set(sight.flaws)].map(withCause).filter(isNew) };
  }

  private async lostWork(): Promise<string[]> {
    if (this.typedMarks.length === 0) return [];

    // The console of a figure is not stored.
    const log = (await this.page.locator('.console [aria-label="Console output"]').allTextContents()).join();
    for (const mark of this.typedMarks) {
      if (log.includes(mark)) this.shownMarks.add(mark);
    }

    const stored = await storedText(this.page, 'pieces');
    return [...this.shownMarks].filter((mark) => !stored.includes(mark)).map((mark) => `work lost: the line with ${mark}`);
  }

  private async report(flaws: string[]) {
    const path = this.info.outputPath(`action-${this.actions.length}`);
    const script: Script = { viewport: this.viewport, hasTouch: this.hasTouch, actions: this.actions };
    writeFileSync(`${path}.json`, JSON.stringify(script));
    await this.page.screenshot({ path: `${path}.png` });

    const latest = this.actions.slice(-5).map((action) => `  ${JSON.stringify(action)}`);
    console.log([...flaws, `at ${this.page.url()}, after`, ...latest, `To repeat it: cargo xtask explore --replay ${path}.json\n`].join('\n'));
    this.failures.push(...flaws);
  }
}

/** All that a visitor has done, and on which device. */
export interface Script {
  viewport: { width: number; height: number } | null;
  hasTouch: boolean;
  actions: Action[];
}

export const test = base.extend<{ visitor: Visitor }>({
  permissions: [['clipboard-read', 'clipboard-write'], { scope: 'test' }],
  visitor: async ({ site, context, browser, baseURL, hasTouch }, use, info) => {
    await context.route((url) => url.origin !== new URL(baseURL ?? '').origin, (route) => route.abort());
    // The local site would ask for the state of its build all the time.
    await context.route('**/live-reload.js?*', (route) => route.fulfill({ contentType: 'text/javascript', body: '' }));
    await context.addInitScript(installEyes);
    await site.page.emulateMedia({ reducedMotion: 'reduce' });

    const visitor = new Visitor(site.page, info, hasTouch);
    await use(visitor);

    console.log(`${info.title}: ${visitor.actions.length} actions`);
    if (visitor.takesShots) await saveSheets(browser, visitor.shots, hasTouch ? 6 : 3, info.outputPath('sheet'));
  },
});
