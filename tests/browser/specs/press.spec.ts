// Whatever the page offers takes one press, and the console shows the command.
import type { Locator, Page } from '@playwright/test';
import { MEMBERS, arrowTo, button, excess, expect, hold, tabTo, test, violations } from '../support/site';

const SLOW = { timeout: 120_000 };
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };
const WITH_KEYBOARD = { width: 390, height: 360 };

const scale = (replicas: number) => `kubectl scale deployment web --replicas=${replicas} -n default`;
const runningPods = (page: Page) => page.getByRole('button', { name: /^pod default\/web-[\w-]+, Running$/ });
const chips = (page: Page) => page.getByRole('toolbar', { name: 'Next words' });
const chip = (page: Page, word: string) => chips(page).getByRole('button', { name: word, exact: true });

/** Returns a function that lists the components that have lit up from now on, each at its first time. */
async function watchLights(page: Page): Promise<() => Promise<string[]>> {
  const seen = await page.evaluateHandle(() => {
    const classes = new Set<string>();
    const look = () => document.querySelectorAll('.packets .sender').forEach((it) => classes.add(it.classList[1]));
    new MutationObserver(look).observe(document.body, { childList: true, subtree: true, attributeFilter: ['class'] });
    return classes;
  });
  return () => seen.evaluate((classes) => [...classes]);
}

async function expectFourthPod(page: Page, log: Locator, lights: () => Promise<string[]>) {
  await expect(log).toContainText(scale(4), SLOW);
  await expect(runningPods(page)).toHaveCount(4, SLOW);
  await expect.poll(lights).toEqual(['c-learner', 'c-kcm', 'c-scheduler', 'c-kubelet']);
}

async function openFront(page: Page) {
  await page.goto('');
  await expect(button(page, 'Scale web up')).toBeVisible(SLOW);
  await expect(page.locator('.poster')).toHaveCount(0);
}

test('one click scales web, each component lights up in its turn, and Follow explains it', async ({ site, page }) => {
  await openFront(page);
  const lights = await watchLights(page);
  await button(page, 'Scale web up').click();
  await expectFourthPod(page, site.log, lights);
  expect(await violations(page)).toEqual([]);

  await button(page, `Follow: ${scale(4)}`).click();
  await expect(page.getByRole('region', { name: /^Follow kubectl scale/ })).toBeVisible();
});

test('+ adds to the present number of the shown Deployment, in any namespace and at any time', async ({ site, page }) => {
  await openFront(page);
  await site.answers();
  await site.outputOf('kubectl create namespace shop; kubectl create deployment web --image=nginx -n shop');
  await site.outputOf('sleep 3; kubectl scale deployment web --replicas=5; kubectl config set-context --current --namespace=shop');

  await page.getByRole('slider').first().press('Home');
  await expect(page.locator('.diagram .scaler-number')).toHaveText('3');
  await button(page, 'Scale web up').click();
  await expect(site.log).toContainText(scale(6));
  expect(await site.outputOf('kubectl get deployment web -o jsonpath={.spec.replicas}; echo')).toEqual(['1']);
});

test('the keyboard scales web, up to what the picture can draw, for as long as web exists', async ({ site, page }) => {
  await openFront(page);
  const lights = await watchLights(page);
  const more = button(page, 'Scale web up');
  await arrowTo(page, 'Scale web up');
  await page.keyboard.press('Enter');
  await expectFourthPod(page, site.log, lights);
  await expect(more).toBeFocused();

  // Quick presses add up.
  const most = Number(await page.locator('.diagram .scaler').getAttribute('data-most'));
  for (let replicas = 4; replicas <= most; replicas += 1) await page.keyboard.press('Enter');
  await expect(more).toBeDisabled();
  await expect(runningPods(page)).toHaveCount(most, SLOW);
  await expect(site.log).not.toContainText(scale(most + 1));

  await site.run('kubectl delete deployment web');
  await expect(more).toHaveCount(0);
});

test('presses before the cluster has loaded are not lost', async ({ site, page }) => {
  const releaseSite = await hold(page, /site.*\.wasm/);
  const releaseWorker = await hold(page, /start-worker/);
  const onPoster = (change: number) => page.locator(`.poster .scaler [data-scale="${change}"]:visible`);
  await page.goto('', { waitUntil: 'domcontentloaded' });
  await expect(page.locator('#shell[data-started]')).toBeAttached();

  await tabTo(page, 'Add a pod to web');
  await page.keyboard.press('Enter');
  await onPoster(1).click();
  await expect(page.locator('.poster .scaler-number:visible')).toHaveText('5');
  await expect(page.getByText('Your choice runs as soon as it is ready')).toBeVisible();
  await page.getByRole('button', { name: /^kubectl get pods/ }).click();

  releaseSite();
  await expect(site.input).toHaveValue('kubectl get pods', SLOW);
  await onPoster(-1).click();
  const lights = await watchLights(page);
  releaseWorker();
  await expectFourthPod(page, site.log, lights);
  await expect(site.input).toHaveValue('kubectl get pods');
});

test('a panel begins with its trouble, and ends with commands', async ({ site, page }) => {
  await site.ready('');
  const deed = (name: string) => site.panel.getByRole('toolbar', { name: 'What you can do' }).getByRole('button', { name });

  await site.component('deployment default/web').click();
  await deed('Scale down').click();
  await expect(site.log).toContainText(scale(2));
  await deed('Restart').click();
  await expect(site.log).toContainText('deployment.apps/web restarted');

  await site.component('service default/website').first().click();
  await deed('Send visitors').click();
  await expect(site.log).toContainText(/(HTTP\/1\.1 200 OK\s*){3}/);
  await site.input.press('Control+c');

  await site.run(`kubectl run crash --image=busybox -- sh -c 'echo last "words"; exit 1'`);
  await site.component('pod default/crash').first().click();
  await expect(site.panel.locator('.panel-trouble')).toContainText(/^The pod crash fails with/, SLOW);
  for (const part of [site.panel.locator('.panel-trouble'), deed('Delete')]) await expect(part).toBeInViewport({ ratio: 0.99 });
  expect(await violations(page)).toEqual([]);
  await deed('Read the log').click();
  await expect(site.log).toContainText('last words');
  await deed('Delete').click();
  await expect(site.log).toContainText('pod "crash" deleted');
  await expect(deed('Delete')).toHaveCount(0);
});

test('in an exercise, a panel runs no command for you', async ({ site, page }) => {
  await site.ready('labs/crash-loop');
  await page.getByRole('button', { name: /^Pod / }).first().click(SLOW);
  const details = await site.details();
  await expect(details.getByRole('button', { name: /^kubectl describe/ })).toBeAttached();
  await expect(details.locator('.facts')).toBeAttached();
  await expect(site.panel.getByRole('toolbar', { name: 'What you can do' })).toHaveCount(0);
});

test('a line of a cheat sheet goes to the prompt of a cluster that can run it', async ({ site, page }) => {
  await page.goto('docs/etcdctl-cheat-sheet');
  const line = page.locator('[id="members/member-list"]').getByRole('button');
  await line.click();
  await expect(site.input).toHaveValue('etcdctl member list', SLOW);
  await expect(line).toBeInViewport();
  await page.keyboard.press('Enter');
  await expect(site.log).toContainText('started, etcd-2', SLOW);

  await page.locator('[id="keys/get"]').getByRole('button').press('Enter');
  await expect(site.input).toHaveValue(/^etcdctl get \//);
  await expect(site.input).toBeFocused();
});

test('the command of a cause, and a block of a note, go to the prompt', async ({ site, page }) => {
  await site.ready('');
  await site.run('kubectl run bad --image=ngnix');
  await site.component('pod default/bad').first().click();
  await expect(site.panel.locator('.panel-trouble')).toBeVisible(SLOW);
  await site.panel.getByRole('button', { name: 'Why?' }).click();
  await expect(site.panel).toContainText('with kubectl run bad', SLOW);
  await site.panel.getByRole('button', { name: 'kubectl describe pod bad -n default' }).click();
  await expect(site.input).toHaveValue('kubectl describe pod bad -n default');

  await site.ready('notes/node-not-ready');
  await page.locator('.commands > pre', { hasText: 'kubectl delete node worker2' }).click();
  await expect(site.input).toHaveValue(/^kubectl drain worker2 .*\nkubectl delete node worker2$/);
});

test.describe('on a phone', () => {
  test.use(PHONE);

  test('one tap scales web, and its command is in sight', async ({ site, page }) => {
    await openFront(page);
    const lights = await watchLights(page);
    await button(page, 'Scale web up').tap();
    await expectFourthPod(page, site.log, lights);
    await expect(page.locator('.front-try:visible')).toContainText(scale(4));
    await expect(page.locator('.front-try:visible')).toBeInViewport({ ratio: 1 });
  });

  test('put and get take no typed character', async ({ site, page }) => {
    await site.open('etcd');
    await expect(site.input).toBeEditable(SLOW);
    await site.input.tap();
    await page.setViewportSize(WITH_KEYBOARD);

    await page.getByRole('button', { name: /^etcdctl put color blue/ }).tap();
    await expect(site.input).toHaveValue('etcdctl put color blue');
    await page.keyboard.press('Enter');
    await expect(site.log).toContainText('OK');

    for (const word of ['etcdctl', 'get', 'color']) await chip(page, word).tap();
    await expect(site.input).toHaveValue('etcdctl get color ');
    await page.keyboard.press('Enter');
    await expect(site.log.getByText('blue', { exact: true })).toBeVisible();

    await button(page, 'Keys').tap();
    await button(page, 'Up').tap();
    await expect(site.input).toHaveValue(/^etcdctl get color/);
  });

  test('a question has chips too, also if you begin before its cluster', async ({ page }) => {
    const release = await hold(page, '**/worker-*/kubarium-cluster-etcd_bg.wasm');
    await page.goto('questions#find-member');
    const prompt = page.getByRole('textbox', { name: 'Your command for this question' });
    await prompt.tap(SLOW);
    await chip(page, 'etcdctl').tap();
    release();
    for (const word of ['endpoint', 'health']) await chip(page, word).tap();
    await expect(prompt).toHaveValue('etcdctl endpoint health ');
  });

  test('the first five drills take no typed character, as examples and from memory', async ({ page }) => {
    test.slow();
    const title = page.locator('.drills .task-title');
    const prompt = page.getByRole('textbox', { name: 'Your command' });
    const answers: [RegExp, (names: string[]) => string[]][] = [
      [/^Store \w+ under/, ([value, key]) => ['put', key, value]],
      [/^Read the key/, ([key]) => ['get', key]],
      [/^Delete the key/, ([key]) => ['del', key]],
      [/^Read all keys/, ([prefix]) => ['get', prefix, '--', '--prefix']],
      [/^List the members/, () => ['member', 'list']],
    ];

    await page.goto('drills#keys/put,keys/get,keys/del,ranges/get-prefix,members/member-list');
    await page.setViewportSize(WITH_KEYBOARD);
    const fromMemory = new Set<RegExp>();
    for (let turn = 1; turn <= 2 * answers.length; turn += 1) {
      await expect(title).toContainText(`Drill ${turn} of`);
      await expect(title).not.toContainText('Preparing', SLOW);

      if (await page.locator('.drill-badge', { hasText: 'Example' }).isVisible()) {
        await page.locator('#drill-example').getByRole('button').tap();
      } else {
        const task = await title.innerText();
        const [words, answer] = answers.find(([words]) => words.test(task))!;
        fromMemory.add(words);

        await chip(page, 'etcdctl').tap();
        // They are the same in every task.
        await expect(chips(page).getByRole('button').filter({ hasText: /^(put|get|del)$/ })).toHaveText(['put', 'get', 'del']);
        const row = await page.locator('.drill-keys').boundingBox();
        for (const word of answer(await title.locator('code').allTextContents())) await chip(page, word).tap();
        expect(await page.locator('.drill-keys').boundingBox(), 'the chips stay under your finger').toEqual(row);
      }

      await expect(prompt).toBeFocused();
      await page.keyboard.press('Enter');
      await expect(page.locator('.drills .task-reply')).toContainText('Right.');
      expect((await page.locator('.drill-keys').boundingBox())?.height).toBeLessThan(48);
      expect(await excess(page)).toBeLessThanOrEqual(0);
      await page.keyboard.press('Enter');
    }
    expect(fromMemory.size).toBe(answers.length);
  });
});

test('in a lab, a button only repairs what a button has broken', async ({ site, page }) => {
  await site.ready('labs/slow-disk');
  await button(page, 'Whole cluster').click();

  for (const member of MEMBERS) {
    const panel = await site.inspect(member);
    await expect(panel.getByRole('button', { name: `Kill ${member}` })).toBeVisible();
    await expect(panel.getByRole('button', { name: 'Normal disk' })).toHaveCount(0);
  }

  await site.act('etcd-2', 'Kill');
  await expect(site.panel.getByRole('button', { name: 'Restart etcd-2' })).toBeEnabled();
});
