// `cargo xtask bench views`: the cost of each view at its usual size and at ten times that. If KUBARIUM_PROGRAM names the
// program, it runs the same commands, and the difference is the page's share.
import { programSeconds } from '../support/program-time';
import { sessionFile, WORLDS } from '../support/session';
import { choose, clock, expect, type Site, test } from '../support/site';
import { rendererSeconds, tasksOf } from '../support/thread-times';
import type { Page } from '@playwright/test';

/** The commands of a workload, and the options and commands with which the program gets the page's cluster. */
interface Commands {
  script(count: number): string;
  options: string[];
  setup: string;
}

/** A view with a workload that grows with a number. */
interface Case {
  view: string;
  path: string;
  /** What the number counts, and its usual value. */
  unit: string;
  usual: number;
  commands?: Commands;
  /** Opens the view, if the address does not. */
  open?(site: Site, page: Page): Promise<void>;
  /** The part of the workload that uses the page's controls. */
  act?(site: Site, page: Page, count: number): Promise<void>;
}

const AT_WORK = 'embed.htm?page=tour&world=at-work';
const TIMEOUT = 600_000;

const onNodes = (script: Commands['script'], workers = 2): Commands => ({
  script,
  options: ['--kubernetes', '--workers', String(workers)],
  setup: 'kubectl create deployment web --image=nginx --replicas=3; kubectl rollout status deployment web',
});
const onEtcd = (script: Commands['script']): Commands => ({ script, options: [], setup: 'etcdctl endpoint health' });

const scale = (pods: number) => `kubectl scale deployment web --replicas=${pods} && kubectl rollout status deployment web | tail -n 1`;
const deployments = (count: number) =>
  `for n in $(seq ${count}); do kubectl create deployment app$n --image=nginx --replicas=2 && kubectl expose deployment app$n --port=80; done | tail -n 1; sleep 5`;
const transactions = (keys: number) =>
  `for b in $(seq ${keys / 100}); do { echo; seq 100 | sed "s|.*|put /k/$b-& value|"; echo; echo; } | etcdctl txn > /dev/null; done; sleep 2`;
const puts = (keys: number) => `for n in $(seq ${keys}); do etcdctl put /menu/dish$n $n; done | tail -n 1; sleep 2`;

const library = (page: Page) => page.getByRole('dialog', { name: 'Your clusters' });

/** An export with this many clusters, each with twenty commands. */
function exportOf(clusters: number) {
  const lines = Array.from({ length: clusters }, (_, index) => {
    const name = Buffer.from(`cluster-${index}`);
    // An entry whose ID and name are the same (crates/site/page/src/store).
    const entry = Buffer.from([name.length, ...name, name.length, ...name, 0, 1, 1, 1, 1]).toString('base64');
    const commands = Array.from({ length: 20 }, (_, key) => `etcdctl put key${key} ${index}`);
    return `session ${entry} ${sessionFile(WORLDS.etcd, commands, 60_000_000)}`;
  });
  return { name: 'export.txt', mimeType: 'text/plain', buffer: Buffer.from(['kubarium-backup 1', ...lines].join('\n')) };
}

async function importClusters(page: Page, clusters: number) {
  await choose(page, 'Clusters', 'Your clusters');
  await page.getByLabel('Import', { exact: true }).setInputFiles(exportOf(clusters));
  await expect(library(page).getByRole('status')).toContainText(`Imported ${clusters} clusters`, { timeout: TIMEOUT });
}

const CASES: Case[] = [
  { view: 'diagram', path: `${AT_WORK}&workers=100`, unit: 'pods on 100 nodes', usual: 100, commands: onNodes(scale, 100) },
  { view: 'diagram', path: AT_WORK, unit: 'Deployments', usual: 8, commands: onNodes(deployments) },
  { view: 'objects', path: `${AT_WORK}&view=objects`, unit: 'Deployments', usual: 8, commands: onNodes(deployments) },
  { view: 'store', path: 'etcd', unit: 'keys in transactions', usual: 200, commands: onEtcd(transactions) },
  { view: 'store', path: 'etcd', unit: 'single puts', usual: 100, commands: onEtcd(puts) },
  { view: 'writes', path: `${AT_WORK}&inside=etcd`, unit: 'pods', usual: 20, commands: onNodes(scale) },
  { view: 'inside of the scheduler', path: `${AT_WORK}&inside=scheduler`, unit: 'pods', usual: 20, commands: onNodes(scale) },
  { view: 'inside of the controllers', path: `${AT_WORK}&inside=controllers`, unit: 'pods', usual: 20, commands: onNodes(scale) },
  { view: 'inside of a kubelet', path: `${AT_WORK}&inside=kubelet/worker1`, unit: 'pods', usual: 20, commands: onNodes(scale) },
  { view: 'inside of kube-proxy', path: `${AT_WORK}&inside=kube-proxy/worker1`, unit: 'pods', usual: 20, commands: onNodes(scale) },
  { view: 'console', path: 'notes/etcd-playground', unit: 'lines', usual: 2_000, commands: onEtcd((lines) => `seq ${lines}`) },
  {
    view: 'timeline',
    path: 'notes/etcd-playground',
    unit: 'commands',
    usual: 20,
    open: (_, page) => clock(page).click(),
    async act(site, page, count) {
      // Finding the prompt by its role would cost the page more than the command does.
      await site.input.focus();
      for (let key = 0; key < count; key += 1) {
        await page.keyboard.insertText(`etcdctl put key${key} value`);
        await page.keyboard.press('Enter');
      }
      await runScript(site, 'true');
    },
  },
  { view: 'import', path: 'notes/etcd-playground', unit: 'clusters', usual: 20, act: (_, page, count) => importClusters(page, count) },
];

/** The processor time of the program for a workload, without that of starting its cluster, in seconds. */
function workloadSeconds(program: string, { script, options, setup }: Commands, count: number): number {
  const seconds = (input: string) => programSeconds(program, ['run', ...options, '-'], input);
  return Math.max(0, seconds(`${setup}\n${script(count)}`) - seconds(setup));
}

/** The figures of a workload, as one line. */
async function timed(page: Page, act: () => Promise<void>): Promise<string> {
  const browser = page.context().browser();
  if (!browser) throw new Error('the page has no browser');

  const before = await rendererSeconds(browser);
  let after = before;
  const tasks = await tasksOf(browser, page, async () => {
    await act();
    after = await rendererSeconds(browser);
  });
  const mainThread = tasks.reduce((sum, task) => sum + task, 0) / 1000;
  return `renderers ${(after - before).toFixed(2)} s, main thread ${mainThread.toFixed(2)} s, longest task ${tasks[0]?.toFixed(0)} ms`;
}

/** Runs a script to its end. The page is rarely asked, because asking costs it time. */
async function runScript(site: Site, script: string) {
  const log = await site.log.elementHandle();
  await site.run(`${script}; echo all''done`);
  await expect.poll(() => log?.evaluate((it) => it.textContent.includes('alldone')), { intervals: [250], timeout: TIMEOUT }).toBe(true);
}

for (const factor of [1, 10]) {
  for (const { view, path, unit, usual, commands, open, act } of CASES) {
    const count = usual * factor;
    test(`${view}: ${count} ${unit}`, async ({ site, page }) => {
      test.setTimeout(2 * TIMEOUT);
      await site.ready(path);
      await open?.(site, page);
      // The later parts of the code load and compile meanwhile.
      await page.waitForLoadState('networkidle');
      await page.waitForTimeout(5_000);

      const figures = await timed(page, async () => {
        if (commands) await runScript(site, commands.script(count));
        await act?.(site, page, count);
      });
      const program = process.env.KUBARIUM_PROGRAM;
      const native = program && commands ? `, program ${workloadSeconds(program, commands, count).toFixed(2)} s` : '';
      console.log(`${view}, ${count} ${unit}: ${figures}${native}`);
    });
  }

  const clusters = 20 * factor;
  test(`your clusters: ${clusters}`, async ({ site, page }) => {
    await site.ready();
    await importClusters(page, clusters);
    await page.keyboard.press('Escape');

    const figures = await timed(page, async () => {
      await choose(page, 'Clusters', 'Your clusters');
      await expect(library(page).getByRole('listitem').first()).toBeVisible();
    });
    console.log(`your clusters, ${clusters} clusters: ${figures}`);
  });
}
