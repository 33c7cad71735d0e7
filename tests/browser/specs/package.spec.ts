// The npm package in an otherwise empty project: its command, and its elements in other people's pages.
import { Site } from '../support/site';
import { expect, type FrameLocator, type Page } from '@playwright/test';
import { seededTest as test } from '../support/site';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';

// `cargo xtask test` installs the package there.
const project = process.env.KUBARIUM_PROJECT ?? '';
test.skip(!project, 'KUBARIUM_PROJECT names a project with the package');

const installed = join(project, 'node_modules/kubarium');
const TYPES: Record<string, string> = { '.htm': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.wasm': 'application/wasm' };

/** Runs the package's command, by the link that npx uses. */
function kubarium(...words: string[]) {
  const command = join(project, 'node_modules/.bin/kubarium');
  const { status, stdout, stderr } = spawnSync(command, words, { cwd: project, encoding: 'utf8' });
  return { status, says: stdout + stderr };
}

/** Starts the package's server on a free port. Returns its address and a function that stops it. */
async function served(): Promise<{ url: string; stop: () => void }> {
  const child: ChildProcess = spawn('npx', ['--no-install', 'kubarium', '--port', '0'], { cwd: project, detached: true });
  const url = await new Promise<string>((found, failed) => {
    let said = '';
    child.stdout?.on('data', (text) => {
      said += text;
      const address = /http:\S+/.exec(said);
      if (address) found(address[0]);
    });
    child.on('exit', () => failed(new Error(`it ended: ${said}`)));
  });
  // npx starts the server as a separate process in the same group.
  return { url, stop: () => process.kill(-(child.pid ?? 0)) };
}

/** The site of an author, on a simple host: files by name, and one page. */
interface Author {
  page: string;
  policy: string;
  url: string;
}

const author: Author = { page: '', policy: '', url: '' };
let host: Server;

test.beforeAll(async () => {
  host = createServer((request, reply) => {
    const path = decodeURIComponent(new URL(request.url ?? '', 'http://host').pathname);
    if (path === '/') {
      if (author.policy) reply.setHeader('Content-Security-Policy', author.policy);
      return reply.setHeader('Content-Type', 'text/html; charset=utf-8').end(author.page);
    }
    const file = join(project, path);
    if (!existsSync(file) || !extname(file)) return reply.writeHead(404).end('nothing here');
    reply.setHeader('Content-Type', TYPES[extname(file)] ?? 'text/plain').end(readFileSync(file));
  });
  await new Promise<void>((listening) => host.listen(0, '127.0.0.1', listening));
  author.url = `http://127.0.0.1:${(host.address() as AddressInfo).port}/`;
});

test.afterAll(() => host?.close());

const SCRIPT = '<script type="module" src="node_modules/kubarium/site/elements.js"></script>';

/** Opens an author's page with these elements, and records the events that reach it. */
async function open(page: Page, body: string, policy = '') {
  Object.assign(author, { page: `<!doctype html><html lang="en"><title>A course</title>${SCRIPT}${body}`, policy });
  await page.addInitScript(() => {
    const events: string[] = [];
    Object.assign(window, { events });
    for (const type of ['kubarium-ready', 'kubarium-solved', 'kubarium-error']) {
      addEventListener(type, (event) => {
        const { name, message } = (event as CustomEvent<{ name?: string; message?: string }>).detail;
        events.push(`${type} ${name ?? message}`);
      });
    }
  });
  await page.goto(author.url);
}

const events = (page: Page): Promise<string[]> => page.evaluate(() => (window as unknown as { events: string[] }).events);
const inside = (page: Page, element: string): FrameLocator => page.frameLocator(`${element} iframe`);

async function type(frame: FrameLocator, command: string) {
  const input = frame.getByRole('textbox', { name: 'Console input' });
  await expect(input).toBeEditable({ timeout: 60_000 });
  await input.fill(command);
  await input.press('Enter');
}

test('the command serves the site', async ({ page }) => {
  const { url, stop } = await served();
  try {
    const port = new URL(url).port;
    expect(kubarium('--port', port)).toEqual({ status: 1, says: `kubarium: port ${port} is in use; choose another one with --port N\n` });

    const site = new Site(page);
    await page.goto(`${url}notes/quorum-and-raft`);
    await site.answers();
    expect(await site.outputOf('etcdctl put from package')).toEqual(['OK']);
    const unknown = await page.goto(`${url}notes/no/such/page`);
    expect(unknown?.status()).toBe(404);
    await expect(page.getByRole('heading', { name: 'There is no such page' })).toBeVisible();
  } finally {
    stop();
  }
});

test('a page holds a cluster and a lab, and hears that the lab is solved', async ({ page }) => {
  await open(
    page,
    '<kubarium-cluster console height="500"></kubarium-cluster><kubarium-lab name="first-steps" width="700" loading="eager"></kubarium-lab>',
    "default-src 'none'; script-src 'self'; frame-src 'self'",
  );
  const cluster = inside(page, 'kubarium-cluster');
  await type(cluster, 'etcdctl put from page');
  await expect(cluster.getByRole('log')).toContainText('OK');

  const lab = inside(page, 'kubarium-lab');
  await expect(lab.getByRole('button', { name: 'Check' })).toBeEnabled({ timeout: 60_000 });
  expect(await events(page)).not.toContain('kubarium-solved first-steps');
  await lab.getByRole('tab', { name: 'Console' }).click();
  await type(lab, 'etcdctl put /pay/currency EUR; etcdctl put /pay/retries 3; echo do""ne');
  await expect(lab.getByRole('log')).toContainText('done');
  await expect.poll(() => events(page), { timeout: 60_000 }).toContain('kubarium-solved first-steps');

  // A change of the page's theme keeps the state of the frame.
  await page.evaluate(() => (document.documentElement.style.colorScheme = 'dark'));
  await expect(cluster.locator('html')).toHaveAttribute('data-theme', 'dark');
  await expect(cluster.getByRole('log')).toContainText('OK');
});

test('a key of a remote that the frame has no use for reaches the slides', async ({ page }) => {
  await open(page, '<kubarium-cluster view="raft" session="?present#"></kubarium-cluster>');
  await expect(inside(page, 'kubarium-cluster').getByRole('button', { name: 'Leave the presentation' })).toBeVisible();
  await page.evaluate(() => addEventListener('keydown', ({ key }) => (document.title = `${key} ${document.activeElement?.localName}`)));

  await page.locator('kubarium-cluster').evaluate((element: HTMLElement) => element.focus());
  await page.keyboard.press('ArrowRight');
  await expect(page).toHaveTitle('PageDown body');
});

test('a lab passes its attribute values to its frame', async ({ page }) => {
  await open(page, '<kubarium-lab name="transactions" values="drawn" loading="eager"></kubarium-lab>');
  await expect(page.locator('kubarium-lab iframe')).toHaveAttribute('src', /&values=drawn/);
});

test('what an author gets wrong is said on the page', async ({ page }) => {
  const warnings: string[] = [];
  page.on('console', (message) => warnings.push(message.text()));
  const alert = (element: string) => page.locator(`${element} [role=alert]`);

  await open(page, '<kubarium-lab name="frist-steps"></kubarium-lab>');
  await expect(inside(page, 'kubarium-lab').getByRole('heading', { name: 'There is no such page' })).toBeVisible();
  await expect.poll(() => events(page)).toContainEqual(expect.stringMatching(/^kubarium-error There is no lab “frist-steps”/));

  await open(page, '<kubarium-lab></kubarium-lab>');
  await expect(alert('kubarium-lab')).toContainText('needs the name of a lab');

  await open(page, '<kubarium-cluster site="elsewhere"></kubarium-cluster>');
  await expect(alert('kubarium-cluster')).toContainText(`The files of Kubarium are not at ${author.url}elsewhere/`);

  await open(page, '<kubarium-cluster></kubarium-cluster>', "default-src 'none'; script-src 'self'");
  await expect(alert('kubarium-cluster')).toContainText("Add to it: frame-src 'self'");

  await open(page, `${SCRIPT.replace('.js', '.js?again')}<kubarium-cluster site="elsewhere"></kubarium-cluster>`);
  await expect.poll(() => warnings).toContainEqual(expect.stringContaining('<kubarium-lab> is already defined by'));
});

test('the command says what it cannot do', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kubarium-'));
  const preload = join(folder, 'old.cjs');
  writeFileSync(preload, "Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '18.19.0' } });");
  const old = spawnSync('node', ['--require', preload, join(installed, 'bin/kubarium.js')], { encoding: 'utf8' });
  cpSync(installed, folder, { recursive: true, filter: (file) => !file.startsWith(join(installed, 'site')) });
  const bare = spawnSync('node', [join(folder, 'bin/kubarium.js')], { encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  expect([old.status, old.stderr]).toEqual([1, expect.stringContaining('needs Node 26 or newer; this is Node 18.19.0')]);

  expect([bare.status, bare.stderr]).toEqual([1, expect.stringMatching(/index\.html.* missing in .*; install the package again/)]);

  expect(kubarium('--port', 'many').says).toContain('--port takes a number up to 65535, not “many”');
  expect(kubarium('--prot', '1').says).toContain('usage: kubarium');
  expect(kubarium('copy', 'node_modules').says).toContain('node_modules holds other files');
  mkdirSync(join(project, 'own'));
  writeFileSync(join(project, 'own/elements.js'), '// Uses <kubarium-cluster>.');
  expect(kubarium('copy', 'own').says).toContain('own holds other files');
  expect(kubarium('copy', 'static files/kubarium').status).toBe(0);
  expect(existsSync(join(project, 'static files/kubarium/embed.htm'))).toBe(true);
  // A second copy replaces the first.
  expect(kubarium('copy', 'static files/kubarium').status).toBe(0);
});
