// The picture shows what a step is about. crates/shared/lesson/tests/spotlight.rs and picture::diagram::excerpt have the rules.
import { button, expect, test, violations } from '../support/site';

const LAPTOP = { width: 1366, height: 650 };

test.describe('on a laptop', () => {
  test.use({ viewport: LAPTOP });

  test('obeying a step closes an inside and moves no pane, and the whole cluster is one press away', { tag: '@gate' }, async ({ site, page }) => {
    await site.open('notes/taking-it-apart');
    await expect(site.input).toBeEditable({ timeout: 120_000 });
    const atRest = await page.locator('#pane-console').boundingBox();
    await site.answers();
    expect(await page.locator('#pane-console').boundingBox()).toEqual(atRest);

    await page.locator('.diagram [data-component="kube-apiserver"]').press('Enter');
    await expect(page.locator('.panel').getByRole('button', { name: /^Stop/ })).toBeInViewport();
    await expect(page.locator('#view-diagram')).toBeVisible();
    await button(page, 'Look inside').click();
    await site.answers();
    await expect(page.locator('#view-diagram')).toBeHidden();

    await site.run('mv /etc/kubernetes/manifests/kube-scheduler.yaml ~');
    await expect(page.locator('.diagram [data-emphasis=subject]', { hasText: 'scheduler' })).toBeInViewport({ ratio: 1 });
    await expect(page.locator('svg.diagram')).toHaveAccessibleDescription(/^Subject: kube-scheduler/);
    expect(await violations(page, '#pane-cluster')).toEqual([]);

    const proxy = page.locator('.diagram [data-component="kube-proxy worker1"]');
    await page.locator('.diagram [tabindex="0"]').press('End');
    await expect(page.locator('.diagram :focus')).toBeInViewport();
    await button(page, 'Whole cluster').click();
    await expect(proxy).toBeVisible();
    await button(page, 'Back to the subject').click();
    await expect(proxy).toHaveCount(0);
  });

  test('the whole cluster stays in its place when Follow begins', async ({ site, page }) => {
    await site.ready('notes/taking-it-apart');
    await site.run('kubectl get pods');
    await button(page, 'Whole cluster').click();
    await expect(button(page, 'Back to the subject')).toBeVisible();
    const atRest = await page.locator('.cluster > .stage').boundingBox();

    await button(page, 'Follow: kubectl get pods').click();
    await expect(button(page, 'Back to the subject')).toBeHidden();
    expect(await page.locator('.cluster > .stage').boundingBox()).toEqual(atRest);
  });

  test('a lab shows the objects with the names that it has drawn', async ({ site, page }) => {
    const drawn = page.locator('[data-value=app]').first();
    const subject = page.locator('.mechanism-view');
    await site.open('labs/update');
    await expect(button(page, 'Check')).toBeEnabled({ timeout: 120_000 });
    const first = await drawn.innerText();
    await expect(subject).toContainText(first);

    await button(page, 'Start over').click();
    await expect(drawn).not.toHaveText(first, { timeout: 120_000 });
    await expect(subject).toContainText(await drawn.innerText(), { timeout: 120_000 });
  });

  test('a lesson on editors shows its file, which follows your commands', async ({ site, page }) => {
    await site.ready('notes/editing-files');
    await expect(page.locator('#view-files')).toContainText('cake: plum');
    await site.run("sed -i 's/plum/apple/' ~/party.txt");
    await expect(page.locator('#view-files')).toContainText('cake: apple');
    await expect(site.input).toBeFocused();
  });
});
