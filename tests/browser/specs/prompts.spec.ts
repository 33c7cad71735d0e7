// Whatever works at the first prompt works at any prompt, and no button waits for a busy terminal.
import type { Page } from '@playwright/test';
import { player } from '../support/player';
import { button, expect, test, type Site } from '../support/site';
import { expectTask, taskBar, taskButton } from '../support/task';

const SLOW = { timeout: 90_000 };

function prompt(page: Page) {
  return page.locator('.console-line .prompt');
}

test('a line inside ssh has its own color, tip and Follow, also after a reload', async ({ site, page }) => {
  await site.ready('playground');
  await site.run('ssh worker1');
  await expect(prompt(page)).toContainText('root@worker1');
  await expect(button(page, 'Interrupt')).toBeHidden();

  await site.run('sytemctl status kubelet');
  await expect(site.log.locator('.echo').last()).toContainText(/^root@worker1:~# sytemctl status kubelet.*exit 127/);
  await expect(site.log.locator('.tip-card')).toContainText('systemctl', SLOW);

  await site.run('ssh controlplane');
  await site.run('kubectl run inner --image=nginx');
  await button(page, 'Follow: kubectl run inner --image=nginx').click();
  await expect(player(page, /^Follow/)).toBeVisible();

  await page.reload();
  await expect(button(page, 'Follow: kubectl run inner --image=nginx')).toBeVisible(SLOW);
  await site.run('exit');
  await expect(prompt(page)).toContainText('root@worker1');
});

const OCCUPANTS: Record<string, (site: Site) => Promise<void>> = {
  'a watch': async (site) => {
    await site.run('kubectl get nodes -w');
    await expect(site.log).toContainText('VERSION', SLOW);
  },
  ssh: async (site) => {
    await site.run('ssh worker1');
    await expect(prompt(site.page)).toContainText('root@worker1', SLOW);
  },
  vi: async (site) => {
    await site.run('vi draft');
    await expect(site.screen).toBeVisible(SLOW);
  },
};

// An editor fills the front page, which then has no story to press.
for (const name of ['a watch', 'ssh']) {
  test(`a story answers during ${name}`, async ({ site, page }) => {
    await site.ready('');
    await OCCUPANTS[name](site);
    await page.getByRole('button', { name: /^Ship a bad image/ }).click();
    await expect(site.log).toContainText('kubectl set image', SLOW);
  });
}

for (const [name, occupy] of Object.entries(OCCUPANTS)) {
  test(`Apply and a repair answer during ${name}`, async ({ site, page }) => {
    await site.ready('playground');
    await site.outputOf('ssh worker2 systemctl stop kubelet');
    await occupy(site);
    await button(page, 'Start it').click();
    await expect(page.locator('.fault-line')).toBeHidden(SLOW);

    await button(page, 'Apply').click();
    await expect(site.log).toContainText(' created', SLOW);
    await expect(page.getByRole('tab', { name: /^Terminal/ })).toHaveCount(2);
  });

  test(`a block, Do it for me and Ask Why? answer during ${name}`, async ({ site, page }) => {
    await site.ready('tour');
    await occupy(site);
    await page.locator('.run').filter({ hasText: 'kubectl get' }).first().getByRole('button', { name: 'Run in console' }).click();
    await expect(site.log).toContainText(/web-\S+ +1\/1 +Running/, SLOW);

    await site.ready('notes/first-commands');
    await occupy(site);
    await pressUntil(page, 'Do it for me');
    await expectTask(page, 'done');

    await site.ready('labs/first-pod');
    await occupy(site);
    await pressUntil(page, 'Ask Why?');
    await expect(site.log).toContainText(/root@controlplane:~# why\s*\w/, SLOW);
  });
}

/** Goes through a task's prediction and hints until it offers a button, and presses that. */
async function pressUntil(page: Page, name: string) {
  const earlier = taskBar(page).getByRole('button', { name: /^(I don't know|Hint|Show the command)/ });
  const wanted = taskButton(page, name);
  await expect(async () => {
    if (!(await wanted.isVisible())) await earlier.first().click({ timeout: 2_000 });
    await expect(wanted).toBeVisible({ timeout: 500 });
  }).toPass(SLOW);
  await wanted.click();
}
