// The preview of a page, which `minikube service` and `xdg-open` open.
import { button, expect, test, violations } from '../support/site';

// The browser reports what the frame's policy has blocked.
test.use({ expectedComplaints: [/foreign-background.*Content Security Policy/] });

test('minikube service shows the page of a Service, and q closes it', async ({ site, page }) => {
  await site.ready('tour');
  await site.run('kubectl expose deployment web --name=shop --type=NodePort --port=80; minikube service shop');
  const preview = page.getByRole('group', { name: 'Preview' });
  const frame = preview.getByTitle('The page').contentFrame();
  await expect(frame.getByRole('heading', { name: 'Welcome to nginx!' })).toBeVisible({ timeout: 30_000 });
  await expect(preview).toContainText(/http:\/\/172\.18\.0\.10:3\d{4}/);
  await frame.getByRole('heading').click();
  await page.keyboard.press('q');
  await expect(site.screen).toBeHidden();
  await expect(site.log).toContainText('Opening service default/shop');
  // The next full-screen program has the screen to itself.
  await site.run('nano notes');
  await expect(site.screen).toContainText('^X Exit');
  await expect(preview).toBeHidden();
});

test('a page keeps its styles, but runs nothing and loads nothing', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('console');
  const requests: string[] = [];
  page.on('requestfinished', (request) => requests.push(request.url()));
  const html = [
    '<style>p { color: rgb(0, 0, 128); background: url(/foreign-background) }</style>',
    '<h1 style="color: rgb(0, 100, 0)" onclick="top.document.title = 1">Shop</h1><p>Open &amp; ready',
    '<script>top.document.title = 1</script><img src="/foreign-image"><a href="/foreign-link">more</a>',
  ];
  await site.run(`echo '${html.join('')}' > shop.html; xdg-open shop.html`);
  const preview = page.getByRole('group', { name: 'Preview' });
  const frame = preview.getByTitle('The page').contentFrame();
  await expect(frame.getByRole('heading', { name: 'Shop' })).toHaveCSS('color', 'rgb(0, 100, 0)', { timeout: 30_000 });
  await expect(frame.getByText('Open & ready')).toHaveCSS('color', 'rgb(0, 0, 128)');
  await expect(preview.getByTitle('The page')).toHaveAttribute('sandbox', 'allow-same-origin');
  await expect(frame.locator('script, img, [href], [onclick]')).toHaveCount(0);
  expect(await violations(page, '.preview-bar')).toEqual([]);
  await button(page, 'Close').click();
  await expect(site.screen).toBeHidden();
  expect(requests.filter((url) => url.includes('foreign'))).toEqual([]);
});
