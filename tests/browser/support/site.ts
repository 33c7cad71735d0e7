// The site as users see it: by roles and names only, which are the contract between the page and these tests.
import AxeBuilder from '@axe-core/playwright';
import { test as base, expect, type Locator, type Page, type TestInfo } from '@playwright/test';
import { SEED, seedRandom } from './sample.mjs';

/** A page about etcd without steps, so it shows your own cluster. If it is opened first, that has three members. */
export const ETCD = 'notes/etcd-playground';
export const MEMBERS = ['etcd-0', 'etcd-1', 'etcd-2'];
export const ALL_ENDPOINTS = '--endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379';

let marks = 0;

/** A word that the current test has not typed yet. */
export function newMark(): string {
  marks += 1;
  return `mark${String(marks).padStart(4, '0')}`;
}

export class Site {
  readonly input: Locator;
  readonly log: Locator;
  /** The button of the console's menu. */
  readonly tools: Locator;
  /** The name of the cluster in that menu. */
  readonly cluster: Locator;
  /** The screen of a full-screen program. */
  readonly screen: Locator;
  /** The inside of a component, which has the place of the diagram. */
  readonly inside: Locator;
  /** The panel of whatever is selected. */
  readonly panel: Locator;
  /** The button that leaves an inside or another closeup. */
  readonly wayBack: Locator;

  constructor(readonly page: Page) {
    this.input = page.getByRole('textbox', { name: 'Console input' });
    this.log = page.getByRole('log', { name: 'Console output' });
    this.tools = button(page, 'Console tools');
    this.cluster = page.locator('.cluster-name');
    this.screen = page.getByRole('region', { name: 'Console screen' });
    this.inside = page.getByRole('region', { name: 'Inside the component' });
    this.panel = page.getByRole('region', { name: / details$/ });
    this.wayBack = page.getByRole('button', { name: /^Back to / }).and(page.locator('.way-back'));
  }

  /** Opens a route, by default a page about etcd. The path is relative to the site's base address. */
  async open(path = ETCD) {
    await this.page.goto(path);
  }

  /** Opens a route and waits until the console responds. */
  async ready(path = ETCD) {
    await this.open(path);
    await this.answers();
  }

  /** Waits until the console runs a command. The quotes distinguish the command from its output. */
  async answers(mark = `ready-${newMark()}`) {
    await expect(this.input).toBeEditable({ timeout: 120_000 });
    await this.run(`echo ${mark.slice(0, 3)}''${mark.slice(3)}`);
    await expect(this.log).toContainText(mark);
  }

  /** Types and submits a command, without waiting for its end. */
  async run(command: string) {
    await this.input.fill(command);
    await this.input.press('Enter');
  }

  /** Runs a command and returns the lines of its output. */
  async outputOf(command: string, timeout = 30_000): Promise<string[]> {
    const mark = newMark();
    await this.run(`echo b''${mark}; ${command}; echo e''${mark}`);
    await expect(this.log).toContainText(`e${mark}`, { timeout });
    const lines = (await this.log.innerText()).split('\n').map((line) => line.trimEnd());
    // Blank lines at the edges come from the layout, not from the command.
    const between = lines.slice(lines.indexOf(`b${mark}`) + 1, lines.indexOf(`e${mark}`));
    const notices = (await this.log.locator('[role=note], .tip-repeat').allInnerTexts()).flatMap((text) => text.split('\n'));
    return between.filter((line) => line !== '' && !notices.includes(line));
  }

  /** Chooses an item of the console's menu. */
  async useTool(name: string) {
    await this.tools.click({ timeout: 60_000 });
    await this.page.locator('#console-menu').getByRole('button', { name, exact: true }).click();
  }

  /** Waits for a folded tip, and unfolds the latest one. */
  async unfoldTip() {
    await this.log.getByRole('button', { name: 'Show more' }).last().click({ timeout: 60_000 });
  }

  /** The list of pages above the text, unfolded. */
  async sidebar(name = 'Notes'): Promise<Locator> {
    const list = this.page.getByRole('navigation', { name });
    await expect(list).toBeVisible();
    const toggle = list.getByRole('button', { name: 'Contents' });
    if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
    return list;
  }

  /** The button of a component on the diagram. */
  component(name: string): Locator {
    const buttons = this.page.getByRole('button', { name: new RegExp(`^${escaped(name)}(?![\\w-])`) });
    return buttons.and(this.page.locator(':not(.question-part, .in-slide *, .panel *)'));
  }

  /** Opens the panel of a component. */
  async inspect(name: string): Promise<Locator> {
    const panel = this.page.getByRole('region', { name: `${name} details` });
    if (await panel.isVisible()) return panel;

    await this.component(name).click();
    await expect(panel).toBeVisible();
    return panel;
  }

  /** Opens the inside of a component. */
  async lookInside(name: string) {
    const panel = await this.inspect(name);
    await panel.getByRole('button', { name: 'Look inside' }).click();
    await expect(this.inside).toBeVisible();
  }

  /** Opens the details of the selected part, which take the place of the picture. */
  async details(): Promise<Locator> {
    await this.panel.getByRole('button', { name: 'Details', exact: true }).click();
    return this.page.getByRole('region', { name: /^The details of / });
  }

  /** Opens the panel that introduces the component of the open inside. */
  async introduce(): Promise<Locator> {
    await this.inside.getByTitle('Show what it is and does').click();
    return this.panel;
  }

  /** Turns the inside of the controller manager to one controller, with its button or from the menu. */
  async chooseController(title: string) {
    const own = this.inside.getByRole('toolbar', { name: 'Controllers' }).getByRole('button', { name: new RegExp(`^${title}\\b`) });
    const menu = this.inside.getByRole('combobox', { name: 'Other controllers' });
    await expect(own.or(menu).first()).toBeVisible();
    await ((await own.isVisible()) ? own.click() : menu.selectOption({ label: title }));
  }

  /** Imposes a fault or a repair from the panel of a component. `action` leaves out the name that its button may end in. */
  async act(name: string, action: string) {
    const panel = await this.inspect(name);
    const wanted = panel.getByRole('button', { name: new RegExp(`^${action}($| (?!the clock))`) });
    const more = panel.getByRole('button', { name: 'More', exact: true, expanded: false });
    await expect(wanted.or(more).first()).toBeVisible();

    const isRare = !(await wanted.isVisible());
    if (isRare) await more.click();
    await wanted.click();
    if (isRare) await panel.getByRole('button', { name: 'More', exact: true }).click();
  }

  /** The name and description of a component's button in lower case, which contain its role and state. */
  async saysOf(name: string): Promise<string> {
    return this.component(name).evaluate((button) => {
      const ids = (button.getAttribute('aria-describedby') ?? '').split(/\s+/);
      const described = ids.map((id) => document.getElementById(id)?.textContent ?? '');
      const words = [button.getAttribute('aria-label'), button.getAttribute('aria-description'), ...described];
      return words.concat(button.textContent).join(' ').toLowerCase();
    });
  }

  /** Waits until exactly one of the members is shown as the leader, and returns its name. */
  async leader(among = MEMBERS): Promise<string> {
    let leaders: string[] = [];
    await expect
      .poll(
        async () => {
          const said = await Promise.all(among.map((name) => this.saysOf(name)));
          leaders = among.filter((_, at) => /\bleader\b/.test(said[at]));
          return leaders.length;
        },
        { timeout: 30_000, message: 'one member leads' },
      )
      .toBe(1);
    return leaders[0];
  }
}

/** The button with exactly this name. */
export function button(page: Page, name: string): Locator {
  return page.getByRole('button', { name, exact: true });
}

/** Two taps within this many milliseconds and pixels are a double tap, whose second half many buttons ignore. */
export const DOUBLE_TAP = { time: 500, distance: 100 };

/** Taps a button so long after any earlier tap that it counts by itself. */
export async function tapSingly(target: Locator) {
  await target.page().waitForTimeout(DOUBLE_TAP.time);
  await target.tap();
}

/** Chooses an item of a menu in the header. */
export async function choose(page: Page, menu: 'Clusters' | 'Layout', item: string) {
  await button(page, menu).click();
  await button(page, item).and(page.locator(':not(.fault-line *)')).click();
}

/** A link of the header. */
export function door(page: Page, name: string): Locator {
  return page.getByRole('navigation', { name: 'Site' }).getByRole('link', { name, exact: true });
}

/** Goes to a kind of exercise, through the door Practice. */
export async function practice(page: Page, name: string) {
  await door(page, 'Practice').click();
  await page.locator('.exercises').getByRole('link', { name, exact: true }).click();
}

/** The timeline's button with the time, which opens the speed and the lists. */
export function clock(page: Page): Locator {
  return page.getByRole('button', { name: /^Clock/ });
}

/** Sets the speed of the clock, as a multiple of real time. */
export async function setSpeed(page: Page, factor: number) {
  await clock(page).click({ timeout: 60_000 });
  await page.getByRole('combobox', { name: 'Speed' }).selectOption(String(factor * 1000));
  await clock(page).click();
}

/** Starts a world from the dialog with all worlds, without waiting until it is ready. */
export async function newCluster(page: Page, world: RegExp) {
  await choose(page, 'Clusters', 'New cluster');
  const dialog = page.getByRole('dialog', { name: 'New cluster' });
  await dialog.getByRole('radio', { name: world }).check();
  await button(page, 'Start').click();
  await expect(dialog).toBeHidden();
}

/** Delays requests for an address until the returned function is called. */
export async function hold(page: Page, address: string | RegExp): Promise<() => void> {
  let come = () => {};
  const gate = new Promise<void>((resolve) => (come = resolve));
  await page.route(address, async (route) => {
    await gate;
    await route.continue();
  });
  return come;
}

/** How much wider the page is than the screen, in pixels. */
export function excess(page: Page): Promise<number> {
  return page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
}

const COLOUR_RULES = ['color-contrast', 'link-in-text-block'];

/**
 * The problems that axe finds on the page, or in a part of it. The light and the dark theme only differ in colors, so rules
 * about colors are checked twice, in `coloured`, and the others once.
 */
export async function violations(page: Page, part?: string, coloured = part): Promise<string[]> {
  const found: string[] = [];
  const check = async (colorScheme: 'light' | 'dark', within: string | undefined, choose: (axe: AxeBuilder) => void) => {
    // Without transitions, because axe would otherwise see intermediate colors.
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    // Loading axe takes longer than most checks, so a page only loads it once.
    const axeSource = (await page.evaluate(() => 'axe' in window)) ? ';' : undefined;
    // No check covers a frame, for which axe would open a separate page, and try to run a script in the preview's sandbox.
    const axe = new AxeBuilder({ page, axeSource }).setLegacyMode().options({ iframes: false, resultTypes: ['violations'] });
    choose(within ? axe.include(within) : axe);
    const { violations } = await axe.analyze();
    // axe only knows Tab, but the arrow keys reach the tables of old output.
    const scrolling = violations.find(({ id }) => id === 'scrollable-region-focusable');
    if (scrolling) scrolling.nodes = scrolling.nodes.filter(({ html }) => !/^<div class="ruled"[^>]*tabindex="-1"/.test(html));
    const places = (nodes: { target: unknown[] }[]) => nodes.map((node) => node.target.join(' ')).join(', ');
    found.push(...violations.filter(({ nodes }) => nodes.length > 0).map((one) => `${colorScheme}: ${one.id}: ${places(one.nodes)}`));
  };
  // The page makes wide blocks focusable a moment after its layout. If it does not, axe reports them.
  const isSettled = () => [...document.querySelectorAll('.prose :is(pre, .table):not([tabindex])')].every((it) => it.scrollWidth <= it.clientWidth);
  await page.waitForFunction(isSettled, undefined, { timeout: 5_000 }).catch(() => {});
  const colours = (axe: AxeBuilder) => axe.withRules(COLOUR_RULES);
  await check('light', part, (axe) => coloured === part || axe.disableRules(COLOUR_RULES));
  if (coloured !== part) await check('light', coloured, colours);
  await check('dark', coloured, colours);
  return found;
}

/** Presses a key until the name of the focused element begins with `name`. */
export async function tabTo(page: Page, name: string, key = 'Tab', most = 200) {
  for (let pressed = 0; pressed < most; pressed += 1) {
    await page.keyboard.press(key);
    const label = await page.evaluate(() => {
      const focused = document.activeElement;
      return focused?.getAttribute('aria-label') ?? focused?.textContent?.trim() ?? '';
    });
    if (label.startsWith(name)) return;
  }
  throw new Error(`${most} times ${key} did not reach ${name}`);
}

/** Enters the diagram, which is a single tab stop, and moves to a part with the arrow keys. */
export async function arrowTo(page: Page, name: string, key = 'Tab') {
  const isInside = () => page.evaluate(() => Boolean(document.activeElement?.closest('.diagram')));
  for (let pressed = 0; pressed < 40 && !(await isInside()); pressed += 1) await page.keyboard.press(key);
  await tabTo(page, name, 'ArrowRight', 60);
}

function escaped(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}

/** Saves the open cluster as a file for `kubarium replay`, and leaves the dialog open. */
export async function downloadSession(page: Page, file: string) {
  await choose(page, 'Clusters', 'Share');
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download it as a file').click()]);
  await download.saveAs(file);
}

/** Keeps the cluster of a failed test for `kubarium replay`, or the browser's storage if the page offers no file. */
async function keepSession(page: Page, info: TestInfo) {
  page.setDefaultTimeout(5_000);
  try {
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.keyboard.press('Escape');
    await downloadSession(page, info.outputPath('session.txt'));
  } catch {
    await page.context().storageState({ indexedDB: true, path: info.outputPath('storage.json') });
  }
}

/** The base of all tests: the same seed gives the same clusters. */
export const seededTest = base.extend({
  context: async ({ context }, use) => {
    marks = 0;
    await context.addInitScript(seedRandom, SEED);
    await use(context);
  },
  page: async ({ page }, use, info) => {
    await use(page);
    if (info.status !== info.expectedStatus) await keepSession(page, info);
  },
});

interface Fixtures {
  site: Site;
  /** Patterns for errors that the test expects from the page. All others make the test fail. */
  expectedComplaints: RegExp[];
}

/** A test fails on uncaught errors, errors in the browser's console (also policy violations) and foreign requests. */
export const test = seededTest.extend<Fixtures>({
  expectedComplaints: [[], { option: true }],
  site: async ({ page, baseURL, expectedComplaints }, use, { project }) => {
    const complaints: string[] = [];
    page.on('pageerror', (error) => complaints.push(`uncaught: ${error.message}`));
    page.on('console', (message) => {
      // The page for an unknown address comes with the status 404, as on static hosts. Files have an extension.
      const isPage = message.text().includes('status of 404') && !/\.\w+$/.test(message.location().url.split(/[?#]/)[0]);
      // Tests open `robots.txt` to prepare the storage. It names no icon, so the browser guesses one.
      const isGuessedIcon = message.location().url.endsWith('/favicon.ico');
      // The local site has no recordings, so its stories wait for the cluster.
      const isRecording = ['gate', 'explore'].includes(project.name) && /\/story-\w+\.json$/.test(message.location().url);
      if (message.type() === 'error' && !isPage && !isGuessedIcon && !isRecording) complaints.push(`console: ${message.text()}`);
    });
    page.on('request', (request) => {
      const there = new URL(request.url());
      if (there.protocol.startsWith('http') && there.origin !== new URL(baseURL ?? '').origin) {
        complaints.push(`request to ${there.origin}`);
      }
    });
    await use(new Site(page));
    const unexpected = complaints.filter((complaint) => !expectedComplaints.some((pattern) => pattern.test(complaint)));
    expect(unexpected).toEqual([]);
  },
});

export { expect };
