// No word is cut, covered or broken in the pictures, insides and panels, or in the steps of Follow and of the stories.
import { ended, isAtEnd, next, player, savePicture } from '../support/player';
import { expectLegible, expectLegibleAtEachSize, SIZES, whilePaused } from '../support/scenes';
import { button, choose, expect, setSpeed, type Site, test } from '../support/site';
import type { Page } from '@playwright/test';

test.use({ viewport: SIZES[0] });

function check(page: Page, scene: string) {
  return whilePaused(page, () => expectLegibleAtEachSize(page, scene));
}

const pods = (page: Page) => page.getByRole('button', { name: /^pod default\// });

async function start(site: Site, page: Page, world: string, node: string) {
  await site.ready(`embed.htm?page=tour&${world}`);
  await setSpeed(page, 10);
  await expect.poll(() => site.saysOf(node), { timeout: 90_000 }).toContain('node, ready');
}

test('the first cluster is legible through a rollout, a stuck rollout and a lost node', async ({ site, page }) => {
  await site.ready('tour');
  await expect(pods(page)).toHaveCount(3);
  await check(page, 'first');
  await site.outputOf('kubectl set image deployment web nginx=nginx:1.27 && kubectl rollout pause deployment web');
  await expect(pods(page).filter({ hasText: 'revision 2' }).first()).toBeVisible();
  await check(page, 'rollout');
  await site.outputOf(
    'kubectl rollout resume deployment web && kubectl set image deployment web nginx=nginx:no-such-tag',
  );
  await site.outputOf(
    'kubectl expose deployment web --port=80; kubectl run crash --image=busybox -- false; kubectl create service clusterip shop --tcp=80',
  );
  await site.outputOf(`kubectl run nowhere --image=nginx --overrides='{"spec":{"nodeSelector":{"disk":"ssd"}}}'`);
  await setSpeed(page, 10);
  await expect(
    pods(page)
      .filter({ hasText: /ImagePull.*revision 3/ })
      .first(),
  ).toBeVisible();
  await expect(pods(page).filter({ hasText: 'restarts:' })).toBeVisible();
  await check(page, 'stuck');
  await site.act('kube-scheduler', 'Cut off');
  await site.act('kubelet worker1', 'Stop');
  await expect.poll(() => site.saysOf('worker1'), { timeout: 90_000 }).toContain('notready');
  const [panel, diagram] = await Promise.all(
    ['.panel', '#pane-cluster'].map((part) => page.locator(part).boundingBox()),
  );
  expect(panel!.x + panel!.width).toBeLessThanOrEqual(diagram!.x);
  await check(page, 'lost');
});

test(
  'twelve workloads fit a laptop: the list counts the rest, and a failing one says why',
  { tag: '@gate' },
  async ({ site, page }) => {
    await page.setViewportSize({ width: 1366, height: 650 });
    await site.ready('');
    await site.outputOf(
      'for n in $(seq 10); do kubectl create deployment shop$n --image=nginx; done; kubectl create deployment bad --image=nginx:nope',
    );
    await expect(page.locator('.diagram [data-part="Deployment bad"]')).toContainText(/1 pod: .*image/);
    await expect(page.locator('.diagram text', { hasText: 'image not found' }).first()).toBeVisible();
    await expect(page.locator('.diagram-box')).not.toHaveClass(/long/);
    await expectLegible(page, 'twelve');

    await page.getByRole('button', { name: /^Show \d+ more$/ }).click();
    await expect(page.getByRole('button', { name: /^deployment default\// })).toHaveCount(12);
    await expect(page.getByRole('button', { name: /^replicaset default\// })).toHaveCount(12);
  },
);

test('three control planes are legible', async ({ site, page }) => {
  await start(site, page, 'world=ha', 'worker2');
  await site.act('kube-apiserver controlplane2', 'Stop');
  await button(page, 'Close the details').click();
  await check(page, 'three');
});

test('a hundred workers are legible', async ({ site, page }) => {
  await start(site, page, 'world=at-work&workers=100', 'worker100');
  await check(page, 'hundred');
});

test('an election is legible', async ({ site, page }) => {
  await site.ready();
  const leader = await site.leader();
  await check(page, 'etcd');
  await site.act(leader, 'Kill');
  await site.act('etcd-2', 'Cut off');
  await button(page, 'Close the details').click();
  await expect(page.locator('.is-candidate').first()).toBeAttached();
  await check(page, 'election');
});

test('pointing shows the partners, the diagram is saved, and a remote steps through the latest change', async ({
  site,
  page,
}) => {
  await site.ready('tour');
  await site.component('etcd controlplane').hover();
  await expect(page.locator('.part[data-lit] .label')).toHaveText(['kube-apiserver', 'etcd']);
  expect((await savePicture(page, 'PNG')).name).toBe('cluster-diagram.png');

  await choose(page, 'Layout', 'Practice');
  await expect(page.locator('.diagram')).toBeHidden();
  await choose(page, 'Layout', 'Teach');
  await expect(page.getByRole('heading', { name: 'See the pods' })).toBeHidden();
  await site.run('kubectl scale deployment web --replicas=4');
  await expect(pods(page)).toHaveCount(4);
  await site.run('kubectl get pods');
  await expect(button(page, 'Follow: kubectl get pods')).toBeVisible();
  await page.keyboard.press('PageDown');
  const story = page.getByRole('region', { name: /^Follow kubectl scale/ });
  await expect(story).toContainText('kubectl asks the API server');
  await page.keyboard.press('PageDown');
  await expect(story).toContainText('etcd stores');
  await page.keyboard.press(' ');
  await expect(story.locator('[aria-current=step]')).toHaveAccessibleName(/^Step 3:/);
  // A remote sends this key to pause, but beside a prompt, it begins a command.
  await page.keyboard.type('./find');
  await expect(site.input).toHaveValue('./find');
});

const PARTS = [
  'kube-apiserver',
  'etcd controlplane',
  'kube-controller-manager',
  'kube-scheduler',
  'kubelet worker1',
  'container runtime worker1',
  'kube-proxy worker1',
  'coredns',
];

const LONG_NAME = 'checkout-payment-gateway';
const PROBE =
  '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","readinessProbe":{"httpGet":{"port":80}}}]}}}}';

/** The applications to look at, each with the commands that create it, and the command that the pictures then show. */
const APPLICATIONS = [
  { name: 'web', namespace: 'default', setup: [] },
  {
    name: LONG_NAME,
    namespace: 'customer-production',
    setup: ['customer-staging', 'customer-production'].flatMap((namespace) => [
      `kubectl create namespace ${namespace}`,
      `kubectl -n ${namespace} create deployment ${LONG_NAME} --image=nginx`,
      `kubectl -n ${namespace} patch deployment ${LONG_NAME} -p '${PROBE}'`,
      `kubectl -n ${namespace} expose deployment ${LONG_NAME} --port=80`,
      `kubectl -n ${namespace} rollout status deployment ${LONG_NAME}`,
    ]),
  },
];

/** Creates an application, adds a pod to it, and waits until that is ready. */
async function scaleUp(site: Site, { name, namespace, setup }: (typeof APPLICATIONS)[number]) {
  if (setup.length > 0) await site.outputOf(setup.join('; '), 120_000);
  await site.run(`kubectl scale -n ${namespace} deployment ${name} --replicas=4`);
  await expect(site.log).toContainText('scaled');
  await site.outputOf(`kubectl -n ${namespace} rollout status deployment ${name}`);
}

for (const application of APPLICATIONS) {
  const { name, namespace } = application;

  test(`the panels and insides are legible with ${name}`, async ({ site, page }) => {
    test.slow();
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await site.ready('./');
    await scaleUp(site, application);
    await button(page, 'Pause time').click();
    await expectLegibleAtEachSize(page, `${name}, diagram`);

    for (const part of PARTS) {
      await page.locator(`.diagram [data-component="${part.replace('etcd ', '')}"]`).click();
      await expect(site.panel.locator('.about p').first()).toBeVisible();
      await expectLegibleAtEachSize(page, `${name}, panel of ${part}`);

      await site.panel.getByRole('button', { name: 'Look inside' }).click();
      await expect(site.inside.locator('.in-slide:not([aria-busy=true]) .in-body > *')).toBeVisible();
      await expectLegibleAtEachSize(page, `${name}, inside of ${part}`);
      await page.locator('.way-back').click();
    }

    for (const part of ['worker1', `deployment ${namespace}/${name}`, `pod ${namespace}/${name}`]) {
      await page
        .getByRole('button', { name: new RegExp(`^${part}`) })
        .first()
        .click();
      await expect(site.panel.locator('.about p').first()).toBeVisible();
      await expectLegibleAtEachSize(page, `${name}, panel of ${part}`);
    }
    await button(page, 'Details').click();
    await expect(page.locator('.part-details .facts')).toBeVisible();
    await expectLegibleAtEachSize(page, `${name}, details of a pod`);
  });

  test(`each step of Follow is legible with ${name}, also in a presentation`, async ({ site, page }) => {
    test.slow();
    await site.ready('./');
    await scaleUp(site, application);
    await page.getByRole('button', { name: /^Follow: kubectl scale/ }).click();
    const follow = player(page, /^Follow /);
    await ended(follow);

    for (const size of SIZES) {
      await page.setViewportSize(size);
      for (const way of size.width < 860 ? ['Follow'] : ['Follow', 'Present']) {
        if (way === 'Present') await present(page);
        await follow.getByRole('button', { name: /^Step 1:/ }).click();

        for (let step = 1; ; step++) {
          // By then, the words of the step's first message have appeared.
          await page.waitForTimeout(500);
          await expectLegible(page, `${name}, ${way}, step ${step}`);
          if (await isAtEnd(follow)) break;
          await next(follow);
        }
        if (way === 'Present') await button(page, 'Leave the presentation').click();
      }
    }
  });
}

/** Begins a presentation in the window as it is, whose size could not be changed on the full screen. */
async function present(page: Page) {
  await page.evaluate(() => (document.documentElement.requestFullscreen = async () => {}));
  await button(page, 'Present').click();
}

test('beside a note, the panels fit, and an inside is at rest until you act', async ({ site, page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await site.ready('tour');
  for (const part of PARTS) {
    await page.locator(`.diagram [data-component="${part.replace('etcd ', '')}"]`).click();
    await expect(site.panel.locator('.about p').first()).toBeVisible();
    await expectLegible(page, `note, panel of ${part}`);
  }

  await site.ready('notes/taking-it-apart');
  for (const name of ['apiserver', 'etcd', 'controllers', 'scheduler', 'kubelet', 'runtime', 'kube-proxy']) {
    await page.evaluate((name) => {
      history.pushState(null, '', `${location.pathname}?inside=${name}`);
      dispatchEvent(new PopStateEvent('popstate'));
    }, name);
    await expect(site.inside.locator('.in-slide:not([aria-busy=true]) .in-rest')).toBeVisible();
    await expectLegibleAtEachSize(page, `note, ${name} at rest`);
  }
});

const STORIES = {
  './': ['Kill a pod', 'Ship a bad image', "Pull a node's plug", 'Stop etcd'],
  etcd: ['Write a key', 'Kill the leader', 'Split the network', 'Lose the majority'],
};

for (const [path, titles] of Object.entries(STORIES)) {
  test(`each step of the stories at ${path} is legible`, async ({ site, page }) => {
    test.slow();
    // A discarded entry falls across the others.
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await site.ready(path);

    for (const title of titles) {
      await page.getByRole('button', { name: new RegExp(`^${title}`) }).click();
      const story = player(page, title);
      await story.locator('[aria-current=step]:enabled').waitFor();
      await expect(page.locator('.pane-cluster')).toBeInViewport({ ratio: 0.9 });

      for (let step = 1; ; step++) {
        await expectLegibleAtEachSize(page, `${title}, step ${step}`);
        if (await isAtEnd(story)) break;
        await next(story);
      }
    }
  });
}

test('a cause sits on its object, and is legible', async ({ site, page }) => {
  await site.ready('tour');
  await site.outputOf(
    'kubectl taint node worker1 repair=yes:NoSchedule; kubectl label $(kubectl get pods -o name | head -n 1) app=other --overwrite',
  );
  await expect(page.getByRole('img', { name: /^worker1: the taint repair=yes/ })).toBeVisible();
  await expect(pods(page).filter({ hasText: 'it lacks app=web' })).toBeVisible();
  await check(page, 'causes');

  await site.outputOf('sed -i s/:2379/:2399/ /etc/kubernetes/manifests/kube-apiserver.yaml');
  await expect(page.getByRole('img', { name: /^controlplane: .*:2399/ })).toBeVisible();
  await check(page, 'edited');
});
