// Follow, the table of writes and a watch, with an application that has a probe and a namespace of its own.
import { ended, player, playToEnd } from '../support/player';
import { button, expect, test } from '../support/site';

const PROBE =
  '{"name":"nginx","readinessProbe":{"httpGet":{"path":"/","port":80},"initialDelaySeconds":5,"periodSeconds":2}}';

test('a rollout with a probe is followed to its end, and a link outlasts a reload', async ({ site, page }) => {
  await site.ready('./');
  await site.outputOf(
    'kubectl create namespace prod; kubectl -n prod create deployment web --image=nginx --replicas=2',
  );
  await site.outputOf('kubectl -n prod rollout status deployment web');
  await site.run(`kubectl -n prod patch deployment web -p '{"spec":{"template":{"spec":{"containers":[${PROBE}]}}}}'`);
  await expect(site.log).toContainText('patched');
  await site.outputOf('kubectl -n prod rollout status deployment web', 90_000);

  await page
    .getByRole('button', { name: /^Follow: .* patch / })
    .last()
    .click();
  const follow = player(page, /^Follow kubectl -n prod patch/);
  await ended(follow);
  expect(await playToEnd(follow)).toMatch(
    /the pod as ready.*removes a pod.*The work is done: the Deployment prod\/web has 2 of 2/s,
  );
  await page.keyboard.press('Escape');

  await site.lookInside('etcd controlplane');
  const ready = page
    .getByRole('table', { name: 'Writes' })
    .getByRole('row', { name: /Pods of prod\/ ?web-.*×2.*Ready: False True/ });
  await ready.getByRole('button', { name: /^kubelet on/ }).click();
  const sees = site.inside.getByRole('group', { name: 'Sees', exact: true });
  await expect(sees).toContainText(/prod\/web….*nodeName: worker/);
  await expect(page).toHaveURL(/inside=kubelet\/worker\d@\d+,\d+/);

  const seen = await sees.innerText();
  await page.reload();
  await expect(sees).toHaveText(seen, { useInnerText: true });
  await button(page, 'Return to the present').click();
  await expect(page).toHaveURL(/inside=kubelet\/worker\d$/);
});

test('a watch keeps its newest row in view until you scroll up, and its values can be read', async ({ site, page }) => {
  await site.ready('./');
  await site.run('etcdctl watch /registry/pods --prefix');
  const table = page.getByRole('table', { name: 'Writes' });
  const rows = table.getByRole('row');
  const addPod = async (count: number) => {
    await button(page, 'Scale web up').click();
    await expect(table.getByRole('row', { name: / Ready: False True/ })).toHaveCount(count);
  };
  await expect(table).toBeVisible();

  for (const count of [1, 2, 3]) await addPod(count);
  await expect(rows.last()).toBeInViewport({ ratio: 0.9 });
  await table.evaluate((it) => it.scrollTo(0, 0));
  await addPod(4);
  expect(await table.evaluate((it) => it.scrollTop)).toBe(0);

  await rows
    .last()
    .getByRole('button', { name: /as YAML$/ })
    .click();
  await expect(page.getByRole('region', { name: /^\/registry\/pods\/.* at revision/ })).toContainText('kind: Pod');
});
