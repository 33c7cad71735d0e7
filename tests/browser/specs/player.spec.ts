// The player: its pace, its links, presentations with a remote, and saved pictures.
import { next, player, savePicture } from '../support/player';
import { button, choose, expect, Site, test, violations } from '../support/site';
import type { Locator, Page } from '@playwright/test';

const consoleHeight = async (page: Page) => (await page.locator('.pane-console').boundingBox())?.height ?? 0;

async function sharedLink(page: Page): Promise<string> {
  await choose(page, 'Clusters', 'Share');
  const link = await page.getByRole('textbox', { name: 'Link to this cluster' }).inputValue();
  await page.keyboard.press('Escape');
  return link;
}

/** The visible texts that are smaller on the screen than so many pixels. */
function textsBelow(root: Locator, pixels: number): Promise<string[]> {
  return root.evaluate((root, pixels) => {
    const hasText = (element: Element) => [...element.childNodes].some((node) => node instanceof Text && node.data.trim());
    const isSeen = (element: Element) => element.checkVisibility({ visibilityProperty: true }) && element.getBoundingClientRect().width > 1;
    const sizeOf = (element: Element) => {
      const scale = element instanceof SVGGraphicsElement ? (element.getScreenCTM()?.a ?? 1) : 1;
      return Number.parseFloat(getComputedStyle(element).fontSize) * scale;
    };
    const small = [...root.querySelectorAll('*')].filter((it) => hasText(it) && isSeen(it) && sizeOf(it) < pixels - 0.05);
    return small.map((it) => `${sizeOf(it).toFixed(1)} px: ${it.textContent}`);
  }, pixels);
}

test('a story waits for you, goes back, leaves the console working, and is saved under its step', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('./');
  await page.getByRole('button', { name: /^Pull a node's plug/ }).click();
  const story = player(page, "Pull a node's plug");
  const notReady = page.locator('.diagram text', { hasText: 'NotReady' }).first();
  await expect(story).toContainText('loses power');
  await next(story);
  await expect(story).toContainText('is NotReady');
  await expect(notReady).toBeVisible();

  await button(page, 'Back').click();
  await expect(story).toContainText('loses power');
  await expect(notReady).toBeHidden();
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();

  const { name, content } = await savePicture(page, 'SVG');
  expect(name).toMatch(/^pull-a-nodes-plug-1-worker\d-loses-power\.svg$/);
  expect(String(content)).toMatch(/@font-face.*Instrument Sans.*url\(data:font\/woff2/s);
  expect(String(content)).toContain('kube-apiserver');

  expect((await site.outputOf('kubectl get nodes')).join()).toContain('NotReady');
  await button(page, 'Close the player').click();
  await expect(story).toBeHidden();
  await expect(button(page, 'Pause time')).toBeVisible();
  // Your command has made the story's cluster yours.
  await expect(notReady).toBeVisible();
});

test('a presentation stays for a change, and ends for a result in the console', async ({ site, page }) => {
  await site.open('cluster?present');
  await site.component('deployment default/web').click({ timeout: 120_000 });
  await button(page, 'Scale up').click();
  await expect(site.panel).toContainText('--replicas=4');
  await expect(button(page, 'Leave the presentation')).toBeVisible();

  await page.getByRole('button', { name: /^pod default\/web.*Running/ }).first().click();
  await button(page, 'Read the log').click();
  await expect(site.log).toBeInViewport();
  await expect(site.log).toContainText('kubectl logs');
});

test('a link presents a step of a story in large text, and a remote goes on from there', async ({ site, page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await site.open('./?story=pod&step=2&present');
  const story = player(page, 'Kill a pod');
  const cluster = page.getByRole('region', { name: 'Cluster', exact: true });
  // The cluster has to load first.
  await expect(story).toContainText('A controller notices', { timeout: 120_000 });
  expect(await cluster.boundingBox()).toEqual({ x: 0, y: 0, width: 1280, height: 720 });
  expect(await textsBelow(cluster, 16)).toEqual([]);
  expect(await violations(page, '.cluster')).toEqual([]);

  for (const [key, title] of [['PageDown', 'picks a node'], ['ArrowLeft', 'notices'], ['PageUp', 'You delete'], [' ', 'notices']]) {
    await page.keyboard.press(key);
    await expect(story).toContainText(title);
  }
  await page.keyboard.press('Escape');
  await expect(page).toHaveURL(/\?story=pod&step=2$/);

  await button(page, 'Play by itself').click();
  await expect(story).toContainText('picks a node');
});

test('a link restores the layout, the inside, its step and the pause', async ({ site, page, browser }) => {
  await site.ready('./');
  await page.getByRole('link', { name: /^Teach/ }).click();
  await expect(page.getByRole('toolbar', { name: 'Stories' }).getByRole('button', { name: 'Kill a pod' })).toBeVisible();
  await site.lookInside('kube-scheduler');
  const stages = site.inside.locator('.player');
  await next(stages);
  await button(page, 'Pause time').click();
  await expect(page).toHaveURL(/\?layout=teach&inside=scheduler\S*&step=2&paused$/);
  const caption = await stages.locator('.player-caption').innerText();

  const room = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  await room.goto(await sharedLink(page));
  const inside = new Site(room).inside;
  await expect(new Site(room).input).toBeEditable({ timeout: 120_000 });
  await expect(inside.locator('.player-caption')).toHaveText(caption);
  await expect(button(room, 'Play')).toBeVisible();
  await expect(room.getByRole('toolbar', { name: 'Stories' })).toBeVisible();
  await expect(room.getByText('You have opened your own copy')).toBeHidden();

  await inside.getByRole('button', { name: 'Present' }).click();
  await expect(button(room, 'Leave the presentation')).toBeVisible();
  await expect.poll(() => textsBelow(room.getByRole('region', { name: 'Cluster', exact: true }), 16)).toEqual([]);
  await room.close();
});

test('Follow leaves the console its room, numbers its arrows, and ends with your next command', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.open('tour');
  await expect(site.input).toBeEditable();
  const height = await consoleHeight(page);
  await site.outputOf('kubectl run solo --image=nginx');
  await page.getByRole('button', { name: /^Follow: / }).last().click();

  const follow = player(page, /^Follow .*kubectl run solo/);
  await next(follow);
  await expect(page.locator('.diagram .follow-number')).toHaveText(['1', '2']);
  await expect(follow).toContainText(/creates \/registry\/pods\/default\/solo.*spec.nodeName: not set/);
  expect((await savePicture(page, 'SVG')).content.toString()).toMatch(/>1<\/text>.*>2<\/text>/s);
  expect(await consoleHeight(page)).toBe(height);

  await site.run('kubectl get pods');
  await expect(follow).toBeHidden();
  await expect(page.locator('.follow-number')).toHaveCount(0);
});

test('Follow says where a refused request has ended', async ({ site, page }) => {
  await site.open('tour');
  await expect(site.input).toBeEditable();
  await site.outputOf('kubectl get secrets --as=jane');
  await page.getByRole('button', { name: /^Follow: / }).last().click();

  const follow = player(page, /^Follow .*kubectl get secrets/);
  await next(follow);
  await expect(follow).toContainText(/ends at authorization.*Nothing was written/);
  await follow.getByRole('button', { name: 'Look inside' }).click();
  await expect(site.inside).toContainText('fails with 403');
});
