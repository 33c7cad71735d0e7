// Deploys two release builds in turn. It is not part of the check: see "Deployments" in docs/internals/site.md.
import { expect, type Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Learner } from '../support/answers';
import { putSetting } from '../support/lab-values';
import { SAVED, clearHttpCache, finishChapter, leaveSite, saveCopy, storedKeys, visitAfterDeployment } from '../support/offline';
import { PagesHost } from '../support/pages-host';
import { Site, button, choose, seededTest } from '../support/site';
import { storedText } from '../support/stored';
import { expectTask, labIsReady, taskButton } from '../support/task';
import { aboutCluster, dropOn } from '../support/visitor';

type Build = 'OLD' | 'NEW';

/** Every release has this page. A note would change its cluster if it gained steps. */
const START = 'playground';
const ESSAY = 'notes/how-kubernetes-works';

function folder(build: Build): string {
  const path = process.env[`KUBARIUM_${build}`];
  if (!path) throw new Error(`set KUBARIUM_${build} to the folder of a release build`);
  return path;
}

const read = (build: Build, file: string) => readFileSync(join(folder(build), file), 'utf8');
const workerScript = (build: Build) => /worker-\w+\/start-worker\.js/.exec(read(build, 'index.html'))![0];

const test = seededTest.extend<{ host: PagesHost; site: Site }>({
  host: async ({ browserName: _ }, use) => {
    expect(workerScript('OLD'), 'the builds differ').not.toBe(workerScript('NEW'));
    const host = new PagesHost(folder('OLD'));
    await use(host);
    host.stop();
  },
  baseURL: async ({ host }, use) => use(await host.start()),
  site: ({ page }, use) => use(new Site(page)),
});

const expectBuild = (page: Page, build: Build) => expect(page.locator('meta[name=kubarium-worker]')).toHaveAttribute('content', workerScript(build));

async function beginWork(site: Site) {
  await site.ready(START);
  await site.outputOf('echo my work > ~/essay');
}

async function expectWork(site: Site, build: Build) {
  await expectBuild(site.page, build);
  await site.answers();
  expect(await site.outputOf('cat ~/essay')).toEqual(['my work']);
}

test('an open tab without a service worker offers a reload', async ({ site, page, host }) => {
  await beginWork(site);
  host.folder = folder('NEW');

  await site.run('openssl version');
  await button(page, 'Reload the page').first().click();
  await expectWork(site, 'NEW');
});

test('a cached page whose code is gone offers a reload', async ({ site, page, host }) => {
  host.stalled = /site_bg\.wasm/;
  await Promise.all([page.waitForResponse(host.stalled), site.open(START)]);
  await page.goto('about:blank');
  host.stalled = undefined;
  host.folder = folder('NEW');

  await site.open(START);
  await expectBuild(page, 'OLD');
  await button(page, 'Reload the page').click();
  await expectBuild(page, 'NEW');
  await site.answers();
});

test('an embedded cluster offers a reload', async ({ page, host }) => {
  const frame = page.frameLocator('iframe');
  const run = async (line: string) => {
    const input = frame.getByRole('textbox', { name: 'Console input' });
    await input.fill(line);
    await input.press('Enter');
  };

  await page.goto('/blog');
  await run('etcdctl put a b');
  await expect(frame.getByRole('log')).toContainText('OK');
  host.folder = folder('NEW');

  await run('openssl version');
  await frame.getByRole('button', { name: 'Reload the page' }).first().click();
  await expect(frame.locator('meta[name=kubarium-worker]')).toHaveAttribute('content', workerScript('NEW'));
  await run('openssl version');
  await expect(frame.getByRole('log')).toContainText('OpenSSL 3');
});

test('a stalled download of the page shows its progress and is repeated', async ({ site, page, host }) => {
  host.folder = folder('NEW');
  host.stalled = /site_bg\.wasm/;
  await site.open(START);
  await expect(page.locator('body')).toHaveAttribute('data-download', /^Waiting for the network… [1-9]\d* kB/);

  host.stalled = undefined;
  await site.answers();
  await expect(page.locator('body')).not.toHaveAttribute('data-download');
});

test('Ctrl-C frees the console during a stalled download', async ({ site, page, host }) => {
  host.folder = folder('NEW');
  host.stalled = /machine_kubeadm\.wasm/;
  await beginWork(site);

  await site.run('openssl version');
  await expect(page.getByText('Loading this program')).toBeVisible();
  await site.input.press('Control+c');
  await expect(page.getByText('The command "openssl version" was waiting for a download')).toBeVisible();
  await expectWork(site, 'NEW');
});

test.describe('with a service worker', () => {
  test.use({ serviceWorkers: 'allow' });

  test('an open tab goes on, and the new build then works offline', async ({ site, page, host }) => {
    await beginWork(site);
    await finishChapter(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    host.folder = folder('NEW');
    expect(await site.outputOf('openssl version')).toEqual([expect.stringContaining('OpenSSL 3')]);
    const fetchText = () => page.evaluate(async () => (await fetch('content/search.txt')).text());
    expect((await fetchText()) === read('OLD', 'content/search.txt'), 'the old tab has its own content').toBe(true);

    await page.reload();
    await expectWork(site, 'NEW');
    expect((await fetchText()) === read('NEW', 'content/search.txt'), 'the new tab has new content').toBe(true);
    expect(await saveCopy(page)).toBe(SAVED);

    await leaveSite(page);
    await clearHttpCache(page);
    host.disconnect();
    await site.open(START);
    await expectWork(site, 'NEW');

    // No tab needs the old copy any more.
    await expect.poll(() => storedKeys(page)).not.toContainEqual(expect.stringContaining(workerScript('OLD')));
  });

  test('the old build opens offline until the new one is complete', async ({ site, page, host }) => {
    await beginWork(site);
    await finishChapter(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller);

    host.folder = folder('NEW');
    host.stalled = /_rest\.wasm/;
    await visitAfterDeployment(page);
    await expectBuild(page, 'NEW');
    host.disconnect();
    await leaveSite(page);

    await clearHttpCache(page);
    await site.open(START);
    await expectWork(site, 'OLD');

    host.reconnect();
    await page.reload();
    await expectWork(site, 'NEW');
    expect(await saveCopy(page)).toBe(SAVED);

    host.disconnect();
    await clearHttpCache(page);
    await page.reload();
    await expectWork(site, 'NEW');
  });

  // The old build needs chapters, which came with release 0.8.
  test('two chapters and an open ssh outlast a deployment, also offline', async ({ site, page, host }) => {
    const chapters = ['chapter-one-container', 'chapter-the-kubelet-restarts-containers'];
    const openChapter = async (chapter: string) => {
      await page.goto('/elsewhere');
      await site.ready(`${ESSAY}#${chapter}`);
    };

    for (const chapter of chapters) {
      await openChapter(chapter);
      await taskButton(page, 'Do it for me').click();
      await expectTask(page, 'done');
      await site.outputOf(`echo $((6 * 7))-${chapter} > ~/mine`);
      await expect.poll(() => storedText(page, 'files')).toContain(`42-${chapter}`);
    }

    await beginWork(site);
    await site.run('ssh worker1');
    await expect(page.locator('.console-line .prompt')).toContainText('root@worker1');
    await site.outputOf('cd /tmp; MINE=kept');
    expect(await saveCopy(page)).toBe(SAVED);

    host.folder = folder('NEW');
    await clearHttpCache(page);
    await site.ready(START);
    await expectBuild(page, 'NEW');
    expect(await saveCopy(page)).toBe(SAVED);
    await leaveSite(page);

    for (const chapter of chapters) {
      await openChapter(chapter);
      expect(await site.outputOf('cat ~/mine')).toEqual([`42-${chapter}`]);
      await expect(page.locator('.chapter .note-step').first()).toHaveAttribute('data-state', 'done');
    }

    host.disconnect();
    await clearHttpCache(page);
    await site.ready(START);
    expect(await site.outputOf('echo $(hostname) $PWD $MINE')).toEqual(['worker1 /tmp kept']);
    await site.run('exit');
    await expectWork(site, 'NEW');
  });

  // The old build needs own notes, which came with release 0.7.
  test('an essay, own notes and a running trial outlast a deployment that is cut off halfway', async ({ site, page, context, host }) => {
    await site.open('your-notes');
    await page.getByRole('textbox', { name: 'Or paste your notes' }).fill('# Week 2\n\nRead it with `etcdctl get mine`.');
    await button(page, 'Open the text').click();
    await expect(button(page, 'etcdctl get mine')).toBeVisible();
    const ownNote = page.url();

    const doneSteps = page.locator('.note-step[data-state=done]');
    const expectAll = async (build: Build) => {
      await clearHttpCache(page);
      await site.open('trials/etcd');
      await expectBuild(page, build);
      await site.answers();
      expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['kept']);

      await site.open(`${ESSAY}#one-page`);
      await expectWork(site, build);
      await expect.poll(() => doneSteps.count()).toBeGreaterThanOrEqual(16);

      await site.open(ownNote);
      await expect(button(page, 'etcdctl get mine')).toBeVisible();
    };

    await site.ready(`${ESSAY}#one-page`);
    await page.locator('.note-step').nth(16).getByRole('button', { name: 'Skip to here' }).click();
    await expect(doneSteps).toHaveCount(16, { timeout: 180_000 });
    await site.outputOf('echo my work > ~/essay');
    await finishChapter(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller);

    await site.open('trials/etcd');
    await button(page, 'Start the trial').click();
    await page.getByRole('link', { name: 'Task 2' }).click();
    await site.answers();

    host.folder = folder('NEW');
    host.stalled = /_rest\.wasm/;
    await clearHttpCache(page);
    const later = await context.newPage();
    await visitAfterDeployment(later);
    host.disconnect();
    await later.close();
    expect(await site.outputOf('etcdctl put mine kept')).toEqual(['OK']);

    await leaveSite(page);
    await expectAll('OLD');

    host.reconnect();
    await site.ready(START);
    expect(await saveCopy(page)).toBe(SAVED);
    host.disconnect();
    await expectAll('NEW');
  });

  // The old build needs the second week in chapters, which came with release 0.9.
  test('two half-done tracks and a running trial outlast a deployment, also offline', async ({ site, page, host }) => {
    test.slow();
    const lessons = [
      'notes/etcd-maintenance#chapter-the-database-fills-up',
      'notes/etcd-maintenance#chapter-metrics-warn-you-in-time',
      'notes/replace-a-member',
      'notes/deployments',
    ];
    const removed = 'notes/first-application';
    const open = async (path: string) => {
      await page.goto('/elsewhere');
      await site.ready(path);
    };

    const doneSteps = new Map<string, string>();
    for (const [index, path] of [...lessons, removed].entries()) {
      await open(path);
      await taskButton(page, 'Do it for me').click();
      await expectTask(page, 'done');
      doneSteps.set(path, await page.locator('.note-step[data-state=done]').last().evaluate(({ id }) => id));
      await site.outputOf(`echo work-$((100 + ${index})) > ~/mine`);
      await expect.poll(() => storedText(page, 'files')).toContain(`work-${100 + index}`);
    }

    await site.open('trials/etcd');
    await button(page, 'Start the trial').click();
    await page.getByRole('link', { name: 'Task 1' }).click();
    await site.answers();
    const task = await page.locator('.exam-task').innerText();
    await site.outputOf('etcdctl put mine kept');
    expect(await saveCopy(page)).toBe(SAVED);

    host.folder = folder('NEW');
    await clearHttpCache(page);
    await open('trials/etcd');
    await expectBuild(page, 'NEW');
    expect(await saveCopy(page)).toBe(SAVED);
    await leaveSite(page);
    host.disconnect();
    await clearHttpCache(page);

    await open('trials/etcd');
    expect(await page.locator('.exam-task').innerText()).toBe(task);
    expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['kept']);
    await button(page, 'Finish').click();
    await button(page, 'Yes, finish the trial').click();
    await expect(page.getByText('You passed none of the 6 tasks this time.')).toBeVisible({ timeout: 120_000 });

    for (const [index, path] of lessons.entries()) {
      await open(path);
      expect(await site.outputOf('cat ~/mine'), path).toEqual([`work-${100 + index}`]);
      await expect(page.locator(`#${doneSteps.get(path)}`), path).toHaveAttribute('data-state', 'done');
    }

    await open(START);
    await choose(page, 'Clusters', 'Your clusters');
    const clusters = page.getByRole('dialog', { name: 'Your clusters' });
    await clusters.locator('summary', { hasText: 'Notes' }).click();
    await clusters.getByRole('listitem').filter({ hasText: /first-application|Replicas behind one address/ }).getByRole('button', { name: /^Open/ }).click();
    await site.answers();
    expect(await site.outputOf('cat ~/mine')).toEqual([`work-${100 + lessons.length}`]);
  });

  // The old build needs the diner, which came with release 0.10.
  test('the components, the diner, a trial and own notes outlast a deployment, also offline', async ({ site, page, host }) => {
    test.slow();
    const lessons = ['notes/kube-apiserver', 'notes/kubelet', 'notes/run-an-application#chapter-a-deployment-replaces-lost-pods'];
    const open = async (path: string) => {
      await page.goto('/elsewhere');
      await site.ready(path);
    };
    const doStep = async () => {
      const pass = taskButton(page, "I don't know");
      await expect(pass.or(taskButton(page, 'Do it for me'))).toBeVisible();
      if (await pass.isVisible()) await pass.click();
      await taskButton(page, 'Do it for me').click();
      await expectTask(page, 'done');
    };

    await site.open('your-notes');
    await page.getByRole('textbox', { name: 'Or paste your notes' }).fill('# Week 2\n\nRead it with `etcdctl get mine`.');
    await button(page, 'Open the text').click();
    await expect(button(page, 'etcdctl get mine')).toBeVisible();
    const ownNote = page.url();

    const doneSteps = new Map<string, string>();
    for (const [index, path] of lessons.entries()) {
      await open(path);
      await doStep();
      doneSteps.set(path, await page.locator('.note-step[data-state=done]').last().evaluate(({ id }) => id));
      await site.outputOf(`echo work-$((100 + ${index})) > ~/mine`);
      await expect.poll(() => storedText(page, 'files')).toContain(`work-${100 + index}`);
    }
    await taskButton(page, 'Next').click();
    await doStep();
    await site.outputOf('echo "# my $((6 * 7))" >> ~/diner.yaml');
    await expect.poll(() => storedText(page, 'files')).toContain('# my 42');

    await site.open('trials/architecture');
    await button(page, 'Start the trial').click();
    await page.getByRole('link', { name: 'Task 7' }).click();
    await site.answers();
    const task = await page.locator('.exam-task').innerText();
    await site.outputOf('echo kept > ~/mine');
    expect(await saveCopy(page)).toBe(SAVED);

    host.folder = folder('NEW');
    await clearHttpCache(page);
    await open('trials/architecture');
    await expectBuild(page, 'NEW');
    expect(await saveCopy(page)).toBe(SAVED);
    await leaveSite(page);
    host.disconnect();
    await clearHttpCache(page);

    await open('trials/architecture');
    expect(await page.locator('.exam-task').innerText()).toBe(task);
    expect(await site.outputOf('cat ~/mine')).toEqual(['kept']);

    for (const [index, path] of lessons.entries()) {
      await open(path);
      expect(await site.outputOf('cat ~/mine'), path).toEqual([`work-${100 + index}`]);
      const step = page.locator(`#${doneSteps.get(path)}`);
      // The first step of this note is gone, and only its address remains (content/moved.txt).
      if (path === 'notes/kube-apiserver') await expect(step).toBeAttached();
      else await expect(step, path).toHaveAttribute('data-state', 'done');
    }
    expect(await site.outputOf('tail -n 1 ~/diner.yaml')).toEqual(['# my 42']);

    await site.open(ownNote);
    await expect(button(page, 'etcdctl get mine')).toBeVisible();
  });

  // The old build needs the step `watch` of the API server, which came with release 0.11.
  test('a running watch, the diner, a lab and own notes outlast a deployment without a warning', async ({ site, page, host }) => {
    test.slow();
    const [component, diner, lab] = ['notes/kube-apiserver', 'notes/run-an-application#chapter-a-deployment-replaces-lost-pods', 'labs/first-steps'];
    const reopen = async (path: string) => {
      await page.goto('/elsewhere');
      await site.ready(path);
      await expectBuild(page, 'NEW');
      expect((await aboutCluster(page).allInnerTexts()).join('').trim(), `the warning of ${path}`).toBe('');
    };

    await test.step('leave two watches running', async () => {
      await new Learner(site, 'kube-apiserver').open({ id: 'watch', chapter: null });
      await site.run('etcdctl watch /registry/configmaps/default/menu -w fields | grep ModRevision &');
      await site.run(`kubectl get configmap menu --watch -o jsonpath='seen {.data}{"\\n"}' &`);
      await site.outputOf(`sleep 1; kubectl patch configmap menu -p 'data: {pie: sold-out}'`);
      await expectTask(page, 'done');
      await expect.poll(() => storedText(page, 'files')).toContain('sold-out');
    });
    await test.step('begin the diner', async () => {
      const learner = new Learner(site, 'run-an-application');
      await learner.open({ id: 'draft', chapter: diner.split('#')[1] });
      await learner.finish();
      await site.outputOf('echo "# my $((6 * 7))" >> ~/diner.yaml');
      await expect.poll(() => storedText(page, 'files')).toContain('# my 42');
    });
    await test.step('reach one goal of a lab', async () => {
      await site.open(lab);
      await labIsReady(page);
      await site.outputOf(`${await putSetting(page, 'currency')}; echo plan-$((6 * 7)) > plan`);
      await expect.poll(() => storedText(page, 'files')).toContain('plan-42');
    });
    const ownNote = await test.step('drop a folder of notes, and save the site', async () => {
      await site.ready('your-notes');
      await dropOn(page.getByRole('heading', { level: 1 }), { 'cka/week-2.md': '# Week 2\n\n`cat pod.yaml`', 'cka/pod.yaml': 'kind: Pod\n' });
      await expect(button(page, 'cat pod.yaml')).toBeVisible();
      await expect.poll(() => site.outputOf('cat ~/cka/pod.yaml')).toEqual(['kind: Pod']);
      expect(await saveCopy(page)).toBe(SAVED);
      return page.url();
    });

    await test.step('deploy, and go offline', async () => {
      host.folder = folder('NEW');
      await clearHttpCache(page);
      await reopen(ownNote);
      expect(await saveCopy(page)).toBe(SAVED);
      await leaveSite(page);
      host.disconnect();
      await clearHttpCache(page);
    });

    await reopen(component);
    await expect(page.locator('#step-watch')).toHaveAttribute('data-state', 'done');
    const reports = await site.outputOf(`kubectl patch configmap menu -p 'data: {pie: cherry}'; sleep 1`);
    expect(reports).toEqual(expect.arrayContaining([expect.stringMatching(/^seen .*cherry/), expect.stringContaining('ModRevision')]));

    await reopen(diner);
    await expect(page.locator('#step-draft')).toHaveAttribute('data-state', 'done');
    expect(await site.outputOf('tail -n 1 ~/diner.yaml')).toEqual(['# my 42']);

    await reopen(lab);
    await site.run(await putSetting(page, 'retries'));
    await expectTask(page, 'done');

    await reopen(ownNote);
    await expect(button(page, 'cat pod.yaml')).toBeVisible();
    expect(await site.outputOf('cat ~/cka/pod.yaml')).toEqual(['kind: Pod']);
  });

  // The old build needs the essay, which came with release 0.5.
  test('a half-done essay and a finished note outlast a deployment under an open tab', async ({ site, page, context, host }) => {
    const doneSteps = () => page.locator('.note-step[data-state=done]').evaluateAll((steps) => steps.map(({ id }) => id));

    await site.ready('notes/what-kubernetes-keeps#one-page');
    await page.getByRole('radio', { name: /minions\/worker1/ }).check();
    await button(page, 'Check the answer').click();

    // A quiz alone finishes a note in release 0.5, and later only marks it as seen. The length of a track can change.
    const standing = async (at: typeof page) => {
      const text = await at.getByText(/^\d+ of \d+ .*done/).first().innerText();
      return { done: Number.parseInt(text), seen: await at.locator('.segments :is(.is-seen, .is-begun)').count() };
    };
    await site.open('tracks/etcd');
    const before = await standing(page);
    expect(before.done + before.seen).toBe(1);

    await site.ready(`${ESSAY}#one-page`);
    await page.locator('.note-step').nth(16).getByRole('button', { name: 'Skip to here' }).click();
    await expect.poll(doneSteps, { timeout: 180_000 }).toHaveLength(16);
    await site.outputOf('echo my work > ~/essay');
    await finishChapter(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    const done = await doneSteps();

    host.folder = folder('NEW');
    await expectWork(site, 'OLD');

    await clearHttpCache(page);
    const later = new Site(await context.newPage());
    await later.open('tracks/etcd');
    await expectBuild(later.page, 'NEW');
    expect(await standing(later.page)).toEqual(before);
    await expectWork(site, 'OLD');

    await page.reload();
    await expectWork(site, 'NEW');
    for (const id of done) await expect(page.locator(`#${id}`)).toHaveAttribute('data-state', 'done');
    await expect(page.getByRole('link', { name: /^Continue at step/ })).toBeVisible();
  });
});
