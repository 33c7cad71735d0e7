// The way through etcdctl on /etcd, and on into the track. crates/site/page/tests/page/continuation.rs has the rules.
import type { Page } from '@playwright/test';
import { drawnValue } from '../support/lab-values';
import { button, door, excess, expect, type Site, test, violations } from '../support/site';
import { labIsReady, taskBar, taskButton } from '../support/task';

const DAY = 24 * 60 * 60 * 1000;
const CERTIFICATES = '--cacert ca.crt --cert server.crt --key server.key';

const card = (page: Page) => page.locator('#main .etcd-way');
const mainButton = (page: Page) => card(page).locator('.primary');

/** Answers each drill with the line that its example shows, or gives up. */
async function playRound(page: Page) {
  const prompt = page.getByRole('textbox', { name: 'Your command' });
  const example = page.locator('.drill-answer code');

  for (let turn = 1; turn <= 12; turn += 1) {
    await expect(page.getByRole('img', { name: `Drill ${turn} of 12` })).toBeVisible();
    await expect(page.locator('.drills .task-bar')).toHaveAttribute('data-state', 'open');
    if ((await prompt.getAttribute('placeholder')) !== 'Type it yourself') {
      await prompt.fill('?');
      await prompt.press('Enter');
    }
    await prompt.fill(await example.innerText());
    await prompt.press('Enter');
    await expect(prompt).toHaveAttribute('placeholder', 'Press Enter to go on');
    await prompt.press('Enter');
  }
}

/** Starts the timed restore, and only writes the new directory. Returns the word in its paths. */
async function restoreAgainstTheClock(site: Site, page: Page) {
  await button(page, 'Start the restore').click();
  const task = page.locator('.exam-task');
  await expect(task).toContainText('/opt/task/');
  const word = /\/opt\/task\/(\w+)\.db/.exec(await task.innerText())?.[1];
  await expect(site.input).toBeEditable({ timeout: 90_000 });
  await site.run(await task.getByRole('button').first().innerText());
  await site.answers();
  await site.outputOf(`sudo etcdutl snapshot restore /opt/task/${word}.db --data-dir /var/lib/etcd-${word}`, 90_000);
  return word;
}

async function finish(page: Page) {
  await taskButton(page, 'Finish').click();
  await button(page, 'Yes, check my cluster').click();
}

test('the card on /etcd has the same four exercises with and without progress', { tag: '@gate' }, async ({ site, page }) => {
  const exercises = ['Everyday commands', 'Save a backup', 'Restore a cluster', 'Restore against the clock'];
  await site.open('etcd');
  await expect(card(page).getByRole('listitem').getByRole('link')).toHaveText(exercises);
  await expect(mainButton(page)).toHaveText('Start the drills');

  await page.evaluate(() => {
    localStorage.setItem('kubarium.drills', 'drill keys/put 1 1\ndrill keys/get 1 1\n');
    localStorage.setItem('kubarium.progress', 'kubarium-progress 1\nsolved backup\n');
  });
  await page.reload();
  await expect(mainButton(page)).toHaveText('Repeat 2 commands');
  await expect(mainButton(page)).toHaveAttribute('href', /drills#keys\/(put,keys\/get|get,keys\/put)$/);
  await expect(card(page).getByRole('listitem').getByRole('link')).toHaveText(exercises);
  await expect(card(page)).toContainText(/2 of 40 known.*2 due.*solved/);
  expect(await violations(page, '.etcd-way')).toEqual([]);

  await door(page, 'Practice').click();
  await expect(page.getByRole('region', { name: 'What is due' })).toContainText('Due today: 2 drills.');
  await door(page, 'Learn').click();
  await expect(page.getByRole('link', { name: 'etcd: done' })).toBeVisible();
});

test('what becomes due appears without a reload, and its round leads back to the card', { tag: '@gate' }, async ({ site, page, context }) => {
  await site.ready('etcd');
  await expect(mainButton(page)).toHaveText('Start the drills');

  // In another tab, you miss a drill.
  const other = await context.newPage();
  await other.goto('robots.txt');
  await other.evaluate((day) => {
    const today = Math.floor((Date.now() - new Date().getTimezoneOffset() * 60_000) / day);
    localStorage.setItem('kubarium.drills', `drill keys/get ${today} 0\n`);
  }, DAY);
  await other.close();
  await expect(card(page)).toContainText('0 of 40 known');

  await page.clock.setSystemTime(Date.now() + DAY);
  await expect(mainButton(page)).toHaveText('Repeat 1 command');
  await mainButton(page).click();

  const prompt = page.getByRole('textbox', { name: 'Your command' });
  await expect(page.locator('.drills .task-bar')).toHaveAttribute('data-state', 'open');
  await prompt.fill(`etcdctl get ${await page.locator('.drills .task-title code').innerText()}`);
  await prompt.press('Enter');
  await expect(prompt).toHaveAttribute('placeholder', 'Press Enter to go on');
  await prompt.press('Enter');

  await expect(page.getByRole('link', { name: /^Back to your exercises/ })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(card(page)).toContainText('1 of 40 known');
  await expect(mainButton(page)).toHaveText('Continue');
});

test('main buttons lead from the drills into the track, and a day later to what is due', async ({ site, page }) => {
  test.slow();
  const next = (title: RegExp) => page.locator('.signpost').filter({ hasText: title }).first();

  await site.open('etcd');
  await mainButton(page).click();
  await playRound(page);
  await next(/Save a backup/).click();

  await labIsReady(page);
  await site.answers();
  const save = `snapshot save /opt/backup/${await drawnValue(page, 'file')}.db`;
  await site.run(`etcdctl --command-timeout 1s ${save}`);
  await expect(site.log.locator('.tip-card')).toContainText('only accepts TLS');
  await expect(site.log.locator('.tip-command')).toHaveCount(0);
  await site.input.press('Control+c');
  await site.run(`cd /etc/kubernetes/pki/etcd; etcdctl --endpoints https://127.0.0.1:2379 ${CERTIFICATES} ${save}`);
  await page.getByRole('region', { name: 'After the lab' }).getByRole('link', { name: /Restore a cluster/ }).click();

  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Restore a cluster from a backup');
  await labIsReady(page);
  await site.answers();
  const snapshot = `${await drawnValue(page, 'folder')}/${await drawnValue(page, 'file')}`;
  await site.outputOf(`etcdutl snapshot restore ${snapshot} --data-dir /var/lib/etcd-restored`, 90_000);
  await taskButton(page, 'Check').click();
  await expect(taskBar(page).locator('.restore-chain .is-broken')).toContainText('hostPath');
  await site.run(`sed -i 's#path: /var/lib/etcd#&-restored#' /etc/kubernetes/manifests/etcd.yaml; sleep 60`);
  await page.getByRole('region', { name: 'After the lab' }).getByRole('link', { name: /against the clock/ }).click({ timeout: 240_000 });

  const word = await restoreAgainstTheClock(site, page);
  await site.outputOf(`sudo sed -i 's#path: /var/lib/etcd#&-${word}#' /etc/kubernetes/manifests/etcd.yaml`);
  await expect(page.locator('.exam-top, .exam-page').filter({ hasText: /Weight|Flag|Task 1|End the exam/ })).toHaveCount(0);
  await finish(page);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(/^Restored in \d:\d\d$/, { timeout: 240_000 });
  await expect(next(/Operate etcd/)).toBeVisible();
  expect(await violations(page, '.exam-page')).toEqual([]);

  await door(page, 'etcdctl').click();
  await expect(card(page)).toContainText(/best \d:\d\d/);
  await expect(mainButton(page)).toHaveText('Start “Operate etcd”');
  await mainButton(page).click();

  await expect(page.getByRole('heading', { level: 1 })).toHaveText('How etcd works');
  const chapters = page.getByRole('navigation', { name: 'Chapters' });
  await expect(chapters.getByRole('link').first()).toHaveText(/^1\s*Install etcd/);
  await chapters.getByRole('link', { name: /A snapshot brings the data back/ }).click();
  await expect(page.locator('.track-nav')).toContainText(/in Operate etcd.*First steps with etcd/);

  await door(page, 'etcdctl').click();
  await expect(mainButton(page)).toHaveText(/“Operate etcd”$/);
  await page.clock.setSystemTime(Date.now() + 1.1 * DAY);
  await page.setViewportSize({ width: 390, height: 664 });
  await expect(mainButton(page)).toHaveText('Repeat 6 commands');
  expect(await excess(page)).toBeLessThanOrEqual(0);
});

test('a timed restore that has failed shows where its chain is broken', async ({ site, page }) => {
  await site.open('exam#timed-restore');
  const word = await restoreAgainstTheClock(site, page);
  await finish(page);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Not restored yet', { timeout: 240_000 });
  await expect(page.locator('.exam-page .primary')).toHaveText(['Restore it again']);
  await expect(page.locator('.exam-page button').filter({ hasText: /Retry/ })).toHaveCount(0);

  const reason = page.locator('.exam-page .summary').first();
  await expect(reason).toContainText(`hostPath /var/lib/etcd, but you restored into /var/lib/etcd-${word}`);
  await expect(page.locator('.exam-page .restore-chain .is-broken')).toContainText('hostPath');
  await expect(page.locator('.exam-page .restore-chain .is-broken')).toBeInViewport();
  expect(await violations(page, '.exam-page')).toEqual([]);

  await page.reload();
  await expect(reason).toContainText('hostPath');
});

for (const [timezoneId, offset] of [
  ['Australia/Sydney', '+11:00'],
  ['Europe/London', '+00:00'],
  ['America/Los_Angeles', '-08:00'],
] as const) {
  test.describe(timezoneId, () => {
    test.use({ timezoneId });

    test('a failed timed restore is due from the next midnight', async ({ site, page }) => {
      const at = (time: string) => page.clock.setSystemTime(new Date(`2027-01-${time}${offset}`));
      const row = card(page).getByRole('listitem').filter({ hasText: 'Restore against the clock' });

      await at('10T00:01');
      await site.open('exam#timed-restore');
      await button(page, 'Start the restore').click();
      await expect(site.input).toBeEditable({ timeout: 120_000 });
      await finish(page);
      await expect(page.getByRole('heading', { level: 1 })).toHaveText('Not restored yet', { timeout: 240_000 });

      for (const [time, facts] of [
        ['10T00:15', /not solved yet$/],
        ['10T23:55', /not solved yet$/],
        ['11T00:01', /not solved yet\s*due$/],
      ] as const) {
        await at(time);
        await site.open('etcd');
        await expect(row).toHaveText(facts);
      }
    });
  });
}
