// What a note has besides its text: figures, the buttons of its blocks, and the anchors of earlier releases.
import { expect, test } from '../support/site';

test('a figure changes with its steps, by keyboard and by pointer', async ({ site, page }) => {
  await site.ready('notes/pods');
  const figure = page.locator('.drawing').first();
  await expect(figure.getByRole('img', { name: /^A node holds two pods/ })).toBeVisible();
  await expect(figure.getByText('wraps containers')).toBeHidden();
  await figure.getByRole('radio', { name: 'Step 1 of 3' }).press('ArrowRight');
  await expect(figure.getByText('wraps containers')).toBeVisible();
  await expect(figure.getByRole('radio', { checked: true })).toHaveAccessibleDescription(/^A pod wraps containers/);
  await figure.getByText('Next step').filter({ visible: true }).click();
  await expect(figure.getByText('the machine that runs pods')).toBeVisible();
});

test('what a block creates stays until it is cleaned up, and its commands can be copied', async ({ site, page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await site.ready('notes/exam-technique');
  const block = page.locator('.run').filter({ hasText: 'create deployment quick' });
  await block.getByRole('button', { name: 'Copy' }).click();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toMatch(/^kubectl create deployment.*\ncat ~\/quick.yaml$/);
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(site.log).toContainText('kind: Deployment', { timeout: 60_000 });
  await expect(block).toContainText('Your output matches.');
  expect(await site.outputOf('ls ~/quick.yaml')).toEqual(['/root/quick.yaml']);
  await block.getByRole('button', { name: 'Run in console' }).click();
  await expect(site.log).toContainText(/rm ~\/quick.yaml.*kind: Deployment/s, { timeout: 60_000 });
  await block.getByRole('button', { name: 'Clean up' }).click();
  await expect(site.log).toContainText(/rm ~\/quick.yaml.*rm ~\/quick.yaml/s);
});

test('the anchor of a renamed heading leads to its section', { tag: '@gate' }, async ({ site, page }) => {
  await site.open('notes/probes#dead-is-restarted');
  await expect(page.locator('.scene-box').first()).toHaveAttribute('data-live', '', { timeout: 120_000 });
  await expect(page.getByRole('heading', { name: /^Liveness/ })).toBeInViewport();
  await page.evaluate(() => {
    const link = Object.assign(document.createElement('a'), { href: 'notes/storage#on-demand' });
    link.href = new URL(link.href).pathname + link.hash;
    document.querySelector('.note')?.append(link);
    link.click();
  });
  await expect(page.getByRole('heading', { name: 'Create volumes on demand' })).toBeInViewport();
});

test('on a phone, commands are not cut off and figures have readable text', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('notes/quorum-and-raft');
  const sizes = await page.locator('.drawing text').evaluateAll((all) => all.map((text) => parseFloat(getComputedStyle(text).fontSize)));
  expect(sizes.length).toBeGreaterThan(0);
  expect(Math.min(...sizes)).toBeGreaterThanOrEqual(11);
  expect(await page.locator('.script').evaluateAll((all) => all.filter((pre) => pre.scrollWidth > pre.clientWidth).length)).toBe(0);
});

test('a page that fails to load can be tried again, and then its terms and its quiz work', async ({ site, page }) => {
  await page.route('**/content/pages/pods.html', (route) => route.fulfill({ body: '<script type="application/x-page-data">%0</script>' }));
  await site.open('notes');
  await expect(page.locator('#shell')).toHaveCount(0);
  await page.locator('.tiles a[href$="notes/pods"]').click();
  await expect(page.locator('.note').getByRole('alert')).toContainText('the site has been updated');
  await page.unroute('**/content/pages/pods.html');
  await page.getByRole('button', { name: 'Try again' }).click();

  const term = page.locator('.term').first();
  await term.click();
  await expect(page.locator('.term ~ .term-note:last-child')).toHaveText(`${await term.textContent()} ${await term.getAttribute('title')}`);
  await expect(term).toHaveAttribute('aria-expanded', 'true');
  await term.press('Enter');
  await expect(page.locator('.term-note')).toHaveCount(0);
  await expect(term).toHaveAttribute('aria-expanded', 'false');

  const quiz = page.locator('.quiz').first();
  await quiz.getByRole('button', { name: 'Check the answer' }).click();
  await expect(quiz.getByRole('status')).toHaveText('Choose an answer first.');
});
