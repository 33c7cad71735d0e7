import { button, expect, test } from '../support/site';

test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

test('on a phone, the essay shows your first container, and its crash', { tag: '@gate' }, async ({ site, page }) => {
  await site.open('./');
  await expect(page.getByRole('link', { name: 'Learn how Kubernetes works' })).toBeInViewport({ ratio: 1 });
  await site.open('notes/how-kubernetes-works');
  const container = page.locator('.diagram .container');

  for (const [id, state] of [['run-container', 'up'], ['visit', 'up'], ['crash', 'down']]) {
    const step = page.locator(`#step-${id}`);
    await step.getByRole('button', { name: 'Do it for me' }).tap();
    await expect(step).toHaveAttribute('data-state', 'done', { timeout: 90_000 });
    await expect(container).toContainText(`container, ${state}`);
    await expect(container).toBeInViewport();
  }

  // The step has asked for this error, so the tip on it is folded.
  await expect(site.log.getByText('A tip with more detail')).toBeVisible({ timeout: 60_000 });
  await expect(site.log.locator('.tip-card')).toBeHidden();
  await expect(site.log).not.toContainText('No Service, pod or node');

  await button(page, 'Close cluster and console').tap();
  await page.getByRole('tab', { name: 'Console' }).tap();
  const reminder = page.getByRole('region', { name: 'Your step' });
  await expect(reminder).toContainText('docker start hello');
  await site.outputOf('docker start hello');
  await expect(reminder).toContainText(/Step 4 of \d+ is done/, { timeout: 60_000 });
  await reminder.getByRole('button', { name: 'Read on' }).tap();
  await expect(page.locator('#step-restart-by-hand .step-controls')).toBeInViewport();
});
