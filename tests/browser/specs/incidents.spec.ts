// Incidents: from a symptom to the repair, the cause and the debrief.
import { reply, taskBar } from '../support/task';
import { button, expect, practice, test, violations } from '../support/site';

test('an incident shows its symptom, accepts a repair, and explains its cause', { tag: '@gate' }, async ({ site, page }) => {
  await page.goto('incidents');
  await expect(page.getByRole('link', { name: 'Incident of the day' })).toHaveAttribute('href', /incidents#(\w+-)?medium-20\d{6}$/);
  await page.goto('incidents#easy-35');
  // A new fault can take over this seed. Then `kubarium incidents content no-replicas` finds another one.
  await expect(reply(page)).toHaveText(/^A request to worker1:\d+ returns 502\.$/, { timeout: 90_000 });

  await button(page, 'Hint').click();
  await expect(taskBar(page).locator('.hint')).toHaveText([/^Does routes have the pods/], { timeout: 60_000 });

  const repair = 'kubectl -n freight scale deployment routes --replicas=2';
  await site.outputOf(repair);
  await site.outputOf('kubectl -n freight rollout status deployment routes; sleep 2');
  await site.outputOf('kubectl -n freight create rolebinding all --clusterrole=view --group=system:unauthenticated');
  await button(page, 'Check').click();
  await expect(reply(page)).toContainText('You allowed the Group system:unauthenticated', { timeout: 60_000 });
  await site.outputOf('kubectl -n freight delete rolebinding all');
  await button(page, 'Check').click();
  await page.getByRole('radio', { name: 'routes is scaled to zero' }).check();
  await button(page, 'Name the cause').click();
  const debrief = page.getByRole('region', { name: 'Resolved' });
  await expect(debrief.getByRole('listitem').last()).toContainText('from 2 to 0');
  await expect(debrief.locator('pre').first()).toContainText(repair);
  await expect(page.locator('#debrief')).toBeFocused();
  expect(await violations(page, '.incidents, .task-bar')).toEqual([]);

  await practice(page, 'Incidents');
  await expect(page.getByText('One fault. You have resolved 1.')).toBeVisible();
  await page.getByRole('radio', { name: /^Nodes 0 of/ }).check();
  await expect(page.getByRole('link', { name: 'Easy' })).toHaveAttribute('href', /#easy-\d+-nodes$/);
  await expect(page.getByRole('link', { name: 'Hard' })).toBeHidden();
  expect(await violations(page, '.incidents')).toEqual([]);

  await page.goto('tracks/applications');
  await page.getByRole('link', { name: 'Repair your first incident' }).click();
  await expect(page.getByRole('radio', { name: /^Basics 1 of/ })).toBeChecked();
});
