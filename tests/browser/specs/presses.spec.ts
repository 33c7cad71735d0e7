// What the keyboard costs: the README's three things, and the rules that keep their way short.
import type { Locator, Page } from '@playwright/test';
import { ended, isAtEnd, player, playToEnd } from '../support/player';
import { button, door, expect, test, violations } from '../support/site';
import { expectTask, taskBar } from '../support/task';

const PRESSES_MAX = 25;

/** A visitor without a pointer, who counts every key that is not part of a command. */
class Typist {
  presses = 0;

  constructor(private page: Page) {}

  async press(key: string) {
    this.presses += 1;
    await this.page.keyboard.press(key);
  }

  async enter(command: string) {
    await this.page.keyboard.type(`${command}\n`);
  }

  async reach(target: Locator, key: string) {
    await expect(target).toBeAttached();
    while (!(await target.evaluate((element) => element === document.activeElement))) {
      expect(this.presses, `the way to ${target.toString()}`).toBeLessThan(PRESSES_MAX);
      await this.press(key);
    }
  }

  /** Goes through a player that has just opened with nothing but Enter, and returns its captions. */
  async play(bar: Locator): Promise<string> {
    const current = bar.locator('[aria-current=step]:enabled');
    const captions: string[] = [];

    for (;;) {
      const step = (await current.getAttribute('aria-label')) ?? '';
      await expect(bar.locator('.player-main')).toBeFocused();
      captions.push(await bar.locator('.player-caption').innerText());
      if (await isAtEnd(bar)) return captions.join('\n');

      await this.press('Enter');
      // A step can skip five minutes of the cluster's time.
      await expect(current).not.toHaveAttribute('aria-label', step, { timeout: 240_000 });
    }
  }

  report(thing: string) {
    console.log(`${thing}: ${this.presses} presses`);
    expect(this.presses).toBeLessThanOrEqual(PRESSES_MAX);
  }
}

const story = (page: Page, name: string) => page.locator(`button[data-break="${name}"]`);

test.describe("from the top of the front page, each of the README's three things takes at most 25 presses", () => {
  test.beforeEach(async ({ site, page }) => {
    await site.open('./');
    await expect(site.input).toBeEditable({ timeout: 120_000 });
    await expect(page.locator('.poster')).toHaveCount(0);
  });

  test('break the cluster', async ({ page }) => {
    const typist = new Typist(page);
    await typist.reach(story(page, 'pod'), 'Tab');
    await typist.reach(story(page, 'plug'), 'ArrowRight');
    await typist.press('Enter');
    expect(await typist.play(player(page, "Pull a node's plug"))).toContain('requests failed');

    await expect(button(page, 'Take the cluster back')).toBeFocused();
    await typist.press('Enter');
    await expect(story(page, 'plug')).toBeFocused();
    typist.report('break the cluster');
  });

  test('add a pod', async ({ site, page }) => {
    const typist = new Typist(page);
    const follow = button(page, 'Follow: kubectl scale deployment web --replicas=4 -n default');
    await typist.reach(page.getByRole('link', { name: 'Skip to the content' }), 'Tab');
    await typist.press('Enter');
    await typist.reach(site.component('your machine'), 'Tab');
    await typist.reach(button(page, 'Scale web up'), 'ArrowUp');
    await typist.press('Enter');
    await expect(site.log).toContainText('deployment.apps/web scaled');
    await typist.enter('kubectl rollout status deployment web');
    await expect(site.log).toContainText('successfully rolled out');

    await typist.reach(button(page, 'Follow: kubectl rollout status deployment web'), 'Shift+Tab');
    await typist.reach(follow, 'ArrowUp');
    await typist.press('Enter');
    const bar = player(page, /^Follow kubectl scale/);
    await expect(bar.locator('.player-caption')).toContainText('kubectl asks the API server');
    await ended(bar);
    expect(await typist.play(bar)).toMatch(/etcd.*scheduler.*kubelet/s);

    await typist.press('Escape');
    await expect(follow).toBeFocused();
    typist.report('add a pod');
  });

  test("lose etcd's leader", async ({ site, page }) => {
    const typist = new Typist(page);
    await typist.reach(door(page, 'etcdctl'), 'Tab');
    await typist.press('Enter');
    await expect(site.component('etcd-2')).toBeVisible();
    await typist.enter('etcdctl put color blue');
    await expect(button(page, 'Follow: etcdctl put color blue')).toBeVisible();

    await typist.reach(button(page, 'Go to the stories'), 'Shift+Tab');
    await typist.press('Enter');
    await typist.reach(story(page, 'leader'), 'ArrowRight');
    await typist.press('Enter');
    expect(await typist.play(player(page, 'Kill the leader'))).toMatch(/wins the election.*The old leader returns/s);

    await typist.enter('etcdctl get color');
    await expect(site.log).toContainText(/get color.*color\s*blue/s);
    typist.report("lose etcd's leader");
  });
});

test('the last step of a story holds a repeating key, and you can keep its result', async ({ site, page }) => {
  await site.ready('etcd');
  await story(page, 'leader').click();
  const bar = player(page, 'Kill the leader');
  await playToEnd(bar);

  await button(page, 'Back').click();
  await button(page, 'Next').focus();
  for (let repeat = 0; repeat < 3; repeat += 1) await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  await expect(button(page, 'Take the cluster back')).toBeFocused();

  await button(page, 'Keep the result').click();
  await expect(bar).toBeHidden();
  expect(await site.outputOf('etcdctl get shape')).toEqual(['shape', 'round']);
});

test('typing goes to the prompt, except from a dialog or when it is turned off', async ({ site, page }) => {
  await site.ready('etcd');
  await door(page, 'Learn').focus();
  await page.keyboard.type('for a');
  await expect(site.input).toHaveValue('for a');
  await site.input.clear();

  await button(page, 'Clusters').click();
  await button(page, 'Share').click();
  await page.getByRole('dialog').getByRole('button').first().press('x');
  await page.keyboard.press('Escape');
  await expect(site.input).toHaveValue('');

  await site.useTool('Turn off typing from anywhere');
  await page.reload();
  await site.answers();
  await door(page, 'Learn').press('x');
  await expect(door(page, 'Learn')).toBeFocused();
});

test('typing brings the console of a narrow window, and goes to the prompt of a drill', async ({ site, page }) => {
  await page.setViewportSize({ width: 640, height: 400 });
  await site.open('tour');
  await expect(page.locator('#shell')).toHaveCount(0);
  await page.keyboard.type('echo $((6 * 7))\n');
  await expect(site.log).toContainText(/42/);

  await site.open('drills#leases');
  const prompt = page.getByRole('textbox', { name: 'Your command' });
  await expect(prompt).toBeEditable();
  await page.getByRole('link', { name: 'Kubarium' }).first().focus();
  await page.keyboard.type('etcdctl');
  await expect(prompt).toHaveValue('etcdctl');
});

test('a group of choices is one tab stop, at what is chosen', async ({ site, page }) => {
  await site.ready('etcd');
  const sizes = page.getByRole('toolbar', { name: 'Number of members' });
  await story(page, 'write').focus();

  for (const [key, name] of [['Tab', '3.6'], ['ArrowLeft', '3.5'], ['Tab', '3'], ['ArrowRight', '5']]) {
    await page.keyboard.press(key);
    await expect(button(page, name)).toBeFocused();
  }
  await expect(page.getByText('The arrow keys move within this group.')).toBeVisible();
  await expect(sizes.getByRole('button', { pressed: true })).toHaveText('3');
  expect(await violations(page)).toEqual([]);

  await page.keyboard.press('Enter');
  await expect(sizes.getByRole('button', { pressed: true })).toHaveText('5');
});

test("the next step's command begins that step, and counts", async ({ site, page }) => {
  const step = (id: string, title: string, command: string, output: string) =>
    `\`\`\`step ${id}\n${title}\n--- do\n${command}\n--- output\n${output}\n\`\`\`\n`;
  const steps = step('put', 'Store a key', 'etcdctl put color blue', 'OK') + step('get', 'Read it', 'etcdctl get color', 'blue');
  await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(`---\ntitle: Colors\nsummary: Two steps.\nsection: A\n---\n${steps}`).toString('base64url')}`);
  await expectTask(page, 'open', 120_000);

  await site.run('etcdctl put color blue');
  await expectTask(page, 'done');
  await site.run('etcdctl get color');
  await expect(taskBar(page)).toContainText('Read it');
  await expectTask(page, 'done');
});

for (const [watch, role, name] of [
  ['kubectl get pods -w', 'log', 'Output of terminal 1'],
  ['watch kubectl get pods', 'region', 'Screen of terminal 1'],
] as const) {
  test(`Apply opens its terminal beside “${watch}”`, async ({ site, page }) => {
    await site.ready('playground');
    await site.run(watch);
    await expect(button(page, 'Interrupt')).toBeVisible();

    await button(page, 'Apply').click();
    await expect(site.log).toContainText('created');
    const beside = page.getByRole(role, { name });
    await expect(beside).toContainText('Running');
    await expect(beside).toBeVisible();
    if (process.env.SCENES) await page.screenshot({ path: `${process.env.SCENES}/beside-${role}.png` });
  });
}
