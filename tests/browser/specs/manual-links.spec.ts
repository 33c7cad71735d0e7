// What docs/manual.md promises about links: what Share puts into one, and where each kind of address leads.
import type { Locator, Page } from '@playwright/test';
import { readFileSync, readdirSync } from 'node:fs';
import { player } from '../support/player';
import { WORLDS, sessionLink } from '../support/session';
import { button, expect, test } from '../support/site';
import { labIsReady, reply, taskBar } from '../support/task';
import {
  chooseWith,
  downloadWith,
  dropOn,
  filesTab,
  linkIn,
  moveToAnotherBrowser,
  shareDialog,
} from '../support/visitor';

const SECOND = 1_000_000;

const box = (dialog: Locator, name: string) => dialog.getByRole('checkbox', { name, exact: true });
const configMap = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;

test.describe('Share', () => {
  test('takes along what you saved in the editor and your downloads, unless you untick them', async ({
    site,
    page,
  }) => {
    const download = 'curl -s https://example.com/menu.txt';
    await site.ready();
    const tab = await filesTab(page);
    for (const name of ['plan.conf', 'diary.conf']) {
      await button(page, 'New file').click();
      await tab.getByRole('textbox', { name: 'Name of the new file' }).fill(name);
      await button(page, 'Create').click();
      await tab.getByRole('textbox', { name: `Text of /root/${name}` }).pressSequentially(`text of ${name}\n`);
      await button(page, 'Save').click();
      await expect(tab.getByRole('heading', { name })).toContainText('bytes');
      await button(page, 'Close the file').click();
    }
    await site.run(download);
    await chooseWith(button(page, 'Choose the download'), { 'menu.txt': 'apple pie\n' });
    await expect(page.getByText('Commands now get your file').first()).toBeVisible();

    const dialog = await shareDialog(page);
    await expect(dialog.getByRole('group', { name: 'Files: 3 shared, 0 left out' })).toBeVisible();
    await box(dialog, 'diary.conf').uncheck();
    const link = await linkIn(dialog);

    await using friend = await moveToAnotherBrowser(page);
    await friend.ready(link);
    expect(await friend.outputOf(`cat *.conf; ${download}`)).toEqual(['text of plan.conf', 'apple pie']);
  });

  test('takes along what Helm, Docker and the shell read, and private files only if a line names them', async ({
    site,
    page,
  }) => {
    const used = {
      'shop/chart/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
      'shop/chart/templates/map.yaml': configMap('shop'),
      'shop/image/Dockerfile': 'FROM nginx\nCOPY . /site\n',
      'shop/image/page.html': 'Welcome\n',
      'shop/start.sh': '. shop/library.sh\n',
      'shop/library.sh': 'echo started\n',
      'shop/named.env': 'COLOR=green\n',
      'shop/named.md': '# Named\n',
    };
    // The build copies these into the image, but no line names them.
    const leftOut = {
      'shop/image/.token': 'secret\n',
      'shop/image/prod.env': 'secret\n',
      'shop/image/diary.md': 'secret\n',
    };
    await site.ready('tour');
    await filesTab(page);
    await dropOn(site.input, { ...used, ...leftOut, 'shop/kustomization.yaml': 'resources: []\n' });
    await expect(page.getByText(/in your home directory/).first()).toBeVisible();

    expect(await site.outputOf('helm template shop/chart | grep ^kind')).toEqual(['kind: ConfigMap']);
    expect(await site.outputOf('docker build -t shop shop/image &> /dev/null; echo $?')).toEqual(['0']);
    expect(await site.outputOf('sh shop/start.sh; cat shop/named.env shop/named.md')).toEqual([
      'started',
      'COLOR=green',
      '# Named',
    ]);

    const dialog = await shareDialog(page);
    for (const name of Object.keys(used)) await expect(box(dialog, name)).toBeChecked();
    for (const name of Object.keys(leftOut)) await expect(box(dialog, name)).not.toBeChecked();
  });

  test('takes along the manifests of a pipeline, and names the command that lacks another file', async ({
    site,
    page,
  }) => {
    const needsFolder = 'kubectl create cm site --from-file=site';
    await site.ready('tour');
    await filesTab(page);
    await dropOn(site.input, {
      'shop/shop.yaml': configMap('shop-TAG'),
      'shop/k8s/api.yaml': configMap('api'),
      'shop/deploy.sh': 'sed s/TAG/1/ shop.yaml | kubectl apply -f -\n',
      'shop/site/index.html': 'Welcome\n',
      'shop/site/robots.txt': 'Go away\n',
      'shop/salary.csv': 'ada,100\n',
      'shop/kustomization.yaml': 'resources: []\n',
    });
    await expect(page.getByText(/in your home directory/).first()).toBeVisible();
    await site.outputOf('cd shop; sh deploy.sh; cat k8s/*.yaml | kubectl apply -f -; grep -rc ada .');
    await site.outputOf(needsFolder);

    const dialog = await shareDialog(page);
    const gap = dialog.getByText('The link will differ');
    await expect(gap).toHaveText(
      `The link will differ without shop/site/robots.txt, which this command has read: ${needsFolder}`,
    );
    await expect(box(dialog, 'shop/salary.csv')).not.toBeChecked();
    await box(dialog, 'shop/site/robots.txt').check();
    await expect(gap).toHaveCount(0);
    const link = await linkIn(dialog);

    await using friend = await moveToAnotherBrowser(page);
    await friend.ready(link);
    expect(await friend.outputOf('kubectl get cm shop-1 api -o name; ls site')).toEqual([
      'configmap/shop-1',
      'configmap/api',
      expect.stringMatching(/index\.html\s+robots\.txt/),
    ]);
  });

  test('gives you a file for a cluster of more than 48 kB', async ({ site, page }) => {
    await site.ready();
    await site.outputOf(`long=${'a'.repeat(50_000)}`);
    const dialog = await shareDialog(page);
    await expect(dialog).toContainText('You can still share the cluster as a file.');
    await expect(dialog.getByRole('textbox', { name: 'Link to this cluster' })).toHaveCount(0);
    const buffer = await downloadWith(button(page, 'Download it as a file'));

    await using friend = await moveToAnotherBrowser(page);
    await friend.ready();
    await (
      await shareDialog(friend.page)
    )
      .getByLabel('Open a file')
      .setInputFiles({ name: 'cluster.txt', mimeType: 'text/plain', buffer });
    await expect(friend.log).toContainText('long=aaa');
    expect(await friend.outputOf('echo ${#long}')).toEqual(['50000']);
  });

  test('keeps the cluster out of the address bar, and no server gets it', async ({ site, page }) => {
    await site.ready('tour?layout=teach');
    await site.outputOf('kubectl create configmap confidential');
    await page.getByRole('tab', { name: 'Objects' }).click();
    await expect(page).toHaveURL(/\?layout=teach&view=objects$/);
    const link = new URL(await linkIn(await shareDialog(page)));
    expect(link.search).toBe('?layout=teach&view=objects');

    await using friend = await moveToAnotherBrowser(page);
    const sent: string[] = [];
    friend.page.context().on('request', (request) => {
      sent.push(`${request.method()} ${request.url().split('#')[0]} ${JSON.stringify(request.headers())}`);
    });
    await friend.ready(link.href);
    expect(await friend.outputOf('kubectl get configmap confidential -o name')).toEqual(['configmap/confidential']);
    await expect(friend.page.getByRole('tab', { name: 'Objects' })).toHaveAttribute('aria-selected', 'true');

    const cluster = link.hash.slice('#s='.length, 40);
    expect(sent.length).toBeGreaterThan(0);
    expect(sent.filter((request) => !request.startsWith('GET ') || request.includes(cluster))).toEqual([]);
  });

  test('leads to a followed command inside ssh', async ({ site, page }) => {
    await site.ready('./');
    await site.run('ssh controlplane');
    await site.answers();
    await site.run('kubectl run nested --image=nginx');
    await page.getByRole('button', { name: /^Follow: kubectl run nested/ }).click();
    await expect(player(page, /^Follow kubectl run nested/)).toBeVisible();
    const link = await linkIn(await shareDialog(page));
    expect(link).toMatch(/follow=n\d+/);

    await using friend = await moveToAnotherBrowser(page);
    await friend.open(link);
    await expect(player(friend.page, /^Follow kubectl run nested/)).toBeVisible();
  });
});

test.describe('the parameter', () => {
  const currentStep = (bar: Locator) => bar.locator('[aria-current=step]:enabled');

  test('layout chooses the panes', async ({ site, page }) => {
    const text = page.locator('#text-pane');
    const picture = page.locator('#pane-cluster');

    for (const [layout, hasText, hasPicture] of [
      ['practice', true, false],
      ['teach', false, true],
      ['read', true, true],
    ] as const) {
      await test.step(layout, async () => {
        await site.ready(`notes/etcd-playground?layout=${layout}`);
        await expect(text).toBeVisible({ visible: hasText });
        await expect(picture).toBeVisible({ visible: hasPicture });
      });
    }
  });

  test('view chooses the tab', async ({ site, page }) => {
    for (const [view, tab] of Object.entries({
      objects: 'Objects',
      etcd: 'etcd',
      files: 'Files',
      keys: 'etcd',
      diagram: 'Diagram',
    })) {
      await test.step(view, async () => {
        await site.open(`cluster?view=${view}`);
        await expect(page.getByRole('tab', { name: tab, exact: true })).toHaveAttribute('aria-selected', 'true');
        await expect(page.getByRole('tabpanel', { name: tab, exact: true })).toBeVisible();
      });
    }
  });

  const STORIES = {
    './': {
      image: 'Ship a bad image',
      plug: "Pull a node's plug",
      etcd: 'Stop etcd',
      'without-scheduler': 'Without the scheduler',
      'without-coredns': 'Without CoreDNS',
    },
    etcd: { write: 'Write a key', leader: 'Kill the leader', split: 'Split the network', restore: 'Lose the majority' },
  };
  for (const [path, stories] of Object.entries(STORIES)) {
    test(`story plays each story of ${path}`, async ({ site, page }) => {
      test.slow();
      for (const [name, title] of Object.entries(stories)) {
        await test.step(name, async () => {
          await site.open(`${path}?story=${name}`);
          await expect(currentStep(player(page, title))).toHaveAccessibleName(/^Step 1:/);
        });
      }
    });
  }

  const THREE_COMMANDS = [
    'kubectl run first --image=nginx',
    'kubectl run second --image=nginx',
    'kubectl run third --image=nginx',
  ];
  const openWith = (page: Page, query: string) =>
    page.goto(`./?${query}${sessionLink(WORLDS.atWork, THREE_COMMANDS, 120 * SECOND)}`);

  test('follow chooses a command by its number, and step counts from 1', async ({ site: _, page }) => {
    await openWith(page, 'follow=2&step=2');
    await expect(currentStep(player(page, /^Follow kubectl run second/))).toHaveAccessibleName(/^Step 2:/);
    await expect(button(page, 'Leave the presentation')).toBeHidden();
  });

  test('replay=3.2 presents the third step of the third command on the diagram', async ({ site: _, page }) => {
    await openWith(page, 'replay=3.2');
    await expect(currentStep(player(page, /^Follow kubectl run third/))).toHaveAccessibleName(/^Step 3:/);
    await expect(button(page, 'Leave the presentation')).toBeVisible();
    await expect(page.locator('#view-diagram')).toBeVisible();
  });
});

test.describe('the address', () => {
  const example = (page: Page) => page.locator('.drill-answer code');

  for (const [subject, commands] of [
    ['kubectl', /^(kubectl|k) /],
    ['etcdctl', /^etcdctl /],
    ['leases', /lease/],
  ] as const) {
    test(`drills#${subject} only asks those drills`, async ({ site, page }) => {
      await site.open(`drills#${subject}`);
      // A round begins with three examples.
      for (const turn of [1, 2, 3]) {
        await expect(taskBar(page)).toContainText(`Drill ${turn} of`);
        await expect(example(page)).toHaveText(commands);
        await button(page, 'Skip').click();
      }
    });
  }

  for (const [subject, commands] of [
    ['version-2', /^ETCDCTL_API=2 /],
    ['removed-commands', /^etcdctl snapshot status /],
  ] as const) {
    test(`drills#${subject} asks old commands on etcd 3.5`, async ({ site, page }) => {
      const prompt = page.getByRole('textbox', { name: 'Your command' });
      await site.open(`drills#${subject}`);
      await expect(example(page)).toHaveText(commands);
      await prompt.fill('etcdctl version');
      await prompt.press('Enter');
      await expect(page.locator('.drills')).toContainText('etcdctl version: 3.5');
    });
  }

  test('of each drill is on a cheat sheet, and that of kubectl prints on one page', async ({ site, page }) => {
    const folder = new URL('../../../content/drills/', import.meta.url);
    const decks = readdirSync(folder).filter((name) => name.endsWith('.md'));
    const drills = decks.flatMap((name) => readFileSync(new URL(name, folder), 'utf8').match(/^## /gm) ?? []);

    const addresses = new Set<string>();
    for (const tool of ['etcdctl', 'kubectl']) {
      await site.open(`docs/${tool}-cheat-sheet`);
      await expect(page.getByRole('heading', { level: 1 })).toContainText(tool);
      const links = await page
        .locator('a[href*="drills#"]')
        .evaluateAll((all: HTMLAnchorElement[]) => all.map((link) => link.hash));
      for (const link of links.filter((hash) => /^#[^/,]+\/[^/,]+$/.test(hash))) addresses.add(link);
    }
    expect(addresses.size).toBe(drills.length);
    expect((await page.pdf({ format: 'Letter' })).toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(1);
  });

  test('of an incident gives somebody else the same one', async ({ site, page }) => {
    test.slow();
    const solutionOf = async (tab: Page) => {
      await labIsReady(tab);
      await expect(reply(tab)).not.toBeEmpty();
      await button(tab, 'Show the solution').click();
      return tab.getByRole('region', { name: 'The solution' }).locator('.solution').innerText();
    };
    await site.open('incidents');
    await page.getByRole('link', { name: 'Medium' }).click();
    const solution = await solutionOf(page);
    const link = page.url();

    await using friend = await moveToAnotherBrowser(page);
    await friend.open(link);
    expect(await solutionOf(friend.page)).toBe(solution);
  });

  test('incidents?area=etcd chooses that subject', async ({ site, page }) => {
    await site.open('incidents?area=etcd');
    await expect(page.getByRole('radio', { name: /^etcd / })).toBeChecked();
    await page.getByRole('link', { name: 'Easy' }).click();
    await expect(page).toHaveURL(/#.*easy-\d+-etcd$/);
    await expect(taskBar(page)).toContainText('Find the fault');
  });
});
