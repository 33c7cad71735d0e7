// Heavy work for the page. A test counts what the page does meanwhile, and a benchmark measures how long that takes.
import { button, choose, expect, setSpeed, type Site } from './site';
import type { Page } from '@playwright/test';

interface Load {
  name: string;
  prepare(site: Site, page: Page): Promise<void>;
  run(site: Site, page: Page): Promise<void>;
}

const puts: Load = {
  name: 'a thousand puts run',

  async prepare(site) {
    await site.ready();
    await site.leader();
  },

  async run(site) {
    await site.run('i=0; while [ $i -lt 1000 ]; do etcdctl put key$i value$i; i=$((i+1)); done; echo all""done');
    await expect(site.log).toContainText('alldone', { timeout: 200_000 });

    const count = await site.outputOf('etcdctl get key --prefix --count-only --write-out=fields | grep Count');
    expect(count).toEqual(['"Count" : 1000']);
  },
};

const pods: Load = {
  name: 'a thousand pods start and stop',

  async prepare(site, page) {
    await site.open('tour');
    await choose(page, 'Clusters', 'New cluster');
    await page.getByRole('spinbutton', { name: 'Workers' }).fill('12');
    await button(page, 'Start').click();
    await site.answers();
    // A faster clock puts more changes into each frame.
    await setSpeed(page, 10);
  },

  async run(site, page) {
    const command = 'kubectl scale deployment web --replicas=1000 && kubectl rollout status deployment web | tail -n 1';
    expect(await site.outputOf(command, 240_000)).toEqual([
      'deployment.apps/web scaled',
      'deployment "web" successfully rolled out',
    ]);
    expect((await site.outputOf('kubectl get pods')).length).toBe(1001);
    await page.getByRole('tab', { name: 'Objects', exact: true }).click();
    await expect(page.getByRole('button', { name: /^Deployment web,/ })).toContainText(/wants 1000, counts 1000$/);
    await site.run('kubectl scale deployment web --replicas=500');
    await expect(page.getByRole('button', { name: /^Deployment web,/ })).toContainText(/wants 500, counts 500$/, { timeout: 180_000 });
  },
};

export const LOADS = [puts, pods];
