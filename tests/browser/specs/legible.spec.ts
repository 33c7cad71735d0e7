// The diagram is legible in its main scenes at three sizes, and the layouts for practicing and teaching work.
import { atEachSize } from '../support/scenes';
import { isAtEnd, next, player, savePicture } from '../support/player';
import { button, choose, expect, setSpeed, type Site, test } from '../support/site';
import type { Page } from '@playwright/test';

/** Texts that are too small, that overlap, that leave their box, or that an arrow crosses. Runs in the page. */
function flaws(): string[] {
  const svg = document.querySelector('.diagram') as SVGSVGElement;
  const scale = svg.getScreenCTM()?.a ?? 0;
  // A text's box is higher than its letters.
  const texts = [...svg.querySelectorAll<SVGTextElement>('text:not(.packets *)')]
    .filter((text) => text.textContent)
    .map((text) => {
      const { x, y, width, height } = text.getBBox();
      return { text, left: x, right: x + width, top: y + 2, bottom: y + height - 2 };
    });
  const points = [...svg.querySelectorAll<SVGPathElement>('.edge .line, .route .line')].flatMap((line) =>
    Array.from({ length: Math.floor(line.getTotalLength() / 3) }, (_, step) => line.getPointAtLength(step * 3)),
  );
  const found = texts.length < 10 ? ['there are hardly any texts'] : [];
  texts.forEach(({ text, left, right, top, bottom }, at) => {
    const say = (flaw: string) => found.push(`“${text.textContent}” ${flaw}`);
    if (Number.parseFloat(getComputedStyle(text).fontSize) * scale < 11.95) say('is too small');
    if (points.some(({ x, y }) => x > left && x < right && y > top && y < bottom)) say('is crossed by an arrow');
    const box = text.closest('.part, .pod, .stop')?.querySelector<SVGGraphicsElement>('.body')?.getBBox() ?? svg.viewBox.baseVal;
    if (left < box.x - 0.5 || right > box.x + box.width + 0.5) say('leaves its box');
    for (const other of texts.slice(at + 1)) {
      if (left < other.right && other.left < right && top < other.bottom && other.top < bottom) say(`lies on “${other.text.textContent}”`);
    }
  });
  return found;
}

function check(page: Page, scene: string) {
  return atEachSize(page, scene, async (message) => {
    // The layout has followed the size when the picture fills the width of its pane.
    const gap = (svg: SVGSVGElement) => svg.clientWidth - svg.viewBox.baseVal.width * (svg.getScreenCTM()?.a ?? 0);
    await expect.poll(() => page.locator('.diagram').evaluate(gap)).toBeLessThan(24);
    await expect.soft.poll(() => page.evaluate(flaws), { message }).toEqual([]);
  });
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
  await site.outputOf('kubectl rollout resume deployment web && kubectl set image deployment web nginx=nginx:no-such-tag');
  await site.outputOf('kubectl expose deployment web --port=80; kubectl run crash --image=busybox -- false; kubectl create service clusterip shop --tcp=80');
  await site.outputOf(`kubectl run nowhere --image=nginx --overrides='{"spec":{"nodeSelector":{"disk":"ssd"}}}'`);
  await setSpeed(page, 10);
  await expect(pods(page).filter({ hasText: /ImagePull.*revision 3/ }).first()).toBeVisible();
  await expect(pods(page).filter({ hasText: 'restarts:' })).toBeVisible();
  await check(page, 'stuck');
  await site.act('kube-scheduler', 'Cut off');
  await site.act('kubelet worker1', 'Stop');
  await expect.poll(() => site.saysOf('worker1'), { timeout: 90_000 }).toContain('notready');
  const [panel, diagram] = await Promise.all(['.panel', '#pane-cluster'].map((part) => page.locator(part).boundingBox()));
  expect(panel!.x + panel!.width).toBeLessThanOrEqual(diagram!.x);
  await check(page, 'lost');
});

test('twelve workloads fit a laptop: the list counts the rest, and a failing one says why', { tag: '@gate' }, async ({ site, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await site.ready('');
  await site.outputOf('for n in $(seq 10); do kubectl create deployment shop$n --image=nginx; done; kubectl create deployment bad --image=nginx:nope');
  await expect(page.locator('.diagram [data-part="Deployment bad"]')).toContainText(/1 pod: .*image/);
  await expect(page.locator('.diagram text', { hasText: 'image not found' }).first()).toBeVisible();
  await expect(page.locator('.diagram-box')).not.toHaveClass(/long/);
  expect(await page.evaluate(flaws)).toEqual([]);

  await page.getByRole('button', { name: /^Show \d+ more$/ }).click();
  await expect(page.getByRole('button', { name: /^deployment default\// })).toHaveCount(12);
  await expect(page.getByRole('button', { name: /^replicaset default\// })).toHaveCount(12);
});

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
  const isLegible = (message: string) => expect.soft.poll(() => page.evaluate(flawsBesideDiagram), { message }).toEqual([]);
  await atEachSize(page, 'etcd', isLegible);
  await site.act(leader, 'Kill');
  await site.act('etcd-2', 'Cut off');
  await button(page, 'Close the details').click();
  await expect(page.locator('.is-candidate').first()).toBeAttached();
  await atEachSize(page, 'election', isLegible);
});

test('pointing shows the partners, the diagram is saved, and a remote steps through the latest change', async ({ site, page }) => {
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

/** Texts in etcd's pictures and in the player that are too small, cut off at a side, or on each other. Runs in the page. */
function flawsBesideDiagram(): string[] {
  const found: string[] = [];
  const boxes: [string, DOMRect][] = [];
  for (const element of document.querySelectorAll('.raft-ring text, .raft-head *, .raft-cell, .raft-label, .raft-commit, .store-title, .player-caption')) {
    const [words, box] = [element.textContent, element.getBoundingClientRect()];
    if (!words || box.width === 0 || element.closest('.raft-packet')) continue;

    const isDrawn = element instanceof SVGGraphicsElement;
    const scale = isDrawn ? (element.getScreenCTM()?.a ?? 0) : 1;
    if (Number.parseFloat(getComputedStyle(element).fontSize) * scale < 11.95) found.push(`“${words}” is too small`);
    if (box.left < 0 || box.right > innerWidth || (!isDrawn && element.scrollWidth > element.clientWidth + 1)) found.push(`“${words}” is cut off`);

    // The members scroll behind the other cards.
    if (!element.closest('.raft-cluster')) continue;
    for (const [other, { left, right, top, bottom }] of boxes) {
      if (box.left < right && left < box.right && box.top + 4 < bottom && top + 4 < box.bottom) found.push(`“${words}” lies on “${other}”`);
    }
    boxes.push([words, box]);
  }
  return found;
}

const STORIES = {
  './': ['Kill a pod', 'Ship a bad image', "Pull a node's plug", 'Stop etcd'],
  etcd: ['Write a key', 'Kill the leader', 'Split the network', 'Lose the majority'],
};

for (const [width, height] of [[1366, 700], [820, 1100], [390, 664]]) {
  for (const [path, titles] of Object.entries(STORIES)) {
    test(`each step of the stories at ${path} is legible at ${width} px`, async ({ site, page }) => {
      test.slow();
      await page.setViewportSize({ width, height });
      // A discarded entry falls across the others.
      await page.emulateMedia({ reducedMotion: 'reduce' });
      await site.ready(path);

      for (const title of titles) {
        await page.getByRole('button', { name: new RegExp(`^${title}`) }).click();
        const story = player(page, title);
        await story.locator('[aria-current=step]:enabled').waitFor();
        await expect(page.locator('.pane-cluster')).toBeInViewport({ ratio: 0.9 });

        for (let step = 1; ; step++) {
          for (const look of path === 'etcd' ? [flawsBesideDiagram] : [flaws, flawsBesideDiagram]) {
            await expect.soft.poll(() => page.evaluate(look), `${title}, step ${step}`).toEqual([]);
          }
          if (process.env.SCENES) await page.screenshot({ path: `${process.env.SCENES}/${width}-${title.replace(/\W/g, '-')}-${step}.png`, animations: 'disabled' });
          if (await isAtEnd(story)) break;
          await next(story);
        }
      }
    });
  }
}

test('a cause sits on its object, and is legible', async ({ site, page }) => {
  await site.ready('tour');
  await site.outputOf('kubectl taint node worker1 repair=yes:NoSchedule; kubectl label $(kubectl get pods -o name | head -n 1) app=other --overwrite');
  await expect(page.getByRole('img', { name: /^worker1: the taint repair=yes/ })).toBeVisible();
  await expect(pods(page).filter({ hasText: 'it lacks app=web' })).toBeVisible();
  await check(page, 'causes');

  await site.outputOf('sed -i s/:2379/:2399/ /etc/kubernetes/manifests/kube-apiserver.yaml');
  await expect(page.getByRole('img', { name: /^controlplane: .*:2399/ })).toBeVisible();
  await check(page, 'edited');
});
