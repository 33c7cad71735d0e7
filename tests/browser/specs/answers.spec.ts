// The page judges answers in other words than the solution's as the program does, and notices harm.
import type { Browser, TestInfo } from '@playwright/test';
import { writeFileSync } from 'node:fs';
import { Learner, failedReviews, samplesOf, type Outcome, type StepSamples } from '../support/answers';
import { isSolved } from '../support/lab-solution';
import { SEED, seedRandom } from '../support/sample.mjs';
import { Site, clock, expect, test } from '../support/site';
import { expectTask, labIsReady, reply, taskButton } from '../support/task';

const ESSENTIALS = ['how-kubernetes-works', 'how-etcd-works', 'etcd-in-kubernetes'];
const COMPONENTS = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubelet',
  'container-runtime',
  'kube-proxy',
  'node-controller',
];
const DINER = 'run-an-application';

/** Plays steps in their order: a wrong answer, a slip, and the solution with other quotes. It reloads at one of them. */
async function playInOrder(site: Site, note: string, steps: StepSamples[], reloadAt: string): Promise<Outcome[]> {
  const learner = new Learner(site, note);

  for (const [index, step] of steps.entries()) {
    if (index === 0 || step.chapter !== steps[index - 1].chapter) {
      await learner.open(step);
    } else {
      await taskButton(site.page, 'Next').click();
      await learner.arriveAt(step.id);
    }
    if (step.id === reloadAt) await learner.reload(step.id);

    for (const wrong of step.wrong.slice(0, 1)) {
      await learner.answer(step.id, wrong);
      await learner.undo(step.id);
    }
    if (step.slip) await learner.answer(step.id, step.slip);
    if (step.requoted) await learner.answer(step.id, step.requoted);
    await learner.finish();
  }
  return learner.outcomes;
}

/** Gives each further answer in a browser of its own: a right one finishes its step, and two wrong ones can add up to that. */
async function playFurtherAnswers(browser: Browser, note: string, steps: StepSamples[]): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const step of steps) {
    for (const sample of [...step.wrong.slice(1), ...step.alsoRight]) {
      await using context = await browser.newContext();
      await context.addInitScript(seedRandom, SEED);

      const learner = new Learner(new Site(await context.newPage()), note);
      await learner.open(step);
      await learner.answer(step.id, sample);
      outcomes.push(...learner.outcomes);
    }
  }
  return outcomes;
}

/** Fails if a verdict differs from the program's. All outcomes go into the test's folder, with their times. */
function expectSameVerdicts(outcomes: Outcome[], info: TestInfo) {
  writeFileSync(info.outputPath('outcomes.json'), JSON.stringify(outcomes, null, 2));
  expect(outcomes.length).toBeGreaterThan(0);
  expect(outcomes.filter((outcome) => outcome.difference)).toEqual([]);
}

for (const note of [...ESSENTIALS, ...COMPONENTS, DINER]) {
  test(`${note} gets the program's verdicts`, async ({ site, browser }, info) => {
    test.setTimeout(3_600_000);
    const steps = await samplesOf(note);
    const middle = steps[Math.floor(steps.length / 2)];

    const inOrder = await playInOrder(site, note, steps, middle.id);
    await site.page.goto('about:blank');
    expectSameVerdicts([...inOrder, ...(await playFurtherAnswers(browser, note, steps))], info);
  });
}

const SAMPLES = [
  { world: 'etcd', note: 'how-etcd-works', ids: ['put-devices', 'prefix'] },
  { world: 'Kubernetes', note: 'kube-controller-manager', ids: ['tap', 'authors', 'delete-set'] },
];

for (const { world, note, ids } of SAMPLES) {
  test(
    `steps on ${world} get the program's verdicts, also after a reload`,
    { tag: '@gate' },
    async ({ site }, info) => {
      const warnings = failedReviews(site.page);
      const outcomes = await playInOrder(site, note, await samplesOf(note, ids), ids[ids.length - 1]);

      expectSameVerdicts(outcomes, info);
      expect(warnings).toEqual([]);
    },
  );
}

test('the solution is accepted to the letter after a wrong value', async ({ site, page }) => {
  await new Learner(site, 'how-etcd-works').open({ id: 'put-devices', chapter: 'chapter-programs-share-their-keys' });
  await site.run('etcdctl put devices/oven 10.0.0.6');
  await expectTask(page, 'wrong');

  await site.run('etcdctl put devices/printer 10.0.0.7\netcdctl put devices/oven 10.0.0.5');
  await expectTask(page, 'done');
});

test('the essay refuses an answer that deletes everything, and one without its parts', async ({ site, page }) => {
  const learner = new Learner(site, 'how-kubernetes-works');
  await learner.open({ id: 'start-dns', chapter: 'chapter-coredns-gives-it-a-name' });
  await site.run('kubectl delete all --all; kubectl apply -f parts/coredns.yaml; kubectl run visitor --image=nginx');
  await expect(reply(page)).toHaveText(/^You deleted the \w+ web, which has to stay\./);

  await learner.open({ id: 'start-etcd', chapter: 'chapter-etcd-remembers-what-should-run' });
  await site.run('cp parts/etcd.yaml /etc/kubernetes/manifests; rm -r parts');
  await expect(reply(page)).toContainText('Later steps need the files in ~/parts.');
  await learner.undo('start-etcd');
  expect(await site.outputOf('ls parts/etcd.yaml')).toEqual(['parts/etcd.yaml']);
});

test('a step names what you have tidied up, and Undo brings it back', async ({ site, page }) => {
  const learner = new Learner(site, 'how-kubernetes-works');
  await learner.open({ id: 'start-etcd', chapter: 'chapter-etcd-remembers-what-should-run' });
  await site.run('rm hello.yaml; cp parts/etcd.yaml /etc/kubernetes/manifests');
  await expectTask(page, 'done');
  await expect(reply(page)).toHaveText('Unlike the solution, you deleted /root/hello.yaml.');

  await learner.undo('start-etcd');
  await expectTask(page, 'open');
  expect(await site.outputOf('ls hello.yaml')).toEqual(['hello.yaml']);
});

test('a lab stays open without CoreDNS, until Undo brings it back', { tag: '@gate' }, async ({ site, page }) => {
  await site.open('labs/first-pod');
  await labIsReady(page);
  const solution = (await page.locator('details.solution .typed pre').allTextContents()).join('\n');

  await site.outputOf('kubectl -n kube-system delete deploy coredns');
  await site.run(solution);
  await expect(reply(page)).toHaveText('Not yet. You deleted the Deployment coredns, which has to stay.');

  await taskButton(page, 'Undo').click();
  await expect(reply(page)).not.toContainText('coredns');
  await labIsReady(page);
  await site.run(solution);
  await isSolved(page);
});

test('a lab notices harm in the middle of a pasted answer', async ({ site, page }) => {
  await site.open('labs/find-the-key');
  await labIsReady(page);
  const solution = (await page.locator('details.solution .typed pre').allTextContents()).join('\n');

  await site.run(
    solution.replace(
      /etcdctl put \/answer\/count (.*)/,
      'n=$1; etcdctl del --prefix /services/; etcdctl put /answer/count $$n',
    ),
  );
  await expect(reply(page)).toHaveText(/^Not yet\. You deleted the key \/services\//);
});

test('a reload beside a running watch gives no warning', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready();
  // The watch connects after its line has ended, as it does where the code of etcdctl has to load first.
  await site.run('(sleep 1; etcdctl watch color) &');
  await site.outputOf('sleep 2; etcdctl put color blue; sleep 1');
  await site.outputOf('echo done');

  await page.reload();
  await site.answers();
  await expect(page.getByText(/different result/)).toBeHidden();
  await expect(clock(page)).toHaveText(/\b0?[0-4]:\d\d/);
});
