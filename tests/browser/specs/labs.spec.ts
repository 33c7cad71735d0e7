// Labs: the solution of each lab works in the console and on the diagram, the learner's own cluster is restored after a lab,
// and the progress is stored.
import { labIsReady, reply, taskBar } from '../support/task';
import { isSolved, runDraft, solve } from '../support/lab-solution';
import { drawnValue, putSetting } from '../support/lab-values';
import { isSampled } from '../support/sample.mjs';
import { button, clock, excess, expect, newCluster, practice, setSpeed, Site, test, violations } from '../support/site';
import type { Page } from '@playwright/test';
import { readdirSync, readFileSync } from 'node:fs';

async function check(page: Page, expected: RegExp) {
  await button(page, 'Check').click();
  await expect(reply(page)).toHaveText(expected);
}

/** The titles of the labs whose files have this line in their header. */
function titlesWith(line: RegExp): Set<string> {
  const folder = new URL('../../../content/labs/', import.meta.url);
  const files = readdirSync(folder).filter((name) => name.endsWith('.md'));
  const texts = files.map((name) => readFileSync(new URL(name, folder), 'utf8'));
  const front = texts.map((text) => text.split('---')[1]).filter((front) => line.test(front));
  return new Set(front.map((front) => /^title: (.*)$/m.exec(front)?.[1] ?? ''));
}

/** The titles in the list of all labs, in order. `kubernetes` selects the kind of cluster. */
async function titles(site: Site, page: Page, kubernetes: boolean): Promise<string[]> {
  await site.open('labs');
  const known = titlesWith(/^world: (kubernetes|ha)$/m);
  // The site's code redraws the prerendered list when it starts.
  let found: string[] = [];
  await expect(async () => {
    found = await page.locator('.all-labs a').allTextContents();
    expect(found.length).toBeGreaterThanOrEqual(15 + known.size);
  }).toPass();
  return found.filter((title) => known.has(title) === kubernetes);
}

async function openLab(page: Page, title: string) {
  await practice(page, 'Labs');
  await expect(page.getByText(/\d+ solved$/)).toBeVisible();
  const link = page.locator('.all-labs').getByText(title, { exact: true });
  if (await link.isHidden()) await page.locator('details').filter({ has: page.getByText(title, { exact: true }) }).locator('summary').click();
  await link.click();
  await expect(page.getByRole('heading', { level: 1, name: title })).toBeVisible();
}

/** Solves every `of`th lab, starting with the one at `first`, and then checks the progress in the list. */
async function solveEach(site: Site, page: Page, kubernetes: boolean, { first, of }: { first: number; of: number }, one: () => Promise<void>) {
  // This starts a dozen clusters one after another, which takes long on a busy machine.
  test.setTimeout(600_000);
  const all = await titles(site, page, kubernetes);
  expect(all.length).toBeGreaterThanOrEqual(15);
  const labs = all.filter((_, at) => at % of === first);
  for (const title of labs) {
    await test.step(title, async () => {
      await openLab(page, title);
      await one();
    });
  }
  await (await site.sidebar('Labs')).getByRole('link', { name: 'All labs' }).click();
  await expect(page.getByText(new RegExp(`^${labs.length} of \\d+ solved$`))).toBeVisible();
}

/** `cargo xtask labs` proves each lab without a browser. One in eight shows that the site plays them the same way. */
const EVERY = 8;

/** The labs are divided into several tests, which can run in parallel. */
function shares(usual: number) {
  const of = usual * EVERY;
  const all = Array.from({ length: of }, (_, first) => ({ first, of, name: `part ${first + 1} of ${of}` }));
  return all.filter(({ first }) => isSampled(first, EVERY));
}

for (const share of shares(1)) {
  test(`labs of etcd are solved through the console by their own solutions, ${share.name}`, async ({ site, page }) => {
    await solveEach(site, page, false, share, async () => {
      await labIsReady(page);
      await check(page, /^Not yet\. \S/);
      await solve(site, page);
      await isSolved(page);
    });
  });
}

for (const share of shares(2)) {
  test(`labs of Kubernetes are solved through the console by their own solutions, ${share.name}`, async ({ site, page }) => {
    await solveEach(site, page, true, share, async () => {
      // The next lab uses the same worker, so the Kubernetes modules stay loaded.
      await labIsReady(page);
      // Solutions wait for pods and nodes, so the test runs the clock faster.
      await setSpeed(page, 100);
      await check(page, /^Not yet\. \S/);
      await solve(site, page);
      await isSolved(page);
    });
  });
}

test('a block of a note that needs Kubernetes offers to begin such a cluster, and runs there once its nodes are ready', async ({ site, page }) => {
  await site.open('notes/kubectl');
  await newCluster(page, /^Three etcd/);
  await site.answers();
  const block = page.locator('.run').filter({ hasText: 'kubectl get nodes -v=6' });
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(block.getByRole('status')).toContainText('Nothing has run. These commands need a Kubernetes cluster');
  await block.getByRole('button', { name: 'Begin a Kubernetes cluster' }).click();
  await expect(block.getByRole('button', { name: 'Run in console' })).toBeFocused();
  await expect(block.getByRole('status')).toContainText('once');
  for (const node of ['controlplane', 'worker1', 'worker2']) {
    await expect(site.log).toContainText(new RegExp(`${node} +Ready`), { timeout: 60_000 });
  }
  expect(await site.log.innerText()).not.toContain('No resources found');
  await expect(block.getByRole('status')).toBeHidden();
});

test('a lab leaves the learner their own cluster, and a reload leaves them the lab', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put mine yes');
  await openLab(page, 'First steps with etcd');
  await labIsReady(page);
  expect(await site.outputOf('etcdctl get mine')).toEqual([]);
  await site.outputOf(await putSetting(page, 'currency'));

  await page.reload();
  await labIsReady(page);
  await check(page, /Not yet\. .*retries/);
  expect(await site.outputOf('etcdctl get /pay/currency')).toEqual(['/pay/currency', await drawnValue(page, 'currency')]);

  await site.ready();
  expect(await site.outputOf('etcdctl get mine')).toEqual(['mine', 'yes']);
  await openLab(page, 'First steps with etcd');
  await expect(site.cluster).toContainText('Lab: First steps');
  await expect(site.log).toContainText(await putSetting(page, 'currency'));
  await button(page, 'Leave the lab').click();
  await expect(page.getByRole('heading', { level: 1, name: 'Labs' })).toBeVisible();
});

test('going back keeps a copy, and work is given up only when asked twice', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await site.answers();
  await site.run(`${await putSetting(page, 'currency')}; ${await putSetting(page, 'retries')}`);
  await expect(site.log).toContainText('OK');
  await isSolved(page);
  await clock(page).click();
  await page.getByRole('button', { name: /^Continue from before etcdctl put/ }).click();
  await expect(button(page, 'Bring it back')).toBeVisible();
  await expect(button(page, 'Check')).toBeEnabled();
  await check(page, /^Not yet/);

  await button(page, 'Start over').click();
  await expect(page.getByText('This attempt stays in Your clusters')).toBeVisible();
  await button(page, 'Yes, give it up').click();
  await labIsReady(page);
  await expect(reply(page)).toBeEmpty();
});

test('labs are chosen by exam, level and time, and the choice stays', async ({ site, page }) => {
  await site.open('labs');
  const choices = page.getByRole('group', { name: 'Choose labs' });
  const shown = page.locator('.all-labs li:visible');
  await expect(page.getByText(/\d+ solved$/)).toBeVisible();
  const all = await shown.count();
  await choices.getByLabel('Exam').selectOption({ label: 'Storage' });
  await expect(page.getByText(/^Showing \d+ of \d+ labs$/)).toBeVisible();
  const ofStorage = await shown.count();
  expect(ofStorage).toBeGreaterThan(0);
  expect(ofStorage).toBeLessThan(all);
  expect(new Set(await shown.locator('a').allTextContents())).toEqual(titlesWith(/^exam: .*cka-storage/m));
  await page.reload();
  await expect(shown).toHaveCount(ofStorage);
  await choices.getByLabel('Exam').selectOption({ label: 'Any' });
  await expect(shown).toHaveCount(all);
});

test('the items of a goal are ticked as they are reached, and what is solved is explained', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await site.answers();
  const ticks = page.getByRole('region', { name: 'Goal' }).getByRole('img', { name: 'Reached' });
  await expect(ticks).toHaveCount(1);
  await site.run(await putSetting(page, 'currency'));
  await expect(ticks).toHaveCount(2);
  await expect(reply(page)).toBeEmpty();
  await site.run(await putSetting(page, 'retries'));
  await expect(ticks).toHaveCount(3);
  await expect(reply(page)).toHaveText(/^Solved\./);
  const after = page.getByRole('region', { name: 'After the lab' });
  await expect(taskBar(page)).toContainText('string of bytes');
  await expect(after.getByRole('link')).toHaveCount(1);
  expect(await violations(page)).toEqual([]);

  // Enter leads to the next lab, which is not solved.
  await expect(after.getByRole('link')).toBeInViewport();
  await expect(page.locator('.task-next, .signpost, .neighbours .after').filter({ visible: true })).toHaveCount(1);
  await expect(site.input).toBeFocused();
  await site.input.press('Enter');
  await expect(page).not.toHaveURL(/first-steps/);
  await labIsReady(page);
  await expect(taskBar(page)).toHaveAttribute('data-state', 'open');
  await expect(after).toBeHidden();
});

test('hints skip what is done and rise to the commands, and the solution is put into the console unrun', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await site.answers();
  const hints = page.locator(':is(.hints, .latest-hint) .hint');
  await expect(hints).toHaveCount(0);
  await button(page, 'Hint').click();
  await expect(hints).toHaveText([/^Which command stores/]);

  await site.outputOf(await putSetting(page, 'currency'));
  for (const [label, hint] of [['Hint', 'What is stored'], ['Hint', 'must match exactly'], ['Show the commands', 'Hint 3 of 3']]) {
    await button(page, label).click();
    await expect(taskBar(page)).toContainText(hint);
  }
  await expect(hints).toHaveText([/^etcdctl put \/pay\/retries \d/, /^What is stored/, /must match exactly/]);
  await expect(taskBar(page).getByRole('button', { name: /Hint|commands/ })).toHaveCount(0);

  await hints.getByRole('button', { name: 'Put into the console' }).click();
  await expect(site.input).toBeFocused();
  await expect(site.input).toHaveValue(/^etcdctl put \/pay\/retries \d/);
  expect(await site.log.innerText()).not.toContain('/pay/retries');
  await button(page, 'Ask Why?').click();
  await expect(site.log).toContainText(/[$#] why/);
  expect(await violations(page)).toEqual([]);
});

test('the command hint shows the next hint in the card, but not the commands', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await site.answers();
  const tips = site.log.getByRole('note', { name: 'Tip' });
  const hints = page.locator(':is(.hints, .latest-hint) .hint');

  await site.outputOf(await putSetting(page, 'currency'));
  for (const reply of [/What is stored/, /must match exactly/, /gives the answer away/]) {
    await site.run('hint');
    await expect(taskBar(page)).toContainText(reply);
  }
  await expect(tips).toHaveCount(0);
  await expect(hints).toHaveCount(2);
  await expect(site.input).toBeFocused();
});

test('Undo in a lab passes over a look, and leaves the mistake at the prompt', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.open('labs/first-steps');
  await labIsReady(page);
  const picture = await page.locator('#pane-cluster').boundingBox();
  await site.run('etcdctl put pay/currency EUR');
  await expect(site.log).toContainText('OK');
  await site.outputOf('etcdctl get pay/currency');
  expect(await page.locator('#pane-cluster').boundingBox()).toEqual(picture);

  await button(page, 'Undo').click();
  await expect(site.input).toHaveValue('etcdctl put pay/currency EUR');
  await labIsReady(page);
  const about = page.getByRole('status', { name: 'About your cluster' });
  await expect(about).toContainText('before “etcdctl put pay/currency EUR”');
  await expect(button(page, 'Bring it back')).toBeVisible();
  await page.keyboard.type('ls');
  await expect(site.input).toHaveValue('ls');
  await expect(button(page, 'Undo')).toBeHidden();
  expect(await site.outputOf('etcdctl get pay/currency')).toEqual([]);
  await expect(about).toBeHidden();
});

test('a lab offers the way back from a dead end', async ({ site, page }) => {
  await site.open('labs/compaction');
  await labIsReady(page);
  await site.answers();
  await check(page, /^Not yet/);
  await site.run('etcdctl compaction $(etcdctl put a b -w json | jq .header.revision)');
  await expect(reply(page)).toHaveText(/^You cannot reach the goal from here\. The store/, { timeout: 60_000 });

  await expect(reply(page)).toContainText('Undo goes back to before etcdctl compaction');
  await button(page, 'Undo').click();
  await expect(taskBar(page)).toHaveAttribute('data-state', 'open');
  await check(page, /^Not yet\. The password can still be read/);
});

test('progress is taken along as a file, and other files are refused in words', { tag: '@gate' }, async ({ site, page }) => {
  // Looking at a lab does not start it.
  await site.open('labs/ranges');
  await labIsReady(page);
  await site.open('labs/watch');
  await labIsReady(page);
  await site.outputOf('echo begun');
  await site.open('labs');
  await expect(page.getByText('Started', { exact: true })).toHaveCount(1);
  const download = page.waitForEvent('download');
  await button(page, 'Export').click();
  expect((await download).suggestedFilename()).toBe('kubarium-progress.txt');

  const taken = page.getByRole('region', { name: 'Your progress' });
  const give = (name: string, text: string | Buffer) =>
    taken.getByLabel('Import').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });
  await give('other.txt', '{"solved": true}');
  await expect(taken.getByRole('status')).toContainText('not imported: it is not a progress file');
  await give('large.txt', `kubarium-progress 1\n${'solved a\n'.repeat(20_000)}`);
  await expect(taken.getByRole('status')).toContainText('not imported: it is larger');
  await give('progress.txt', 'kubarium-progress 1\nsolved first-steps\nstarted ranges\n');
  await expect(taken.getByRole('status')).toContainText('Labs imported: 2');
  await expect(page.getByText('Solved', { exact: true })).toHaveCount(1);
  await page.reload();
  await expect(page.getByText('Started', { exact: true })).toHaveCount(2);
  await site.open('labs/no-such-lab');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('There is no such page');
});

test('two tabs keep the progress of each other', async ({ site, page, context }) => {
  const other = new Site(await context.newPage());
  await other.open('labs/ranges');
  await labIsReady(other.page);
  await site.open('labs/first-steps');
  await labIsReady(page);
  const progress = () => page.evaluate(() => localStorage.getItem('kubarium.progress') ?? '');
  await site.outputOf('echo begun');
  await expect.poll(progress).toContain('started first-steps');
  await other.outputOf('echo begun');
  await expect.poll(progress).toContain('started ranges');
  expect(await progress()).toContain('started first-steps');
});

test('a lab opens with the values that you read, draws others when you start over, and keeps them', async ({ site, page }) => {
  await site.open('labs/find-the-key');
  const values = async () => (await page.locator('.lab-page [data-value]').allTextContents()).join(' ');
  await labIsReady(page);
  const first = await values();
  expect(first).toContain('8443');
  await button(page, 'Start over').click();
  await expect.poll(values).not.toBe(first);
  await labIsReady(page);
  await site.answers();
  const drawn = await values();
  await page.reload();
  await labIsReady(page);
  await expect.poll(values).toBe(drawn);
  await solve(site, page);
  await isSolved(page);
});

test('a lab is worked with the keyboard alone', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await labIsReady(page);
  await button(page, 'Check').press('Enter');
  await expect(reply(page)).toHaveText(/^Not yet/);
  await expect(taskBar(page)).toHaveAttribute('data-state', 'wrong');
  await expect(button(page, 'Check')).toBeFocused();
  await site.outputOf('echo again');
  await expect(taskBar(page)).toHaveAttribute('data-state', 'open');
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('a lab fits the screen and is solved', async ({ site, page }) => {
    await site.open('labs');
    await expect(page.getByRole('heading', { level: 1, name: 'Labs' })).toBeVisible();
    expect(await excess(page)).toBeLessThanOrEqual(0);
    await page.getByRole('link', { name: 'First steps' }).last().tap();
    await labIsReady(page);
    expect(await excess(page)).toBeLessThanOrEqual(0);
    await page.getByText('Solution', { exact: true }).tap();
    await page.getByRole('button', { name: 'Put into the console' }).first().tap();
    await runDraft(site);
    await isSolved(page);
    await expect(taskBar(page).getByText('string of bytes')).toBeInViewport();
  });
});

test.describe('when the page of a lab changes', () => {
  test.use({ serviceWorkers: 'block' });

  test('a running attempt keeps its goal and its check, and a new one gets the new ones', async ({ site, page }) => {
    await page.goto('labs/first-steps');
    await labIsReady(page);
    await site.outputOf('echo begun');
    const items = page.locator('.goal').getByRole('listitem');
    const count = await items.count();

    await page.route(/labs\/first-steps/, async (route) => {
      const response = await route.fetch();
      // In the page's data, each list and each text begins with its length. So the check that always passes keeps its length.
      const body = (await response.text())
        .replace('test -z "$_not"', 'test -z ""     ')
        .replace(/%03(.The key \/pay\/currency has)/, '%04%0BA new item.$1')
        .replace(/class="goal".*?<ul>/s, '$&<li>A new item.</li>');
      await route.fulfill({ body, contentType: 'text/html; charset=utf-8' });
    });
    await page.reload();
    await expect(page.locator('.goal').getByRole('note')).toContainText('This lab has changed');
    await expect(items).toHaveCount(count);
    await check(page, /^Not yet/);

    await button(page, 'Start over').click();
    await button(page, 'Yes, give it up').click();
    await expect(reply(page)).toHaveText(/^Solved/, { timeout: 60_000 });
    await expect(items).toHaveCount(count + 1);
  });
});
