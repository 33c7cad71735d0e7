// Files in and out, the editor, and downloads. No request leaves the machine: the test answers for GitHub.
import type { Page } from '@playwright/test';
import { readFileSync, writeFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { tar, tarEntry, zip } from '../support/archives';
import { button, expect, test, violations } from '../support/site';

const MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: mine\n';

async function tab(page: Page) {
  await page.getByRole('tab', { name: 'Files', exact: true }).click();
  await expect(button(page, 'Add files')).toBeVisible();
  return page.getByRole('tabpanel', { name: 'Files' });
}

async function choose(page: Page, action: string, name: string, content: string | Buffer) {
  const chooser = page.waitForEvent('filechooser');
  await button(page, action).click();
  await (await chooser).setFiles({ name, mimeType: 'application/octet-stream', buffer: Buffer.from(content) });
}

test('a dropped manifest is corrected in the editor, applied and downloaded', async ({ site, page }) => {
  await site.ready('tour');
  const view = await tab(page);
  await expect(view.getByRole('button', { name: '.kube', exact: true })).toBeVisible();
  // The page takes a drop once its script has loaded.
  await page.waitForFunction((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], 'map.yaml'));
    return !document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
  }, `${MAP}immutabel: true\n`);
  await expect(button(page, 'Run kubectl apply -f ~/map.yaml')).toBeVisible();
  await view.getByRole('button', { name: 'map.yaml' }).click();
  await view.getByRole('button', { name: 'Line 5 unknown field "immutabel"' }).click();
  expect(await violations(page, '#view-files')).toEqual([]);
  await page.keyboard.press('Shift+End');
  await page.keyboard.type('immu');
  await view.getByRole('option', { name: /^immutable/ }).click();
  await page.keyboard.type('true');
  await expect(view).toContainText('The cluster would accept this file.');
  await button(page, 'Apply').click();
  await expect(site.log).toContainText('configmap/mine created');
  const download = page.waitForEvent('download');
  await button(page, 'Download').click();
  expect(readFileSync(await (await download).path(), 'utf8')).toBe(`${MAP}immutable: true\n`);
  await site.run('echo "# from the shell" >> map.yaml');
  await expect(view.getByRole('textbox', { name: 'Text of /root/map.yaml' })).toContainText('# from the shell');
  await site.run(`sed -i 's/true/"yes"/' map.yaml`);
  await expect(view.getByRole('button', { name: /^Line 5 .*cannot unmarshal string/ })).toBeVisible();
});

test('a drop keeps your file of the same name', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('echo mine > app.yaml');
  await tab(page);
  await choose(page, 'Add files', 'app.yaml', MAP);

  await expect(page.getByRole('status', { name: 'About your cluster' })).toContainText('Your files are in ~/earlier: app.yaml.');
  expect(await site.outputOf('head -qn 1 app.yaml earlier/app.yaml')).toEqual(['apiVersion: v1', 'mine']);
});

test('archives are unpacked, and bad ones change nothing', async ({ site, page }) => {
  await site.ready();
  await tab(page);
  const text = Buffer.from('one\n');
  for (const [name, content, words] of [
    ['up.tar', tar(tarEntry('a/../../x', text)), 'it names a path outside of its folder'],
    ['root.zip', zip(['/etc/x'], 'x'), 'it names a path outside of its folder'],
    ['cut.tar', tar(tarEntry('x', text, 9000)), 'it is damaged or cut short'],
    ['bomb.zip', zip(['x'], '0'.repeat((64 << 20) + 1)), 'it expands to more than 64 MiB'],
    ['plain.tgz', 'text', 'plain.tgz is not in gzip format'],
    ['page.yaml', '\n<!DOCTYPE html>', 'page.yaml is a web page'],
    ['app.tgz', gzipSync(tar(tarEntry('app/a', text))), 'app/a (4 bytes) is in your home directory'],
    ['app', 'x', '/root/app: Is a directory'],
    ['loose.zip', zip(['b'], 'two\n'), 'loose/b (4 bytes) is in your home directory'],
  ] as const) {
    await choose(page, 'Add files', name, content);
    await expect(page.getByRole('region', { name: 'Console', exact: true })).toContainText(words);
  }
  expect(await site.outputOf('cat app/a loose/b; ls -d x /x /etc/x up cut bomb *.tgz *.yaml 2> /dev/null')).toEqual(['one', 'two']);
});

test('text that is not saved survives a reload, also in a cluster without a command', { tag: '@gate' }, async ({ site, page }) => {
  await site.open();
  await site.leader();
  const view = await tab(page);
  await button(page, 'New file').click();
  await view.getByRole('textbox', { name: 'Name of the new file' }).fill('plan.txt');
  await button(page, 'Create').click();
  const text = view.getByRole('textbox', { name: 'Text of /root/plan.txt' });
  await text.pressSequentially('half done');
  await page.reload();
  await site.leader();
  await tab(page);
  // The list moves the button when it arrives.
  await expect(view.getByText('Empty', { exact: true })).toBeVisible();
  await button(page, '/root/plan.txt').click();
  await expect(text).toHaveText('half done');
  await button(page, 'Discard').click();
  await button(page, 'Yes, discard').click();
  await expect(text).toHaveText('');
});

test('beside 30 MB of files, a command writes little, and a reload loses nothing', async ({ site, page }) => {
  await site.ready();
  await tab(page);
  await page.evaluate(() => {
    const [{ put }, { setItem }, { dataset }] = [IDBObjectStore.prototype, Storage.prototype, document.documentElement];
    const count = (size: number) => (dataset.written = String(Number(dataset.written ?? 0) + size));
    IDBObjectStore.prototype.put = function (value, key) {
      // The last command only survives in what the page leaves behind.
      if (dataset.closing) throw new DOMException('closing', 'AbortError');
      // The header of the disks has the console's text.
      const hasCommand = /^disks .* $/.test(String(key)) && new TextDecoder().decode(value).includes('echo one');
      this.transaction.addEventListener('complete', () => {
        count(value.length);
        if (hasCommand) dataset.hasDisks = 'yes';
      });
      return put.call(this, value, key);
    };
    Storage.prototype.setItem = function (key, value) {
      count(value.length);
      setItem.call(this, key, value);
    };
  });
  const [root, path, chooser] = [page.locator('html'), test.info().outputPath('large'), page.waitForEvent('filechooser')];
  writeFileSync(path, randomBytes(30_000_000));
  await button(page, 'Add files').click();
  await (await chooser).setFiles(path);

  // The file is stored twice: in the log, and on the disks.
  const written = async () => Number(await root.getAttribute('data-written'));
  await expect.poll(written, { timeout: 180_000 }).toBeGreaterThan(60_000_000);
  const before = await written();
  await site.outputOf('echo one >> k');
  // The list waits until the session is written.
  await button(page, 'Clusters').click();
  await button(page, 'Your clusters').click();
  await expect(page.getByRole('dialog')).toContainText('echo one >> k');
  await page.keyboard.press('Escape');
  await expect(root).toHaveAttribute('data-has-disks');
  expect((await written()) - before).toBeLessThan(100_000);

  await root.evaluate((root) => (root.dataset.closing = 'yes'));
  await site.outputOf('echo two >> k');
  await page.reload();
  await expect(site.log).toContainText('echo two', { timeout: 120_000 });
  expect(await site.outputOf('cat k; stat -c %s large')).toEqual(['one', 'two', '30000000']);
});

test.describe(() => {
  test.use({ expectedComplaints: [/request to https:\/\/o\.github\.io$|status of 404/] });

  test('only a click fetches a file, and the session keeps it with your own files', async ({ site, page }) => {
    const requests: string[] = [];
    await page.route(/^https:/, (route) => {
      requests.push(route.request().url());
      return route.fulfill({ status: requests.length === 1 ? 404 : 200, body: 'published\n', headers: { 'Access-Control-Allow-Origin': '*' } });
    });
    await site.ready();
    await tab(page);
    await site.run('curl -s https://o.github.io/a.txt?token=x');
    await expect(button(page, 'Fetch and run again')).toBeVisible();
    expect(requests).toEqual([]);
    await button(page, 'Fetch and run again').click();
    await expect(page.getByText('Nothing was fetched: o.github.io has no /a.txt.')).toBeVisible();
    await button(page, 'Fetch and run again').click();
    await expect(site.log).toContainText('published');
    await site.run('curl -s https://example.com/b.txt');
    await expect(page.getByRole('link', { name: 'example.com/b.txt' })).toBeVisible();
    await choose(page, 'Choose the download', 'b (1).txt', 'supplied\n');
    await button(page, 'Run curl -s https://example.com/b.txt').click();
    await expect(site.log).toContainText('supplied');
    await choose(page, 'Add files', 'c.txt', 'added\n');
    await expect(button(page, 'c.txt')).toBeVisible();
    await page.reload();
    await expect(site.input).toBeEditable({ timeout: 60_000 });
    expect(await site.outputOf('cat c.txt')).toEqual(['added']);
    await expect(site.log).toContainText(/published[^]*supplied/);
    await expect(button(page, 'Close the offer')).toBeHidden();
    expect(requests).toEqual(['https://o.github.io/a.txt', 'https://o.github.io/a.txt']);
  });
});
