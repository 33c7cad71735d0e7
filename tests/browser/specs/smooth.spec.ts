// The lab runs in a worker, so the page must always respond quickly.
import { button, choose, expect, setSpeed, test } from '../support/site';
import type { Browser, Page } from '@playwright/test';

/** The goal is no task over 50 ms. The limit is twice as long, because other processes slow down the processor. */
const LONGEST = 100;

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
  console.log(`${times.length} tasks, the longest of ${times[0]?.toFixed(1)} ms`);
  expect(times.length).toBeGreaterThan(100);
  return times;
}

test('the main thread never stalls while a thousand puts run', async ({ site, page, browser }) => {
  test.setTimeout(240_000);
  await site.ready();
  await site.leader();
  const tasks = await tasksOf(browser, page, async () => {
    await site.run('i=0; while [ $i -lt 1000 ]; do etcdctl put key$i value$i; i=$((i+1)); done; echo all""done');
    await expect(site.log).toContainText('alldone', { timeout: 200_000 });
  });
  expect(tasks[0]).toBeLessThan(LONGEST);
  expect(await site.outputOf('etcdctl get key --prefix --count-only --write-out=fields | grep Count')).toEqual([
    '"Count" : 1000',
  ]);
});

test('the main thread never stalls while a thousand pods start and stop', async ({ site, page, browser }) => {
  test.setTimeout(300_000);
  await site.open('tour');
  await choose(page, 'Clusters', 'New cluster');
  await page.getByRole('spinbutton', { name: 'Workers' }).fill('12');
  await button(page, 'Start').click();
  await site.answers();
  // A faster clock puts more changes into each frame.
  await setSpeed(page, 10);
  const tasks = await tasksOf(browser, page, async () => {
    const command = 'kubectl scale deployment web --replicas=1000 && kubectl rollout status deployment web | tail -n 1';
    expect(await site.outputOf(command, 240_000)).toEqual([
      'deployment.apps/web scaled',
      'deployment "web" successfully rolled out',
    ]);
    expect((await site.outputOf('kubectl get pods')).length).toBe(1001);
    await page.getByRole('tab', { name: 'Objects', exact: true }).click();
    await expect(page.getByRole('button', { name: /^Deployment web,/ })).toContainText('1000 of 1000');
    await site.run('kubectl scale deployment web --replicas=500');
    await expect(page.getByRole('button', { name: /^Deployment web,/ })).toContainText('500 of 500');
  });
  expect(tasks[0]).toBeLessThan(LONGEST);
});
