// What docs/manual.md promises about files: drops, the editor, downloads, ~/earlier and the export.
import type { Locator, Page } from '@playwright/test';
import { gzipSync } from 'node:zlib';
import { tar, tarEntry, zip } from '../support/archives';
import { Learner } from '../support/answers';
import { drawnValue } from '../support/lab-values';
import { button, clock, expect, test } from '../support/site';
import { storedText } from '../support/stored';
import { expectTask, labIsReady, taskBar, taskButton } from '../support/task';
import {
  aboutCluster,
  chooseWith,
  downloadWith,
  dropOn,
  type Files,
  filesTab,
  moveToAnotherBrowser,
  yourClusters,
} from '../support/visitor';

const KIB = 1024;
const MIB = 1024 * KIB;
const DINER = 'run-an-application';
const DRAFT = { id: 'draft', chapter: 'chapter-a-deployment-replaces-lost-pods' };

const configMap = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`;
const editorOf = (page: Page, name: string) => page.getByRole('textbox', { name: `Text of /root/${name}` });
const upload = (buffer: Buffer) => ({ name: 'upload', mimeType: 'application/octet-stream', buffer });

/** Adds a file with the button of the Files tab, and opens it there. */
async function addAndOpen(page: Page, name: string, content: string): Promise<Locator> {
  const tab = await filesTab(page);
  await chooseWith(button(page, 'Add files'), { [name]: content });
  await tab.getByRole('button', { name }).click();
  return tab;
}

test.describe('a drop', () => {
  test('of a folder or of any kind of archive lands in the home directory, wherever you let go', async ({
    site,
    page,
  }) => {
    const packed = (folder: string) => tar(tarEntry(`${folder}/name.conf`, Buffer.from(`${folder}\n`)));
    const drops: { target: Locator; name: string; files: Files }[] = [
      { target: page.getByRole('heading', { level: 1 }), name: 'plain', files: { 'plain/name.conf': 'plain\n' } },
      { target: site.input, name: 'zip', files: { 'a.zip': zip(['zip/name.conf'], 'zip\n') } },
      { target: site.component('etcd-1'), name: 'tar', files: { 'b.tar': packed('tar') } },
      { target: page.getByRole('banner'), name: 'tar-gz', files: { 'c.tar.gz': gzipSync(packed('tar-gz')) } },
      { target: page.getByRole('banner'), name: 'tgz', files: { 'd.tgz': gzipSync(packed('tgz')) } },
    ];
    await site.ready('etcd');

    for (const { target, name, files } of drops) {
      await test.step(name, async () => {
        await dropOn(target, files);
        await expect(
          page.getByText(new RegExp(`^${name}/name.conf .* is in your home directory`)).first(),
        ).toBeVisible();
        expect(await site.outputOf(`cat ~/${name}/name.conf`)).toEqual([name]);
      });
    }
  });

  test('of more than 64 MiB or 10,000 files is refused', async ({ site, page }) => {
    const names = Array.from({ length: 10_001 }, (_, number) => `many/${number}`);
    await site.ready('etcd');

    await dropOn(site.input, { 'huge.bin': Buffer.alloc(64 * MIB + 1) });
    await expect(page.getByText('Nothing was added: it is larger than 64 MiB.').first()).toBeVisible();
    await dropOn(site.input, { 'many.zip': zip(names, '') });
    await expect(page.getByText(/^Nothing was added: .*more than 10,000 files/).first()).toBeVisible();
    expect(await site.outputOf('ls -d huge.bin many 2> /dev/null')).toEqual([]);
  });
});

test.describe('the Files tab', () => {
  test('only copies Markdown that you add there', async ({ site, page }) => {
    await site.ready();
    const tab = await filesTab(page);
    await chooseWith(button(page, 'Add files'), { 'recipe.md': '# Pancakes\n' });
    await expect(tab.getByRole('button', { name: 'recipe.md' })).toBeVisible();
    expect(await site.outputOf('cat recipe.md')).toEqual(['# Pancakes']);
    await expect(page).toHaveURL(/etcd-playground/);

    await site.ready('your-notes');
    await expect(button(page, 'Choose files')).toBeVisible();
    await expect(page.getByRole('link', { name: 'Pancakes' })).toHaveCount(0);
  });

  test('tries a manifest in a copy of the cluster, suggests fields, and lets the focus go', async ({ site, page }) => {
    await site.ready('tour');
    const tab = await addAndOpen(page, 'menu.yaml', configMap('menu'));
    const editor = editorOf(page, 'menu.yaml');

    await test.step('the check creates nothing', async () => {
      await expect(tab).toContainText('The cluster would accept this file.');
      expect(await site.outputOf('kubectl get configmap menu -o name')).toEqual([expect.stringContaining('NotFound')]);
    });
    await test.step('Ctrl-Space suggests fields', async () => {
      await editor.press('ControlOrMeta+End');
      await editor.press('Control+Space');
      await tab.getByRole('option', { name: /^binaryData/ }).click();
      await expect(editor).toContainText('binaryData:');
    });
    await test.step('Tab stays in the editor, except after Escape', async () => {
      await page.keyboard.press('Tab');
      await expect(editor).toBeFocused();
      await page.keyboard.press('Escape');
      await page.keyboard.press('Tab');
      await expect(editor).toBeVisible();
      await expect(editor).not.toBeFocused();
    });
  });

  test('checks 50 objects and 256 KiB of a manifest', async ({ site, page }) => {
    const fifty = Array.from({ length: 50 }, (_, number) => configMap(`map-${number}`));
    await site.ready('tour');

    const tab = await addAndOpen(page, 'many.yaml', [...fifty, configMap('Not_A_Name')].join('---\n'));
    await expect(tab).toContainText('The cluster would accept the first 50 objects.');

    await button(page, 'Close the file').click();
    await addAndOpen(page, 'long.yaml', configMap('long') + '# a remark\n'.repeat(24 * KIB));
    await expect(tab).toContainText('Not checked: the file is larger than 256 KiB.');
  });

  test('offers a file of more than 2 MiB as a download', async ({ site, page }) => {
    const content = 'a line of a log\n'.repeat((2 * MIB) / 16 + 1);
    await site.ready();

    const tab = await addAndOpen(page, 'server.log', content);
    await expect(tab).toContainText('The editor opens files of up to 2 MiB.');
    await expect(editorOf(page, 'server.log')).toBeHidden();
    expect((await downloadWith(button(page, 'Download'))).equals(Buffer.from(content))).toBe(true);
  });
});

// No request leaves the machine: the tests answer for GitHub.
test.describe('a file from the Internet', () => {
  const HOST = 'https://raw.githubusercontent.com';
  const ALLOWED = { 'Access-Control-Allow-Origin': '*' };
  test.use({ expectedComplaints: [/^request to https:\/\/raw\.githubusercontent\.com$/] });

  test('is fetched without your cookies', async ({ site, page, context, baseURL }) => {
    const cookies: (string | null)[] = [];
    const headers = {
      'Access-Control-Allow-Origin': new URL(baseURL ?? '').origin,
      'Access-Control-Allow-Credentials': 'true',
    };
    await context.addCookies([{ name: 'login', value: 'ada', url: HOST, sameSite: 'None', secure: true }]);
    await page.route(/^https:/, async (route) => {
      cookies.push(await route.request().headerValue('cookie'));
      await route.fulfill({ body: 'soup of the day\n', headers });
    });
    await site.ready();

    await site.run(`curl -s ${HOST}/ada/diner/main/menu.txt`);
    await button(page, 'Fetch and run again').click();
    await expect(site.log).toContainText('soup of the day');

    // The second request shows that this browser would send the cookie.
    await page.evaluate(
      async (host) => void (await fetch(`${host}/ada/diner/main/menu.txt`, { credentials: 'include' })),
      HOST,
    );
    expect(cookies).toEqual([null, 'login=ada']);
  });

  test('replaces a built-in one if you choose Fetch from GitHub', async ({ site, page }) => {
    const firstLine = 'curl -sL https://k8s.io/examples/application/deployment.yaml | head -n 1';
    await page.route(/^https:/, (route) =>
      route.fulfill({ body: `# as published\n${configMap('new')}`, headers: ALLOWED }),
    );
    await site.ready('tour');
    expect(await site.outputOf(firstLine)).toEqual(['apiVersion: apps/v1']);

    const tab = await filesTab(page);
    await tab.getByRole('button', { name: /^Fetch from GitHub: .*\/deployment\.yaml$/ }).click();
    await expect(tab).toContainText('Stored with this cluster');
    expect(await site.outputOf(firstLine)).toEqual(['# as published']);
  });

  test('fails after 20 seconds if its server sends nothing', async ({ site, page }) => {
    await page.route(/^https:/, () => {});
    await site.ready();
    await site.run(`curl -s ${HOST}/ada/diner/main/menu.txt`);
    await button(page, 'Fetch and run again').click();
    await expect(page.getByText(/^Nothing was fetched: .* has sent nothing for 20 seconds/).first()).toBeVisible();
  });

  test('may have 64 MiB, and all of them together 256 MiB', async ({ site, page }) => {
    test.slow();
    await page.route(/^https:/, (route) => {
      const size = Number(route.request().url().split('/').at(-1));
      return route.fulfill({ body: Buffer.alloc(size, 'x'), headers: ALLOWED });
    });
    const fetchFile = async (size: number) => {
      await site.run(`curl -sI ${HOST}/ada/diner/main/${size} > /dev/null && echo got-$((${size}))`);
      await button(page, 'Fetch and run again').last().click();
    };
    await site.ready();

    await fetchFile(64 * MIB + 1);
    await expect(page.getByText('Nothing was fetched: it is larger than 64 MiB.').first()).toBeVisible();

    for (const size of [64 * MIB, 64 * MIB - 1, 64 * MIB - 2, 64 * MIB - 3]) {
      await fetchFile(size);
      await expect(site.log).toContainText(`got-${size}`);
    }
    await fetchFile(KIB);
    await expect(page.getByText('the downloads of a cluster are limited to 256 MiB').first()).toBeVisible();
  });

  test('that you drop on the message reaches the nodes, but not the pods', async ({ site, page }) => {
    const download = 'curl -s -m 5 https://example.com/menu.txt';
    await site.ready('tour');
    await site.run(download);
    await dropOn(page.getByText('Download the file, and drop it on this message.').first(), {
      'menu.txt': 'apple pie\n',
    });
    await expect(page.getByText('Commands now get your file for example.com/menu.txt.').first()).toBeVisible();

    expect(await site.outputOf(download)).toEqual(['apple pie']);
    expect(await site.outputOf(`ssh worker1 ${download}`)).toEqual(['apple pie']);
    const inPod = await site.outputOf(`kubectl exec deploy/web -- ${download}`);
    expect(inPod).toEqual([expect.stringMatching(/^command terminated with exit code (6|7|28)$/)]);
  });
});

test.describe('your files go to ~/earlier', () => {
  test('with Undo, up to 4 MiB and without links and empty folders', async ({ site, page }) => {
    await site.open('labs/first-steps');
    await labIsReady(page);
    const files =
      'echo mine > small; head -c 3000000 /dev/zero > medium; head -c 3500000 /dev/zero > large; ln -s small link; mkdir empty';
    await site.outputOf(`etcdctl put /pay/wrong 1; ${files}`);

    await taskButton(page, 'Undo').click();
    await expect(aboutCluster(page)).toContainText(/Your files are in ~\/earlier: (small, medium|medium, small)\./);
    await expect(aboutCluster(page)).toContainText(
      'There was no room in ~/earlier for large. To get it, open the cluster',
    );
    expect(await site.outputOf('ls -1 earlier; cat earlier/small')).toEqual(['medium', 'small', 'mine']);
  });

  test('with Undo, up to 1,000 at a time', async ({ site, page }) => {
    await site.open('labs/first-steps');
    await labIsReady(page);
    await site.outputOf(
      'etcdctl put /pay/wrong 1; for name in $(seq 1000); do echo x > $name; done; echo the longest > largest',
    );

    await taskButton(page, 'Undo').click();
    await expect(aboutCluster(page)).toContainText('There was no room in ~/earlier for largest.');
    expect(await site.outputOf('ls earlier | wc -l')).toEqual(['1000']);
  });

  test('when you continue from an earlier moment of the timeline', async ({ site, page }) => {
    await site.ready();
    await site.outputOf('etcdctl put color green');
    await site.outputOf('echo mine > plan.conf');

    await clock(page).click();
    await page.getByRole('button', { name: /^Continue from before .*etcdctl put color/ }).click();
    await expect(aboutCluster(page)).toContainText('Your files are in ~/earlier: plan.conf.');
    expect(await site.outputOf('etcdctl get color; grep -s . plan.conf earlier/plan.conf')).toEqual([
      'earlier/plan.conf:mine',
    ]);
  });

  test('when you start a lab over, whose cluster moves to Earlier attempts', async ({ site, page }) => {
    await site.open('labs/first-steps');
    await labIsReady(page);
    await site.outputOf('echo mine > plan.conf');

    await button(page, 'Start over').click();
    await button(page, 'Yes, give it up').click();
    await expect(aboutCluster(page)).toContainText('Your files are in ~/earlier: plan.conf.');
    expect(await site.outputOf('cat earlier/plan.conf')).toEqual(['mine']);

    const attempts = (await yourClusters(page)).getByRole('group').filter({ hasText: 'Earlier attempts' });
    await expect(attempts).toContainText('echo mine > plan.conf');
  });

  test('when Do it for me replaces one that you wrote before the step', async ({ site, page }) => {
    const learner = new Learner(site, DINER);
    await learner.open({ ...DRAFT, id: 'lose-pod' });
    await site.outputOf('echo "# my plan" > diner.yaml');
    await site.run('kubectl delete pods/diner --now');
    await expectTask(page, 'done');
    await taskButton(page, 'Next').click();
    await learner.arriveAt(DRAFT.id);

    await learner.finish();
    await expect(aboutCluster(page)).toContainText('Your files are in ~/earlier: diner.yaml.');
    expect(await site.outputOf('head -qn 1 diner.yaml earlier/diner.yaml')).toEqual([
      'apiVersion: apps/v1',
      '# my plan',
    ]);
  });
});

test('of a cluster with more than 48 MiB of files, only the inputs are stored', async ({ site, page }) => {
  await site.ready('etcd');
  await site.outputOf(`head -c ${49 * MIB} /dev/zero > large`);
  await expect(aboutCluster(page)).toContainText('exceed 48 MiB, so the browser stores only your inputs');

  await site.ready('etcd');
  expect(await site.outputOf('stat -c %s large')).toEqual([String(49 * MIB)]);
});

test('a diner.yaml of more than 32 KiB does not go on to the next chapter', async ({ site, page }) => {
  await new Learner(site, DINER).open(DRAFT);
  await site.outputOf('seq 5000 | sed "s/^/# remark /" > diner.yaml');
  await expect.poll(() => storedText(page, 'files')).toContain('# remark 5000');

  await page
    .getByRole('navigation', { name: 'Chapters' })
    .getByRole('link', { name: /A Service lets customers in/ })
    .click();
  await expect(taskBar(page)).toContainText(
    'This chapter begins with our diner.yaml, because yours is larger than 32 KiB.',
  );
  expect(await site.outputOf('grep -e remark -e ^kind diner.yaml')).toEqual(['kind: Deployment']);
});

test.describe('Your clusters', () => {
  test('exports clusters, progress, notes and settings, and another browser merges them with its own', async ({
    site,
    page,
  }) => {
    test.slow();
    const backup = await test.step('work in the first browser, and export', async () => {
      await site.open('labs/first-steps');
      await labIsReady(page);
      for (const key of ['retries', 'currency'])
        await site.outputOf(`printf ${await drawnValue(page, key)} | etcdctl put /pay/${key}`);
      await expectTask(page, 'done');

      await site.ready('etcd');
      await dropOn(site.input, { '.env': 'TOKEN=private\n' });
      await expect(page.getByText(/is in your home directory/).first()).toBeVisible();
      await site.outputOf('etcdctl put browser first');
      await button(page, 'Use the dark theme').click();
      await dropOn(site.input, { 'first.md': '# From the first browser' });
      await expect(page.getByRole('heading', { name: 'From the first browser' })).toBeVisible();

      await yourClusters(page);
      return downloadWith(button(page, 'Export everything'));
    });

    await using other = await moveToAnotherBrowser(page);
    await test.step('work in the second one', async () => {
      await other.ready('etcd');
      await other.outputOf('etcdctl put browser second');
      await dropOn(other.input, { 'second.md': '# From the second browser' });
      await expect(other.page.getByRole('heading', { name: 'From the second browser' })).toBeVisible();
    });
    await test.step('import', async () => {
      const dialog = await yourClusters(other.page);
      await dialog.getByLabel('Import', { exact: true }).setInputFiles(upload(backup));
      await expect(dialog.getByRole('status')).toContainText('Imported');
    });
    await test.step('the second browser has both', async () => {
      await other.open('labs');
      await expect(other.page.getByText(/^1 of \d+ solved$/)).toBeVisible();
      await expect(button(other.page, 'Use the light theme')).toBeVisible();

      await other.open('your-notes');
      const notes = other.page.getByRole('list', { name: 'Stored notes' }).getByRole('link');
      await expect(notes).toHaveText(['From the first browser', 'From the second browser']);

      await other.ready('etcd');
      expect(await other.outputOf('etcdctl get browser --print-value-only')).toEqual(['second']);
      const imported = (await yourClusters(other.page)).getByRole('listitem').filter({ hasText: 'put browser first' });
      await imported.getByRole('button', { name: /^Open/ }).click();
      await expect(other.log).toContainText('put browser first');
      expect(await other.outputOf('cat .env')).toEqual(['TOKEN=private']);
    });
  });

  test('downloads a cluster with its private files', async ({ site, page }) => {
    await site.ready('etcd');
    await dropOn(site.input, { '.env': 'TOKEN=private\n' });
    await expect(page.getByText(/is in your home directory/).first()).toBeVisible();
    await site.outputOf('etcdctl put color green');
    const dialog = await yourClusters(page);
    await dialog.getByRole('button', { name: /^More for / }).click();
    const cluster = await downloadWith(dialog.getByRole('button', { name: /^Download / }));

    await using other = await moveToAnotherBrowser(page);
    await other.ready('etcd');
    await (await yourClusters(other.page)).getByLabel('Import', { exact: true }).setInputFiles(upload(cluster));
    await expect(other.log).toContainText('put color green');
    expect(await other.outputOf('cat .env')).toEqual(['TOKEN=private']);
  });

  test.describe('when a cluster does not start', () => {
    test.use({ expectedComplaints: [/Failed to load|ERR_FAILED|wasm|fetch/i] });

    test('saves its files', async ({ site, page }) => {
      await site.ready('etcd');
      await site.outputOf('echo answer-$((6 * 7)) > plan.conf');
      await expect.poll(() => storedText(page, 'files')).toContain('answer-42');

      await page.route('**/worker-*/*.wasm', (route) => route.abort());
      await page.reload();
      await expect(page.getByRole('alert').filter({ hasText: 'The cluster could not be started' })).toBeVisible();

      const dialog = await yourClusters(page);
      await dialog.getByRole('button', { name: /^More for / }).click();
      const archive = await downloadWith(dialog.getByRole('button', { name: /^Save files / }));
      expect(archive.toString('latin1')).toMatch(/plan\.conf.*answer-42/s);
    });
  });
});
