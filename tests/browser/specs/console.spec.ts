// The console shows little besides its lines, and all of its tools stay within reach.
import { button, expect, test, violations } from '../support/site';

test('the tools are in one menu, and tabs and Interrupt appear when they have a use', async ({ site, page }) => {
  const controls = page.getByRole('region', { name: 'Console', exact: true }).locator('button:visible:not(.skip-link)');
  await site.ready('etcd');
  await site.useTool('Clear');
  await expect(controls).toHaveCount(1);

  await site.tools.press('Enter');
  await expect(button(page, 'Clear')).toBeDisabled();
  expect(await violations(page, '.console')).toEqual([]);
  await page.keyboard.press('Escape');

  await site.run('sleep 999');
  await button(page, 'Interrupt').click();
  await expect(site.input).toBeFocused();
  await expect(controls).toHaveCount(1);

  await site.useTool('New terminal');
  await page.getByRole('tab', { name: 'Terminal 2' }).press('Delete');
  await expect(site.input).toBeFocused();
  await expect(controls).toHaveCount(1);
});

test('a low console has room for an error, its tip and an explanation', async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('etcd');
  await site.run('etcdctl set a b');
  await expect(button(page, 'Put at the prompt: etcdctl put a b')).toBeInViewport({ timeout: 60_000 });
  await expect(site.log.getByText('unknown command').first()).toBeInViewport({ ratio: 0.9 });
  await expect(site.log.getByText('Version 3 writes')).toBeHidden();
  await site.unfoldTip();
  await expect(site.log.getByText('Version 3 writes')).toBeInViewport();

  const explanation = page.getByRole('group', { name: 'Word by word' });
  await site.input.fill('etcdctl get a --prefix --keys-only --limit 3 | wc -');
  await site.input.press('F1');
  await expect(explanation.getByRole('term').last()).toBeInViewport({ timeout: 30_000 });
  await expect(explanation).toBeInViewport({ ratio: 0.99 });
  await page.keyboard.press('Escape');
  await expect(explanation).toBeHidden();
  await page.keyboard.type('l');
  await expect(site.input).toHaveValue(/wc -l$/);
});

test('old output is one tab stop, and the arrow keys reach its buttons', async ({ site, page }) => {
  const follow = (key: string) => button(page, `Follow: etcdctl get ${key}`);
  await site.ready('etcd');
  await expect(site.tools).toBeVisible({ timeout: 30_000 });
  for (const key of ['a', 'b', 'c']) {
    await site.run(`etcdctl get ${key}`);
    await expect(follow(key)).toBeVisible({ timeout: 30_000 });
  }

  const way = [['Shift+Tab', follow('c')], ['Shift+Tab', site.log], ['ArrowUp', follow('c')], ['ArrowUp', follow('b')], ['ArrowUp', follow('a')], ['ArrowDown', follow('b')]] as const;
  for (const [key, stop] of way) {
    await page.keyboard.press(key);
    await expect(stop).toBeFocused();
  }
});

test('an editor follows the wheel, and the output behind it is out of reach', async ({ site, page }) => {
  await site.ready('etcd');
  await site.run('seq 1001 1200 > lines; vi lines');
  await expect(site.screen).toContainText('1001', { timeout: 30_000 });
  await expect(page.locator('.console-log')).toHaveAttribute('inert');

  await site.screen.hover();
  await page.mouse.wheel(0, 700);
  await page.mouse.wheel(0, 700);
  await expect(site.screen).toContainText('1070');
});

test('a command after output without a line break has its exit code and Follow', async ({ site }) => {
  await site.ready();
  await site.run('printf "%s" open-end');
  await expect(site.log).toContainText(/open-end[^]*open-end/);
  await site.run('etcdctl put after end; false');

  const line = site.log.locator('.line', { hasText: 'etcdctl put after end' });
  await expect(line).toContainText('exit 1');
  await expect(line.getByRole('button', { name: /^Follow/ })).toBeVisible();
});

test('a screen reader is told the answer to a command, and not its replay', { tag: '@gate' }, async ({ site, page }) => {
  const voice = page.locator('.voice');
  await site.ready();
  await site.run('cd /tmp; echo sp""oken; false');
  await expect(voice).toContainText(/spoken\s+Exit code 1\.\s+Prompt: \S+:\/tmp#/);
  await expect(site.log).toHaveAttribute('aria-live', 'off');

  await page.reload();
  await expect(site.log).toContainText('spoken');
  await site.answers('after-the-replay');
  await expect(voice).toContainText('after-the-replay');
  expect(await voice.textContent()).not.toContain('spoken');
});
