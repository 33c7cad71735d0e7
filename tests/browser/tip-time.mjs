// Prints the processor time of tips in Chromium, and fails if one is above the goal. Usage: node tip-time.mjs
//
// It counts all of the browser's processes from Enter until the tip is in the page. That includes the command itself, so
// it is an upper bound. The first run of a line also loads and compiles code, and is listed separately.
import { chromium, expect } from '@playwright/test';
import { CHROMIUM } from './support/chromium.mjs';

/** In seconds. */
const GOAL = 0.3;
const REPEATS = 5;
/** How long the late parts get to load and compile, in milliseconds. */
const SETTLING = 12_000;

const SCENES = [
  {
    path: 'notes/etcd-playground',
    setup: 'etcdctl put /shop/host db',
    mistakes: ['etcdctl get /shop', 'etcdctl put /shop/motto open all night', 'etcdctl get /shop --prefx'],
  },
  {
    path: 'tour',
    setup: 'kubectl create deployment a --image=nginx --dry-run=client -o yaml | sed s/replicas/replica/ > a.yaml',
    mistakes: ['kubeclt get pods', 'kubectl get deployment coredns', 'kubectl describe deployment wbe', 'kubectl apply -f a.yaml'],
  },
];

/**
 * Runs in the page. It observes the log, because polling would cost time.
 * @param {Element} log
 */
const tipShown = (log) =>
  new Promise((resolve, reject) => {
    const look = () => log.querySelector('.tip-card') && resolve(observer.disconnect());
    const observer = new MutationObserver(look);
    observer.observe(log, { childList: true, subtree: true });
    setTimeout(() => reject(new Error('the line gets no tip')), 60_000);
    look();
  });

const browser = await chromium.launch(CHROMIUM);
try {
  const system = await browser.newBrowserCDPSession();
  const seconds = async () => (await system.send('SystemInfo.getProcessInfo')).processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);

  for (const { path, setup, mistakes } of SCENES) {
    const page = await browser.newPage({ viewport: { width: 1366, height: 650 }, serviceWorkers: 'block', reducedMotion: 'reduce' });
    await page.goto(new URL(path, process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/').href);
    const input = page.getByRole('textbox', { name: 'Console input' });
    const log = page.getByRole('log', { name: 'Console output' });

    await input.fill(`${setup}; echo pre''pared`, { timeout: 120_000 });
    await input.press('Enter');
    await expect(log).toContainText('prepared', { timeout: 120_000 });
    await page.waitForTimeout(SETTLING);

    for (const line of mistakes) {
      const times = [];
      for (let run = 0; run <= REPEATS; run++) {
        await input.press('Control+l');
        await input.fill(line);
        const shown = log.evaluate(tipShown);
        await page.waitForTimeout(500);

        const before = await seconds();
        await page.keyboard.press('Enter');
        await shown;
        times.push((await seconds()) - before);
      }

      const [first, ...later] = times;
      const median = later.toSorted((one, other) => one - other)[REPEATS >> 1];
      console.log(`${median.toFixed(2)} s (goal: ${GOAL} s; first run: ${first.toFixed(2)} s)  ${line}`);
      if (median > GOAL) process.exitCode = 1;
    }
    await page.close();
  }
} finally {
  await browser.close();
}
