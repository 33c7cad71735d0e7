// Questions with the picture: each kind once, by keyboard and by touch. `crates/site/page` proves their answers.
import type { Page } from '@playwright/test';
import { button, excess, expect, tapSingly, test, violations } from '../support/site';

const picture = (page: Page) => page.getByRole('group', { name: 'The picture', exact: true });
const part = (page: Page, name: string) => picture(page).getByRole('button', { name: new RegExp(`^${name}`) });
const bar = (page: Page) => page.getByRole('region', { name: 'Your task' });
const status = (page: Page) => bar(page).getByRole('status').and(page.locator('.task-reply'));
const SLOW = { timeout: 60_000 };

test('a diagram is built by keyboard, and a wrong arrow is explained by the real calls', { tag: '@gate' }, async ({ page }) => {
  await page.goto('questions');
  await page.getByRole('link', { name: 'Build a small cluster' }).press('Enter');

  for (let placed = 0; placed < 4; placed++) {
    await expect(picture(page)).toContainText(`Part ${placed + 1} of 4`);
    const name = await picture(page).getByRole('button', { name: 'not placed' }).innerText();
    await part(page, name.includes('kubelet') ? 'Every node' : 'Control plane').press('Enter');
  }
  for (const name of ['API server', 'etcd', 'kubelet', 'API server', 'scheduler', 'etcd']) await part(page, name).press('Space');
  await expect(part(page, 'scheduler')).toHaveAccessibleName('scheduler, on the control plane, calls etcd');

  await button(page, 'Check my answer').press('Enter');
  await expect(status(page)).toContainText('Not quite.', SLOW);
  await expect(bar(page)).toBeFocused();
  await expect(page.getByRole('list', { name: 'Your mistakes' }).getByRole('listitem')).toHaveText([
    /^The scheduler never called etcd, only the API server \(\d+ messages\)\.$/,
    /^An arrow was missing: the scheduler called the API server/,
  ]);
  await expect(page.getByRole('link', { name: 'Next question' })).toContainText('Build the whole cluster');
  expect(await violations(page)).toEqual([]);

  await page.getByRole('link', { name: 'All questions' }).click();
  await expect(page.getByRole('listitem').filter({ hasText: 'Build a small cluster' })).toContainText('begun');
});

test('a stopped member is found with the console, which counts as done', async ({ page }) => {
  await page.goto('questions#find-member');
  const prompt = page.getByRole('textbox', { name: 'Your command for this question' });
  await prompt.fill('etcdctl --endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 --command-timeout=1s endpoint health', SLOW);
  await prompt.press('Enter');

  const line = await page.getByRole('log', { name: 'Output' }).getByText('is unhealthy').textContent(SLOW);
  const member = `etcd-${[':2379', ':22379', ':32379'].findIndex((port) => line?.includes(port))}`;
  expect(await violations(page)).toEqual([]);

  await part(page, member).click();
  await button(page, 'Check my answer').click();
  await expect(status(page)).toHaveText(`Right. ${member} had stopped.`);
  await expect(page.getByRole('group', { name: 'Output' })).toContainText('is unhealthy', SLOW);

  await page.getByRole('link', { name: 'All questions' }).click();
  await expect(page.getByRole('listitem').filter({ hasText: 'Find the member' })).toContainText('done');
});

test("a question in a note has the only prompt, and gives the note's cluster back", async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('notes/how-etcd-works#one-page');
  await site.run('export MINE=42');
  await page.locator('.question-place').evaluate((place) => place.scrollIntoView());

  const prompt = page.locator('.question-console').getByRole('textbox', { name: 'Console input' });
  await expect(prompt).toBeFocused(SLOW);
  await expect(page.getByRole('textbox')).toHaveCount(1);
  await page.keyboard.type('echo "[$MINE]"\n');
  await expect(page.getByRole('log', { name: 'Output' })).toContainText('[]', SLOW);

  await part(page, 'etcd-1').click();
  await button(page, 'Check my answer').click();
  await expect(status(page)).toContainText('had stopped.');
  for (const shown of [picture(page), status(page), prompt]) await expect(shown).toBeInViewport({ ratio: 1 });
  expect(await violations(page)).toEqual([]);

  await button(page, 'Next').click();
  await expect(site.input).toBeFocused();
  expect(await site.outputOf('echo $MINE')).toEqual(['42']);
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

  test('the places and the buttons of a diagram stay where they are between taps', async ({ page }) => {
    await page.goto('questions#build-cluster');
    await page.getByRole('link', { name: 'Next question' }).waitFor();
    await page.evaluate(() => document.fonts.ready);
    await picture(page).evaluate((board) => board.scrollIntoView({ block: 'center', behavior: 'instant' }));

    const targets = [part(page, 'Control plane'), part(page, 'Every node'), button(page, 'Clear')];
    const boxes = () => Promise.all(targets.map((target) => target.boundingBox()));
    const before = await boxes();

    // Most parts go to the wrong place, each with a tap on the title of the place.
    for (let placed = 0; placed < 7; placed++) {
      await expect(picture(page)).toContainText(`Part ${placed + 1} of 7`);
      const box = before[placed < 6 ? 1 : 0];
      if (box) await page.touchscreen.tap(box.x + box.width / 2, box.y + 10);
      expect(await boxes()).toEqual(before);
    }
    await expect(status(page)).toContainText('To draw an arrow');
  });

  test('a note traces a request by touch, and asks again', async ({ page }) => {
    await page.goto('notes/reading-consistently');
    await page.locator('.question').waitFor(SLOW);
    await page.locator('.question').evaluate((question) => question.scrollIntoView());
    await expect(status(page)).toContainText('Choose the parts in the order', SLOW);

    // The member that you ask always acts first.
    const command = await page.locator('.question-command').textContent();
    const asked = [':2379', ':22379', ':32379'].findIndex((port) => command?.includes(port));
    await part(page, `etcd-${(asked + 1) % 3}`).tap();
    await tapSingly(button(page, 'Check my answer'));

    await expect(page.getByRole('list', { name: 'Your mistakes' })).toContainText(`You left out etcd-${asked}.`, SLOW);
    await expect(part(page, `etcd-${asked}`)).toHaveAccessibleName(/number 1 in the real order/);
    await expect(status(page)).toBeInViewport({ ratio: 1 });
    expect(await excess(page)).toBe(0);
    expect(await violations(page, '.question')).toEqual([]);

    await tapSingly(button(page, 'Try another'));
    await expect(status(page)).toContainText('Choose the parts in the order', SLOW);
    await expect(page.locator('.question-command')).not.toHaveText(command ?? '');
  });
});

test('a name that no question has leads to the list, and a damaged file to a second try', async ({ page }) => {
  await page.route('**/questions.txt', (route) => route.fulfill({ body: 'another file' }), { times: 1 });
  await page.goto('questions#nothing');
  await button(page, 'Try again').click();

  await expect(page.getByRole('alert')).toHaveText('There is no question with the name “nothing”.');
  await expect(page.getByRole('heading', { level: 2 })).toHaveText(['Build it', 'Follow it', 'Find it']);
  expect(await violations(page)).toEqual([]);
});
