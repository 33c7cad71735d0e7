// Every kind of exercise has its task once, its reply and its buttons in view in each state, and at most one prompt.
import type { Page } from '@playwright/test';
import { putSetting } from '../support/lab-values';
import { button, excess, expect, test, violations } from '../support/site';
import { expectTask, lead, readOn, type TaskState, taskBar, taskButton } from '../support/task';

const SLOW = 120_000;
const ENDPOINTS = ['127.0.0.1:2379', '127.0.0.1:22379', '127.0.0.1:32379'];

/** Enters a line at the prompt, which a phone may have to open first. */
async function enter(page: Page, line: string) {
  const toConsole = taskButton(page, 'Go to the console');
  if (await page.locator('textarea:visible').count() === 0) await toConsole.click();
  const prompt = page.locator('textarea:visible');
  await prompt.fill(line);
  await prompt.press('Enter');
}

async function crashServer(page: Page, ttlPosition: number) {
  const scene = page.locator('#scene-choose-a-ttl');
  await scene.getByRole('slider', { name: 'TTL' }).fill(String(ttlPosition));
  await scene.getByRole('button', { name: 'Crash the server' }).click();
}

async function accuseMember(page: Page, health: 'healthy' | 'unhealthy') {
  await enter(page, `etcdctl --endpoints=${ENDPOINTS.join()} --command-timeout=1s endpoint health`);
  const line = await page.getByRole('log', { name: 'Output' }).getByText(` is ${health}`).first().textContent();
  const member = ENDPOINTS.findIndex((endpoint) => line?.includes(endpoint));
  await page.getByRole('group', { name: 'The picture', exact: true }).getByRole('button', { name: `etcd-${member}` }).click();
  await taskButton(page, 'Check my answer').click();
}

interface Kind {
  kind: string;
  path: string;
  start?: string;
  /** What leads to each further state. A trial and an exam have no verdict before their end. */
  states?: [TaskState, (page: Page) => Promise<void>][];
}

const KINDS: Kind[] = [
  {
    kind: 'step',
    path: 'notes/key-value-store',
    states: [
      ['wrong', (page) => enter(page, 'etcdctl put /fruit/banana yellow')],
      ['done', (page) => enter(page, 'etcdctl put fruit/banana yellow')],
    ],
  },
  {
    kind: 'prediction',
    path: 'notes/key-value-store',
    states: [
      ['open', async (page) => {
        await page.locator('#step-range').getByRole('button', { name: 'Skip to here' }).click();
        await expect(taskButton(page, "I don't know")).toBeVisible({ timeout: SLOW });
      }],
      ['done', async (page) => {
        await taskBar(page).getByRole('button', { name: 'all three fruits' }).click();
        await enter(page, 'etcdctl get fruit/apple fruit/cherry --keys-only');
      }],
    ],
  },
  {
    kind: 'scene',
    path: 'notes/leases-and-locks#scene-choose-a-ttl',
    states: [
      ['wrong', (page) => crashServer(page, 0)],
      ['waiting', async (page) => {
        await crashServer(page, 1);
        await button(page, 'Pause').click();
      }],
      ['done', (page) => taskButton(page, 'Let it run').click()],
    ],
  },
  {
    kind: 'question',
    path: 'questions#find-member',
    states: [
      ['wrong', (page) => accuseMember(page, 'healthy')],
      ['done', async (page) => {
        await taskBar(page).getByRole('button', { name: /^Try/ }).click();
        await expectTask(page, 'open', SLOW);
        await accuseMember(page, 'unhealthy');
      }],
    ],
  },
  {
    kind: 'drill',
    path: 'drills#keys/get',
    states: [
      ['wrong', (page) => enter(page, 'etcdctl put other value')],
      ['done', async (page) => enter(page, `etcdctl get ${await taskBar(page).locator('.task-title code').textContent()}`)],
    ],
  },
  {
    kind: 'lab',
    path: 'labs/first-steps',
    states: [
      ['wrong', (page) => taskButton(page, 'Check').click()],
      ['done', async (page) => enter(page, `${await putSetting(page, 'currency')}; ${await putSetting(page, 'retries')}`)],
    ],
  },
  {
    kind: 'incident',
    path: 'incidents#easy-35',
    states: [
      ['wrong', (page) => taskButton(page, 'Check').click()],
      ['done', async (page) => {
        await enter(page, 'kubectl -n freight scale deployment routes --replicas=2; sleep 10; echo repair""ed');
        await expect(page.getByRole('log')).toContainText('repaired');
        await taskButton(page, 'Check').click();
        await page.getByRole('radio', { name: 'routes is scaled to zero' }).check();
        await taskButton(page, 'Name the cause').click();
      }],
    ],
  },
  { kind: 'trial', path: 'trials/etcd', start: 'Start the trial' },
  { kind: 'exam', path: 'exam', start: 'Start the exam' },
];
const SCREENS = [
  { name: 'laptop', viewport: { width: 1366, height: 650 }, pictureHeight: 354, labPictureHeight: 289 },
  { name: 'phone', viewport: { width: 390, height: 664 }, pictureHeight: 208, labPictureHeight: 0 },
];

/** With `SCENES=FOLDER`, this also keeps a picture of each theme, to compare the kinds side by side. */
async function expectInView(page: Page, state: TaskState, picture: string) {
  await expectTask(page, state, SLOW);
  await expect(taskBar(page).getByRole('button').first()).toBeVisible();
  for (const colorScheme of process.env.SCENES ? (['light', 'dark'] as const) : []) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${process.env.SCENES}/${picture}-${state}-${colorScheme}.png` });
  }

  await expect(taskBar(page).locator('.task-answer > :last-child'), state).toBeInViewport({ ratio: 0.99 });
  if (state !== 'open') await expect(taskBar(page).locator('.task-said')).toBeInViewport({ ratio: 0.99 });
  await expect(lead(page)).toBeHidden();
  const title = await taskBar(page).locator('.task-title strong').innerText();
  await expect(page.locator(':is(.task-title strong, .step-title, .scene-task, .goal h2):visible', { hasText: title })).toHaveCount(1);
  expect(await page.locator('textarea:visible').count()).toBeLessThanOrEqual(1);
  expect(await excess(page)).toBeLessThanOrEqual(0);
  expect(await violations(page, '.workbench')).toEqual([]);
}

for (const { name, viewport, pictureHeight, labPictureHeight } of SCREENS) {
  for (const { kind, path, start, states = [] } of KINDS) {
    const tag = name === SCREENS[0].name && kind === KINDS[0].kind ? ['@gate'] : [];
    test(`the bar of each kind is in view: ${kind} on a ${name}`, { tag }, async ({ site, page }) => {
      await page.setViewportSize(viewport);
      await site.open(path);
      if (start) await button(page, start).click();
      await expectTask(page, 'open', SLOW);
      await readOn(page);
      await expectInView(page, 'open', `${kind}-${name}`);

      for (const [state, reach] of states) {
        await reach(page);
        await expectInView(page, state, `${kind}-${name}`);
        for (const picture of await page.locator('#pane-cluster:visible').all()) expect((await picture.boundingBox())?.height).toBeCloseTo(kind === 'lab' ? labPictureHeight : pictureHeight, 0);
      }
    });
  }
}
