// A folder reads like its author's book. The order and the Markdown have native tests in `tutorial::notes`.
import { button, expect, test, violations } from '../support/site';
import { dropOn } from '../support/visitor';

const BOOK = {
  'book/mkdocs.yml': 'nav:\n  - Start: zebra.md\n  - Labs:\n      - Pods: apple.md\n',
  'book/docs/zebra.md':
    '# Zebra\n\n<img src="logo.svg" width="40" alt="logo">\n\n:::danger\nMind [this](gone.md).\n:::',
  'book/docs/apple.md': '# Apple',
  'book/docs/logo.svg': '<svg xmlns="http://www.w3.org/2000/svg" width="900" height="900"/>',
};

test('a dropped book has the order of its author, and lists its flaws', async ({ site, page }) => {
  await site.open('your-notes');
  await dropOn(page.getByRole('heading', { level: 1 }), BOOK);
  const contents = page.getByRole('navigation', { name: 'Contents' });
  await expect(contents.getByRole('link')).toHaveText(['Start', 'Pods']);
  await contents.getByText('Labs').click();
  await expect(contents.getByRole('link')).toHaveText(['Start']);

  await page.getByText('1 warning').click();
  await expect(page.getByText('book/docs/zebra.md:6: The link to "gone.md" leads nowhere.')).toBeVisible();

  await contents.getByRole('link', { name: 'Start' }).click();
  await expect(page.getByRole('img', { name: 'logo' })).toHaveJSProperty('clientWidth', 40);
  await expect(page.getByRole('blockquote')).toHaveAttribute('data-tone', 'danger');
  expect(await violations(page, '.own-notes')).toEqual([]);

  await page.emulateMedia({ media: 'print' });
  await expect(page.getByRole('blockquote')).toBeVisible();
  await expect(page.locator('.own-bar')).toBeHidden();
});

test('the cluster of your notes has add-ons, and an application only if you ask', async ({ site, page }) => {
  await site.ready('your-notes');
  expect(await site.outputOf('k get deployments')).toEqual(['No resources found in default namespace.']);
  expect(await site.outputOf('k get storageclass -o name')).toEqual(['storageclass.storage.k8s.io/local-path']);

  await button(page, 'Add an example application').click();
  await expect(site.log).toContainText('service/example exposed');
  await expect(button(page, 'Add an example application')).toHaveCount(0);
});

test('a command without its arguments gets an example, and a failure leaves with the next line', async ({
  site,
  page,
}) => {
  await site.ready('your-notes');
  await dropOn(page.getByRole('heading', { level: 1 }), { 'a.md': '# Writing\n\n- `etcdctl put`' });
  await button(page, 'etcdctl put').click();
  await expect(site.input).toHaveValue(/^etcdctl put \S+ \S/);
  await expect(site.input).toHaveJSProperty('selectionStart', 'etcdctl put '.length);
  expect(await site.outputOf(await site.input.inputValue())).toEqual(['OK']);

  await site.run('etcdctl lease revoke 1');
  await expect(site.panel).toContainText('lease');
  await site.outputOf('kubectl get nodes');
  await expect(site.panel).toBeHidden();
});
