// The etcd playground, the cheat sheets, and reports of mistakes. Native tests tell all stories.
import { next, player, playToEnd } from '../support/player';
import { button, expect, test, violations } from '../support/site';

test('the etcd playground tells a story without loading Kubernetes', async ({ site, page }) => {
  const requested: string[] = [];
  page.context().on('request', (request) => requested.push(request.url()));
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('etcd');

  await page.getByRole('button', { name: /^Kill the leader/ }).click();
  await playToEnd(player(page, 'Kill the leader'));
  await expect(button(page, 'Take the cluster back')).toBeVisible({ timeout: 60_000 });
  await expect(player(page, 'Kill the leader')).toBeInViewport({ ratio: 1 });
  await expect(page.locator('#etcd-keys')).toContainText('shape');
  expect(await violations(page)).toEqual([]);

  await page.getByRole('toolbar', { name: 'Number of members' }).getByRole('button', { name: '5' }).click();
  await expect(page.getByRole('group', { name: 'Members on a ring' }).getByRole('button')).toHaveCount(5);
  expect(requested.join()).toContain('cluster-etcd');
  expect(requested.join()).not.toContain('cluster-kubernetes');
});

test('a write stops at each copy, and Follow stays in the picture', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('etcd');
  const newest = page.getByRole('list', { name: 'The newest log entries' }).getByRole('listitem').first();
  const story = player(page, 'Write a key');

  await page.getByRole('button', { name: /^Write a key/ }).click();
  await expect(newest).toContainText('on no disk yet', { timeout: 60_000 });
  await next(story);
  await expect(newest).toContainText('on 1 of 3 disks');

  // The moment of the click decides whether both followers store the entry in the same microsecond.
  await next(story);
  const caption = await story.getByText(/^(Two|Three) copies$/).first().textContent();
  const majority = `on ${caption === 'Two copies' ? 2 : 3} of 3 disks`;
  await expect(newest).toContainText(majority);
  await expect(site.log).not.toContainText('OK');

  await next(story);
  await expect(site.log).toContainText('OK');
  await story.getByRole('button', { name: 'Back' }).click();
  await expect(newest).toContainText(majority);

  await page.getByRole('button', { name: /^Follow: etcdctl put/ }).click();
  await expect(player(page, /^Follow etcdctl put/)).toBeVisible();
  await expect(page.locator('.raft-ring .is-step').first()).toBeVisible();
});

test('a command that you type during a story waits in sight, and then runs', async ({ site, page }) => {
  await site.ready('etcd');
  await page.getByRole('button', { name: /^Write a key/ }).click();
  await expect(page.getByRole('list', { name: 'The newest log entries' })).toContainText('on no disk yet');

  await site.run('etcdctl put mine $((6 * 7)); etcdctl get mine');
  await expect(page.locator('.typed-ahead')).toContainText(/etcdctl put mine.*after the command of the story/);
  await playToEnd(player(page, 'Write a key'));
  await expect(site.log).toContainText(/mine\s*42/);
  await expect(page.locator('.typed-ahead')).toHaveText('');
});

test('a line that waits for a story is at the prompt after a reload', async ({ site, page }) => {
  await site.ready('etcd');
  await page.getByRole('button', { name: /^Write a key/ }).click();
  const newest = page.getByRole('list', { name: 'The newest log entries' });
  await expect(newest).toContainText('on no disk yet', { timeout: 60_000 });
  await site.run('etcdctl put mine 1');
  await expect(page.locator('.typed-ahead')).toContainText('etcdctl put mine 1');

  await page.reload();
  await expect(site.log).toContainText('put color blue', { timeout: 60_000 });
  await expect(site.input).toHaveValue('etcdctl put mine 1');
});

test('in a lab with only etcd, Follow shows the members, and then the keys again', async ({ site, page }) => {
  await site.open('labs/first-steps');
  await expect(button(page, 'Check')).toBeEnabled({ timeout: 60_000 });
  await site.answers();
  await site.run('etcdctl put color blue');
  const sentence = page.locator('#view-etcd .store-title');
  await expect(sentence).toBeInViewport();

  await page.getByRole('button', { name: /^Follow: etcdctl put/ }).click();
  await expect(page.locator('.raft-ring .is-step').first()).toBeInViewport();
  await site.run('etcdctl get color');
  await expect(sentence).toHaveText('You read color, and got blue');
  await expect(sentence).toBeInViewport();
});

test('a restore puts its chain in sight, with the broken link', async ({ site, page }) => {
  await site.ready('notes/restore-a-control-plane');
  await site.outputOf('etcdutl snapshot restore /opt/backup.db --data-dir /var/lib/etcd-new');
  const broken = page.locator('.restore-chain .is-broken:visible');
  await expect(broken).toContainText('hostPath');
  await expect(broken).toBeInViewport();

  await button(page, 'Whole cluster').click();
  await page.getByRole('tab', { name: 'etcd', exact: true }).click();
  await expect(page.locator('.store-chain')).toHaveCount(0);
  await button(page, 'Hide the restore').click();
  await expect(broken).toHaveCount(0);
});

test('a watch offers a second terminal, in which a wide table scrolls', async ({ site, page }) => {
  await site.ready('etcd');
  await site.run('etcdctl --endpoints=$ENDPOINTS watch color');
  await button(page, 'Open a second terminal').click({ timeout: 30_000 });
  await expect(site.input).toBeFocused();

  const beside = page.getByRole('log', { name: 'Output of terminal 1' });
  await site.outputOf('etcdctl put color blue; etcdctl endpoint status --cluster -w table');
  await expect(beside).toContainText(/PUT\s*color\s*blue/);
  const table = site.log.getByRole('group', { name: 'Table' });
  await table.press('ArrowRight');
  await expect.poll(() => table.evaluate((element) => element.scrollLeft)).toBeGreaterThan(0);
  expect(await violations(page)).toEqual([]);

  await button(page, 'Type in terminal 1').click();
  await expect(page.getByRole('log', { name: 'Output of terminal 2' })).toContainText('ENDPOINT');
  await site.useTool('Show one terminal');
  await page.getByRole('tab', { name: 'Terminal 2' }).click();
  await expect(site.log).toContainText('ENDPOINT');
});

test('a click cuts a link, and another one repairs it', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('etcd');
  await site.leader();
  for (const other of ['etcd-1', 'etcd-2']) await button(page, `Cut the link between etcd-0 and ${other}`).press('Enter');
  await site.leader(['etcd-1', 'etcd-2']);

  await button(page, 'Repair the link between etcd-0 and etcd-1').click();
  await expect(button(page, 'Cut the link between etcd-0 and etcd-1')).toBeVisible();
});

test('the etcd playground starts the release that you choose, and keeps it', async ({ site, page }) => {
  const release = (name: string) => page.getByRole('toolbar', { name: 'Release of etcd' }).getByRole('button', { name });
  await site.ready('etcd');
  await expect(release('3.6')).toHaveAttribute('aria-pressed', 'true');

  await release('3.3').click();
  await page.getByRole('toolbar', { name: 'Number of members' }).getByRole('button', { name: '1' }).click();
  await expect(page.getByRole('group', { name: 'Members on a ring' }).getByRole('button')).toHaveCount(1);
  const suggestion = page.locator('.front-starters code').first();
  await expect(suggestion).toBeVisible();
  const suggested = await suggestion.innerText();
  await site.answers();
  expect(await site.outputOf('etcdctl --version')).toContainEqual(expect.stringContaining('version: 3.3.'));
  expect(await site.outputOf(suggested)).toEqual(['OK']);

  await page.reload();
  await expect(release('3.3')).toHaveAttribute('aria-pressed', 'true');
});

test('the front page and the Playground lead to the etcd playground, and that leads on', async ({ page }) => {
  for (const [path, onward, address] of [
    ['', 'Learn etcd step by step', /tracks\/etcd$/],
    ['playground', 'Start the drills', /drills#etcdctl$/],
  ] as const) {
    await page.goto(path);
    await page.getByRole('link', { name: /^etcd playground/ }).click();
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('etcd playground');

    await page.getByRole('link', { name: onward }).click();
    await expect(page).toHaveURL(address);
  }
});

test('a line of a cheat sheet has its output, and leads to its drill', async ({ page }) => {
  await page.goto('docs/etcdctl-cheat-sheet');
  await expect(page.locator('#shell')).toHaveCount(0);
  const line = page.locator('[id="leases/lease-grant"]');
  await expect(line).toContainText('granted with TTL');
  expect((await page.pdf({ format: 'Letter' })).toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(1);

  await line.getByRole('link', { name: 'Try it' }).click();
  await expect(page.locator('.drills')).toContainText('Create a lease', { timeout: 60_000 });
});

test('a report quotes its tip, and has the session only if you agree', async ({ site, page }) => {
  await site.ready('etcd');
  await expect(site.tools).toBeAttached({ timeout: 30_000 });
  await site.run('etcdctl get a --prefx');
  await expect(site.log.getByRole('note', { name: 'Tip' })).toBeVisible({ timeout: 30_000 });
  await site.useTool('Report a mistake');

  const dialog = page.getByRole('dialog', { name: 'Report a mistake' });
  const report = dialog.getByRole('textbox', { name: 'The report' });
  await dialog.getByRole('textbox', { name: /^What is wrong/ }).fill('It is unclear.');
  await expect(report).toHaveValue(/^It is unclear[^]*Page: \/etcd\n- Message: .*--prefix.*\n$/);
  await dialog.getByRole('checkbox').check();
  await expect(report).toHaveValue(/Cluster: http/);
  expect(await violations(page, 'dialog')).toEqual([]);
});

test('a command of version 2 on the cheat sheet gets etcd 3.5, and the others your own etcd', async ({ site, page }) => {
  await site.ready('etcd');
  await site.outputOf('etcdctl put mine kept');

  await site.open('docs/etcdctl-cheat-sheet');
  await page.locator('#shell').waitFor({ state: 'detached' });
  await page.locator('[id^="version-2/"] [data-put]').first().click();
  await expect(site.input).toHaveValue(/etcdctl/);
  expect(await site.outputOf('etcdctl version')).toContain('API version: 3.5');

  await page.locator('[id="keys/put"] [data-put]').click();
  await expect(site.input).toHaveValue(/^etcdctl put/);
  expect(await site.outputOf('etcdctl get mine --print-value-only')).toEqual(['kept']);
});

test('a very long key is shortened, and a key cannot reverse the words around it', async ({ site, page }) => {
  await site.ready('etcd');
  await site.outputOf(String.raw`etcdctl put $(head -c 10000 /dev/zero | tr '\0' w) v`);
  await site.outputOf(String.raw`etcdctl put "$(printf 'r\342\200\256abc')" xyz`);

  await expect(page.locator('.store-title')).toHaveText(String.raw`You stored xyz under r\u{202e}abc`);
  await expect(page.locator('.store-keys tbody th').last()).toHaveText(/^w{100,120}…$/);
});
