// Tips below the output, and lines word by word.
import { expect, hold, test, violations } from '../support/site';

const TYPO = 'etcdctl put a b --prev-vk';
const CORRECTION = 'etcdctl put a b --prev-kv';
const TIPS_CODE = /machine.*tips.*\.wasm/;

test.use({ serviceWorkers: 'block', expectedComplaints: [/ERR_FAILED/] });

test('a tip marks the word, fills the prompt, folds, and can be turned off', { tag: '@gate' }, async ({ page, site }) => {
  const tips = site.log.getByRole('note', { name: 'Tip' });
  await site.ready();
  await site.run(TYPO);
  await expect(tips).toContainText('--prev-kv', { timeout: 30_000 });
  await expect(site.log.locator('mark')).toHaveText('--prev-vk');
  expect(await violations(page, '.console, .run')).toEqual([]);

  await tips.getByRole('button', { name: CORRECTION }).click();
  await expect(site.input).toHaveValue(CORRECTION);
  await expect(site.input).toBeFocused();
  await expect(site.log).not.toContainText('OK');

  await site.run(TYPO);
  await expect(site.log.getByText('The same tip again')).toBeVisible();
  await expect(tips).toHaveCount(1);
  await site.input.press('Alt+Enter');
  await expect(site.input).toHaveValue(CORRECTION);

  await site.useTool('Turn tips off');
  await page.reload();
  await site.answers();
  await site.run(TYPO);
  await site.useTool('Explain the command');
  await expect(page.locator('.line-gloss').getByRole('term').first()).toHaveText('etcdctl', { timeout: 30_000 });
  await page.keyboard.press('Escape');
  await site.useTool('Turn tips on');
  await site.run('etcdctl get a --prefx');
  await expect(tips).toHaveText([/--prefix/], { timeout: 30_000 });
});

test('the tip for a line that hangs moves below its error', async ({ site }) => {
  const tips = site.log.getByRole('note', { name: 'Tip' });
  await site.ready();
  await site.run('etcdctl --endpoints=127.0.0.1:2397 get a');

  await expect(site.log).toContainText(/Error: context deadline exceeded.*Tip /s, { timeout: 30_000 });
  await expect(tips).toHaveCount(1);
  await expect(tips).toBeInViewport();
  await expect(site.log).not.toContainText('The same tip again');
});

test('the prompt does not wait for a tip, which then goes below its own line', async ({ page, site }) => {
  const release = await hold(page, TIPS_CODE);
  await site.ready();
  const requested = page.waitForRequest(TIPS_CODE);
  await site.run(TYPO);
  await requested;
  await site.answers('later-line');

  release();
  await expect(site.log).toContainText(/unknown flag.*Tip .*later-line/s, { timeout: 30_000 });
});

test('the console goes on if the code for tips cannot be fetched', async ({ page, site }) => {
  await page.route(TIPS_CODE, (route) => route.abort());
  await site.ready();
  const failed = page.waitForEvent('requestfailed', (request) => TIPS_CODE.test(request.url()));
  await site.run(TYPO);
  await failed;
  await site.answers();

  await page.unroute(TIPS_CODE);
  await expect(site.log.getByRole('note', { name: 'Tip' })).toBeVisible({ timeout: 30_000 });
});

test('a listing gives the cause of a failing pod, and so does a request in the shell of a pod', async ({ page, site }) => {
  const tips = site.log.getByRole('note', { name: 'Tip' });
  await site.ready('tour');
  await site.run('kubectl run box --image=busybox -- sleep 999; kubectl run shop --image=ngnix; sleep 6; kubectl get pods');
  await expect(tips).toContainText('ngnix', { timeout: 60_000 });

  await site.unfoldTip();
  await tips.getByText('Why does the pod shop not start?').click();
  await expect(tips.getByRole('listitem').first()).toContainText('kubectl describe pod shop');
  await expect(tips.getByRole('link', { name: 'Read the note' })).toHaveAttribute('href', /notes\//);
  expect(await violations(page, '.console, .run')).toEqual([]);

  await tips.getByRole('button', { name: 'Show in the picture' }).click();
  await expect(page.locator('#diagram-subject')).toContainText('shop');

  await site.run('kubectl exec -it box -- sh');
  await expect(page.locator('.console-line .prompt')).toContainText('root@box');
  await site.run('wget -T 1 kubernetes:81');
  await expect(tips.last()).toContainText('has no port 81', { timeout: 30_000 });
});

test('a block of a note and the line at the prompt are explained word by word', async ({ page, site }) => {
  const requests: string[] = [];
  page.on('request', (request) => requests.push(request.url()));
  await site.ready('tour');
  await site.run('kubectl get pods');
  await expect(site.log).toContainText('RESTARTS', { timeout: 30_000 });

  const block = page.locator('.run').first();
  await block.getByRole('button', { name: 'Explain' }).click();
  await expect(block.getByRole('term').first()).toHaveText('kubectl', { timeout: 30_000 });

  await site.input.fill('kubectl get po -A | wc -l');
  await site.input.press('F1');
  await expect(page.locator('.line-gloss').getByRole('term')).toHaveText(['kubectl', 'get', 'po', '-A', '|', 'wc', '-l']);
  await expect(page.locator('.line-gloss').getByRole('definition').nth(3)).toContainText('all namespaces');
  await expect(site.input).toHaveValue('kubectl get po -A | wc -l');
  expect(await violations(page, '.console, .run')).toEqual([]);

  await block.getByRole('button', { name: 'Explain' }).click();
  await expect(block.getByRole('term')).toHaveCount(0);
  expect(requests.filter((url) => TIPS_CODE.test(url))).toEqual([]);

  // An editor covers the log, so its tip is on the screen.
  await site.run('kubectl edit deployment web');
  await expect(site.screen.getByRole('note', { name: 'Tip' })).toContainText(':wq', { timeout: 30_000 });
});
