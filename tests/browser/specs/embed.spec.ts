// Embedded in another site: the cluster without the rest of the page, and a link to the full site with the session.
import { labIsReady } from '../support/task';
import { player } from '../support/player';
import { button, choose, expect, Site, test } from '../support/site';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { FrameLocator, Page } from '@playwright/test';

// The other site needs a server, because browsers block requests to this machine from a page without an origin.
test.use({ expectedComplaints: [/^request to http:\/\/127\.0\.0\.1:\d+$/] });

let elsewhere: Server;
let shown = '';

test.beforeAll(async () => {
  elsewhere = createServer((_, reply) => {
    const frame = `<iframe src="${shown}" width="720" height="620" title="cluster"></iframe>`;
    reply.setHeader('Content-Type', 'text/html').end(`<!doctype html><title>A blog</title><h1>A blog</h1>${frame}`);
  });
  await new Promise<void>((listening) => elsewhere.listen(0, '127.0.0.1', listening));
});

test.afterAll(() => elsewhere.close());

/** Opens a page of another site, which shows `path` of this site in a frame as wide as a blog. */
async function embed(page: Page, baseURL: string | undefined, path: string): Promise<FrameLocator> {
  shown = new URL(path, baseURL).href;
  await page.goto(`http://127.0.0.1:${(elsewhere.address() as AddressInfo).port}/`);
  return page.frameLocator('iframe');
}

test('cluster and console stand in a frame, and what was done there goes along', { tag: '@gate' }, async ({ page, baseURL, context, site: _ }) => {
  const frame = await embed(page, baseURL, 'embed?console');
  const input = frame.getByRole('textbox', { name: 'Console input' });
  await expect(input).toBeEditable({ timeout: 30_000 });
  await expect(frame.getByRole('button', { name: /^etcd-0/ })).toBeVisible();
  await expect(frame.getByRole('navigation')).toHaveCount(0);
  await expect(frame.getByRole('tab', { name: 'Notes' })).toBeHidden();
  await input.fill('etcdctl put from afar');
  await input.press('Enter');
  await expect(frame.getByRole('log')).toContainText('OK');
  await input.fill('etcdctl gte from');
  await input.press('Enter');
  await frame.getByRole('note', { name: 'Tip' }).getByRole('button', { name: 'etcdctl get from' }).click({ timeout: 30_000 });
  await expect(input).toHaveValue('etcdctl get from');

  const opened = context.waitForEvent('page');
  await frame.getByRole('link', { name: 'Open in Kubarium' }).click();
  const here = await opened;
  await expect(here.getByRole('navigation', { name: 'Site' })).toBeVisible();
  await choose(here, 'Layout', 'Only the console');
  await expect(here.getByRole('log')).toContainText('etcdctl put from afar', { timeout: 30_000 });
});

test('a cluster that is too large for a link is offered as a file', async ({ page, baseURL, context, site: _ }) => {
  const frame = await embed(page, baseURL, 'embed?console');
  const input = frame.getByRole('textbox', { name: 'Console input' });
  await input.fill(`: ${'a'.repeat(50_000)}; echo do''ne`);
  await input.press('Enter');
  await expect(frame.getByRole('log')).toContainText('done');

  const link = frame.getByRole('link', { name: 'Open in Kubarium' });
  await link.click();
  const download = page.waitForEvent('download');
  await frame.getByRole('button', { name: 'Download it with all its files' }).click();
  expect((await download).suggestedFilename()).toBe('kubarium-session-with-all-files.txt');
  expect(context.pages()).toHaveLength(1);

  await Promise.all([context.waitForEvent('page'), link.click()]);
});

test('a lab stands in a frame, keeps nothing, and the site itself refuses one', async ({ page, baseURL, site: _ }) => {
  const frame = await embed(page, baseURL, 'embed/labs/first-steps');
  await expect(frame.getByRole('heading', { level: 1, name: 'First steps' })).toBeVisible();
  await labIsReady(frame);
  await frame.getByRole('tab', { name: 'Console' }).click();
  await expect(frame.getByRole('textbox', { name: 'Console input' })).toBeEditable({ timeout: 30_000 });

  const policies = ['embed', 'embed/labs/first-steps', '', 'notes', 'labs/first-steps'].map(async (path) => {
    const reply = await page.request.get(new URL(path, baseURL).href);
    return /frame-ancestors ([^;]*)/.exec(reply.headers()['content-security-policy'])?.[1];
  });
  expect(await Promise.all(policies)).toEqual(['*', '*', "'self'", "'self'", "'self'"]);
  const elements = await page.request.get(new URL('elements.js', baseURL).href);
  expect(elements.headers()['access-control-allow-origin']).toBe('*');
  await page.goto(new URL('', baseURL).href);
  expect(await page.evaluate(() => localStorage.getItem('kubarium.session.lab'))).toBeNull();
  await expect(button(page, 'Start over')).toHaveCount(0);
});

for (const [query, accounts] of [['', 'anna'], ['&values=drawn', '(carla|emil)']]) {
  test(`an embedded lab has ${query ? 'drawn values if its address asks for them' : 'its first values'}`, async ({ page }) => {
    await page.addInitScript(() => (Math.random = () => 0.75));
    await page.goto(`embed.htm?page=labs/transactions${query}`);
    await labIsReady(page);

    const account = await page.getByText(/has moved from/).locator('code').first().innerText();
    expect(account).toMatch(new RegExp(`^/bank/${accounts}$`));
    expect(await new Site(page).outputOf('etcdctl get /bank/ --prefix --keys-only')).toContain(account);
  });
}

test('one file shows every page, in the world and the look its address asks for', async ({ page, baseURL, site: _ }) => {
  const frame = await embed(page, baseURL, 'embed.htm?theme=dark&page=notes/quorum-and-raft&world=etcd-1');
  await expect(frame.getByRole('heading', { level: 1 })).toHaveText('Quorum and Raft');
  await frame.getByRole('link', { name: 'Next' }).click();
  await expect(frame.getByRole('heading', { level: 1 })).not.toHaveText('Quorum and Raft');
  // After going back and forward, a browser requests the frame's current address.
  const address = page.frames()[1].url();
  expect(address).toMatch(/embed\.htm\?theme=dark&world=etcd-1&page=notes\/[a-z-]+$/);
  await frame.getByRole('tab', { name: 'Cluster' }).click();
  // A single member has etcd's default name.
  await expect(frame.getByRole('button', { name: 'default', exact: true })).toBeVisible({ timeout: 30_000 });
  await expect(frame.getByRole('button', { name: /^etcd-0/ })).toHaveCount(0);
  await expect(frame.locator('html')).toHaveAttribute('data-theme', 'dark');
});

test('a world that cannot be is refused in words', async ({ page, baseURL, site: _ }) => {
  const frame = await embed(page, baseURL, 'embed.htm?world=kubernetes&workers=1000');
  await expect(frame.getByRole('status', { name: 'About your cluster' })).toContainText('1 to 100 workers, not 1000');
});

test('a remote steps through a story in a frame, and then reaches the page around it', async ({ page, baseURL, site: _ }) => {
  const frame = await embed(page, baseURL, 'embed.htm?world=etcd&story=write&step=2&present');
  await page.evaluate(() => addEventListener('message', ({ data }) => (document.title = data.type)));
  const story = player(frame, 'Write a key');
  const step = (number: number) => expect(story.locator('[aria-current=step]:enabled')).toHaveAccessibleName(new RegExp(`^Step ${number}`));
  await step(2);

  await story.press('PageUp');
  await step(1);
  await expect(page).not.toHaveTitle('kubarium-back');
  await story.press('PageUp');
  await expect(page).toHaveTitle('kubarium-back');
});
