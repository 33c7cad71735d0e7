// For authors: the editor, and their own labs, manifests and buttons in a plain page of another origin.
import { labIsReady, taskBar } from '../support/task';
import { button, expect, test, violations } from '../support/site';
import { tar, tarEntry } from '../support/archives';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from '@playwright/test';

test.use({ expectedComplaints: [/^request to http:\/\/127\.0\.0\.1:\d+$|status of 404|^console: <kubarium-/] });

/** The files of the author's site, by path. */
const files = new Map<string, string>();
let host: Server;

test.beforeAll(async () => {
  host = createServer((request, reply) => {
    const text = files.get(request.url ?? '');
    if (text === undefined) return void reply.writeHead(404).end();
    reply.setHeader('Content-Type', `text/${request.url === '/' ? 'html' : 'plain'}; charset=utf-8`).end(text);
  });
  await new Promise<void>((listening) => host.listen(0, '127.0.0.1', listening));
});

test.afterAll(() => host.close());

/** Opens the author's page. It lists the events that reach it in its title. */
async function publish(page: Page, body: string) {
  const listen = `for (const type of ['solved', 'error']) addEventListener('kubarium-' + type, ({ detail }) =>
    (document.title += ' | ' + type + ' ' + (detail.name ?? detail.message)))`;
  files.set('/', `<!doctype html><html lang="en"><title>A course</title><script>${listen}</script>${body}`);
  await page.goto(`http://127.0.0.1:${(host.address() as AddressInfo).port}/`);
}

const script = (baseURL?: string) => `<script type="module" src="${baseURL}elements.js"></script>`;

const sh = (text: string) => `\`\`\`sh\n${text}\n\`\`\``;
const LAB = `---
title: Open the door
summary: Change a key.
members: 1
---
## Situation
The door is <b>shut</b>.
## Goal
- The key \`door\` has the value \`open\`.
## Hints
- Use \`etcdctl put\`.
## Setup
${sh('etcdctl put door shut')}
## Check
${sh('test "$(etcdctl get door --print-value-only)" = open || { echo "The door is not open."; exit 1; }')}
## Solution
${sh('etcdctl put door open')}
`;

test('a lab is written, proved, embedded in another site and solved there', async ({ page, baseURL, site: _ }) => {
  await page.addInitScript((lab) => window === top && location.pathname.endsWith('write') && localStorage.setItem('kubarium.draft', lab), LAB.replace('## Hints', '## Tips'));
  await page.goto('write');
  const editor = page.getByRole('textbox', { name: 'The lab in Markdown' });
  await expect(page.getByRole('listitem').filter({ hasText: 'unknown section' })).toContainText('Line 10');
  expect(await violations(page)).toEqual([]);

  const proof = page.getByRole('status', { name: 'Proof' });
  for (const [text, result] of [
    [LAB.replace('put door shut', 'putt door shut'), /Not proved: the setup succeeds\. Block 1 fails[^]*exit code 1[^]*unknown command/],
    [LAB.replace('put door open', 'put door ajar'), /Not proved: the solution reaches it\. The check still says: The door is not open/],
    [`${LAB}## Wrong\n${sh('etcdctl put door open')}`, /Not proved: wrong solution 1 is rejected\. The check succeeds/],
    [LAB, /The lab is proved/],
  ] as const) {
    await editor.fill(text);
    await button(page, 'Prove the lab').click();
    await expect(proof).toContainText(result, { timeout: 90_000 });
  }
  await expect(page.frameLocator('iframe').getByText('The door is <b>shut</b>.')).toBeVisible();

  await button(page, 'Share').click();
  const link = await page.getByRole('textbox', { name: 'Link to this lab' }).inputValue();
  const snippet = await page.getByRole('textbox', { name: 'HTML for your page' }).inputValue();
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download the lab').click()]);
  files.set(`/${download.suggestedFilename()}`, readFileSync(await download.path(), 'utf8'));

  await publish(page, snippet);
  const frame = page.frameLocator('kubarium-lab iframe');
  await expect(frame.getByText('This lab is not part of Kubarium.')).toBeVisible();
  await labIsReady(frame);
  const input = frame.getByRole('textbox', { name: 'Console input' });
  await input.fill('etcdctl put door open');
  await input.press('Enter');
  await expect(page).toHaveTitle('A course | solved open-the-door');

  // The session goes along with the lab, into a page of the site's own origin that stores nothing.
  const [opened] = await Promise.all([page.context().waitForEvent('page'), frame.getByRole('link', { name: 'Open in Kubarium' }).click()]);
  await page.close();
  expect(opened.url().split('#')[1]).toContain(`${link.split('#')[1]}&s=`);
  await expect(opened.getByText(/^Solved\./)).toBeVisible({ timeout: 60_000 });
  await opened.goto(`${baseURL}robots.txt`);
  const stored = await opened.evaluate(async () => [Object.keys(localStorage), Object.keys(sessionStorage), await indexedDB.databases()]);
  expect(stored).toEqual([['kubarium.draft'], [], []]);
});

test('a proof holds for another text, but not for another solution', async ({ page, site: _ }) => {
  const editor = page.getByRole('textbox', { name: 'The lab in Markdown' });
  const proof = page.getByRole('status', { name: 'Proof' });
  await page.goto('write');
  await editor.fill(LAB);
  await button(page, 'Prove the lab').click();
  await expect(proof).toContainText('The lab is proved', { timeout: 90_000 });

  await editor.fill(LAB.replace('<b>shut</b>', 'locked'));
  await expect(page.frameLocator('iframe').getByText('The door is locked.')).toBeVisible();
  await expect(proof).toContainText('The lab is proved');

  await editor.fill(LAB.replace('put door open', 'put door ajar'));
  await expect(proof).toBeEmpty({ timeout: 15_000 });
});

test('the editor leads to a mistake, cancels a proof, and replaces the lab in its preview', async ({ page, site: _ }) => {
  await page.goto('write');
  const editor = page.getByRole('textbox', { name: 'The lab in Markdown' });
  await editor.fill(LAB.replace('## Hints', '## Tips'));
  await expect(page.locator('.source-lines .marked')).toHaveText('## Tips');
  await expect(page.locator('.source-lines')).toContainText('The door is <b>shut</b>.');
  await button(page, 'Line 10').click();
  await expect(editor).toBeFocused();
  await expect(editor).toHaveJSProperty('selectionStart', LAB.indexOf('## Hints'));

  await editor.fill(LAB);
  await button(page, 'Prove the lab').click();
  await button(page, 'Cancel the proof').click();
  await expect(page.getByRole('status', { name: 'Proof' })).toBeEmpty();

  const frame = page.frameLocator('iframe');
  for (const word of ['first', 'second']) {
    await editor.fill(`---\ntitle: Doors\nsummary: Knock.\nmembers: 1\n---\n${sh(`echo ${word}`)}\n## Step: Rest`);
    await expect(frame.locator('.step-block code')).toHaveText(`echo ${word}`, { timeout: 60_000 });
    await frame.getByRole('button', { name: 'Run', exact: true }).click();
    await expect(frame.locator('.step-block').getByRole('status')).toHaveText('Done', { timeout: 60_000 });
  }
  await expect(frame.getByRole('log')).toContainText(/echo first\s*first[^]*echo second\s*second/);
  await frame.getByRole('button', { name: 'Next' }).click();
  await expect(frame.getByRole('heading', { name: 'Rest' })).toBeFocused();
});

test("run blocks in a lab's text and hints have the session's values", async ({ page, baseURL, site: _ }) => {
  const run = (text: string) => `\`\`\`run\n${text}\n\`\`\``;
  const lab = LAB.replace('members: 1', 'members: 1\nvalues: key=brass|iron')
    .replace('## Goal', `${run('echo "text $(echo {{key}} | wc -c) bytes"')}\n## Goal`)
    .replace('- Use `etcdctl put`.', `- Look first.\n\n${run('echo "hint $((6 * 7))"').replaceAll(/^/gm, '  ')}`);
  files.set('/door.md', lab);
  await publish(page, `${script(baseURL)}<kubarium-lab src="door.md"></kubarium-lab>`);
  const frame = page.frameLocator('kubarium-lab iframe');
  await labIsReady(frame);

  await frame.getByRole('button', { name: 'Run in console' }).click();
  await expect(frame.getByRole('log')).toContainText(/text [56] bytes/);

  await frame.getByRole('button', { name: 'Hint' }).click();
  await taskBar(frame).getByRole('button', { name: 'Run in console' }).click();
  await expect(frame.getByRole('log')).toContainText('hint 42');
});

test('a tutorial gets its manifest, Run buttons, a live figure and run()', async ({ page, baseURL, site: _ }) => {
  files.set('/app.yaml', 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: menu\ndata:\n  price: $5\n');
  await publish(page, `${script(baseURL)}
    <pre><code class="language-console">$ kubectl get configmap menu \\\n  -o jsonpath={.data.price}\nnot a command</code></pre>
    <pre><code class="language-yaml">not: shell</code></pre>
    <div class="language-sh"><pre>echo begun; sleep 1000</pre></div>
    <kubarium-cluster manifest="app.yaml" run-blocks view="objects"></kubarium-cluster>`);
  const [first, second] = [0, 1].map((at) => page.locator('kubarium-run').nth(at));
  await expect(button(page, 'Run')).toHaveCount(2);
  await first.getByRole('button').click();
  await expect(first.getByRole('status')).toHaveText('Done', { timeout: 90_000 });
  await expect(first.locator('pre')).toHaveText('$5');
  await second.getByRole('button').click();
  await expect(second.locator('pre')).toHaveText('begun');
  await button(page, 'Stop').click();
  await expect(second.getByRole('status')).toHaveText('Ended with exit code 130');

  const commands = ['echo "open', 'kubectl create deployment shop --image=nginx\nsleep 0.2\necho two', 'cat missing'];
  const results = await page.locator('kubarium-cluster').evaluate(
    (element: HTMLElement & { run(command: string): Promise<string> }, all) => Promise.all(all.map((command) => element.run(command).catch(String))),
    commands,
  );
  expect(results).toEqual([expect.stringContaining('incomplete'), 'deployment.apps/shop created\ntwo\n', 'cat: missing: No such file or directory\n']);
  const frame = page.frameLocator('iframe');
  await expect(frame.getByRole('button', { name: /Deployment shop/ })).toBeVisible();
  await expect(frame.getByRole('tab')).toHaveCount(0);
});

test('commands that are sent before the cluster is ready get their own output', async ({ page, baseURL, site: _ }) => {
  await publish(page, `${script(baseURL)}<kubarium-cluster world="etcd-1" view="keys"></kubarium-cluster>`);
  const results = await page.locator('kubarium-cluster').evaluate(
    (element: HTMLElement & { run(command: string): Promise<string> }, all) => Promise.all(all.map((command) => element.run(command))),
    ['etcdctl put a b', '# nothing', 'seq 30000'],
  );
  expect(results).toEqual(['OK\n', '', Array.from({ length: 30_000 }, (_, at) => `${at + 1}\n`).join('')]);
});

test('Run buttons go on beside a watch and an open program, with the console in view', async ({ page, baseURL, site: _ }) => {
  const blocks = [
    ['sh', 'etcdctl watch door'],
    ['yaml', '# door.yaml\nopen: true'],
    ['sh', 'tail -n 1 door.yaml | etcdctl put door\nbash'],
    ['shell', 'OK'],
    ['console', 'root@box:~# cat hidden'],
  ].map(([language, text]) => `<pre><code class="language-${language}">${text}</code></pre>`);
  files.set('/setup.sh', 'echo one > hidden');
  await publish(page, `${script(baseURL)}<kubarium-cluster run-blocks console world="etcd-1" setup="setup.sh"></kubarium-cluster>
    <!-- kubarium: setup\necho two >> hidden\n--><p style="height: 200vh"></p>${blocks.join('')}`);
  const runs = page.locator('kubarium-run');
  await expect(runs.getByRole('button')).toHaveText(['Run', 'Save as door.yaml', 'Run', 'Run'], { timeout: 90_000 });
  for (const run of await runs.all()) await run.getByRole('button').press('Enter');
  await expect(runs.getByRole('status')).toHaveText([/Keeps running in terminal 2/, 'Done', /open in terminal 1/, /open in terminal 1/], { timeout: 90_000 });
  await expect(runs.locator('pre')).toHaveText(['PUT door open: true', '', 'OK', 'one two']);
  const input = page.frameLocator('iframe').getByRole('textbox', { name: 'Console input' });
  await expect(input).toBeInViewport();
  await button(page, 'Hide the console').click();
  await expect(page.locator('iframe')).toBeHidden();
  await page.evaluate(() => scrollTo(0, 0));
  await expect(page.frameLocator('iframe').getByRole('tab', { name: 'Diagram' })).toBeVisible();
});

test('a cluster pauses while it is out of view', async ({ page, baseURL, site: _ }) => {
  await publish(page, `${script(baseURL)}<kubarium-cluster world="etcd-1"></kubarium-cluster><p style="height: 300vh"></p>`);
  const pause = page.frameLocator('iframe').getByRole('button', { name: /^Pause/ });
  await expect(pause).toHaveCount(1, { timeout: 90_000 });
  await page.evaluate(() => scrollTo(0, 2000));
  await expect(pause).toHaveCount(0);
  expect(await page.locator('kubarium-cluster').evaluate((it: HTMLElement & { run(command: string): Promise<string> }) => it.run('etcdctl put a b'))).toBe('OK\n');
  await expect(pause).toHaveCount(0);
  await page.evaluate(() => scrollTo(0, 0));
  await expect(pause).toHaveCount(1);
});

const SCENARIO = Object.entries({
  'index.json': JSON.stringify({ title: 'Doors', details: { intro: { text: 'intro.md' }, steps: [{ title: 'Open it', text: 'step.md', background: 'shut.sh', verify: 'verify.sh' }] } }),
  'intro.md': '![A door](door.svg)',
  'door.svg': '<svg xmlns="http://www.w3.org/2000/svg" width="20" height="40"/>',
  'shut.sh': 'echo shut > door',
  'step.md': '<details><summary>Solution</summary>\n```\necho open > door\n```{{exec}}\n</details>',
  'verify.sh': 'echo "It is $(cat door)."; grep -q open door',
});

test('a Killercoda folder is solved in the element', async ({ page, baseURL, site: _ }) => {
  for (const [name, text] of SCENARIO) files.set(`/doors/${name}`, text);
  await publish(page, `${script(baseURL)}<kubarium-lab src="doors/" width="820"></kubarium-lab>`);
  const frame = page.frameLocator('iframe');
  const bar = taskBar(frame);
  await expect(frame.getByRole('img', { name: 'A door' })).toHaveJSProperty('naturalHeight', 40, { timeout: 90_000 });
  await bar.getByRole('button', { name: 'Next' }).click();
  await bar.getByRole('button', { name: 'Check' }).click();
  await expect(bar.getByRole('status')).toHaveText('Not yet. It is shut.');
  await frame.getByText('Solution').click();
  await frame.getByRole('button', { name: 'Run', exact: true }).click();
  await expect(frame.getByText('Done', { exact: true })).toBeVisible();
  await expect(page).toHaveTitle('A course | solved doors');
  await bar.getByRole('button', { name: 'Start again' }).click();
  await expect(frame.getByRole('heading', { level: 1 })).toHaveText('Doors');

  await bar.getByRole('button', { name: 'Next' }).click();
  await bar.getByRole('button', { name: 'Do it for me' }).click();
  await expect(bar.getByRole('status')).toHaveText('You have finished this lab.');
});

test('a dropped Killercoda folder opens as a foreign lab', async ({ page, site: _ }) => {
  await page.goto('notes/etcd-playground');
  const archive = [...tar(...SCENARIO.map(([name, text]) => tarEntry(`doors/${name}`, Buffer.from(text))))];
  // The page takes a drop once its script has loaded.
  await page.waitForFunction((bytes) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([new Uint8Array(bytes)], 'doors.tar'));
    return !document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
  }, archive, { polling: 500 });
  const frame = page.frameLocator('dialog iframe');
  await expect(frame.getByRole('img', { name: 'A door' })).toBeVisible({ timeout: 90_000 });
  await expect(frame.getByText('This lab is not part of Kubarium.')).toBeVisible();
  await button(page, 'Copy its files instead').click();
  await expect(page.getByText(/6 files .* in your home directory/)).toBeVisible();
});

test('a lab in steps runs from a link, and keeps its step in a session', async ({ page, site: _ }) => {
  const lab = `---\ntitle: Doors\nsummary: Count them.\nmembers: 1\n---\n## Step: Count\n${sh('wc -l doors')}\n### Setup\n${sh('echo one >> doors')}\n## Finish`;
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(lab).toString('base64url')}`);
  await button(page, 'Next').click();
  await expect(button(page, 'Next')).toBeEnabled();
  expect(await violations(page, '.pane-notes')).toEqual([]);
  const [opened] = await Promise.all([page.context().waitForEvent('page'), page.getByRole('link', { name: 'Open in Kubarium' }).click()]);
  await button(opened, 'Run').click();
  await expect(opened.getByRole('log')).toContainText('1 doors');
});

test('a note with steps is solved in the element', async ({ page, baseURL, site: _ }) => {
  const step = '```step open\nOpen the door\n--- do\netcdctl put door open\n--- check\nkey_is door open\n```';
  files.set('/door.md', `---\ntitle: A door\nsummary: Open it.\nsection: Sample\nmembers: 1\n---\n${step}`);
  await publish(page, `${script(baseURL)}<kubarium-lab src="door.md"></kubarium-lab>`);

  await page.frameLocator('iframe').getByRole('button', { name: 'Do it for me' }).click({ timeout: 90_000 });
  await expect(page).toHaveTitle('A course | solved door', { timeout: 90_000 });
});

test('mistakes in the files of a page are named', async ({ page, baseURL, site: _ }) => {
  files.set('/broken.md', LAB.replace('members: 1', 'colour: red'));
  await publish(page, `${script(baseURL)}<kubarium-lab src="broken.md"></kubarium-lab>
    <kubarium-cluster manifest="lost.yaml"></kubarium-cluster><kubarium-cluster view="pods"></kubarium-cluster>`);
  await expect(page.locator('kubarium-cluster [role=alert]')).toHaveText([/“lost.yaml” could not be used: the server answered 404/, /no view “pods”/]);
  await expect(page.frameLocator('kubarium-lab iframe').getByRole('alert')).toContainText('Line 4: unknown header key');
  await expect(page).toHaveTitle(/error The lab “broken” cannot start\. Line 4/);
});
