// Links from earlier releases still open, and show the same content.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sessionLink, WORLDS } from '../support/session';
import { button, expect, test } from '../support/site';
import { aboutCluster } from '../support/visitor';

const FOLDER = fileURLToPath(new URL('../../../crates/cluster/world/testdata/sessions', import.meta.url));
// The tests of crates/cluster/world open all sessions. These are one for each kind of world, and those with several terminals.
const NAMES = ['batch', 'five-members', 'highly-available', 'join', 'by-hand', 'two-terminals', '0d361ef-work', 'e58ecbd3-leases'].map((name) => `${name}.json`);

for (const name of NAMES) {
  test(`a link of an earlier release opens: ${name}`, { tag: '@gate' }, async ({ site, page }) => {
    const { fragment, see, seen } = JSON.parse(readFileSync(join(FOLDER, name), 'utf8'));
    await site.open(fragment);
    await expect(page.getByRole('status', { name: 'About your cluster' })).toContainText('You have opened your own copy');
    // A long session takes minutes to replay on a busy machine.
    await expect(site.input).toBeEditable({ timeout: 240_000 });
    await site.answers();
    expect(await site.outputOf(see, 60_000)).toEqual(seen.filter((line: string) => line !== ''));
  });
}

test('a link of a later format, and one cut short, leave the session alone and can be kept', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine kept');
  const { fragment } = JSON.parse(readFileSync(join(FOLDER, 'leases.json'), 'utf8'));
  const about = page.getByRole('status', { name: 'About your cluster' });
  for (const [bad, words] of [
    [`#s=Y${fragment.slice(4)}`, 'another version'],
    [fragment.slice(0, -40), 'cut short'],
  ]) {
    await page.evaluate((hash: string) => (location.hash = hash), bad);
    await expect(about).toContainText(words);
    const download = page.waitForEvent('download');
    await button(page, 'Download it with all its files').click();
    const file = await (await download).path();
    expect(readFileSync(file, 'utf8')).toBe(bad.slice(3));
  }
  expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['kept']);
});

test('a link names the first command whose result has changed since it was shared', async ({ site, page }) => {
  const lines = ['echo the same', 'ls /nowhere', 'cat /nothing'];
  await site.open(`etcd${sessionLink(WORLDS.bare, lines, 10_000_000, [0, 0, 0])}`);
  await expect(aboutCluster(page)).toContainText(
    'In this version of the site, the command "ls /nowhere" has a different result. Another command also differs.',
  );
});
