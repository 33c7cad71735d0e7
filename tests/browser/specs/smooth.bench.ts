// `cargo xtask bench stutter`: the longest task of the page's main thread under load.
import { LOADS } from '../support/loads';
import { expect, test } from '../support/site';
import type { Browser, Page } from '@playwright/test';

const GOAL_MS = 50;

interface TraceEvent {
  name: string;
  ph: string;
  pid: number;
  tid: number;
  /** Processor time in microseconds. */
  tdur?: number;
  args: { name?: string };
}

/**
 * The processor time of each task of the main thread during an action, in milliseconds. Wall-clock time would include other
 * processes.
 */
async function tasksOf(browser: Browser, page: Page, act: () => Promise<void>): Promise<number[]> {
  await browser.startTracing(page, { categories: ['toplevel'] });
  await act();
  const trace: { traceEvents: TraceEvent[] } = JSON.parse((await browser.stopTracing()).toString());
  const thread = ({ pid, tid }: TraceEvent) => `${pid} ${tid}`;
  const named = trace.traceEvents.filter(({ name, args }) => name === 'thread_name' && args.name === 'CrRendererMain');
  const threads = new Set(named.map(thread));
  const tasks = trace.traceEvents.filter((event) => event.name.endsWith('RunTask') && threads.has(thread(event)));
  const times = tasks.map(({ tdur }) => (tdur ?? 0) / 1000).sort((a, b) => b - a);
  expect(times.length).toBeGreaterThan(100);
  return times;
}

for (const load of LOADS) {
  test(`the longest task while ${load.name}`, async ({ site, page, browser }) => {
    test.setTimeout(400_000);
    await load.prepare(site, page);

    const tasks = await tasksOf(browser, page, () => load.run(site, page));
    console.log(`${tasks.length} tasks, the longest of ${tasks[0]?.toFixed(1)} ms; the goal is ${GOAL_MS} ms`);
  });
}
