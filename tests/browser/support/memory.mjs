// The memory of a tab and its workers, as Linux reports it for Chromium's renderer.
import { readFile } from 'node:fs/promises';

const INTERVAL = 200;

/** The resident memory that no file backs, in MiB; 0 if the process has ended, or on another system. @param {number} id */
async function anonymousMemory(id) {
  const status = await readFile(`/proc/${id}/status`, 'utf8').catch(() => '');
  return Number(/^RssAnon:\s*(\d+) kB/m.exec(status)?.[1] ?? 0) / 1_024;
}

/**
 * Samples the largest renderer of a browser with one page. The returned function ends that, and gives the peak in MiB.
 * @param {import('@playwright/test').Browser} browser
 */
export async function watchMemory(browser) {
  const session = await browser.newBrowserCDPSession();
  let peak = 0;

  const timer = setInterval(async () => {
    const { processInfo } = await session.send('SystemInfo.getProcessInfo').catch(() => ({ processInfo: [] }));
    const renderers = processInfo.filter(({ type }) => type === 'renderer');
    peak = Math.max(peak, ...(await Promise.all(renderers.map(({ id }) => anonymousMemory(id)))));
  }, INTERVAL).unref();

  return () => {
    clearInterval(timer);
    return peak;
  };
}
