// The Kubernetes diagram: Services without endpoints, a command as a story, and causes before effects.
import { button, choose, expect, test, violations } from '../support/site';

const WORLD = 'tour';
const MACHINE = { name: /^your machine/ };

test('a Service with the wrong selector is seen to lead nowhere, and its panel says why', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready(WORLD);
  await site.outputOf('kubectl create service clusterip shop --tcp=80; kubectl expose deployment web --port=80');
  const shop = button(page, 'service default/shop');
  await expect(shop).toContainText('no running pod is selected');
  await expect(button(page, 'service default/web')).toContainText('3 endpoints');
  await shop.press('Enter');
  const panel = page.getByRole('region', { name: 'service default/shop details' });
  await expect(panel).toContainText('fail: no running pod is selected');
  expect(await violations(page, '.cluster, .panel-place')).toEqual([]);
  await expect(await site.details()).toContainText('app=shop');
  expect(await violations(page, '.closeup')).toEqual([]);
  await site.wayBack.click();
  await site.outputOf(`kubectl patch service shop -p '{"spec":{"selector":{"app":"web"}}}'`);
  await expect(shop).toContainText('leads to 3 pods');
});

test('a command is replayed as a story, and the diagram shows each moment', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready(WORLD);
  await site.run('kubectl create deployment api --image=nginx --replicas=2');
  const pods = page.getByRole('button', { name: /^pod default\/api-/ });
  await expect(page.getByRole('button', { name: /^pod default\/api-.*, Running$/ })).toHaveCount(2);
  await page.getByRole('button', { name: /^Follow (kubectl )?create deployment$/ }).click();
  const story = page.getByRole('region', { name: /^Follow kubectl create deployment api/ });
  await expect(story).toContainText('kubectl asks the API server to create the Deployment api');
  await story.getByRole('button', { name: 'Look inside' }).click();
  await expect(site.inside).toContainText(/kube-apiserver.*deployments/s);
  await site.wayBack.click();
  await expect(site.component('kube-apiserver')).toBeVisible();
  await expect(pods).toHaveCount(0);
  for (const caption of ['etcd stores it', 'creates a ReplicaSet', 'creates two pods']) {
    await story.press('ArrowRight');
    await expect(story).toContainText(caption);
  }
  // Without a node, they are only records.
  await expect(page.locator('.diagram .record .mark.m-starting')).toHaveCount(2);
  await expect(pods).toHaveCount(0);
  await story.press('ArrowRight');
  await expect(page.getByRole('button', { name: /^pod default\/api-.*, (Pending|ContainerCreating)$/ })).toHaveCount(2);
  expect(await violations(page, '.cluster, .panel-place')).toEqual([]);
  await page.keyboard.press('Escape');
  await expect(story).toBeHidden();
  await expect(page.getByRole('button', { name: /^pod default\/api-.*, Running$/ })).toHaveCount(2);
});

test('a pod appears after the request for it has left the learner\'s machine', async ({ site, page }) => {
  await site.ready(WORLD);
  await expect(page.getByRole('button', MACHINE)).toBeVisible();
  const order = page.evaluate(
    () =>
      new Promise<string[]>((resolve) => {
        const seen: string[] = [];
        const look = () => {
          const request = document.querySelector('#view-diagram .packet.k-request');
          const pod = document.querySelector('#view-diagram [data-component^="pod default/late"]');
          if (request && !seen.includes('request')) seen.push('request');
          if (pod) resolve([...seen, 'pod']);
          else requestAnimationFrame(look);
        };
        look();
      }),
  );
  await site.run('kubectl run late --image=nginx && kubectl wait --for=condition=Ready pod/late');
  expect(await order).toEqual(['request', 'pod']);
});

test('what starts in the cluster costs the page what changes, and no more', async ({ site, page }) => {
  await site.ready(WORLD);
  await page.evaluate(() => {
    const counts = { pods: 0, parts: 0 };
    const seen = (node: Node, selector: string) => node instanceof Element && node.matches(selector);
    new MutationObserver((records) => {
      for (const { type, target, addedNodes } of records) {
        counts.pods += [...addedNodes].filter((node) => seen(node, '[data-part^="pod "]')).length;
        counts.parts += Number(type === 'attributes' && seen(target, '.node, .chip'));
      }
    }).observe(document.querySelector('.diagram') as Element, {
      attributeFilter: ['class', 'aria-pressed'],
      attributes: true,
      childList: true,
      subtree: true,
    });
    Object.assign(window, { counts });
  });
  await site.outputOf('kubectl scale deployment web --replicas=200 && kubectl rollout status deployment web', 100_000);
  const { pods, parts } = await page.evaluate(() => (window as unknown as { counts: Record<string, number> }).counts);
  // A pod is drawn as a record while it waits for a node, and again on its node.
  await expect(site.component('service default/website')).toContainText('leads to 200 pods');
  expect(pods).toBeLessThanOrEqual(2 * 200 + 50);
  // Nodes and components have not changed.
  expect(parts).toBe(0);
});

test('a link leads to a step of a followed command, with the whole page for diagram and caption', async ({ site, page, context }) => {
  await site.ready(WORLD);
  await site.run('kubectl create deployment api --image=nginx --replicas=2');
  await expect(page.getByRole('button', { name: /^pod default\/api-.*, Running$/ })).toHaveCount(2);
  await page.getByRole('button', { name: /^Follow (kubectl )?create deployment$/ }).click();
  const caption = 'creates two pods';
  const story = page.getByRole('region', { name: /^Follow kubectl/ });
  for (let step = 0; step < 9 && !(await story.innerText()).includes(caption); step += 1) {
    await page.keyboard.press('ArrowRight');
  }
  await expect(story).toContainText(caption);
  await choose(page, 'Clusters', 'Share');
  const link = await page.getByRole('textbox', { name: 'Link to this cluster' }).inputValue();

  const room = await context.newPage();
  await room.setViewportSize({ width: 1920, height: 1080 });
  await room.goto(link);
  const shown = room.getByRole('region', { name: /^Follow kubectl/ });
  await expect(shown).toContainText(caption, { timeout: 60_000 });
  const box = await room.getByRole('region', { name: 'Cluster', exact: true }).boundingBox();
  expect([box?.width, box?.height]).toEqual([1920, 1080]);
  // Elements behind the presentation cannot get the focus.
  for (let pressed = 0; pressed < 30; pressed += 1) {
    await room.keyboard.press('Tab');
    expect(await room.evaluate(() => !document.activeElement?.closest('header, .notes, .console'))).toBe(true);
  }
  await room.mouse.click(5, 5);
  await room.keyboard.press('ArrowLeft');
  await expect(shown).not.toContainText(caption);
  await room.keyboard.press('Escape');
  await expect(button(room, 'Present')).toBeVisible();
  await expect(room.getByRole('heading', { level: 1 })).toBeInViewport();
  await room.close();
});

test('an arrow says what it carried, and a switch cuts the power of a node', async ({ site, page }) => {
  await site.ready(WORLD);
  await site.outputOf('kubectl run solo --image=nginx');
  await button(page, 'Explain the arrows').press('Enter');
  await button(page, 'Next arrow').press('Enter');
  await expect(site.panel).toContainText(/scheduler → API server.*bind pod to worker/);
  expect(await violations(page, '.cluster, .panel-place')).toEqual([]);
  await page.keyboard.press('Escape');
  await expect(site.panel).toBeHidden();

  await button(page, 'Switch worker2 off').click();
  await expect(site.component('worker2')).toContainText('no power');
  await button(page, 'Switch worker2 on').click();
  await expect(site.component('worker2')).not.toContainText('no power');
});

test('the console ends with the power of the first node, and returns with it', async ({ site, page }) => {
  await site.ready(WORLD);
  await site.outputOf('echo kept > file');
  await button(page, 'Switch controlplane off').click();
  await expect(site.log).toContainText('this console runs on controlplane, which has no power');

  await button(page, 'Switch controlplane on').click();
  await expect(button(page, 'Switch controlplane off')).toBeVisible();
  expect(await site.outputOf('cat file')).toEqual(['kept']);
});
