// Archives as people's programs write them. The scripts that read them need no cluster, so the tests call them directly.
import { expect, test, type Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { constants, gunzipSync, gzipSync } from 'node:zlib';
import { tar, tarEntry, zip } from '../support/archives';

/** `echo one > a; zip -X -fz z.zip a` with Info-ZIP 3.0. */
const ZIP64 = 'UEsDBC0AAAAAADibm12fqBf4//////////8BABQAYQEAEAAEAAAAAAAAAAQAAAAAAAAAb25lClBLAQIeAy0AAAAAADibm12fqBf4BAAAAP////8BAAwAAAAAAAEAAACkgQAAAABhAQAIAAQAAAAAAAAAUEsGBiwAAAAAAAAAHgMtAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAAADsAAAAAAAAANwAAAAAAAABQSwYHAAAAAHIAAAAAAAAAAQAAAFBLBQYAAAAAAQABADsAAAD/////AAA=';

test.beforeEach(({ page }) => page.goto('robots.txt'));

/** The paths that a drop brings, and all their contents. */
async function drop(page: Page, name: string, ...parts: Buffer[]) {
  const folder = /site-files-\w+/.exec(await (await page.request.get('./')).text())?.[0];
  const { paths, gzip } = await page.evaluate(async ([script, name, bytes]) => {
    const { pack }: typeof import('../../../js/files/transfer.js') = await import(new URL(script, location.href).href);
    const { files, gzip } = (await pack([new File([new Uint8Array(bytes)], name)], () => {}))!;
    return { paths: files!.map(({ path }) => path), gzip: [...gzip!] };
  }, [`${folder}/transfer.js`, name, Array.from(Buffer.concat(parts))] as const);
  return { paths, text: gunzipSync(Buffer.from(gzip)).toString() };
}

test('names in a code page stay apart, and are read in the language of the visitor', async ({ page }) => {
  for (const [language, names, expected] of [
    ['de', ['677294e165'], ['größe']],
    ['ru-RU', ['a4aeac', 'aaaee2'], ['дом', 'кот']],
    ['en', ['a4aeac', 'aaaee2'], ['ñ«¼', '¬«Γ']],
    // The second byte is that of a backslash.
    ['ja', ['955c'], ['表']],
    ['ru', ['c3b6'], ['ö']],
  ] as const) {
    await page.evaluate((value) => void Object.defineProperty(navigator, 'language', { value, configurable: true }), language);
    const { paths } = await drop(page, 'x.zip', zip(names.map((name) => Buffer.from(name, 'hex')), ''));
    expect(paths).toEqual(expected.map((name) => `x/${name}`));
  }
});

test('every file that is counted arrives', { tag: '@gate' }, async ({ page }) => {
  await expect(drop(page, 'x.zip', zip(['a/b', 'a\\b'], ''))).rejects.toThrow('two files have the name a/b');
  const appended = tar(...['old', 'new'].map((text) => tarEntry('a/b', Buffer.from(text))));
  expect(await drop(page, 'x.tar', appended)).toEqual({ paths: ['a/b'], text: 'new' });
});

test('an archive of only archives is unpacked once more', async ({ page }) => {
  const parts = [1, 2].map((part) => tarEntry(`Part-${part}.zip`, zip([`notes/${part}.md`], 'a')));
  expect((await drop(page, 'x.tar', tar(...parts))).paths).toEqual(['notes/1.md', 'notes/2.md']);
  expect((await drop(page, 'x.tar', tar(parts[0], tarEntry('a', Buffer.from('a'))))).paths).toEqual(['x/Part-1.zip', 'x/a']);
});

test('ZIP64 is read', async ({ page }) => {
  expect(await drop(page, 'z.zip', Buffer.from(ZIP64, 'base64'))).toEqual({ paths: ['z/a'], text: 'one\n' });
});

test('the clutter of macOS does not decide the folder', async ({ page }) => {
  const names = ['._shop', './._.', '.DS_Store', '__MACOSX/x', 'shop/._a', 'shop/a'];
  expect((await drop(page, 'x.tar', tar(...names.map((name) => tarEntry(name, Buffer.from('x')))))).paths).toEqual(['shop/a']);
  expect((await drop(page, 'x.zip', zip(names, 'x'))).paths).toEqual(['shop/a']);
});

test('a gzip file may have several members and padding', async ({ page }) => {
  const text = readFileSync(new URL('../package-lock.json', import.meta.url), 'utf8').slice(0, 30_000);
  const whole = tar(tarEntry('a/b', Buffer.from(text)));
  // Each member has another kind of block.
  const members = [gzipSync(whole.subarray(0, 900), { level: 0 }), gzipSync(whole.subarray(900, 9000), { strategy: constants.Z_FIXED }), gzipSync(whole.subarray(9000))];
  for (const parts of [members, [gzipSync(whole), Buffer.alloc(10_000)]]) {
    expect(await drop(page, 'x.tgz', ...parts)).toEqual({ paths: ['a/b'], text });
  }
  await expect(drop(page, 'x.tgz', Buffer.concat(members).subarray(0, -20))).rejects.toThrow('damaged or cut short');
});

test('a member of a gzip file may end at any byte, and its checksum counts', async ({ page }) => {
  const text = 'x'.repeat(10_000);
  const whole = tar(tarEntry('a/b', Buffer.from(text)));
  // The page reads slices of 4 KiB, and a member that is not compressed has 23 bytes of its own.
  for (const end of [4095, 4096, 4097]) {
    const first = gzipSync(whole.subarray(0, end - 23), { level: 0 });
    expect(first).toHaveLength(end);
    expect(await drop(page, 'x.tgz', first, gzipSync(whole.subarray(end - 23)))).toEqual({ paths: ['a/b'], text });
  }
  const changed = gzipSync(whole, { level: 0 });
  changed[2000] += 1;
  await expect(drop(page, 'x.tgz', changed)).rejects.toThrow('damaged or cut short');
});

test('a gzip file is refused if the script that expands it fails to arrive, or takes 20 seconds', async ({ page }) => {
  const archive = gzipSync(tar(tarEntry('a/b', Buffer.from('text'))));
  const refusal = 'x.tgz cannot be unpacked, because the script that expands it could not be loaded';

  await page.route('**/gunzip.js', (route) => route.abort());
  await expect(drop(page, 'x.tgz', archive)).rejects.toThrow(refusal);

  await page.reload();
  await page.route('**/gunzip.js', () => {});
  await expect(drop(page, 'x.tgz', archive)).rejects.toThrow(refusal);
});
