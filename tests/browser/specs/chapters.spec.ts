// The open chapter and its cluster stay together, however you get to either.
import { execFileSync } from 'node:child_process';
import { button, choose, expect, test } from '../support/site';
import { storedText } from '../support/stored';
import { taskBar, taskButton } from '../support/task';
import type { Page } from '@playwright/test';

const NOTE = 'notes/etcd-maintenance';
const heading = (page: Page) => page.locator('.chapter').getByRole('heading', { level: 2 });
const turnTo = (page: Page, name: RegExp) => page.getByRole('navigation', { name: 'Chapters' }).getByRole('link', { name }).click();

test('a link and the list lead to the chapter of their cluster', async ({ site, page }) => {
  await site.ready(NOTE);
  await turnTo(page, /Metrics warn you in time/);
  await expect(taskBar(page)).toContainText('Step 1 of 6', { timeout: 60_000 });
  await site.outputOf('touch /tmp/mine');
  await choose(page, 'Clusters', 'Share');
  const link = await page.getByRole('textbox', { name: 'Link to this cluster' }).inputValue();
  await page.keyboard.press('Escape');

  await turnTo(page, /Restart one member at a time/);
  await choose(page, 'Clusters', 'Your clusters');
  const rows = page.getByRole('dialog', { name: 'Your clusters' }).getByRole('listitem');
  await expect(rows).toHaveCount(1);
  await rows.getByRole('button', { name: /^Open/ }).click();
  await expect(heading(page)).toHaveText(['Metrics warn you in time']);

  await site.open('learn');
  await page.goto(link);
  await site.answers();
  await expect(heading(page)).toHaveText(['Metrics warn you in time']);
  expect(await site.outputOf('ls /tmp/mine')).toEqual(['/tmp/mine']);
});

test('an embedded note has a cluster for each chapter', async ({ site, page }) => {
  await page.goto(`embed.htm?page=${NOTE}#chapter-metrics-warn-you-in-time`);
  await expect(taskBar(page)).toContainText('Step 1 of 6', { timeout: 120_000 });
  expect(await site.outputOf('etcdctl del orders/1')).toEqual(['1']);
  await site.outputOf('echo mine > one.txt');

  await turnTo(page, /Restart one member at a time/);
  await expect(heading(page)).toHaveText(['Restart one member at a time']);
  await site.answers();
  expect(await site.outputOf('etcdctl get orders/1 --print-value-only')).toEqual(['rye']);
  expect(await site.outputOf('cat earlier/one.txt')).toEqual(['mine']);
});

test('a file survives when Do it for me takes back an earlier try', async ({ site, page }) => {
  await site.ready('notes/how-kubernetes-works');
  await site.outputOf('docker run -d --name hello nginx');
  await site.outputOf('echo mine > notes.txt');
  await taskButton(page, 'Do it for me').click();

  const about = page.getByRole('status', { name: 'About your cluster' });
  await expect(about).toContainText('Your files are in ~/earlier: notes.txt.', { timeout: 60_000 });
  await expect(taskButton(page, 'Next')).toBeVisible({ timeout: 60_000 });
  expect(await site.outputOf('cat earlier/notes.txt')).toEqual(['mine']);

  await choose(page, 'Clusters', 'Share');
  await expect(page.getByRole('dialog').getByRole('checkbox', { name: 'earlier/notes.txt' })).toBeChecked();
});

test('each action of a row covers all clusters of its note', { tag: '@gate' }, async ({ site, page }) => {
  const dialog = page.getByRole('dialog', { name: 'Your clusters' });
  const act = (verb: string) => dialog.getByRole('button', { name: new RegExp(`^${verb} `) }).click();
  const download = async (verb: string) => (await Promise.all([page.waitForEvent('download'), act(verb)]))[0].path();

  const places = ['chapter-one-container', 'chapter-the-kubelet-restarts-containers', 'one-page'];
  for (const place of places) {
    await site.open('robots.txt');
    await site.ready(`notes/how-kubernetes-works#${place}`);
    await site.outputOf(`echo work-$((6 * 7))-${place} > mine.txt`);
    await expect.poll(() => storedText(page, 'files')).toContain(`work-42-${place}`);
  }

  await site.ready('etcd');
  await choose(page, 'Clusters', 'Your clusters');
  await dialog.getByText('3 clusters', { exact: true }).click();
  await expect(dialog.locator('.row-chapters li')).toContainText(['One container', 'The kubelet restarts containers', 'One page']);
  await button(page, 'More for How Kubernetes works').click();

  const archive = await download('Save files');
  await expect(dialog.getByRole('status')).toContainText('the files of 3 clusters');
  const mine = execFileSync('tar', ['-tf', archive], { encoding: 'utf8' }).split('\n').filter((name) => name.endsWith('/mine.txt'));
  expect(mine.map((name) => name.split('/')[0])).toEqual(places);
  expect(execFileSync('tar', ['-xOf', archive, ...mine], { encoding: 'utf8' })).toBe(places.map((place) => `work-42-${place}\n`).join(''));

  const sessions = await download('Download');
  await act('Delete');
  await expect(dialog.getByRole('alert')).toHaveText('Delete 3 clusters with all files?');
  await act('Yes, delete');
  await expect(dialog.getByRole('status')).toContainText('Deleted 3 clusters');

  await dialog.locator('input[type=file]').setInputFiles(sessions);
  await expect(dialog.getByRole('status')).toContainText('Imported 3 clusters');
});
