// Full-screen programs in the terminal, as users see them.
import { button, expect, test, violations } from '../support/site';

test('vi writes a file, and what was printed before is there again', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('console');
  await site.outputOf('echo before');
  await site.run('vi pod.yaml');
  await expect(site.screen).toContainText('"pod.yaml" [New]');
  await page.keyboard.type('ispec:\ncontainers:');
  await expect(site.screen).toContainText('containers:');
  await page.keyboard.press('Escape');
  await page.keyboard.type('yyp');
  expect(await violations(page, '.console')).toEqual([]);
  await page.keyboard.type(':wq\n');
  await expect(site.screen).toBeHidden();
  await expect(site.log.getByText('before', { exact: true })).toBeVisible();
  expect(await site.outputOf('cat pod.yaml')).toEqual(['spec:', '  containers:', '  containers:']);
});

test('an editor in a container has the keys and the screen as one here', async ({ site, page }) => {
  await site.ready('tour');
  await site.outputOf('kubectl run box --image=busybox -- sleep 1d; kubectl wait --for=condition=Ready pod/box', 60_000);
  await site.run('kubectl exec -it box -- sh');
  await expect(page.locator('.console-line .prompt')).toContainText('root@box');
  await site.run('vi note');
  await expect(site.screen).toBeVisible();
  await page.keyboard.type('ifrom the keys');
  await page.keyboard.press('Escape');
  await expect(site.screen).toContainText('from the keys');
  // The position of the screen's last row on the page.
  const box = await site.screen.boundingBox();
  await page.keyboard.type(':set number');
  const line = await site.screen.locator('.screen').getByText(':set number').boundingBox();
  expect((box?.height ?? 0) - ((line?.y ?? 0) - (box?.y ?? 0))).toBeLessThan(80);
  await page.keyboard.press('Escape');
  await page.keyboard.type(':wq\n');
  await expect(site.screen).toBeHidden();
  await site.run('cat note; exit');
  await expect(site.log.getByText('from the keys', { exact: true })).toBeVisible();
  await site.answers();
});

test('an editor is there again after a reload, and Ctrl-Alt-C leaves it', async ({ site, page }) => {
  await site.ready('console');
  await site.run('nano notes');
  await expect(site.screen).toContainText('^X Exit');
  await page.keyboard.type('kept');
  await expect(site.screen).toContainText('kept');
  await page.reload();
  await expect(site.screen).toContainText('kept', { timeout: 30_000 });
  await site.input.focus();
  await page.keyboard.press('Control+Alt+c');
  await expect(site.screen).toBeHidden();
  await site.answers();
});

test('the prompt follows the output, and earlier commands come back by their signs', async ({ site, page }) => {
  await site.ready('console');
  await site.outputOf('echo one two');
  const last = await site.log.boundingBox();
  const input = await site.input.boundingBox();
  expect(Math.abs((input?.y ?? 0) - (last?.y ?? 0) - (last?.height ?? 0))).toBeLessThan(8);
  await site.run('echo a b');
  await site.input.pressSequentially('echo x');
  await page.keyboard.press('Alt+Backspace');
  await page.keyboard.press('Alt+.');
  await expect(site.input).toHaveValue('echo b');
  await page.keyboard.press('Control+u');
  await page.keyboard.press('Control+y');
  await expect(site.input).toHaveValue('echo b');
  await page.keyboard.press('Enter');
  expect((await site.outputOf('!!')).join('\n')).toContain('b');
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true });

  test('a row of keys has what its keyboard lacks', async ({ site, page }) => {
    await site.ready('console');
    await site.run('vi a');
    await expect(site.screen).toContainText('"a" [New]');
    await page.keyboard.type('ix');
    await expect(site.screen).toContainText('INSERT');
    await button(page, 'Escape').tap();
    await expect(site.screen).not.toContainText('INSERT');
    await button(page, 'Colon').tap();
    await page.keyboard.type('q!\n');
    await expect(site.screen).toBeHidden();
  });
});

test('vi names its way out, and Shift-Tab leaves the console', async ({ site, page }) => {
  await site.ready('console');
  await site.run('vi notes');
  await expect(site.input).toHaveAccessibleDescription(/:q! to discard\. Shift-Tab leaves/);

  await page.keyboard.press('Shift+Tab');
  await expect(site.input).not.toBeFocused();
  await site.input.focus();
  await page.keyboard.type(':q!\n');
  await expect(site.screen).toBeHidden();
  await expect(site.input).toHaveAccessibleDescription(/Escape, then Tab/);
});
