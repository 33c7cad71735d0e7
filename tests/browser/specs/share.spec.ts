// A session as a link and as a file. Opening another session loses nothing: the previous one can be restored.
import { Site, button, choose, expect, test, violations } from '../support/site';
import type { Page } from '@playwright/test';

const dialog = (page: Page) => page.getByRole('dialog', { name: 'Share this cluster' });
const about = (page: Page) => page.getByRole('status', { name: 'About your cluster' });

async function link(page: Page): Promise<string> {
  await choose(page, 'Clusters', 'Share');
  const text = await dialog(page).getByRole('textbox', { name: 'Link to this cluster' }).inputValue();
  await page.keyboard.press('Escape');
  await expect(dialog(page)).toBeHidden();
  return text;
}

test('a link holds the whole session, and is copied', { tag: '@gate' }, async ({ site, page, context, browser, baseURL }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await site.ready();
  await site.outputOf('etcdctl put greeting $RANDOM');
  const [value] = await site.outputOf('etcdctl get greeting --print-value-only');
  await choose(page, 'Clusters', 'Share');
  expect(await violations(page)).toEqual([]);
  await button(page, 'Copy the link').click();
  await expect(dialog(page).getByRole('status')).toHaveText('The link is copied.');
  const copied = await page.evaluate(() => navigator.clipboard.readText());
  expect(copied).toContain('#s=');

  const elsewhere = await (await browser.newContext({ baseURL })).newPage();
  await elsewhere.goto(copied);
  const log = elsewhere.getByRole('log', { name: 'Console output' });
  await expect(log).toContainText('etcdctl get greeting', { timeout: 30_000 });
  await expect(log).toContainText(value);
  // Once opened, it is an ordinary session, and the address no longer contains it.
  await expect(elsewhere).not.toHaveURL(/#s=/);
  await elsewhere.context().close();
});

test('a link leaves out the files that no command has used, unless you tick them', { tag: '@gate' }, async ({ site, page, browser, baseURL }) => {
  await site.ready();
  await page.getByRole('tab', { name: 'Files', exact: true }).click();
  const chooser = page.waitForEvent('filechooser');
  await button(page, 'Add files').click();
  const file = (name: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(`text of ${name}`) });
  await (await chooser).setFiles(['used.txt', 'secret.env', 'wanted.txt'].map(file));
  // The page offers this command once the files have arrived.
  await expect(button(page, 'Run ls -l ~')).toBeVisible();
  await site.outputOf('etcdctl put mine < used.txt');

  await choose(page, 'Clusters', 'Share');
  const box = (name: string) => dialog(page).getByRole('checkbox', { name });
  await expect(box('used.txt')).toBeChecked();
  await expect(box('secret.env')).not.toBeChecked();
  await box('wanted.txt').check();
  expect(await violations(page)).toEqual([]);

  const elsewhere = new Site(await (await browser.newContext({ baseURL })).newPage());
  await elsewhere.ready(await dialog(page).getByRole('textbox', { name: 'Link to this cluster' }).inputValue());
  expect(await elsewhere.outputOf('ls -1 *.txt *.env 2> /dev/null')).toEqual(['used.txt', 'wanted.txt']);
  await elsewhere.page.context().close();
});

test('opening a link puts what was done here aside, from where it is brought back', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine first');
  const first = await link(page);
  await choose(page, 'Clusters', 'New cluster');
  await page.getByRole('dialog', { name: 'New cluster' }).getByRole('button', { name: 'Start' }).click();
  await site.answers();
  await site.outputOf('etcdctl put mine second');

  await page.evaluate((address) => (location.href = address), first);
  await expect(about(page)).toContainText('put aside');
  await site.answers();
  expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['first']);
  await choose(page, 'Clusters', 'Share');
  await dialog(page).getByRole('button', { name: 'Bring it back' }).click();
  await expect(dialog(page)).toBeHidden();
  await site.answers();
  expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['second']);
});

test('a link that is no session is refused in words, and nothing changes', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine kept');
  for (const [fragment, words] of [
    ['#s=%20', 'not a stored cluster'],
    ['#s=AAAA', 'another version'],
    [`#s=${'A'.repeat(100_000)}`, 'longer than'],
  ]) {
    await page.evaluate((hash) => (location.hash = hash), fragment);
    await expect(about(page)).toContainText(words);
  }
  expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['kept']);
});

test('a session goes out as a file and comes back', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine kept');
  await choose(page, 'Clusters', 'Share');
  const download = page.waitForEvent('download');
  await button(page, 'Download it as a file').click();
  const file = await (await download).path();
  const chooser = page.getByLabel('Open a file');
  await chooser.setInputFiles({ name: 'x.txt', mimeType: 'text/plain', buffer: Buffer.from('no session') });
  await expect(dialog(page).getByRole('status')).toContainText('not a stored cluster');
  await chooser.setInputFiles(file);
  await expect(dialog(page)).toBeHidden();
  await site.answers();
  expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['kept']);
});
