// `cargo xtask bench waits`: what a learner waits for, from an address or a press to the console's next answer. If
// KUBARIUM_PROGRAM names the program, it replays each cluster, and the rest of the wait is the page's share.
import type { Browser, Page, TestInfo } from '@playwright/test';
import { readFileSync, readdirSync } from 'node:fs';
import { Learner } from '../support/answers';
import { programSeconds } from '../support/program-time';
import { SEED, seedRandom } from '../support/sample.mjs';
import { Site, button, downloadSession, expect, newMark, test } from '../support/site';
import { expectTask, taskButton } from '../support/task';
import { tasksOf } from '../support/thread-times';

const NOTES = new URL('../../../content/notes/', import.meta.url);
/** Playwright's own waits look too rarely to time anything. */
const PROMPTLY = { polling: 10, timeout: 120_000 };

const ADDRESSES = [
  './',
  'etcd',
  'notes/kubelet',
  'labs/first-pod',
  'labs/restore-cluster',
  'labs/quorum-lost',
  'incidents#easy-35',
  'incidents#hard-7',
];
/** A task of each trial that has a console. */
const TRIALS = [
  { trial: 'etcd', task: 'Task 1' },
  { trial: 'essentials', task: 'Task 7' },
];
/** The last chapters with the most to replay, each with a line after which its card offers every way back. */
const LAST_STEPS = [
  { note: 'run-an-application', harm: 'kubectl delete deployment db' },
  { note: 'how-kubernetes-works', harm: 'kubectl delete all --all' },
];
/** The last one finishes the step. */
const WAYS_BACK = ['Undo', 'Restart this step', 'Do it for me'];
const NOTE_KILOBYTES = 200;

/** The names of the notes in chapters. */
function books(): string[] {
  const isBook = (file: string) => /^layout: chapters$/m.test(readFileSync(new URL(file, NOTES), 'utf8'));
  return readdirSync(NOTES)
    .filter((file) => file.endsWith('.md') && isBook(file))
    .map((file) => file.replace(/^\d+-|\.md$/g, ''));
}

/** The IDs of a note's chapters, as they follow `#` in an address. */
async function chaptersOf(page: Page, note: string): Promise<string[]> {
  await page.goto(`notes/${note}`);
  const links = page.locator('.note a[href*="#chapter-"]');
  await links.first().waitFor({ state: 'attached' });

  const addresses = await links.evaluateAll((all: HTMLAnchorElement[]) =>
    all.filter((link) => link.pathname === location.pathname).map((link) => link.hash.slice(1)),
  );
  await page.goto('about:blank');
  return [...new Set(addresses)];
}

/** Enters a line as soon as the console shows a prompt, and waits for its output. */
async function nextAnswer(site: Site) {
  const mark = newMark();
  const takesLine = () =>
    document.querySelector('#console-input:read-write') &&
    document.querySelector('.console-line .prompt')?.textContent.trim();
  await site.page.waitForFunction(takesLine, null, PROMPTLY);
  await site.run(`echo a''${mark}`);
  await site.page.waitForFunction(
    (text) => document.querySelector('[role=log]')?.textContent.includes(text),
    `a${mark}`,
    PROMPTLY,
  );
}

/** Prints the time from the start of an action to the console's next answer, and the program's time for that cluster. */
async function report(what: string, site: Site, info: TestInfo, act: () => Promise<unknown>) {
  const began = performance.now();
  await act();
  await nextAnswer(site);
  const seconds = (performance.now() - began) / 1000;

  let native = '';
  const program = process.env.KUBARIUM_PROGRAM;
  if (program && (await button(site.page, 'Clusters').isVisible())) {
    const file = info.outputPath('session.txt');
    await downloadSession(site.page, file);
    await site.page.keyboard.press('Escape');
    native = `, program ${programSeconds(program, ['replay', file]).toFixed(2)} s`;
  }
  console.log(`${what}: ${seconds.toFixed(2)} s${native}`);
}

/** Times an address in a browser that has nothing stored. */
async function reportAddress(address: string, browser: Browser, info: TestInfo) {
  await using context = await browser.newContext();
  await context.addInitScript(seedRandom, SEED);
  const site = new Site(await context.newPage());
  await report(address, site, info, () => site.open(address));
}

for (const address of ADDRESSES) {
  test(`address ${address}`, ({ browser }, info) => reportAddress(address, browser, info));
}

for (const note of books()) {
  test(`chapters of ${note}`, async ({ page, browser }, info) => {
    for (const chapter of await chaptersOf(page, note)) await reportAddress(`notes/${note}#${chapter}`, browser, info);
  });
}

for (const { trial, task } of TRIALS) {
  test(`trial ${trial}`, async ({ site, page }, info) => {
    await page.goto(`trials/${trial}`);
    await button(page, 'Start the trial').click();
    await report(`trials/${trial}, ${task}`, site, info, () => page.getByRole('link', { name: task }).first().click());
  });
}

for (const { note, harm } of LAST_STEPS) {
  test(`last step of ${note}`, async ({ site, page }, info) => {
    const chapter = (await chaptersOf(page, note)).at(-1) ?? '';
    await page.goto(`notes/${note}#${chapter}`);
    const id = await page.locator('.note-step:visible').last().getAttribute('id');
    const step = { id: `${id}`.replace('step-', ''), chapter };
    const learner = new Learner(site, note);
    await learner.open(step);
    // You read the task first.
    await page.waitForTimeout(10_000);

    for (const way of WAYS_BACK) {
      await learner.arriveAt(step.id);
      await site.run(harm);
      await expectTask(page, 'wrong');
      await report(`${note}, ${way}`, site, info, () => taskButton(page, way).click());
    }
    await report(`${note}, reload`, site, info, () => page.reload());
  });
}

test(`a note of ${NOTE_KILOBYTES} kB`, async ({ site, page, browser }) => {
  const lessons = readdirSync(NOTES).filter((file) => file.endsWith('.md'));
  const texts = lessons.map((file) => readFileSync(new URL(file, NOTES), 'utf8').replace(/^---\n.*?\n---\n/s, ''));
  const buffer = Buffer.from(`# Long\n\n${texts.join('\n').slice(0, NOTE_KILOBYTES * 1000)}`);
  await site.ready('your-notes');
  await page.waitForLoadState('networkidle');
  const choosing = page.waitForEvent('filechooser');
  await page
    .getByRole('button', { name: /^Choose files/ })
    .first()
    .click();
  const chooser = await choosing;

  let seconds = 0;
  const tasks = await tasksOf(browser, page, async () => {
    const began = performance.now();
    await chooser.setFiles({ name: 'long.md', mimeType: 'text/markdown', buffer });
    await page.waitForFunction(() => document.querySelector('.note[data-path] .prose > *'), null, PROMPTLY);
    seconds = (performance.now() - began) / 1000;
    // Some work waits until the page has settled.
    await page.waitForTimeout(3_000);
  });
  expect(tasks.length).toBeGreaterThan(0);
  const longest = tasks.slice(0, 3).map((task) => task.toFixed(0));
  console.log(`a note of ${NOTE_KILOBYTES} kB: ${seconds.toFixed(2)} s, longest tasks ${longest.join(', ')} ms`);
});
