// Prints the share of a core that the site uses in Chromium without a GPU. Usage: node load.mjs [idle] [etcd] [front] [pods] [inside-NAME]
// With `--against URL`, it compares the processor time with that of another build, in alternating runs.
// It is the processor time of all of the browser's processes, so it includes the simulation and the compositor.
import { chromium, expect as base } from '@playwright/test';
import { parseArgs } from 'node:util';
import { CHROMIUM } from './support/chromium.mjs';

/** @typedef {import('@playwright/test').Page} Page */
/** @typedef {{ about: string, goal: number, path: string, prepare: (page: Page) => Promise<unknown>, act: (page: Page) => Promise<unknown> }} Scene */

/** How long the late parts get to load and compile, and how long a steady scene is measured, in milliseconds. */
const SETTLING = 12_000;
const STEADY = 20_000;
/** The pairs of runs in a comparison. */
const ROUNDS = 3;
const expect = base.configure({ timeout: 300_000 });

/**
 * Runs a command to its end. The page is rarely asked, because asking costs it time.
 * @param {Page} page
 * @param {string} command
 */
async function run(page, command) {
  const input = page.getByRole('textbox', { name: 'Console input' });
  const mark = String(Date.now());
  await expect(input).toBeEditable();
  await input.fill(`${command} && echo end''${mark}`);
  await input.press('Enter');
  const log = await page.getByRole('log', { name: 'Console output' }).elementHandle();
  await expect.poll(() => log?.textContent(), { intervals: [1_000] }).toContain(`end${mark}`);
}

/** @type {Record<string, Scene>} */
const SCENES = {
  idle: {
    about: 'a note beside an idle cluster',
    goal: 4,
    path: 'tour',
    prepare: (page) => run(page, 'kubectl get nodes'),
    act: (page) => page.waitForTimeout(STEADY),
  },
  etcd: {
    about: 'a note beside three idle etcd members',
    goal: 4,
    path: 'notes/etcd-playground',
    prepare: (page) => page.getByRole('tab', { name: 'Diagram' }).click().then(() => run(page, 'etcdctl member list')),
    act: (page) => page.waitForTimeout(STEADY),
  },
  front: {
    about: 'the front page with its traffic',
    goal: 15,
    path: '',
    prepare: (page) => expect(page.getByRole('img', { name: /^Visitors of .*all OK/ })).toBeVisible(),
    act: (page) => page.waitForTimeout(STEADY),
  },
  pods: {
    about: '1,000 pods start on 12 workers',
    goal: 33,
    path: 'embed.htm?page=tour&world=at-work&workers=12',
    prepare: (page) => run(page, 'kubectl rollout status deployment web'),
    act: (page) => run(page, 'kubectl scale deployment web --replicas=1000 && kubectl rollout status deployment web'),
  },
};

for (const name of ['apiserver', 'etcd', 'controllers', 'scheduler', 'kubelet', 'runtime', 'kube-proxy', 'coredns']) {
  SCENES[`inside-${name}`] = { ...SCENES.idle, about: `the inside ${name} of an idle cluster`, goal: 8, path: `tour?inside=${name}` };
}

/**
 * Returns the processor time in seconds.
 * @param {Scene} scene
 */
async function measure({ about, goal, path, prepare, act }, site = process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/') {
  const browser = await chromium.launch(CHROMIUM);
  try {
    const page = await browser.newPage({ viewport: { width: 1366, height: 650 }, serviceWorkers: 'block' });
    const [system, tab] = [await browser.newBrowserCDPSession(), await page.context().newCDPSession(page)];
    await tab.send('Performance.enable', { timeDomain: 'threadTicks' });
    const seconds = async () => {
      const { processInfo } = await system.send('SystemInfo.getProcessInfo');
      const main = (await tab.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'ThreadTime');
      if (!main) throw new Error('Chromium does not report the time of the main thread');
      return { wall: performance.now() / 1000, all: processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0), main: main.value };
    };
    await page.goto(new URL(path, site).href);
    await prepare(page);
    await expect(page.getByLabel(/^(Cluster diagram|Its decision)/).filter({ visible: true }).first()).toBeVisible();
    await page.waitForTimeout(SETTLING);
    const before = await seconds();
    await act(page);
    const after = await seconds();
    const wall = after.wall - before.wall;
    const [all, main] = [after.all - before.all, after.main - before.main].map((used) => ((100 * used) / wall).toFixed(1));
    console.log(`${about}: ${all} % of a core (goal: ${goal} %), ${main} % on the main thread, over ${wall.toFixed(0)} s`);
    return after.all - before.all;
  } finally {
    await browser.close();
  }
}

/**
 * @param {Scene} scene
 * @param {string} otherSite
 */
async function compare(scene, otherSite) {
  const changes = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const other = await measure(scene, otherSite);
    const own = await measure(scene);
    changes.push(`${(100 * (own / other - 1)).toFixed(1)} %`);
  }
  console.log(`more processor time than ${otherSite}: ${changes.join(', ')}`);
}

const { values, positionals } = parseArgs({ options: { against: { type: 'string' } }, allowPositionals: true });
for (const name of positionals.length > 0 ? positionals : Object.keys(SCENES)) {
  if (!Object.hasOwn(SCENES, name)) throw new Error(`there is no scene ${name}, only ${Object.keys(SCENES).join(', ')}`);
  await (values.against ? compare(SCENES[name], values.against) : measure(SCENES[name]));
}
