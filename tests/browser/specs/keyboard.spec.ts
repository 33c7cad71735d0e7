// Using the site without a mouse.
import { arrowTo, expect, MEMBERS, tabTo, test } from '../support/site';

test('a skip link leads to the console, and Shift+Tab out of it', async ({ site, page }) => {
  await site.ready();
  await site.input.blur();
  await site.open();
  // The link comes with the console, which a quick Tab would otherwise overtake.
  await expect(site.input).toBeAttached();
  await tabTo(page, 'Skip to the console');
  await page.keyboard.press('Enter');
  await expect(site.input).toBeFocused();
  await page.keyboard.press('Shift+Tab');
  await expect(site.input).not.toBeFocused();
});

test('a member is killed and restarted by keys alone', async ({ site, page }) => {
  await site.ready();
  const leader = await site.leader();
  const member = MEMBERS.find((name) => name !== leader) ?? '';
  await page.keyboard.press('Shift+Tab');
  await tabTo(page, MEMBERS[0], 'Shift+Tab');
  await tabTo(page, member, 'ArrowRight');
  await page.keyboard.press('Enter');
  const panel = page.getByRole('region', { name: `${member} details` });
  await expect(panel).toBeVisible();
  for (const action of ['Kill', 'Restart']) {
    const button = panel.getByRole('button', { name: `${action} ${member}`, exact: true, disabled: false });
    await expect(button).toBeEnabled();
    await button.focus();
    await page.keyboard.press('Enter');
    // The button turns into its opposite, and the focus must not return to the top of the page.
    await expect(button).toBeHidden();
    await expect(panel.locator(':focus')).toHaveCount(1);
  }
  await expect.poll(() => site.saysOf(member), { timeout: 30_000 }).toContain('follower');
});

test('the diagram is one tab stop, and a panel that a key opens gets the focus', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('tour');
  await arrowTo(page, 'kubelet worker1', 'Shift+Tab');
  await page.keyboard.press('ArrowUp');
  await expect(page.locator('.diagram [tabindex="0"]')).toBeFocused();
  await tabTo(page, 'kubelet worker1', 'ArrowRight');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('region', { name: 'kubelet worker1 details' }).locator(':focus')).toHaveCount(1);
  await page.keyboard.press('Escape');
  await expect(site.component('kubelet worker1')).toBeFocused();
  await page.keyboard.press('Tab');
  await expect(page.locator('.diagram :focus')).toHaveCount(0);
});

test('the line is edited as in a terminal', async ({ site, page }) => {
  await site.ready('console');
  await site.input.focus();
  await page.keyboard.type('echo one two');
  await page.keyboard.press('Control+w');
  await expect(site.input).toHaveValue('echo one ');
  await page.keyboard.press('Control+a');
  await page.keyboard.type('x');
  await expect(site.input).toHaveValue('xecho one ');
  await page.keyboard.press('Control+e');
  await page.keyboard.type('y');
  await expect(site.input).toHaveValue('xecho one y');
  await page.keyboard.press('Control+u');
  await expect(site.input).toHaveValue('');
});

test('history, completion and a clean screen', async ({ site, page }) => {
  await site.ready('console');
  await site.outputOf('echo first');
  await site.input.focus();
  await page.keyboard.press('ArrowUp');
  await expect(site.input).toHaveValue(/echo first/);
  await page.keyboard.press('ArrowDown');
  await expect(site.input).toHaveValue('');
  await page.keyboard.type('etcdctl endp');
  await page.keyboard.press('Tab');
  await expect(site.input).toHaveValue(/^etcdctl endpoint ?$/);
  await expect(site.input).toBeFocused();
  await page.keyboard.press('Control+u');
  await page.keyboard.press('Control+l');
  await expect(site.log).not.toContainText('first');
});

test('Ctrl-C ends what runs and leaves the line', async ({ site, page }) => {
  await site.ready('console');
  await site.run('etcdctl watch key');
  await page.keyboard.press('Control+c');
  await site.answers();
  await page.keyboard.type('half a comm');
  await page.keyboard.press('Control+c');
  await expect(site.input).toHaveValue('');
  await site.answers();
});

test.describe('at 200 %', () => {
  test.use({ viewport: { width: 640, height: 400 } });

  test('a page is read and its commands are run without a pointer', async ({ site, page }) => {
    await site.open('tour');
    const text = page.locator('#text-pane');
    // The keys scroll the text once the script has started.
    await expect
      .poll(async () => {
        await page.keyboard.press('PageDown');
        return text.evaluate((text) => text.scrollTop);
      })
      .toBeGreaterThan(100);
    await tabTo(page, 'Skip to the content', 'Shift+Tab');
    await page.keyboard.press('Enter');
    // The link also skips the list of notes.
    await tabTo(page, 'Run in console', 'Tab', 5);
    await page.keyboard.press('Enter');
    await expect(site.log).toContainText(/web-\S+ +1\/1 +Running/, { timeout: 60_000 });
    await expect(site.log.getByText(/^web-.* Running/).first()).toBeInViewport();
  });
});
