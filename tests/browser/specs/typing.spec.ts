// What you type is never swallowed.
import { button, expect, hold, test } from '../support/site';

for (const route of ['', 'notes/pods']) {
  test(`what you type while /${route} loads reaches the prompt`, async ({ site, page }) => {
    const release = await hold(page, /\.wasm$/);
    await page.goto(route, { waitUntil: 'commit' });
    await expect(page.locator('#shell[data-started]')).toBeAttached();
    await page.keyboard.type('echo earlx');
    await page.keyboard.press('Backspace');
    await page.keyboard.type('y$((1 + 1))\nkubectl get');
    release();

    await expect(site.input).toBeFocused({ timeout: 120_000 });
    await page.keyboard.type(' pods');
    await expect(site.log).toContainText('early2', { timeout: 120_000 });
    await expect(site.input).toHaveValue('kubectl get pods');
  });
}

test('a dead key takes the focus to the prompt', async ({ site, page }) => {
  await site.ready();
  await site.input.blur();
  await page.locator('body').dispatchEvent('keydown', { key: 'Dead', bubbles: true });
  await expect(site.input).toBeFocused();
});

test('a line during a watch is echoed, and the console offers a second terminal', async ({ site, page }) => {
  await site.ready();
  await site.run('etcdctl watch color');
  await expect(page.getByRole('main').getByText('To see an event, change a key')).toBeVisible();
  await site.run('etcdctl put color red');

  await expect(site.log).toContainText('etcdctl put color red');
  await expect(page.getByRole('main').getByText('Your line waits until this command ends.')).toBeVisible();
  await button(page, 'Open a second terminal').click();
  await expect(page.getByRole('main').getByText('Your line waits until this command ends.')).toBeHidden();
});
