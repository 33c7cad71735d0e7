// Measures what each first visit downloads behind a slow line, and fails if that has jumped, if a file arrives twice,
// or if the tab takes too much memory.
// Usage: node first-visits.mjs [--files] [NAME…]
//
// The build divides the code by the same visits (xtask/ship/src/stages/visits.rs).
import { chromium } from '@playwright/test';
import { parseArgs } from 'node:util';
import { CHROMIUM } from './support/chromium.mjs';
import { watchMemory } from './support/memory.mjs';
import { SEED, seedRandom } from './support/sample.mjs';
import { slowLine } from './support/slow-line.mjs';

/**
 * @typedef {import('@playwright/test').Page} Page
 *
 * @typedef {object} Milestone
 * @property {string} until
 * @property {number} recorded The download when somebody last accepted it, in kilobytes of 1,000 bytes since the visit began.
 * @property {(page: Page) => Promise<unknown>} reach
 *
 * @typedef {{ name: string, path: string, milestones: Milestone[] }} Visit
 */

/** Waits for a text, without the growing pauses of Playwright's own waits. @param {Page} page @param {string} selector */
const shows = (page, selector, text = '') =>
  page.waitForFunction(([selector, text]) => document.querySelector(selector)?.textContent?.includes(text), [selector, text], { polling: 50 });

/** @param {string} line @param {string} answer */
const command = (line, answer) => async (/** @type {Page} */ page) => {
  const input = page.getByRole('textbox', { name: 'Console input' });
  await input.fill(line);
  await input.press('Enter');
  await shows(page, '[role=log]', answer);
};

const getPods = command('kubectl get pods', 'RESTARTS');
const putKey = command('etcdctl put greeting hello', 'OK');

/** @param {Page} page */
async function getPodsAtPrompt(page) {
  await page.getByText(/^root@\S+:~#/).first().waitFor();
  await getPods(page);
}

/** @param {Page} page */
async function scaleAndDescribe(page) {
  await command('kubectl scale deployment web --replicas=5', 'scaled')(page);
  await command('kubectl describe deployment web', 'Events:')(page);
}

/** @param {Page} page */
async function clickScheduler(page) {
  await shows(page, '#shell[data-started], #main');
  // On a busy machine, Playwright's own click takes seconds, in which the download goes on.
  await page.evaluate(() => document.querySelector('.poster .for-low [data-intro=kube-scheduler]')?.dispatchEvent(new MouseEvent('click', { bubbles: true })));
  await shows(page, '.poster-card section:not([hidden])', 'finds the nodes');
}

/** @param {Page} page */
async function killPod(page) {
  await page.waitForLoadState('domcontentloaded');
  await page.getByRole('button', { name: /^Kill a pod/ }).click();
  await shows(page, '.player', 'You delete a pod');
}

/** @param {Page} page */
const takeOver = (page) => shows(page, ':root:not([data-recorded]) .player', 'You delete a pod');

/** @param {Page} page */
async function typeAndStay(page) {
  await getPods(page);
  await page.waitForFunction(() => performance.now() > 120_000, undefined, { polling: 1_000 });
}

/** @param {Page} page */
async function answerDrill(page) {
  await shows(page, '.drills .task-title', 'Store');
  const [value, key] = await page.locator('.drills .task-title code').allTextContents();

  const prompt = page.getByRole('textbox', { name: 'Your command' });
  await prompt.fill(`etcdctl put ${key} ${value}`);
  await prompt.press('Enter');
  await shows(page, '.drills .task-reply', 'It comes again');
}

/** @param {Page} page */
async function doFirstStep(page) {
  await page.locator('#shell').waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Do it for me' }).click();
  await shows(page, '#step-run-container[data-state=done]');
}

/** @param {Page} page */
async function answerInLab(page) {
  await page.locator('.task-bar').waitFor();
  await command('kubectl get pods', 'No resources')(page);
}

/** @type {Visit[]} */
const VISITS = [
  {
    name: 'button',
    path: '',
    milestones: [
      // The download goes on until the click, so this leaves room for a busy machine.
      { until: 'the first caption of a button', recorded: 650, reach: killPod },
      { until: 'that story in the live cluster', recorded: 3_965, reach: takeOver },
      { until: 'then a command, and two minutes in all', recorded: 7_439, reach: typeAndStay },
    ],
  },
  { name: 'ahead', path: '', milestones: [{ until: '`kubectl get pods`, typed ahead', recorded: 2_732, reach: getPods }] },
  {
    name: 'kubectl',
    path: '',
    milestones: [
      { until: '`kubectl get pods`, typed at the prompt', recorded: 2_732, reach: getPodsAtPrompt },
      { until: 'then `scale` and `describe`', recorded: 3_233, reach: scaleAndDescribe },
    ],
  },
  { name: 'etcd', path: 'etcd', milestones: [{ until: '`etcdctl put` on /etcd', recorded: 2_387, reach: putKey }] },
  { name: 'note', path: 'notes/etcdctl', milestones: [{ until: '`etcdctl put` on a note', recorded: 2_668, reach: putKey }] },
  { name: 'drill', path: 'drills#keys/put', milestones: [{ until: 'the verdict of an etcd drill', recorded: 2_864, reach: answerDrill }] },
  { name: 'essay', path: 'notes/how-kubernetes-works', milestones: [{ until: "the essay's first step", recorded: 3_828, reach: doFirstStep }] },
  { name: 'lab', path: 'labs/first-pod', milestones: [{ until: 'the first answer in a lab', recorded: 4_655, reach: answerInLab }] },
  // The line carries 800 kB in four seconds. The limit leaves room for a busy machine, on which the click comes later.
  { name: 'click', path: '', milestones: [{ until: 'the answer to a click on a component', recorded: 1_200, reach: clickScheduler }] },
];

/** A download fails if it grows by more than this factor. */
const JUMP = 1.1;
/** In MiB. */
const MEMORY_LIMIT = 250;

const site = new URL(process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/');
const { values: options, positionals: names } = parseArgs({ options: { files: { type: 'boolean' } }, allowPositionals: true });

const unknown = names.find((name) => !VISITS.some((visit) => visit.name === name));
if (unknown) throw new Error(`there is no visit ${unknown}; choose from ${VISITS.map(({ name }) => name).join(', ')}`);

/**
 * Prints a line, and returns whether the milestone is within its limit.
 * @param {Milestone} milestone
 * @param {{ path: string, bytes: number }[]} transfers
 * @param {number} seconds
 */
function report({ until, recorded }, transfers, seconds) {
  const kilobytes = transfers.reduce((sum, { bytes }) => sum + bytes, 0) / 1_000;
  // Chromium asks for the icon again whenever a player changes the address.
  const paths = transfers.filter(({ path, bytes }) => bytes > 0 && !path.endsWith('favicon.svg')).map(({ path }) => path);
  const repeated = paths.filter((path, at) => paths.indexOf(path) < at);
  const isGood = kilobytes <= recorded * JUMP && repeated.length === 0;

  console.log(`${until.padEnd(42)} ${kilobytes.toFixed(0).padStart(5)} kB, ${seconds.toFixed(1)} s (recorded: ${recorded})`);
  for (const path of repeated) console.log(`  arrives twice: ${path}`);
  if (!isGood || options.files) {
    for (const { path, bytes } of transfers) console.log(`${(bytes / 1_000).toFixed(1).padStart(9)}  ${path}`);
  }
  return isGood;
}

/**
 * Makes a visit, and returns whether it is within its limits.
 * @param {import('@playwright/test').Browser} browser
 * @param {Visit} visit
 */
async function measure(browser, { path, milestones }) {
  const line = await slowLine(site);
  const page = await browser.newPage({ viewport: { width: 1366, height: 650 } });
  page.setDefaultTimeout(180_000);
  await page.addInitScript(seedRandom, SEED);

  const stopWatching = await watchMemory(browser);
  const startedAt = performance.now();
  await page.goto(line.url + path, { waitUntil: 'commit' });

  const verdicts = [];
  for (const milestone of milestones) {
    await milestone.reach(page);
    verdicts.push(report(milestone, line.transfers, (performance.now() - startedAt) / 1_000));
  }

  const memory = stopWatching();
  if (memory) console.log(`  the tab takes at most ${memory.toFixed(0)} MiB (limit ${MEMORY_LIMIT})`);

  await page.close();
  line.close();
  return verdicts.every(Boolean) && memory <= MEMORY_LIMIT;
}

const browser = await chromium.launch(CHROMIUM);
try {
  for (const visit of VISITS.filter(({ name }) => names.length === 0 || names.includes(name))) {
    if (!(await measure(browser, visit))) process.exitCode = 1;
  }
} finally {
  await browser.close();
}
