// What docs/manual.md promises about your own notes, as a drop and as a folder that is served.
import type { Page } from '@playwright/test';
import { execFileSync } from 'node:child_process';
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolder, serve, siteFolder } from '../support/notes-folder';
import { type Site, button, expect, test } from '../support/site';
import { chooseWith, dropOn, linkIn, moveToAnotherBrowser, shareDialog } from '../support/visitor';

const MIB = 1024 * 1024;

const title = (page: Page) => page.getByRole('heading', { level: 1 });
const message = (page: Page, text: string | RegExp) => page.getByText(text).first();

/** Presses a command of the open note, and returns its output. */
async function runFromNote(site: Site, command: string): Promise<string[]> {
  await button(site.page, command).click();
  await expect.poll(() => site.input.inputValue()).toContain(command);
  return site.outputOf(await site.input.inputValue());
}

test('a .txt file opens as a note, and the search finds it', async ({ site, page }) => {
  await site.ready('your-notes');
  await dropOn(title(page), {
    'lecture.txt': 'Lecture 3\n\nThe wombat rule: look before you act.\n\nkubectl get nodes\n',
  });
  await expect(button(page, 'kubectl get nodes')).toBeVisible();

  await site.open('learn');
  await page.getByRole('button', { name: /^Search/ }).click();
  await page.getByRole('searchbox').fill('wombat');
  await page
    .getByRole('dialog')
    .getByRole('link', { name: /wombat/ })
    .click();
  await expect(button(page, 'kubectl get nodes')).toBeVisible();
});

test('callouts and the tabs of MDX work, while Mermaid and formulas stay text', async ({ site, page }) => {
  const note = [
    '# Forms',
    '> [!NOTE]\n> Mind the namespace.',
    '!!! warning "Careful"\n    This deletes data.',
    '<Tabs>\n<TabItem value="short" label="In short">\n\n`kubectl get pods`\n\n</TabItem>\n</Tabs>',
    '```mermaid\ngraph LR; kubelet-->runtime\n```',
    'A quorum is $\\frac{n}{2} + 1$.',
  ];
  await site.ready('your-notes');
  await dropOn(title(page), { 'forms.mdx': note.join('\n\n') });

  const text = page.locator('.own-notes');
  await expect(text.getByRole('blockquote')).toHaveText([
    /^\s*Note\s*Mind the namespace/,
    /^\s*Careful\s*This deletes data/,
  ]);
  await expect(text).toContainText('In short');
  await expect(button(page, 'kubectl get pods')).toBeVisible();
  await expect(text).not.toContainText(/\[!NOTE]|!!!|TabItem/);
  await expect(text.locator('pre')).toContainText('graph LR; kubelet-->runtime');
  await expect(text).toContainText('$\\frac{n}{2} + 1$');
});

test('a file that you have edited gives way to the version of its folder once you delete it', async ({
  site,
  page,
}) => {
  await site.ready('your-notes');
  await chooseWith(button(page, 'Choose a folder'), {
    'course/README.md': '# Week 1\n\n`cat app.conf`',
    'course/app.conf': 'theirs\n',
  });
  await expect(message(page, 'Your home directory has 2 files')).toBeVisible();

  await site.outputOf('echo mine > ~/course/app.conf');
  expect(await runFromNote(site, 'cat app.conf')).toEqual(['mine']);
  await site.outputOf('rm ~/course/app.conf');
  expect(await runFromNote(site, 'cat app.conf')).toEqual(['theirs']);
});

test(
  'a folder that you drop again on a later visit replaces its notes and files',
  { tag: '@gate' },
  async ({ site, page }) => {
    const course = (version: string) => ({
      'course/README.md': `# ${version} week\n\n\`cat app.conf\``,
      'course/app.conf': `${version}\n`,
    });
    await site.ready('your-notes');
    await dropOn(title(page), course('First'));
    await expect(message(page, 'Your home directory has 2 files')).toBeVisible();

    await page.reload();
    await site.answers();
    await expect(title(page)).toHaveText('First week');
    await dropOn(title(page), course('Second'));
    await expect(title(page)).toHaveText('Second week');

    await site.outputOf('rm ~/course/app.conf');
    expect(await runFromNote(site, 'cat app.conf')).toEqual(['Second']);
  },
);

test('a file that is neither text nor a picture only reaches the open cluster', async ({ site, page }) => {
  await site.ready('your-notes');
  await dropOn(title(page), {
    'course/README.md': '# Week 1\n\n`cat app.conf`',
    'course/app.conf': 'text\n',
    'course/backup.db': Buffer.from([0xff, 0x00, 0xfe]),
  });
  await expect(message(page, 'course/backup.db is not text')).toBeVisible();
  expect(await site.outputOf('ls -1 ~/course')).toContain('backup.db');

  await page.locator('.own-cluster summary').click();
  await button(page, 'etcd 3.6 alone').click();
  await expect(page.locator('.own-cluster summary')).toHaveText('Cluster: etcd 3.6');
  expect(await runFromNote(site, 'cat app.conf')).toEqual(['text']);
  expect(await site.outputOf('ls -1 ~/course')).not.toContain('backup.db');
});

test('a shared cluster only has those files of your notes that a command has used', async ({ site, page }) => {
  await site.ready('your-notes');
  await dropOn(title(page), {
    'course/README.md': '# Week 1\n\n`cat used.conf`',
    'course/used.conf': 'yes\n',
    'course/unused.conf': 'no\n',
  });
  await expect(message(page, 'Your home directory has 3 files')).toBeVisible();
  expect(await runFromNote(site, 'cat used.conf')).toEqual(['yes']);
  const link = await linkIn(await shareDialog(page));

  await using friend = await moveToAnotherBrowser(page);
  await friend.ready(link);
  expect(await friend.outputOf('ls -1 ~/course')).toEqual(['used.conf']);
});

test('what exceeds the limits of notes is left out or refused', async ({ site, page }) => {
  test.slow();
  const numbered = (count: number, name: (number: number) => string) =>
    Object.fromEntries(Array.from({ length: count }, (_, number) => [name(number), Buffer.alloc(2 * MIB, 'word\n')]));
  await site.ready('your-notes');

  await test.step('2 MiB for a file beside the notes', async () => {
    await dropOn(title(page), { 'one/a.md': '# One', 'one/big.csv': Buffer.alloc(2 * MIB + 1, 'x') });
    await expect(message(page, 'Left out one/big.csv (larger than 2 MiB).')).toBeVisible();
  });
  await test.step('32 MiB for a picture', async () => {
    await dropOn(title(page), { 'two/a.md': '# Two\n\n![big](big.png)', 'two/big.png': Buffer.alloc(32 * MIB + 1) });
    await expect(message(page, 'Left out two/big.png (larger than 32 MiB).')).toBeVisible();
  });
  await test.step('32 MiB for all text', async () => {
    await dropOn(
      title(page),
      numbered(17, (number) => `three/${number}.md`),
    );
    await expect(message(page, 'Nothing was added: the notes have more than 32 MiB of text')).toBeVisible();
  });
  await test.step('16 MiB for all files beside the notes', async () => {
    await dropOn(title(page), { 'four/a.md': '# Four', ...numbered(9, (number) => `four/${number}.csv`) });
    await expect(message(page, 'Left out four/8.csv (the files beside your notes exceed 16 MiB).')).toBeVisible();
  });
  await test.step('256 MiB for everything', async () => {
    const picture = Buffer.alloc(32 * MIB);
    const pictures = Object.fromEntries(Array.from({ length: 8 }, (_, number) => [`five/${number}.png`, picture]));
    await dropOn(title(page), { 'five/a.md': '# Five', ...pictures });
    await expect(message(page, 'Nothing was added: the notes and pictures are larger than 256 MiB')).toBeVisible();
  });
});

test('the page about your own notes opens from the manual, with its picture', async ({ site, page }) => {
  await site.open('docs/manual');
  await page.getByRole('main').getByRole('link', { name: 'your own notes', exact: true }).first().click();
  await expect(page).toHaveURL(/docs\/own-notes$/);
  await expect(title(page)).toHaveText('Your own notes');

  const picture = page.getByRole('img', { name: /^A served folder/ });
  await picture.scrollIntoViewIfNeeded();
  await expect.poll(() => picture.evaluate((image: HTMLImageElement) => image.naturalWidth)).toBeGreaterThan(0);
});

test.describe('a folder as a site', () => {
  const PRIVATE = {
    '.hidden/map.yaml': 'kind: ConfigMap\n',
    'ignored.yaml': 'kind: ConfigMap\n',
    'prod.env': 'PASSWORD=example\n',
    'server.pem': '-----BEGIN PRIVATE KEY-----\nexample\n-----END PRIVATE KEY-----\n',
    'admin.yaml': 'apiVersion: v1\nkind: Config\nclusters: []\nusers:\n- name: admin\n  user: {token: example}\n',
  };
  const named = ['named.yaml', 'outside.yaml', ...Object.keys(PRIVATE)].map((name) => `\`cat ${name}\``);

  const served = test.extend({
    baseURL: async ({ browserName: _ }, use, { project }) => {
      const folder = makeFolder({
        ...PRIVATE,
        '.gitignore': 'ignored.yaml\n',
        'Week 1/Pods.md': '# Pods',
        '1 start.md': ['# First steps', '`kubectl apply -f shop`', ...named].join('\n\n'),
        'named.yaml': 'kind: ConfigMap\n',
        'shop/web.yaml': 'kind: Deployment\n',
        'unnamed.yaml': 'kind: ConfigMap\n',
      });
      execFileSync('git', ['init', '--quiet', folder]);
      writeFileSync(join(dirname(folder), 'outside.yaml'), 'kind: ConfigMap\n');
      symlinkSync('../outside.yaml', join(folder, 'outside.yaml'));

      const server = await serve(folder, '--dir', siteFolder(project.name));
      await use(server.url);
      server.stop();
      rmSync(dirname(folder), { recursive: true });
    },
  });

  served(
    'opens on its first note, and only has the files that notes use and that are not private',
    async ({ site, page }) => {
      await site.ready('');
      await expect(title(page)).toHaveText('First steps');
      expect(await runFromNote(site, 'cat named.yaml')).toEqual(['kind: ConfigMap']);
      expect(await site.outputOf('cd ~/cka; find . -type f ! -name "*.md" | sort')).toEqual([
        './named.yaml',
        './shop/web.yaml',
      ]);

      await site.open('read/week-1-pods');
      await expect(title(page)).toHaveText('Pods');
    },
  );
});
