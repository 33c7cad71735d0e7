// The machine's module has several parts. A part is fetched when it is first needed, and the world waits for it.
import { button, expect, hold, test } from '../support/site';
import { storedText } from '../support/stored';
import type { Request } from '@playwright/test';

const PART = '**/kubarium-machine_utilities.wasm';
/** The parts that the first commands need. */
const FIRST = /kubarium-machine_(interpreter|etcd)\.wasm$/;
/** The code that the first commands do not need. */
const REST = /kubarium-[\w-]+_(essay|common|lessons|rest)\.wasm$/;

const stopsWorker = (request: Request) => request.resourceType() === 'xhr';

test('a program whose part is still on its way is waited for, and so is the world', async ({ site, page }) => {
  const come = await hold(page, PART);
  await site.ready();
  await site.leader();
  await site.run(`echo '{"key": "from a part"}' | jq -r .key; etcdctl put after part`);
  await expect(page.getByRole('status').filter({ hasText: 'Loading this program' })).toBeVisible();
  await site.run('etcdctl get after');
  come();
  await expect(site.log).toContainText('from a part', { timeout: 30_000 });
  await expect(page.getByRole('status').filter({ hasText: 'Loading this program' })).toHaveCount(0);
  expect(await site.outputOf('etcdctl get after --print-value-only')).toEqual(['part']);
});

test('a learner types before the code is here that runs what was typed', async ({ site, page }) => {
  const come = await hold(page, FIRST);
  await site.open();
  await site.leader();
  await expect(page.getByText(/^root@\S+:~#/).first()).toBeVisible();
  await site.input.fill('etcdctl compac');
  await site.input.press('Tab');
  await expect(page.getByRole('status').filter({ hasText: 'Loading this program' })).toHaveCount(0);
  come();
  await expect(site.input).toHaveValue('etcdctl compaction ', { timeout: 30_000 });
  expect(await site.outputOf('etcdctl put early bird')).toEqual(['OK']);
});

test('the first line waits for its code, and so does a session that is taken up again', async ({ site, page }) => {
  let come = await hold(page, FIRST);
  await site.open();
  await site.leader();
  await site.run('etcdctl put early bird');
  await expect(page.getByRole('status').filter({ hasText: 'Loading this program' })).toBeVisible();
  come();
  await expect(site.log).toContainText('OK', { timeout: 30_000 });
  come = await hold(page, FIRST);
  await page.reload();
  come();
  await site.answers();
  expect(await site.outputOf('etcdctl get early --print-value-only')).toEqual(['bird']);
});

test('only the common parts come by themselves, and nothing is fetched twice', async ({ site, page }) => {
  const fetched: string[] = [];
  page.on('response', (response) => {
    if (response.url().includes('kubarium-machine_')) fetched.push(new URL(response.url()).pathname);
  });
  await site.ready();
  await expect.poll(() => fetched.filter((path) => /_(interpreter|etcd|utilities)\.wasm$/.test(path)).length).toBe(3);
  expect(await site.outputOf('printf "b\\na\\n" | sort | tr a-z A-Z')).toEqual(['A', 'B']);
  expect(await site.outputOf('etcdutl version | head -1')).toEqual([expect.stringMatching(/^etcdutl version: 3/)]);
  // This function is in a part that has already been fetched for its programs.
  expect(await site.outputOf('[[ ab =~ a(.) ]]; echo ${BASH_REMATCH[1]}')).toEqual(['b']);
  expect(fetched).toEqual([...new Set(fetched)]);
  expect(fetched.filter((path) => /_(linux|editors)/.test(path))).toEqual([]);
});

for (const [path, command, answer, part] of [
  ['/', 'kubectl get pods', 'RESTARTS', 'kubectl'],
  [undefined, 'etcdctl put early bird', 'OK', 'etcd'],
] as const) {
  test(`a first visit answers ${command} with only the code that the size budget counts`, async ({ site, page }) => {
    // Nothing else arrives, not even by a request that stops the worker.
    const needed = `site_(bg|(shared_)?(messages|picture))|cluster-\\w+_bg|machine_(bg|interpreter|${part})`;
    await hold(page, new RegExp(`kubarium-(?!(${needed})\\.wasm)[\\w-]+\\.wasm`));
    await site.open(path);
    await expect(page.getByText(/^root@\S+:~#/).first()).toBeVisible({ timeout: 60_000 });
    await site.run(command);
    await expect(site.log).toContainText(answer, { timeout: 30_000 });
  });
}

test('storing the first line does not stop the worker for the rest of its code', async ({ site, page }) => {
  await hold(page, REST);
  await site.open('etcd');
  await site.run('etcdctl put early bird');
  await expect.poll(() => storedText(page, 'pieces')).toContain('early bird');

  await site.run('etcdctl get early');
  await expect(site.log.getByText('bird', { exact: true }).and(page.locator('.line'))).toBeVisible();
});

test('on a fast line, the page asks for the cluster before it has built its first screen', async ({ site, page }) => {
  await hold(page, '**/content/index.json');
  // The page's clock stands still, so that a busy machine does not look like a slow line.
  await page.addInitScript(() => (performance.now = () => 0));
  const early = page.waitForRequest((request) => request.url().endsWith('machine_kubectl.wasm') && request.resourceType() === 'fetch');
  await hold(page, '**/kubarium-machine_bg.wasm');
  await site.open('/');
  await early;
});

test('a session that is taken up again waits for the rest of the code without stopping the worker', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl lease grant 600');
  const asked: Request[] = [];
  page.on('request', (request) => asked.push(request));
  const come = await hold(page, REST);
  await page.reload();
  await expect.poll(() => asked.some((request) => REST.test(request.url()))).toBe(true);
  come();
  await site.answers();
  expect(await site.outputOf('etcdctl lease list | head -1')).toEqual(['found 1 leases']);
  expect(asked.filter(stopsWorker)).toEqual([]);
});

test('what needs the rest of the cluster\'s code before it is here fetches it at once', async ({ site, page }) => {
  // The download in the background fails.
  await page.route(REST, (route) => (stopsWorker(route.request()) ? route.continue() : route.fulfill({ body: '' })));
  const request = page.waitForRequest(stopsWorker);
  await site.open();
  await site.leader();

  await site.act('etcd-2', 'Kill');
  await request;
  await expect.poll(() => site.saysOf('etcd-2')).toMatch(/stopped/);
  expect(await site.outputOf('etcdctl put one less')).toEqual(['OK']);
});

test.describe('when a part does not come', () => {
  // The browser reports the aborted request.
  test.use({ expectedComplaints: [/ERR_FAILED|Failed to load resource|uncaught: /] });

  test('a download that stalls and then breaks is repeated', async ({ site, page }) => {
    let attempts = 0;
    await page.route(PART, (route) => [() => {}, () => route.abort(), () => route.continue()][Math.min(attempts++, 2)]());

    await site.ready();
    expect(await site.outputOf('echo third | grep -c third', 120_000)).toEqual(['1']);
    expect(attempts).toBe(3);
  });

  test('a download that the host has throttled is repeated', async ({ site, page }) => {
    let attempts = 0;
    const throttled = { status: 429, headers: { 'Retry-After': '1' } };
    await page.route(FIRST, (route) => (attempts++ === 0 ? route.fulfill(throttled) : route.continue()));

    await site.ready();
    expect(await site.outputOf('etcdctl put in time')).toEqual(['OK']);
    expect(attempts).toBe(3);
  });

  test('after a deployment, the page offers a reload, which loses nothing', async ({ site, page }) => {
    const gone = /kubarium-(machine_utilities|site_bg)\.wasm$/;
    await page.route(gone, (route) => route.fulfill({ status: 404 }));
    await site.open();
    await expect(page.getByRole('alert')).toContainText('You can still read the text');

    await page.unroute(gone);
    await page.route(PART, (route) => route.fulfill({ status: 404 }));
    await button(page, 'Reload the page').click();
    await site.answers();
    expect(await site.outputOf('etcdctl put kept yes')).toEqual(['OK']);
    await site.run('echo | grep .');
    await expect(page.getByRole('alert', { name: 'The cluster stopped' })).toContainText('has probably been updated');

    await page.unroute(PART);
    await button(page, 'Reload the page').click();
    await site.answers();
    expect(await site.outputOf('etcdctl get kept | grep -c yes')).toEqual(['1']);
  });

  test('only who calls its programs hears of it, and starts again with nothing lost', async ({ site, page }) => {
    await page.route(PART, (route) => route.abort());
    await site.ready();
    expect(await site.outputOf('etcdctl put kept yes')).toEqual(['OK']);
    await site.run('etcdctl get kept | grep -c yes');
    const again = page.getByRole('button', { name: /start again/i });
    await expect(again).toBeVisible({ timeout: 30_000 });
    await page.unroute(PART);
    await again.click();
    await site.answers();
    await expect(site.log).toContainText('grep -c yes');
    expect(await site.outputOf('etcdctl get kept | grep -c yes')).toEqual(['1']);
  });
});
