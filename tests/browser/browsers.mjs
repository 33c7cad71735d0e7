// The tour, and visits at a phone's size, in Firefox and WebKit. Playwright only drives its own builds of these browsers, so
// this script drives the system's: Firefox by WebDriver BiDi, and WebKitGTK by its WebDriver.
import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { createServer } from 'node:net';
import { delimiter, join } from 'node:path';
import puppeteer from 'puppeteer-core';
import { phoneVisits } from './support/phone-visits.mjs';
import { SEED, seedRandom } from './support/sample.mjs';

const url = process.env.KUBARIUM_URL ?? 'http://127.0.0.1:8080/';
const SIZE = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 720 };

/** The full path of a program on PATH. */
function which(name) {
  const runs = (file) => {
    try {
      accessSync(file, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  };
  return process.env.PATH.split(delimiter).map((folder) => join(folder, name)).find(runs);
}

/** A free port. */
function freePort() {
  return new Promise((resolve, reject) => {
    const server = createServer().on('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}

async function until(what, holds, seconds = 60) {
  const end = Date.now() + seconds * 1000;
  for (;;) {
    const found = await holds();
    if (found) return found;
    if (Date.now() > end) throw new Error(`${what}: not after ${seconds} s`);
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

/** The operations that the steps need: opening an address, running a function in the page, and typing. */
const BROWSERS = {
  async Firefox() {
    const executablePath = process.env.FIREFOX ?? which('firefox-esr') ?? which('firefox');
    if (!executablePath) return undefined;
    const browser = await puppeteer.launch({ browser: 'firefox', executablePath, defaultViewport: SIZE });
    const [page] = await browser.pages();
    await page.evaluateOnNewDocument(seedRandom, SEED);
    return {
      version: await browser.version(),
      open: (address) => page.goto(address),
      run: (call, ...words) => page.evaluate(call, ...words),
      type: (text) => page.keyboard.type(text),
      resize: (size) => page.setViewport(size),
      close: () => browser.close(),
    };
  },

  async WebKit() {
    const [driver, screen] = [which('WebKitWebDriver'), which('Xvfb')];
    if (!driver || !screen) return undefined;
    const started = [];
    const start = (program, args, env = {}) => {
      started.push(spawn(program, args, { stdio: 'ignore', env: { ...process.env, ...env } }));
      return started.at(-1);
    };
    const close = () => started.reverse().forEach((child) => child.kill());
    try {
      // WebKitGTK has no headless mode.
      const display = await new Promise((resolve, reject) => {
        const child = spawn(screen, ['-displayfd', '3', '-nolisten', 'tcp', '-screen', '0', '1280x900x24'], {
          stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
        });
        started.push(child);
        child.stdio[3].once('data', (number) => resolve(`:${String(number).trim()}`));
        child.once('exit', () => reject(new Error('Xvfb ended')));
      });
      const port = await freePort();
      start(driver, [`--port=${port}`], { DISPLAY: display, GDK_BACKEND: 'x11' });
      const ask = async (path, body, method = 'POST') => {
        const answer = await fetch(`http://127.0.0.1:${port}/${path}`, {
          method,
          body: method === 'POST' ? JSON.stringify(body ?? {}) : undefined,
        });
        const { value } = await answer.json();
        if (!answer.ok) throw new Error(`${path}: ${value.message || value.error}`);
        return value;
      };
      await until('WebKitWebDriver answers', () => ask('status', undefined, 'GET').catch(() => false), 20);
      const { sessionId, capabilities } = await ask('session', { capabilities: { alwaysMatch: {} } });
      const session = `session/${sessionId}`;
      await ask(`${session}/window/rect`, SIZE);
      return {
        version: `${capabilities.browserName}/${capabilities.browserVersion}`,
        open: (address) => ask(`${session}/url`, { url: address }),
        run: (call, ...args) => ask(`${session}/execute/sync`, { script: `return (${call})(...arguments)`, args }),
        resize: (size) => ask(`${session}/window/rect`, size),
        type(text) {
          const keys = [...text].map((key) => (key === '\n' ? '\uE007' : key));
          const actions = keys.flatMap((value) => [{ type: 'keyDown', value }, { type: 'keyUp', value }]);
          return ask(`${session}/actions`, { actions: [{ type: 'key', id: 'keys', actions }] });
        },
        async close() {
          await ask(session, undefined, 'DELETE').catch(() => {});
          close();
        },
      };
    } catch (error) {
      close();
      throw error;
    }
  },
};

/** Functions that run in the page. They are sent there as text, so they cannot use anything outside of them. */
const inPage = {
  /** Uncaught errors since the call of `watch`. */
  errors: () => globalThis.complaints ?? [],
  watch: () => {
    globalThis.complaints = [];
    addEventListener('error', (event) => globalThis.complaints.push(event.message));
    addEventListener('unhandledrejection', (event) => globalThis.complaints.push(String(event.reason)));
  },
  console: () => document.querySelector('[role=log][aria-label="Console output"]')?.innerText ?? '',
  isReady: () => document.querySelector('#console-input')?.readOnly === false,
  /** The number of elements whose accessible name matches. */
  count: (pattern) =>
    [...document.querySelectorAll('[aria-label]')].filter((one) => new RegExp(pattern).test(one.ariaLabel ?? one.getAttribute('aria-label'))).length,
  /** Presses the button of the block that contains this text. */
  runBlock: (words) => {
    const block = [...document.querySelectorAll('.run')].find((block) => block.textContent.includes(words));
    block.querySelector('button').click();
  },
  focus: () => document.querySelector('#console-input').focus(),
  press: (name) => {
    const named = [...document.querySelectorAll('button, [role=button]')].find(
      (one) => one.getAttribute('aria-label')?.split(', ')[0] === name || one.textContent.trim() === name,
    );
    named.dispatchEvent(new MouseEvent('click', { bubbles: true }));
  },
  /** Whether the prompt has wrapped its text, and shows all of it. */
  showsWrappedLine: () => {
    const field = document.querySelector('#console-input');
    const line = parseFloat(getComputedStyle(field).lineHeight);
    return field.clientHeight > 1.5 * line && field.scrollHeight - field.clientHeight <= 1;
  },
  leaves: () => document.documentElement.scrollWidth - innerWidth,
};

const PODS = '^pod default/web-[\\w-]+, Running$';

/** The steps of the tour. */
async function tour(browser) {
  const says = (words) => async () => (await browser.run(inPage.console)).includes(words);
  const pods = (count) => async () => (await browser.run(inPage.count, PODS)) === count;
  await browser.open(`${url}tour`);
  await browser.run(inPage.watch);
  await until('the console takes commands', () => browser.run(inPage.isReady));
  await until('three pods run', pods(3));

  await browser.run(inPage.runBlock, 'kubectl get pods');
  await until('the pods are listed', says('1/1     Running'));
  await browser.run(inPage.runBlock, 'kubectl delete');
  await until('a pod is deleted', says('deleted'));
  await until('it is replaced', pods(3));

  await browser.run(inPage.focus);
  await browser.type('kubectl scale deployment web --replicas=4\n');
  await until('a typed command is answered', says('deployment.apps/web scaled'));
  await until('a fourth pod runs', pods(4));
  await browser.run(inPage.press, 'Follow: kubectl scale deployment web --replicas=4');
  await until('the command is told as a story', () => browser.run(inPage.count, '^Step 1: kubectl asks the API server'));
  await browser.run(inPage.press, 'Close the player');

  await browser.run(inPage.press, 'kubelet worker1');
  await until('the panel opens', () => browser.run(inPage.count, '^kubelet worker1 details$'));
  await browser.run(inPage.press, 'Stop the kubelet');
  await browser.run(inPage.press, 'Look inside');
  await until('its inside opens', () => browser.run(inPage.count, '^Its decision$'));
  await browser.run(inPage.press, 'Back to Diagram');
  await browser.run(inPage.runBlock, 'etcdctl');
  await until('etcd shows the keys', says('/registry/pods/default/web-'));
  await browser.run(inPage.focus);
  await browser.type(`true ${'wrapped '.repeat(20)}; `);
  await until('a wrapped command can be read', () => browser.run(inPage.showsWrappedLine));
  await browser.type('echo re""loaded\n');
  await until('the console goes on', says('\nreloaded'));

  await browser.open(`${url}tour`);
  await browser.run(inPage.watch);
  await until('the session is there after a reload', says('\nreloaded'));
  const [leaves, errors] = [await browser.run(inPage.leaves), await browser.run(inPage.errors)];
  if (leaves > 0) throw new Error(`the page is ${leaves} pixels wider than the window`);
  if (errors.length) throw new Error(errors.join('; '));
}

async function visitAsPhone(browser) {
  const visits = Object.entries(phoneVisits(browser, until));
  await browser.resize(PHONE);

  for (const [name, visit] of visits) {
    await visit(url);
    const [width, excess] = [await browser.run(() => innerWidth), await browser.run(inPage.leaves)];
    if (excess > 0) throw new Error(`${name}: the page is ${excess} pixels wider than the window`);
    console.log(`        ${name} works at a width of ${width} pixels`);
  }
}

let failed = 0;
let walked = 0;
for (const [name, start] of Object.entries(BROWSERS)) {
  const began = Date.now();
  const browser = await start();
  if (!browser) {
    console.log(`skipped ${name}: it is not installed`);
    continue;
  }
  try {
    await tour(browser);
    await visitAsPhone(browser);
    walked += 1;
    console.log(`ok      ${name} (${browser.version}) in ${((Date.now() - began) / 1000).toFixed(0)} s`);
  } catch (error) {
    failed += 1;
    console.log(`FAILED  ${name} (${browser.version}): ${error.message}`);
    console.log((await browser.run(inPage.console).catch(() => '')).split('\n').slice(-20).join('\n'));
  } finally {
    await browser.close();
  }
}
console.log(`${walked} passed, ${failed} failed`);
process.exit(failed ? 1 : 0);
