// Your own Markdown beside the cluster. The rules for finding commands have native tests in `tutorial::notes`.
import type { Page } from '@playwright/test';
import { tar, tarEntry } from '../support/archives';
import { button, choose, excess, expect, test, violations } from '../support/site';

const WEEK = `# Week 2

- read: \`etcdctl get <key>\`
- the kube scheduler picks a node
- old: \`./etcdctl set a 1\`
`;
const PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"/>';
const FOLDER = {
  'cka/10 end.md': '# The end\n\nBack to [[2 pods#Run]].',
  'cka/2 pods.md': `# Pods\n\n![a pod](img/pod.svg) ![a node](gone.png) ![far away](https://example.com/a.png)\n\n## Run\n
\`\`\`\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: mine\n\`\`\`\n`,
  'cka/img/pod.svg': PICTURE,
};

const heading = (page: Page, name: string) => page.getByRole('heading', { name, level: 1 });
const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });

async function paste(page: Page, text: string) {
  await page.getByRole('textbox', { name: 'Or paste your notes' }).fill(text);
  await button(page, 'Open the text').click();
}

async function chooseFolder(page: Page, files: Record<string, string>) {
  const chooser = page.waitForEvent('filechooser');
  await button(page, 'Choose files').click();
  const buffer = tar(...Object.entries(files).map(([path, text]) => tarEntry(path, Buffer.from(text))));
  await (await chooser).setFiles({ name: 'cka.tar', mimeType: 'application/x-tar', buffer });
}

/** Drops a file once the page takes drops. */
async function drop(page: Page, name: string, text: string) {
  await page.waitForFunction(([name, text]) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], name));
    return !document.querySelector('#shell') && !document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
  }, [name, text]);
}

test('pasted notes outlast a reload, and a click puts a command at the prompt', { tag: '@gate' }, async ({ site, page }) => {
  await site.open('your-notes');
  await paste(page, WEEK);
  await expect(heading(page, 'Week 2')).toBeVisible();
  await page.reload();
  await button(page, 'etcdctl put a 1').click();
  await expect(site.input).toHaveValue('etcdctl put a 1');
});

test('a note that is dropped on Learn opens, and its commands work', async ({ site, page }) => {
  await site.open('learn');
  await drop(page, 'week.md', WEEK);
  await expect(heading(page, 'Week 2')).toBeVisible();
  await expect(page.getByText('This page has 2 commands, and 1 is outdated.')).toBeVisible();
  await site.answers();
  expect(await violations(page, '.own-notes')).toEqual([]);

  await button(page, 'etcdctl put a 1').press('Enter');
  await expect(site.input).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(site.log).toContainText('OK');

  await button(page, 'etcdctl get <key>').click();
  await expect(site.input).toHaveJSProperty('selectionStart', 12);
  await page.keyboard.type('a');
  await expect(site.input).toHaveValue('etcdctl get a');

  await link(page, 'kube scheduler').hover();
  await expect(page.locator('.stage [data-forward] [data-component="kube-scheduler"]')).toBeVisible();

  await button(page, 'Try the old form on etcd 3.3').click();
  await expect(page.locator('.own-cluster summary')).toHaveText('Cluster: etcd 3.3');
  await expect(site.input).toBeEditable({ timeout: 120_000 });
  await expect(site.input).toHaveValue('etcdctl set a 1');
  await site.input.press('Enter');
  expect(await site.outputOf('etcdctl ls')).toEqual(['/a']);
  await page.locator('.own-cluster summary').click();
  await button(page, 'Back to Kubernetes').click();
  await expect(page.locator('.own-cluster summary')).toHaveText('Cluster: Kubernetes');

  await link(page, 'Practice them').click();
  await expect(page).toHaveURL(/drills#.*keys\/put/);
  await expect(page.getByRole('textbox', { name: 'Your command' })).toBeVisible();
});

test('a folder has contents, links and pictures, and fetches nothing', async ({ site, page }) => {
  const elsewhere: string[] = [];
  page.on('request', (request) => request.url().includes('example.com') && elsewhere.push(request.url()));
  await site.ready('your-notes');
  await chooseFolder(page, FOLDER);
  await expect(page.getByRole('navigation', { name: 'Contents' }).getByRole('link')).toHaveText(['Pods', 'The end']);

  await link(page, 'The end').click();
  await link(page, '2 pods#Run').click();
  await expect(page.getByRole('heading', { name: 'Run' })).toBeFocused();
  await expect(page.getByRole('img', { name: 'a pod' })).toHaveJSProperty('naturalWidth', 40);
  await expect(page.getByText('Missing picture: a node')).toBeVisible();
  await button(page, 'Save and apply').click();
  await expect(site.log).toContainText('configmap/mine created');
  await button(page, 'Save and apply').click();
  await expect(site.log).toContainText(/-> '\S+\.\d+\.bak'/);
  expect(elsewhere).toEqual([]);

  await page.setViewportSize({ width: 320, height: 640 });
  expect(await excess(page)).toBe(0);
});

test('a folder gives its commands their files in any cluster, and spares your edits', async ({ site, page }) => {
  const course = (version: string) => ({ 'cka/1/README.md': '# One\n\n`cat a.conf b.conf`', 'cka/1/etc/a.conf': `${version}\n`, 'cka/1/etc/b.conf': `${version}\n` });
  const printed = async () => {
    await button(page, 'cat a.conf b.conf').click();
    await expect(site.input).toHaveValue('cd ~/cka/1/etc && cat a.conf b.conf', { timeout: 120_000 });
    return site.outputOf(await site.input.inputValue());
  };

  await site.ready('your-notes');
  await chooseFolder(page, course('old'));
  await expect(page.getByText('Your home directory has 3 files')).toBeVisible();
  await site.run('echo mine > cka/1/etc/a.conf');

  await link(page, 'Your notes').click();
  await chooseFolder(page, course('new'));
  await expect(page.getByText('Kept your version of cka/1/etc/a.conf.')).toBeVisible();
  expect(await printed()).toEqual(['mine', 'new']);

  await page.locator('.own-cluster summary').click();
  await button(page, 'etcd 3.6 alone').click();
  await expect(page.locator('.own-cluster summary')).toHaveText('Cluster: etcd 3.6');
  expect(await printed()).toEqual(['new', 'new']);
});

test('notes are replaced, exported, removed and imported', async ({ site, page }) => {
  await site.open('your-notes');
  await chooseFolder(page, { 'cka/old.md': '# Old' });
  await link(page, 'Your notes').click();
  await chooseFolder(page, FOLDER);
  await expect(page.getByText('Replacing it removes cka/old.md from this browser.')).toBeVisible();
  await button(page, 'Keep the old folder').click();
  await expect(page.getByRole('list', { name: 'Stored notes' })).toContainText('1 note');
  await chooseFolder(page, FOLDER);
  await button(page, 'Replace it').click();
  await expect(page.getByRole('navigation', { name: 'Contents' }).getByRole('link')).toHaveCount(2);
  await link(page, 'Your notes').click();
  expect(await violations(page, '.own-notes')).toEqual([]);

  await choose(page, 'Clusters', 'Your clusters');
  const download = page.waitForEvent('download');
  await button(page, 'Export everything').click();
  const file = await (await download).path();
  await page.keyboard.press('Escape');

  await button(page, 'Remove cka').click();
  await button(page, 'Remove from this browser').click();
  await expect(link(page, 'cka')).toHaveCount(0);

  await choose(page, 'Clusters', 'Your clusters');
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles(file);
  await expect(page.getByText('Imported your notes.')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('list', { name: 'Stored notes' })).toContainText('2 notes, 1 picture');
});

test('a drop waits for the one before it', async ({ site, page }) => {
  await site.ready('your-notes');
  await drop(page, 'first.md', '# First');
  await expect(heading(page, 'First')).toBeVisible();

  await page.evaluate(() => {
    for (const name of ['one.conf', 'two.conf']) {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([name], name));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    }
  });
  await expect.poll(() => site.outputOf('ls -1 *.conf')).toEqual(['one.conf', 'two.conf']);
});

test('a command that needs your files leaves ssh', async ({ site, page }) => {
  await site.ready('your-notes');
  await chooseFolder(page, { 'cka/README.md': '# One\n\n`cat a.conf`', 'cka/a.conf': 'mine\n' });
  await expect(page.getByText('Your home directory has 2 files')).toBeVisible();
  await site.run('ssh worker1');
  await expect.poll(() => site.outputOf('hostname')).toEqual(['worker1']);

  await button(page, 'cat a.conf').click();
  await expect(site.input).toHaveValue('cd ~/cka && cat a.conf');
  expect(await site.outputOf(await site.input.inputValue())).toEqual(['mine']);
});

test('a note that is too long is refused with the limit', async ({ site, page }) => {
  await site.open('your-notes');
  await drop(page, 'long.md', 'x'.repeat(3 << 20));
  await expect(page.getByText('Nothing was added: long.md is larger than 2 MiB, so split it.')).toBeVisible();
});

test('a manifest that is dropped on Learn goes to the home directory', async ({ site, page }) => {
  await site.open('learn');
  await drop(page, 'map.yaml', 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: mine\n');
  await expect(button(page, 'Run kubectl apply -f ~/map.yaml')).toBeVisible({ timeout: 120_000 });
});

test('a folded solution of MkDocs stays folded, and its manifest applies', async ({ site, page }) => {
  const manifest = ['```yaml', 'apiVersion: v1', 'kind: ConfigMap', 'metadata:', '  name: mine', '```'];
  await site.open('your-notes');
  await paste(page, ['# Practice', '??? success "Solution"', '    === "YAML"', ...manifest.map((line) => `        ${line}`)].join('\n'));

  await expect(heading(page, 'Practice')).toBeVisible();
  await expect(button(page, 'Save and apply')).toBeHidden();
  await page.getByText('Solution', { exact: true }).click();
  await button(page, 'Save and apply').click();
  await expect(site.log).toContainText('configmap/mine created', { timeout: 120_000 });
});

test('a changed file replaces its version in the open folder, at your place', async ({ site, page }) => {
  const pods = (start: string) => `# Pods\n\n${start}\n\n${'Early.\n\n'.repeat(40)}## Run\n\n${'Late.\n\n'.repeat(40)}`;
  await site.ready('your-notes');
  await chooseFolder(page, { 'cka/week/pods.md': pods('First.'), 'cka/end.md': '# End', 'cka/unused.svg': PICTURE });
  await link(page, 'Pods').click();
  const run = page.getByRole('heading', { name: 'Run' });
  await run.evaluate((element) => element.scrollIntoView({ block: 'center' }));

  await drop(page, 'pods.md', pods('Second.\n\n'.repeat(30)));
  await expect(page.getByText('Updated cka/week/pods.md.')).toBeVisible();
  await expect(page.getByText('Second.')).toHaveCount(30);
  await expect(run).toBeInViewport();

  const archive = tar(tarEntry('cka/week/pods.md', Buffer.from(pods('Third.'))), tarEntry('cka/end.md', Buffer.from('# End')));
  await page.evaluate((bytes) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([new Uint8Array(bytes)], 'cka.tar'));
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
  }, [...archive]);
  await expect(page.getByText('Third.')).toHaveCount(1);
  await expect(run).toBeInViewport();
});

test('pictures that no note shows are not stored', async ({ site, page }) => {
  await site.open('your-notes');
  await chooseFolder(page, { ...FOLDER, 'cka/img/unused.svg': PICTURE });
  await expect(heading(page, 'cka')).toBeVisible();
  await link(page, 'Your notes').click();
  await expect(page.getByRole('list', { name: 'Stored notes' })).toContainText('2 notes, 1 picture');
});

test('a shared link takes the open note along if you choose that', async ({ site, page, browser }) => {
  await site.ready('your-notes');
  await paste(page, WEEK);
  await expect(heading(page, 'Week 2')).toBeVisible();
  await choose(page, 'Clusters', 'Share');
  const field = page.getByRole('textbox', { name: 'Link to this cluster' });
  await expect(page.getByText('This note stays in this browser')).toBeVisible();
  await expect(field).not.toHaveValue(/note=/);
  await page.getByRole('checkbox', { name: 'Take the open note along' }).check();
  await expect(field).toHaveValue(/note=/);
  const address = await field.inputValue();
  await page.goto('about:blank');

  const partner = await browser.newPage();
  await partner.goto(address);
  await expect(heading(partner, 'Week 2')).toBeVisible();
  await expect(partner.getByRole('log', { name: 'Console output' })).toContainText('ready-', { timeout: 120_000 });
  await expect(link(partner, 'Your notes')).toHaveCount(0);
  await button(partner, 'Keep it in your notes').click();
  await expect(link(partner, 'Your notes')).toBeVisible();
  await partner.close();
});
