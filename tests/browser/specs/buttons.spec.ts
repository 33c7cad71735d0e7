// A button means what it shows, whatever you have done before.
import { player } from '../support/player';
import { button, expect, hold, test, violations } from '../support/site';
import { expectTask, taskButton } from '../support/task';

const SLOW = { timeout: 120_000 };

test('a refused button says why, and a double click does not repair its own fault', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('etcd');
  await site.inspect('etcd-2');
  await site.panel.getByRole('button', { name: 'Kill etcd-2' }).dblclick({ delay: 150 });
  await site.answers();
  await site.panel.getByRole('button', { name: 'Restart etcd-2' }).click();
  await expect(site.panel.getByRole('button', { name: 'Kill etcd-2' })).toBeVisible();

  await page.locator('[data-break=write]').click();
  const back = player(page, 'Write a key').getByRole('button', { name: 'Back', exact: true });
  await expect(page.locator('.player [aria-current=step]')).toHaveAccessibleName(/^Step 1/, SLOW);
  await expect(back).toBeDisabled();
  await back.focus();
  await page.keyboard.press('Enter');
  await expect(page.locator('.refusal')).toHaveText('This is the first step.');
  await expect(page.locator('.refusal')).toBeInViewport({ ratio: 1 });
  await expect(back).toBeFocused();
  expect(await violations(page, '.refusal')).toEqual([]);

  await page.keyboard.press('Tab');
  await expect(page.locator('.refusal')).toHaveCount(0);
});

test('quick presses of + merge, and a later line has the last word', async ({ site, page }) => {
  await site.ready('./');
  const more = button(page, 'Scale web up');
  await expect(more).toBeVisible(SLOW);
  await more.evaluate((plus) => {
    for (let press = 0; press < 20; press += 1) plus.dispatchEvent(new MouseEvent('click', { bubbles: true }));
  });
  await site.run('kubectl scale deployment web --replicas=2');

  expect(await site.outputOf('sleep 3; kubectl get deployment web -o jsonpath={.spec.replicas}; echo')).toEqual(['2']);
  await expect(site.log.getByText('deployment.apps/web scaled')).toHaveCount(3);
});

test('a line that you enter before a story appears runs in your own cluster', async ({ site, page }) => {
  await site.ready('./');
  await site.outputOf('kubectl create configmap mine');
  await page.locator('[data-break=etcd]').click();
  await expect(page.getByText('You stop etcd').first()).toBeVisible(SLOW);
  await expect(page).toHaveURL(/story=etcd/);

  // On a fast line, the story could appear before the line is typed.
  const come = await hold(page, '**/kubarium-site_stories.wasm');
  await page.reload();
  await site.run('kubectl get configmap mine');
  come();
  await expect(site.log).toContainText(/NAME +DATA +AGE\s*mine/, SLOW);
  await expect(page.getByText('This is now your cluster')).toHaveCount(0);
});

test('a story leaves your shell alone, and names what prevents it', async ({ site, page }) => {
  await site.ready('etcd');
  await site.outputOf('export ETCDCTL_ENDPOINTS=$ENDPOINTS');
  await page.locator('[data-break=write]').click();
  await expect(player(page, 'Write a key')).toContainText('You write a key', SLOW);
  await expect(page.getByRole('tab', { name: 'Terminal 2' })).toHaveAttribute('aria-selected', 'true');

  await page.keyboard.press('Escape');
  await expect(page.getByRole('tab', { name: 'Terminal 2' })).toHaveCount(0);
  await site.answers();
  await site.outputOf('etcdctl user add root:secret; etcdctl user grant-role root root; etcdctl auth enable');
  await page.locator('[data-break=write]').click();
  await expect(player(page, 'Write a key')).toContainText(/cannot begin.*user name is empty/, SLOW);
});

test('Do it for me takes back a detour to another machine and folder', async ({ site, page }) => {
  await site.ready('notes/how-kubernetes-works');
  await site.outputOf('cd /tmp');
  await site.run('ssh worker1');
  await taskButton(page, 'Do it for me').dblclick();

  await expectTask(page, 'done');
  await expect(page.getByRole('tab', { name: 'Terminal 2' })).toHaveCount(0);
  expect(await site.outputOf('echo $PWD $HOSTNAME')).toEqual(['/root controlplane']);
});
