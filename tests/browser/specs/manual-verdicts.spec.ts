// What docs/manual.md promises about verdicts: steps, progress, Today, drills, questions, incidents, trials and exams.
import type { Locator, Page } from '@playwright/test';
import { Learner } from '../support/answers';
import { Site, button, expect, test } from '../support/site';
import { expectTask, labIsReady, reply, taskBar, taskButton } from '../support/task';
import { goToDay, moveToAnotherBrowser, yourClusters } from '../support/visitor';

const MINUTE = 60_000;
const NOTE = 'key-value-store';

/** Gives the note's first answer in other words than its solution. */
async function addBanana(site: Site) {
  await site.run('printf yellow | etcdctl put fruit/banana');
  await expectTask(site.page, 'done');
}

/** Goes to a step of the open note, and has the page do those before it. */
async function skipTo(site: Site, id: string) {
  await site.page
    .locator(`#step-${id}`)
    .getByRole('button', { name: /^(Skip to here|Begin this step|Continue here)$/ })
    .click();
  await new Learner(site, NOTE).arriveAt(id);
}

/** The commands for the note's last step, with the values that its card asks for. */
async function closingAnswer(page: Page): Promise<string[]> {
  const task = await page.locator('#step-on-your-own').innerText();
  const [, opens, shop, closes] = /(\d+) under (\S+)\/open, and (\d+) under/.exec(task) ?? [];
  return [
    `printf ${closes} | etcdctl put ${shop}/close`,
    `printf ${opens} | etcdctl put ${shop}/open`,
    `etcdctl get --prefix ${shop}`,
  ];
}

test.describe('a step', () => {
  test('that is done judges nothing until you press Next', async ({ site, page }) => {
    await site.ready(`notes/${NOTE}`);
    await addBanana(site);

    await site.outputOf('etcdctl del fruit/banana; etcdctl put /fruit/banana green');
    await site.answers();
    await expectTask(page, 'done');
    await expect(taskBar(page)).toContainText('Step 1 of');

    await taskButton(page, 'Next').click();
    await expect(taskBar(page)).toContainText('Step 2 of');
  });

  test('keeps what Undo takes back in Your clusters, and Bring it back reverses that', async ({ site, page }) => {
    await site.ready(`notes/${NOTE}`);
    await site.run('etcdctl put fruit/banana purple');
    await expectTask(page, 'wrong');
    await taskButton(page, 'Undo').click();
    await expectTask(page, 'open');
    await expect(site.log).not.toContainText('purple');

    await expect(await yourClusters(page)).toContainText('Last command: etcdctl put fruit/banana purple');
    await page.keyboard.press('Escape');

    await button(page, 'Bring it back').click();
    await expect(site.log).toContainText('purple');
    expect(await site.outputOf('etcdctl get fruit/banana --print-value-only')).toEqual(['purple']);
  });

  const SLOW_START = '{name: nginx, readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 200}}';
  const SLOW_STEP = [
    '---\ntitle: Patience\nsummary: Wait for a pod.\nsection: Sample\nworld: kubernetes\n---',
    '```setup',
    'kubectl create deployment slow --image=nginx --replicas=0',
    `kubectl patch deployment slow -p 'spec: {template: {spec: {containers: [${SLOW_START}]}}}'`,
    '```',
    '```step start\nStart a pod that needs minutes',
    '--- solution\nkubectl scale deployment slow --replicas=1',
    '--- check effects',
    '--- within 400\n```\n',
  ].join('\n');
  const shortcuts = {
    'an empty line': (site: Site) => site.run(''),
    'Do it for me': (site: Site) => taskButton(site.page, 'Do it for me').click(),
  };

  for (const [name, press] of Object.entries(shortcuts)) {
    test(`whose answer just needs time is fast-forwarded by ${name}`, async ({ site, page }) => {
      await page.goto(`embed.htm?page=labs/foreign#lab=${Buffer.from(SLOW_STEP).toString('base64url')}`);
      await expect(taskButton(page, 'Do it for me')).toBeVisible();
      await site.run('kubectl scale --replicas 1 deploy/slow');
      await expect(taskButton(page, 'Fast-forward')).toBeVisible();

      await press(site);
      await expectTask(page, 'done');
      await expect(site.log).toContainText('--replicas 1 deploy/slow');
      await expect(site.log).not.toContainText('deployment slow --replicas=1');
    });
  }
});

test.describe('your progress', () => {
  async function expectNotesDone(site: Site, count: number) {
    await site.open('tracks/etcd');
    await expect(site.page.getByText(new RegExp(`^${count} of \\d+ done$`))).toBeVisible();
  }

  async function doLastStep(site: Site) {
    await skipTo(site, 'on-your-own');
    await site.run((await closingAnswer(site.page)).join('; '));
    await expectTask(site.page, 'done');
  }

  async function deleteApple(site: Site) {
    await skipTo(site, 'delete');
    await site.run('etcdctl del --prefix fruit/app');
    await expectTask(site.page, 'done');
  }

  test('does not count a note of which you have done two of five steps', async ({ site, page }) => {
    await site.ready(`notes/${NOTE}`);
    await expect(page.locator('.note-step')).toHaveCount(5);
    await addBanana(site);
    await doLastStep(site);
    await expectNotesDone(site, 0);
  });

  test('counts a note after three of five steps with the last, even if you start again or delete its clusters', async ({
    site,
    page,
  }) => {
    await site.ready(`notes/${NOTE}`);
    await addBanana(site);
    await deleteApple(site);
    await doLastStep(site);
    await expectNotesDone(site, 1);

    await test.step('start again', async () => {
      await site.ready(`notes/${NOTE}`);
      await page.locator('#step-banana').getByRole('button', { name: 'Start again' }).click();
      await button(page, 'Start a new cluster').click();
      await expect(taskBar(page)).toContainText('Step 1 of');
      await site.answers();
      await expectNotesDone(site, 1);
    });
    await test.step('delete the clusters', async () => {
      const dialog = await yourClusters(page);
      await expect(dialog).toContainText('Earlier attempts');
      for (const folded of (await dialog.locator('details:not([open]) > summary').all()).toReversed())
        await folded.click();
      for (const box of await dialog.getByRole('checkbox').all()) await box.check();
      await button(page, 'Delete selected').click();
      await button(page, 'Yes, delete').click();
      await expect(dialog.getByRole('status')).toContainText('Deleted');
      await expectNotesDone(site, 1);
    });
  });

  test('does not count a note without its last step', async ({ site, page }) => {
    await site.ready(`notes/${NOTE}`);
    await addBanana(site);
    await deleteApple(site);
    await skipTo(site, 'json');
    await site.run('etcdctl --write-out=json get fruit/banana');
    await expectTask(page, 'done');
    await expectNotesDone(site, 0);
  });

  test('does not count the correction of a typo as help', async ({ site, page }) => {
    await site.ready(`notes/${NOTE}`);
    await skipTo(site, 'on-your-own');
    const [first, second, reading] = await closingAnswer(page);
    await site.outputOf(`${first}; ${second}`);

    await site.run(reading.replace('--prefix', '--prefx'));
    await expect(site.log.getByRole('note', { name: 'Tip' }).filter({ hasText: '--prefix' })).toBeVisible();
    await site.input.press('Alt+Enter');
    await expect(site.input).toHaveValue(reading);
    await site.input.press('Enter');
    await expect(reply(page)).toContainText('You did it alone.');
  });
});

test.describe('Today', () => {
  test('brings a missed quiz back the next day, and then after 3, 7 and 21 days', async ({ site, page }) => {
    const quiz = page.locator('.quiz').filter({ hasText: 'Which questions can etcd answer' });
    const answer = async (...choices: RegExp[]) => {
      for (const name of choices) await quiz.getByRole('checkbox', { name }).check();
      await quiz.getByRole('button', { name: 'Check the answer' }).click();
    };
    const expectNothingOn = async (day: number) => {
      await goToDay(page, day);
      await site.open('today');
      await expect(page.getByRole('heading', { name: 'Nothing is due' })).toBeVisible();
    };

    await goToDay(page, 0);
    await site.ready(`notes/${NOTE}`);
    await answer(/^Who lives/);
    await expect(quiz).toContainText('comes back tomorrow');

    for (const day of [1, 1 + 3, 1 + 3 + 7, 1 + 3 + 7 + 21]) {
      await test.step(`day ${day}`, async () => {
        await expectNothingOn(day - 1);
        await goToDay(page, day);
        await site.open('today');
        await answer(/^What is stored/, /^Which keys/);
        await expect(quiz).toContainText('Right.');
      });
    }
    await expectNothingOn(150);
  });

  test('leaves what does not fit into ten minutes for the next round', async ({ site, page }) => {
    const labs = ['first-steps', 'ranges', 'watch', 'find-the-key', 'compaction'];
    await site.open('robots.txt');
    await page.evaluate((labs) => {
      localStorage.setItem(
        'kubarium.progress',
        `kubarium-progress 1\n${labs.map((lab) => `solved ${lab}\n`).join('')}`,
      );
      localStorage.setItem('kubarium.levels', labs.map((lab) => `repeat lab ${lab} 0 1\n`).join(''));
    }, labs);

    await site.open('today');
    const round = page.getByRole('region', { name: 'Your round' });
    await expect(round).toContainText(/About ([5-9]|1[0-5]) minutes to go/);
    const turns = await round.getByText('A lab that you solved with help').count();
    expect(turns).toBeLessThan(labs.length);

    for (let turn = 0; turn < turns; turn += 1) {
      await button(page, 'Skip for now').click();
      await expect(round.locator('.over')).toHaveCount(turn + 1);
    }
    await expect(page.getByText('More is due, but it can wait until tomorrow.')).toBeVisible();
    await expect(button(page, 'Start another round')).toBeVisible();
  });
});

test.describe('a drill', () => {
  const READ_A_KEY = 'drills#keys/get';

  async function enter(page: Page, line: string) {
    const prompt = page.getByRole('textbox', { name: 'Your command' });
    await prompt.fill(line);
    await prompt.press('Enter');
  }

  /** Comes back on a day for a round with one drill, and returns the key that it asks you to read. */
  async function askedKey(page: Page, day: number): Promise<string> {
    await page.goto('robots.txt');
    await goToDay(page, day);
    await page.goto(READ_A_KEY);
    await expect(taskBar(page)).toContainText('Read the key');
    return taskBar(page).locator('.task-title code').innerText();
  }

  test.beforeEach(async ({ page }) => {
    // A drill that you have met before comes without an example.
    await page.goto('robots.txt');
    await page.evaluate(() => localStorage.setItem('kubarium.drills', 'drill keys/get 1 1\ndrill keys/put 1 1\n'));
  });

  test('that you miss comes back the next day, and then after 3, 7, 21 and 60 days', async ({ site: _, page }) => {
    const key = await askedKey(page, 0);
    await enter(page, `etcdctl del ${key}`);
    await expectTask(page, 'wrong');
    await enter(page, `etcdctl get --print-value-only ${key}`);
    await expect(reply(page)).toHaveText('Right, this time. This drill comes back tomorrow.');

    for (const [day, interval] of [
      [1, 3],
      [4, 7],
      [11, 21],
      [32, 60],
    ]) {
      await test.step(`day ${day}`, async () => {
        await enter(page, `etcdctl get --print-value-only ${await askedKey(page, day)}`);
        await expect(reply(page)).toHaveText(`Right. This drill comes back in ${interval} days.`);
      });
    }
  });

  test('does not count an unknown subcommand, and opens no editor', async ({ site, page }) => {
    const key = await askedKey(page, 0);
    await enter(page, `etcdctl fetch ${key}`);
    await expect(reply(page)).toContainText('That try does not count.');

    await enter(page, 'vi answer');
    await expect(reply(page)).toContainText('That opens a full-screen program.');
    await expect(site.screen).toBeHidden();
    await expect(page.getByRole('group', { name: 'Output' })).toHaveText(/vi answer\s*$/);

    await enter(page, `etcdctl get --print-value-only ${key}`);
    await expect(reply(page)).toHaveText(/^Right\. /);
  });

  test('keeps an unfinished round for as long as its tab', async ({ site, page, context }) => {
    const round = 'drills#keys/put,keys/get';
    await site.open(round);
    await expect(taskBar(page)).toContainText('under the key');
    const [value, key] = await taskBar(page).locator('.task-title code').allTextContents();
    await enter(page, `etcdctl put -- '${key}' '${value}'`);
    await taskButton(page, 'Next').click();
    await page.reload();
    await expect(taskBar(page)).toContainText('Drill 2 of 2');

    const newTab = await context.newPage();
    await newTab.goto(round);
    await expect(taskBar(newTab)).toContainText('Drill 1 of 2');
  });
});

test('a question has no why and no tips while you search for its fault', async ({ site, page }) => {
  const prompt = page.getByRole('textbox', { name: 'Your command for this question' });
  const output = page.getByRole('log', { name: 'Output' });
  await site.open('questions#find-member');

  for (const [line, answer] of [
    ['etcdctl get a --prefx', 'unknown flag'],
    ['why', /why: .*(not found|not available)/],
  ] as const) {
    await prompt.fill(line);
    await prompt.press('Enter');
    await expect(output).toContainText(answer);
  }
  await expect(page.getByRole('note', { name: 'Tip' })).toHaveCount(0);
});

test.describe('an incident', () => {
  // A new fault can take over this seed. Then `kubarium incidents content no-replicas` finds another one.
  const SCALED_TO_ZERO = 'incidents#easy-35';
  const REPAIR = `kubectl -n freight patch deploy/routes -p '{"spec": {"replicas": 2}}'; kubectl -n freight rollout status deploy/routes`;

  async function repairAndName(site: Site) {
    await site.outputOf(`${REPAIR}; sleep 2`);
    await taskButton(site.page, 'Check').click();
    await site.page.getByRole('radio', { name: 'routes is scaled to zero' }).check();
    await taskButton(site.page, 'Name the cause').click();
    await expect(reply(site.page)).toHaveText('Resolved.');
  }

  test('is not repaired by a rollback, which loses the change of the latest release', async ({ site, page }) => {
    await site.open(SCALED_TO_ZERO);
    await labIsReady(page);
    await site.outputOf(`kubectl -n freight rollout undo deploy/routes; ${REPAIR}; sleep 2`);
    await taskButton(page, 'Check').click();
    await expect(reply(page)).toHaveText('Not yet. routes has lost AUDIT_LOG=on from its latest release.');
  });

  test('counts the time that you skip, and keeps your first repair as its result', async ({ site, page }) => {
    test.slow();
    const result = page.locator('.incident-result code');
    await site.open(SCALED_TO_ZERO);
    await labIsReady(page);

    await test.step('skip five minutes', async () => {
      await button(page, 'Show the diagram').click();
      await expect(async () => {
        await button(page, 'Skip ahead').click();
        await expect(page.locator('.incident-clock')).toHaveText(/Open for (0[5-9]|[1-5]\d):/, { timeout: 2_000 });
      }).toPass({ timeout: 120_000 });
    });
    await repairAndName(site);
    await expect(result).toContainText(/Repaired and checked in (0[5-9]|[1-5]\d):/);
    const first = await result.innerText();

    await test.step('repair it again, and faster', async () => {
      await button(page, 'Start over').click();
      await labIsReady(page);
      await repairAndName(site);
      await expect(result).toHaveText(first);
    });
  });

  test('has as many things that only look wrong as it has faults', async ({ site, page }) => {
    await site.open('incidents#hard-4711');
    await labIsReady(page);
    await expect(taskBar(page)).toContainText('Find the 3 faults');
    await button(page, 'Show the solution').click();

    const debrief = page.getByRole('region', { name: 'The solution' });
    await expect(debrief.locator('h4 + .prose')).toHaveCount(3);
    await expect(debrief.locator('h3:text-is("What did not matter") + .prose > p')).toHaveCount(3);
  });

  test('of the day only starts a streak if you name all its causes', async ({ site, page }) => {
    test.slow();
    // A new fault can take over this day. Then its solution shows the new causes.
    const causes = [
      'The Service sales also selects a pod that serves nothing',
      'The indexer of lobby ends after one round',
    ];
    const repairs = [
      'helm upgrade --namespace=cinema --reuse-values --set-string indexer.mode=loop lobby ~/chart',
      `kubectl -n cinema patch deploy/sales-backup -p 'spec: {template: {metadata: {labels: {app: spare}}}}'`,
    ];
    const choices = page.getByRole('group', { name: 'Possible causes' });
    const repairAndChoose = async (...chosen: Locator[]) => {
      await labIsReady(page);
      await site.outputOf(`${repairs.join('; ')}; sleep 8`);
      await expect(async () => {
        if (await choices.isHidden()) await taskButton(page, 'Check').click({ timeout: 2_000 });
        await expect(choices).toBeVisible({ timeout: 15_000 });
      }).toPass({ timeout: 90_000 });
      for (const choice of chosen) await choice.check();
      await taskButton(page, 'Name the cause').click();
    };
    const [first, second] = causes.map((cause) => choices.getByLabel(cause));
    const wrong = choices
      .locator('label')
      .filter({ hasNotText: new RegExp(causes.join('|')) })
      .first();

    await goToDay(page, 0);
    await site.open('incidents#today');
    await repairAndChoose(first, wrong);
    await expect(reply(page)).toHaveText('You named 1 of 2 correctly.');
    await expect(page.locator('.incident-result')).toContainText('Streak: 0 days.');

    await button(page, 'Start over').click();
    await repairAndChoose(first, second);
    await expect(page.locator('.incident-result')).toContainText('Streak: 1 day.');
  });
});

test('a trial has no clock, and the notes of the tasks that you pass count as done', async ({ site, page }) => {
  test.slow();
  await goToDay(page, 0);
  await site.open('trials/etcd');
  await button(page, 'Start the trial').click();
  await page.getByRole('link', { name: 'Task 1' }).click();
  const key = await page.locator('.exam-task').getByRole('button', { name: '/limit' }).innerText();
  await site.answers();
  const history = await site.outputOf(
    `for revision in $(seq 20); do etcdctl get ${key} --rev=$revision 2>&1 | grep -x '[0-9]*'; done`,
  );
  await site.outputOf(`printf ${history.findLast((value) => value !== '0')} | etcdctl put ${key}`);
  await expect(page.getByRole('timer')).toHaveCount(0);

  await test.step('continue a week later', async () => {
    await site.open('robots.txt');
    await goToDay(page, 7);
    await site.open('trials/etcd');
    await expect(site.log).toContainText(`etcdctl put ${key}`);
    await button(page, 'Finish').click();
    await button(page, 'Yes, finish the trial').click();
  });
  await expect(page.getByText('This counts as done: Watch and revisions.')).toBeVisible();
  await site.open('tracks/etcd');
  await expect(page.getByText(/^1 of \d+ done · trial/)).toBeVisible();
});

test.describe('an exam', () => {
  test('keeps your work while its tab is closed, but its ten minutes run on', async ({ site, page, context }) => {
    await site.open('exam#timed-restore');
    await button(page, 'Start the restore').click();
    await expect(page.getByRole('timer')).toHaveText(/^(10:00|0?9:\d\d)$/);
    await site.answers();
    await site.outputOf('echo half done > plan');
    await site.open('robots.txt');
    const leftAt = Date.now();

    const later = new Site(await context.newPage());
    await context.clock.setSystemTime(leftAt + 5 * MINUTE);
    await later.ready('exam');
    await expect(later.page.getByRole('timer')).toHaveText(/^0?[34]:\d\d$/);
    expect(await later.outputOf('cat plan')).toEqual(['half done']);

    await later.open('robots.txt');
    await context.clock.setSystemTime(leftAt + 11 * MINUTE);
    await later.open('exam');
    await expect(later.page.getByRole('heading', { level: 1 })).toHaveText('Not restored yet');
  });

  test('sends a task that you got wrong to Today, but none that you skipped', async ({ site, page }) => {
    test.slow();
    await goToDay(page, 0);
    await site.open('exam');
    await page.getByRole('combobox', { name: 'Length of the exam' }).selectOption('30 minutes');
    await button(page, 'Start the exam').click();
    await page.getByRole('link', { name: 'Task 2' }).click();
    await expect(taskBar(page)).toContainText('Task 2 of');
    await site.answers();
    await site.outputOf('kubectl create namespace no-answer');
    await button(page, 'End the exam').click();
    await button(page, 'Yes, end the exam').click();
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Mock CKA exam: 0 %');

    await goToDay(page, 1);
    await site.open('today');
    await expect(
      page.getByRole('region', { name: 'Your round' }).getByText('An exam task that you missed'),
    ).toHaveCount(1);
    // A round only has room for one such task, so the record has to show that no other one waits.
    const record = await page.evaluate(() => localStorage.getItem('kubarium.levels') ?? '');
    expect(record.match(/^repeat task /gm)).toHaveLength(1);
  });
});

test('a question has a new case each time', async ({ page }) => {
  // The test's own browser draws the same numbers at each visit.
  await using site = await moveToAnotherBrowser(page);
  const askedCommand = async () => {
    await site.open('robots.txt');
    await site.open('questions#trace-pod');
    await expect(reply(site.page)).toContainText('Choose the parts in the order');
    return site.page.locator('.question-command').innerText();
  };

  // The cases are few, so chance can repeat one.
  const first = await askedCommand();
  await expect.poll(askedCommand, { timeout: 60_000 }).not.toBe(first);
});
