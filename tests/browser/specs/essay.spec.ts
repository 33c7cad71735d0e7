import { expect, test } from '../support/site';

test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

test('on a phone, the essay shows your first container, and its crash', async ({ site, page }) => {
  await site.open('notes/how-kubernetes-works');
  const container = page.locator('.diagram .container');

  for (const [id, state] of [['run-container', 'up'], ['visit', 'up'], ['crash', 'down']]) {
    const step = page.locator(`#step-${id}`);
    await step.getByRole('button', { name: 'Do it for me' }).tap();
    await expect(step).toHaveAttribute('data-state', 'done', { timeout: 90_000 });
    await expect(container).toContainText(`container, ${state}`);
    await expect(container).toBeInViewport();
  }
});
