// Typed text goes to the prompt, regardless of which part of the console had the focus.
import { button, expect, test } from '../support/site';

test('typing leads to the prompt from the output, and Ctrl-K there is the shell\'s', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  await site.log.click();
  await expect(site.input).toBeFocused();
  await site.log.focus();
  await page.keyboard.type('echo a');
  await expect(site.input).toHaveValue('echo a');
  await page.keyboard.press('Home');
  await page.keyboard.press('Control+k');
  await expect(site.input).toHaveValue('');
  await expect(page.getByRole('dialog')).toHaveCount(0);
});

test('a new command brings its output into sight, and watch leaves what was there', async ({ site, page }) => {
  await site.ready();
  await site.outputOf('echo before; seq 1 100');
  await site.log.hover();
  await page.mouse.wheel(0, -5_000);
  await expect(site.log.getByText('before', { exact: true })).toBeInViewport();
  await site.run('watch -n 1 echo again');
  await expect(site.screen).toContainText('again');
  await button(page, 'Interrupt').click();
  await expect(site.log.getByText('before', { exact: true })).toHaveCount(1);
});

test('a command starts a paused clock, and says so if time is paused while it runs', async ({ site, page }) => {
  await site.ready();
  await button(page, 'Pause time').click();
  await site.run('sleep 1000');
  await button(page, 'Pause time').click();
  await expect(page.getByText('running; time is paused')).toBeVisible();
  await button(page, 'Play').click();
  await expect(page.getByText('running; time is paused')).toBeHidden();
});

test('Escape closes what was opened on the diagram', async ({ site, page }) => {
  await site.ready();
  const panel = await site.inspect('etcd-1');
  await page.keyboard.press('Escape');
  await expect(panel).toHaveCount(0);
});

test.describe('at 200 %', () => {
  test.use({ viewport: { width: 640, height: 400 } });

  test('the link that skips to the console leads there', async ({ site, page }) => {
    await site.open();
    await expect(page.getByRole('tab', { name: 'Console' })).toBeVisible();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await expect(site.input).toBeFocused();
  });
});

test('much output is put into the page a little at a time', async ({ site, page }) => {
  await site.ready('console');
  await page.evaluate(() => {
    const counts = { most: 0, all: 0 };
    // All records of a task arrive together at its end.
    new MutationObserver((records) => {
      const lines = records.reduce((sum, { addedNodes }) => sum + addedNodes.length, 0);
      counts.most = Math.max(counts.most, lines);
      counts.all += lines;
    }).observe(document.querySelector('.lines') as Element, { childList: true });
    Object.assign(window, { counts });
  });
  await site.run('seq 3000');
  await expect(site.log.getByText('3000', { exact: true })).toBeVisible();
  const { most, all } = await page.evaluate(() => (window as unknown as { counts: Record<string, number> }).counts);
  expect(all).toBeGreaterThan(1000);
  expect(most).toBeLessThanOrEqual(200);
});

test('a long answer of why is read from its beginning, and wraps on a phone', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 360 });
  await site.ready('console');
  await site.run('kubectl run lost --image=nginx:nope >/dev/null; sleep 5; why pod/lost');
  await expect(site.log).toContainText('you created', { timeout: 30_000 });
  await expect(site.log.getByText(/^Why /)).toBeInViewport();
  expect(await site.log.evaluate((log) => log.scrollWidth - log.clientWidth)).toBe(0);
});

test('Ctrl-K at an empty prompt opens the search', async ({ site, page }) => {
  await site.ready();
  await site.input.press('Control+k');
  await expect(page.getByRole('dialog', { name: 'Search notes and labs' })).toBeVisible();
});

test('continued lines are one entry of the history, also after a reload', async ({ site, page }) => {
  await site.ready();
  await site.run('echo one \\');
  await expect(page.locator('.console-line .prompt')).toHaveText('>');
  await site.run('two');
  await expect(site.log).toContainText('one two');
  await site.input.press('ArrowUp');
  await expect(site.input).toHaveValue('echo one \\\ntwo');

  await page.reload();
  await expect(site.log).toContainText('one two', { timeout: 60_000 });
  await site.input.press('ArrowUp');
  await expect(site.input).toHaveValue('echo one \\\ntwo');
});

test('an unsent line stays with its cluster', async ({ site, page }) => {
  await site.ready('etcd');
  await site.input.fill('etcdctl get mine');
  await page.getByRole('banner').getByRole('link', { name: 'Playground' }).click();
  await expect(site.input).toHaveValue('');
  await page.goBack();
  await expect(site.input).toHaveValue('etcdctl get mine');
});
