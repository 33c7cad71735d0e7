// The timeline: looking back, continuing differently from there, and skipping ahead.
import { button, clock, expect, tabTo, test, violations } from '../support/site';
import type { Page } from '@playwright/test';

const track = (page: Page) => page.getByRole('slider', { name: 'Moment' });

test('the cluster goes back by keys alone, stands still, and takes another turn', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.outputOf('etcdctl put color red');
  await site.run('etcdctl put color blue');
  await expect(page.getByRole('button', { name: /^Follow (etcdctl )?put color$/ })).toBeVisible();
  await page.keyboard.press('Shift+Tab');
  await tabTo(page, 'Moment', 'Shift+Tab');
  await page.keyboard.press('ArrowLeft');
  await expect(track(page)).toHaveAttribute('aria-valuetext', /Before etcdctl put color blue/);
  expect(await violations(page, '.timeline, .timeline-past')).toEqual([]);
  await page.keyboard.press('Space');
  await tabTo(page, 'Continue from here');
  await page.keyboard.press('Enter');
  await expect(button(page, 'Next message')).toBeVisible();
  await expect(site.log).toContainText('color red');
  await expect(site.log).not.toContainText('color blue');
  const about = page.getByRole('status', { name: 'About your cluster' });
  await expect(about).toContainText('from “etcdctl put color blue” on');

  await button(page, 'Bring it back').click();
  await site.answers();
  expect(await site.outputOf('etcdctl get color --print-value-only')).toEqual(['blue']);
});

test('two skips lead to an eviction, and dragging shows the views before it', async ({ site, page }) => {
  await site.ready('tour');
  await expect(page.getByRole('button', { name: /^Follow/ })).toHaveCount(0);
  const timeline = page.getByRole('group', { name: 'Timeline' });
  await site.act('kubelet worker1', 'Stop');
  await page.keyboard.press('Escape');
  for (const event of [/^worker1 is NotReady$/, /evicted$/]) {
    await button(page, 'Skip ahead').click();
    await expect(timeline.getByRole('paragraph').last()).toHaveText(event, { timeout: 30_000 });
  }
  const leaving = page.getByRole('button', { name: /^pod default\/web-/ }).filter({ hasText: 'Terminating' });
  await expect(leaving.first()).toBeVisible();
  await track(page).dragTo(track(page), { targetPosition: { x: 1, y: 15 } });
  await expect(leaving).toHaveCount(0);
  await page.getByRole('tab', { name: 'Objects' }).click();
  const objects = page.getByRole('tabpanel', { name: 'Objects' });
  await expect(objects).toContainText('website');
  await expect(objects).not.toContainText('Terminating');
  await button(page, 'Back to now').click();
  await expect(objects).toContainText('Terminating');
});

test('the clock opens the lists of events and messages, and Escape closes them', async ({ page, site }) => {
  await site.ready();
  await site.outputOf('etcdctl put color red');
  await clock(page).click();
  await expect(page.getByRole('tabpanel', { name: 'Events' })).toContainText('is the leader of etcd');
  expect(await violations(page, '.timeline')).toEqual([]);
  await page.getByRole('tab', { name: 'Messages' }).click();
  const messages = page.getByRole('tabpanel', { name: 'Messages' });
  await expect(messages).toContainText('PutResponse');
  await page.keyboard.press('Escape');
  await expect(messages).toBeHidden();
  await expect(clock(page)).toBeFocused();
});
