// Your files survive a drop, stay out of links, and are the ones that run.
import type { Page } from '@playwright/test';
import { gunzipSync } from 'node:zlib';
import { tar, tarEntry } from '../support/archives';
import { Site, button, choose, expect, test, violations } from '../support/site';

type Files = Record<string, string>;

const SLOW = { timeout: 120_000 };
const MANIFEST = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\ndata: {dish: apple-pie}\n';

const about = (page: Page) => page.getByRole('status', { name: 'About your cluster' });

/** Gives the page an archive with these files, through the button with this name. */
async function add(page: Page, action: string, files: Files) {
  const chooser = page.waitForEvent('filechooser');
  await button(page, action).click();
  const buffer = tar(...Object.entries(files).map(([path, text]) => tarEntry(path, Buffer.from(text))));
  await (await chooser).setFiles({ name: 'files.tar', mimeType: 'application/x-tar', buffer });
}

async function addToHome(page: Page, files: Files) {
  await page.getByRole('tab', { name: 'Files', exact: true }).click();
  await add(page, 'Add files', files);
  await expect(page.getByText('in your home directory.').first()).toBeVisible(SLOW);
}

/** All bytes of the session in a link as text, followed by the contents of its compressed files. */
function readable(link: string): string {
  const bytes = Buffer.from(link.split('#s=')[1], 'base64url');
  const magic = Buffer.from([0x1f, 0x8b, 8]);
  let text = bytes.toString('latin1');

  for (let start = bytes.indexOf(magic); start >= 0; start = bytes.indexOf(magic, start + 1)) {
    for (let end = start + magic.length; end <= bytes.length; end++) {
      try {
        text += gunzipSync(bytes.subarray(start, end)).toString('latin1');
        break;
      } catch {
        // The compressed file ends later.
      }
    }
  }
  return text;
}

test('a search through a folder puts none of its files into a link', async ({ site, page, browser, baseURL }) => {
  const others = Object.fromEntries([1, 2, 3, 4, 5].map((number) => [`course/data/${number}.csv`, 'unused']));
  await site.ready('tour');
  await addToHome(page, {
    'course/diary.md': 'dear journal\n',
    'course/.env': 'PASSWORD=hunter2\n',
    'course/shop/menu.yaml': MANIFEST,
    'course/\u202elmay.txt': 'unused',
    ...others,
  });
  await site.outputOf('grep -r ourna course');
  await site.outputOf('find course -type f -exec cat {} + | wc -c');
  await site.outputOf('tar czf /tmp/all.tgz course');
  expect(await site.outputOf('kubectl apply -f course/shop', SLOW.timeout)).toEqual(['configmap/menu created']);

  await choose(page, 'Clusters', 'Share');
  const dialog = page.getByRole('dialog', { name: 'Share this cluster' });
  await expect(dialog.getByRole('group', { name: 'Files: 1 shared, 8 left out' })).toBeVisible();
  await expect(dialog).toContainText(String.raw`course/\u{202e}lmay.txt`);
  expect(await violations(page)).toEqual([]);

  const link = await dialog.getByRole('textbox', { name: 'Link to this cluster' }).inputValue();
  expect(readable(link)).toContain(MANIFEST);
  expect(readable(link)).not.toMatch(/diary|dear|journal|\.env|PASSWORD|hunter2|unused/);

  const elsewhere = new Site(await (await browser.newContext({ baseURL })).newPage());
  await elsewhere.open(link);
  await expect(about(elsewhere.page)).toContainText(/shared without some of its files.*grep -r/, SLOW);
  expect(await elsewhere.outputOf('kubectl get configmap menu -o name', SLOW.timeout)).toEqual(['configmap/menu']);
  await elsewhere.page.context().close();
});

test('later drops neither replace your version nor add copies of earlier drops', async ({ site, page }) => {
  await site.ready();
  for (const version of ['first', 'second']) {
    await site.outputOf(`mkdir -p a; echo my-${version} > a/app.yaml`);
    await addToHome(page, { 'a/app.yaml': `${version}\n` });
    await site.answers();
    await addToHome(page, { 'a/app.yaml': `${version} again\n` });
    await site.answers();
  }

  const expected = ['a/app.yaml:second again', 'earlier/a/app.yaml:my-second', 'earlier/a/app.yaml.1:my-first'];
  expect(await site.outputOf('grep . a/* earlier/a/*')).toEqual(expected);
});

test('a changed file of your notes reaches a cluster that was closed during the drop', async ({ site, page }) => {
  const course = (version: string) => ({ 'cka/README.md': '# One\n\n`cat a.conf`', 'cka/a.conf': `${version}\n` });
  const printed = async () => {
    await button(page, 'cat a.conf').click();
    await expect(site.input).toHaveValue(/cat a\.conf$/, SLOW);
    return site.outputOf(await site.input.inputValue());
  };

  await site.ready('your-notes');
  await add(page, 'Choose files', course('old'));
  await expect(page.getByText('Your home directory has 2 files')).toBeVisible(SLOW);
  expect(await printed()).toEqual(['old']);

  // Files that you drop on a lab go to its cluster.
  await site.ready('labs/first-steps');
  const archive = tar(...Object.entries(course('new')).map(([path, text]) => tarEntry(path, Buffer.from(text))));
  await page.waitForFunction(
    (bytes) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([new Uint8Array(bytes)], 'cka.tar'));
      return !document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    [...archive],
  );
  await expect(page.getByText('Your home directory has 2 files')).toBeVisible(SLOW);

  await site.ready('your-notes');
  await page.getByRole('list', { name: 'Stored notes' }).getByRole('link').click();
  await expect(site.log).toContainText('old');
  const contents = page.getByRole('link', { name: 'One', exact: true });
  await contents.or(button(page, 'cat a.conf')).first().waitFor();
  if (!(await button(page, 'cat a.conf').isVisible())) await contents.first().click();
  expect(await printed()).toEqual(['new']);
  await expect(page.getByText('Kept your version')).toBeHidden();
});

test('a block of a note asks before it runs in another namespace', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  await site.outputOf('kubectl config set-context --current --namespace=kube-public', SLOW.timeout);
  await page.locator('.run').filter({ hasText: 'kubectl delete pods -l app=web' }).locator('.run-button').click();
  await expect(about(page)).toContainText('your current namespace is kube-public');
  await expect(site.log).not.toContainText('kubectl delete pods');

  await expect(button(page, 'Switch to default and run them')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(site.log).toContainText(/pod "web-\S+" deleted/, SLOW);
});

test('a name cannot reverse the words of the page', async ({ site, page }) => {
  await site.ready('');
  await site.outputOf(`kubectl create role $'a\\u202ebc' --verb=get --resource=pods > /dev/null`, SLOW.timeout);
  await site.lookInside('kube-apiserver');
  await expect(page.getByText(String.raw`the Role a\u{202e}bc`).first()).toBeVisible(SLOW);
});
