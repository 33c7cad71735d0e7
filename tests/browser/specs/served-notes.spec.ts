// A folder of notes that a server adds to the site. Which of its files count is tested in `notes-folder`.
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolder, serve, siteFolder } from '../support/notes-folder';
import { button, door, expect, test as base, violations } from '../support/site';

const paragraphs = (name: string) => Array.from({ length: 30 }, (_, at) => `${name} number ${at}.`).join('\n\n');
const week = (version: number) =>
  `# Week 2\n\n${'An added line.\n\n'.repeat(version)}${paragraphs('Early')}\n\n## The scheduler\n\n` +
  `Version ${version} of a wombat.\n\n${paragraphs('Late')}\n\n## kube-proxy\n`;
const manifest = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`;

const test = base.extend<{ folder: string }>({
  folder: async ({ browserName: _ }, use) => {
    const folder = makeFolder({
      'README.md': '# My CKA\n\n![a pod](pod.svg)\n\n`kubectl apply -f map.yaml`',
      '2 week.md': week(0),
      '10 end.md': '# The end',
      'map.yaml': manifest('first'),
      'pod.svg': '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"/>',
    });
    await use(folder);
    rmSync(dirname(folder), { recursive: true });
  },
  baseURL: async ({ folder }, use, { project }) => {
    const server = await serve(folder, '--dir', siteFolder(project.name));
    await use(server.url);
    server.stop();
  },
});

test(
  'a saved note shows at the same place, while a watch goes on',
  { tag: '@gate' },
  async ({ site, page, folder }) => {
    await site.ready('');
    await expect(page).toHaveTitle('My CKA');
    await expect(page.getByRole('img', { name: 'a pod' })).toHaveJSProperty('naturalWidth', 40);
    const contents = page.getByRole('navigation', { name: 'Contents' }).getByRole('link');
    await expect(contents).toHaveText(['My CKA', 'Week 2', 'The end']);

    await contents.getByText('Week 2').click();
    await site.run('(sleep 20; while sleep 2; do etcdctl put tick tock >/dev/null; done) & etcdctl watch tick');
    const heading = page.getByRole('heading', { name: 'The scheduler' });
    await heading.evaluate((element) => element.scrollIntoView({ block: 'center' }));
    const top = async () => (await heading.boundingBox())?.y ?? Number.NaN;

    const [note, times] = [join(folder, '2 week.md'), [] as number[]];
    for (let version = 1; version <= 10; version++) {
      const place = await top();
      const savedAt = performance.now();
      // Some editors write in place, and others rename a new file.
      writeFileSync(version % 2 ? note : `${note}.tmp`, week(version));
      if (version % 2 === 0) renameSync(`${note}.tmp`, note);

      await page.waitForFunction((words) => document.body.textContent.includes(words), `Version ${version} of`);
      times.push(Math.round(performance.now() - savedAt));
      // Browsers scroll by whole pixels.
      expect(Math.abs((await top()) - place)).toBeLessThanOrEqual(1);
    }

    await button(page, 'Contents').click();
    const savedAt = performance.now();
    writeFileSync(join(folder, '3 new.md'), '# A new note');
    await page.waitForFunction(() => document.querySelector('.own-outline')?.textContent.includes('A new note'));
    console.log(
      `Milliseconds until a save shows: ${times.join(', ')}; a new note: ${Math.round(performance.now() - savedAt)}`,
    );

    const events = async () => (await site.log.innerText()).split('PUT').length;
    const before = await events();
    await expect.poll(events).toBeGreaterThan(before);
  },
);

test('changed, renamed and oversized files follow', async ({ site, page, folder }) => {
  await site.ready('');
  await expect.poll(() => site.outputOf('grep name: cka/map.yaml')).toEqual(['  name: first']);
  writeFileSync(join(folder, 'map.yaml'), manifest('second'));
  await expect.poll(() => site.outputOf('grep name: cka/map.yaml')).toEqual(['  name: second']);

  writeFileSync(join(folder, 'long.md'), 'x'.repeat(3 << 20));
  await expect(page.getByText('Your changes are not shown: cka/long.md is larger than 2 MiB')).toBeVisible();
  rmSync(join(folder, 'long.md'));
  await expect(page.getByText('Your changes are not shown')).toHaveCount(0);

  await page.getByRole('link', { name: 'The end' }).click();
  renameSync(join(folder, '10 end.md'), join(folder, '11 end.md'));
  await expect(page.getByRole('heading', { name: 'There is no such note' })).toBeVisible();
  await page.getByRole('link', { name: 'The end' }).click();
  await expect(page).toHaveURL(/read\/11-end$/);

  // The folder belongs to the site, and the tab remembers it on the site's own pages.
  await site.open('your-notes');
  await expect(page.getByRole('banner').getByRole('link', { name: 'My CKA' })).toBeVisible();
  await expect(page.getByRole('listitem').filter({ hasText: 'Part of this site' })).toHaveCount(1);
  await button(page, 'Kubarium').click();
  await expect(door(page, 'Learn')).toBeVisible();
  await expect(door(page, 'Your notes')).toHaveCount(0);
});

test('the search, the outline, the diagram and the panels know your sections', async ({ site, page }) => {
  await site.ready('');
  await button(page, 'Search Ctrl K').click();
  await page.getByRole('searchbox').fill('wombat');
  await page
    .getByRole('dialog')
    .getByRole('link', { name: /Week 2/ })
    .click();
  await expect(page.getByRole('heading', { name: 'The scheduler' })).toBeInViewport();
  await expect(page.locator('.diagram .part.acts')).toHaveText([/kube-scheduler/]);

  await button(page, 'Contents').click();
  const outline = page.getByRole('navigation', { name: 'Outline' });
  await expect(outline.locator('[aria-current=location]')).toHaveText('The scheduler');
  expect(await violations(page, '.own-notes')).toEqual([]);
  await outline.getByRole('link', { name: 'kube-proxy' }).click();
  await page.getByRole('link', { name: 'Open the panel of kube-proxy' }).click();
  await expect(site.panel).toContainText('kube-proxy');

  const panel = await site.inspect('kube-scheduler');
  await panel.getByRole('navigation', { name: 'In your notes' }).getByRole('link', { name: 'The scheduler' }).click();
  await expect(page.getByRole('heading', { name: 'The scheduler' })).toBeFocused();
});
