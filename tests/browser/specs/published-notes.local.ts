// A site with a folder of notes. It is laid out with the local modules, by the same code as in `dist --notes`.
import { globSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolder, serve, xtask } from '../support/notes-folder';
import { button, door, excess, expect, test as base } from '../support/site';

const FILLER = 'Some text.\n\n'.repeat(60);

const test = base.extend({
  baseURL: async ({ browserName: _ }, use) => {
    const folder = makeFolder({
      'README.md': '# My notes for the CKA, with a long title\n\nBegin with [[pods]].',
      'week 1/pods.md': `# Pods\n\n${FILLER}## Run one\n\n\`cat pod.yaml\`\n\n${FILLER}`,
      'week 1/pod.yaml': 'kind: Pod\n',
    });
    const out = join(dirname(folder), 'site');
    xtask('lay-out', '--notes', folder, '--base', '/x/', '--out', out);

    const server = await serve('--dir', out, '--base', '/x/');
    await use(server.url);
    server.stop();
    rmSync(dirname(folder), { recursive: true });
  },
});

test(
  'published notes open below a path, and are readable before the wasm',
  { tag: '@gate' },
  async ({ site, page }) => {
    let allow = () => {};
    const isAllowed = new Promise<void>((resolve) => (allow = resolve));
    await page.route('**/*.wasm', (route) => isAllowed.then(() => route.continue()));

    await page.goto('', { waitUntil: 'domcontentloaded' });
    await expect(page).toHaveTitle('My notes for the CKA, with a long title');
    await page.getByRole('link', { name: 'pods', exact: true }).click();
    await expect(page).toHaveURL(/\/x\/read\/week-1-pods$/);
    const heading = page.getByRole('heading', { name: 'Run one' });
    await heading.evaluate((element) => element.scrollIntoView({ block: 'center' }));

    allow();
    await expect(button(page, 'Contents')).toBeVisible();
    await expect(heading).toBeInViewport();
    await button(page, 'cat pod.yaml').click();
    await expect(site.input).toHaveValue(/^cd ~\/.*week 1.* && cat pod\.yaml$/, { timeout: 120_000 });
    expect(await site.outputOf(await site.input.inputValue())).toEqual(['kind: Pod']);

    await button(page, 'Kubarium').click();
    await door(page, 'Learn').click();
    await page.getByRole('banner').getByRole('link', { name: 'My notes for the CKA' }).click();
    await expect(page).toHaveURL(/\/x\/read\/readme$/);
    await page.setViewportSize({ width: 320, height: 640 });
    expect(await excess(page)).toBe(0);
  },
);

base('the build lists exactly those files of a folder that it publishes', () => {
  const files = {
    'README.md': '# Notes\n\nfirst-note `kubectl apply -f used.yaml` `cat .env`',
    'more/pods.md': '# Pods\n\nsecond-note',
    'used.yaml': 'kind: used-manifest\n',
    'unused.yaml': 'kind: spare-manifest\n',
    '.env': 'TOKEN=hidden-token\n',
  };
  const folder = makeFolder(files);
  const out = join(dirname(folder), 'site');

  const output = xtask('lay-out', '--notes', folder, '--out', out);
  const listed = output.match(/(?<=^ {2})\S+$/gm);
  expect(listed?.toSorted()).toEqual(['cka/README.md', 'cka/more/pods.md', 'cka/used.yaml']);

  const published = globSync(join(out, '**'))
    .filter((path) => statSync(path).isFile() && !path.endsWith('.wasm'))
    .map((path) => readFileSync(path));
  const isPublished = (word: string) => published.some((content) => content.includes(word));
  const words = ['first-note', 'second-note', 'used-manifest', 'spare-manifest', 'hidden-token'];
  expect(words.filter(isPublished)).toEqual(['first-note', 'second-note', 'used-manifest']);
  rmSync(dirname(folder), { recursive: true });
});
