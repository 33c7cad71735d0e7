// What a terminal user does without thinking. The keys themselves are tested in crates/site/page.
import { button, expect, test } from '../support/site';

test('a double click selects a name, and copy and paste work at once', async ({ site, page }) => {
  await site.ready('console');
  const [, ...rows] = await site.outputOf('k get pods');
  await site.outputOf('seq 100');

  for (const [at, keys] of ['Control+', 'Control+Shift+'].entries()) {
    const [name] = rows[at].split(' ');
    await site.input.fill('k logs ');
    await site.log.getByText(name).dblclick({ position: { x: 60, y: 8 } });
    await page.keyboard.press(`${keys}c`);
    await page.keyboard.press(`${keys}v`);
    await expect(site.input).toHaveValue(`k logs ${name}`);
  }

  await page.reload();
  await site.answers();
  expect(await site.outputOf('k get deploy -o name')).toEqual(['deployment.apps/web']);
});

test('the keys of readline reach the prompt, also on a Russian layout', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('console');
  await site.run('echo one two');
  for (const key of ['Control+r', 't', 'w', 'Control+e', 'Control+b', 'x']) await page.keyboard.press(key);
  await expect(site.input).toHaveValue('echo one twxo');

  await site.input.fill('systemctl status kubel');
  await page.keyboard.press('Tab');
  await expect(site.input).toHaveValue('systemctl status kubelet.service ');

  await site.run('sleep 1000');
  await expect(site.input).toHaveAttribute('placeholder', /^Input for the running program/);
  await page.keyboard.press('Control+z');
  await expect(site.log).toContainText('cannot suspend');
  await site.input.dispatchEvent('keydown', { key: 'с', code: 'KeyC', ctrlKey: true });
  await site.answers();
});

test('Option, dead keys and input methods type each character once', async ({ site, page }) => {
  await page.addInitScript(() => Object.defineProperty(navigator, 'platform', { value: 'MacIntel' }));
  await site.ready('console');
  const devtools = await page.context().newCDPSession(page);
  const compose = async (stages: string[], result: string) => {
    for (const text of stages) await devtools.send('Input.imeSetComposition', { text, selectionStart: 1, selectionEnd: 1 });
    await devtools.send('Input.insertText', { text: result });
  };

  await page.keyboard.type('vi caf');
  await compose(['´'], 'é');
  await page.keyboard.press('Enter');
  await expect(site.screen).toContainText('"café" [New]');

  await page.keyboard.type('i');
  await site.input.dispatchEvent('keydown', { key: '{', code: 'Digit8', altKey: true });
  await site.input.dispatchEvent('keydown', { key: '@', code: 'KeyL', altKey: true });
  await compose(['"'], '"');
  await compose(['n', 'に', 'にほん'], '日本');
  await page.keyboard.press('Escape');
  await page.keyboard.type(':wq\n');
  await expect(site.screen).toBeHidden();
  expect(await site.outputOf('cat café')).toEqual(['{@"日本']);
});

test('closing asks only while an editor has unsaved text', async ({ site, page }) => {
  const asks = () => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
  await site.ready('console');
  await site.useTool('New terminal');
  await site.run('vi a');
  await expect(site.screen).toContainText('[New]');
  await expect.poll(asks).toBe(false);

  await page.keyboard.type('iweb-1');
  await page.keyboard.press('Escape');
  await expect(site.screen).toContainText('web-1');
  expect(await asks()).toBe(true);
  // Playwright declines the question.
  await button(page, 'Close terminal 2').click();

  // The editor gets its keys after a selection, too.
  await site.screen.locator('.screen').getByText('web-1').dblclick();
  expect(await page.evaluate(() => String(getSelection()))).toBe('web-1');
  await page.keyboard.type(':w\n');
  await expect(site.screen).toContainText('written');
  await expect.poll(asks).toBe(false);
});
