// The local site, which `cargo xtask serve` and Trunk build. Its modules are not cut, and its pages follow the build.
import { expect, test, violations } from '../support/site';

test('the cluster answers, and a lazy view opens', { tag: '@gate' }, async ({ site, page }) => {
  await site.ready('tour');
  expect(await site.outputOf('kubectl get nodes --no-headers | grep -c " Ready "')).toEqual(['3']);

  await page.getByRole('tab', { name: 'Files' }).click();
  await expect(page.getByRole('button', { name: 'New file' })).toBeVisible();
});

test('a page shows the progress and the mistakes of a build, and reloads after it', { tag: '@gate' }, async ({ page, request, site: _ }) => {
  const finished = await (await request.get('live-reload.json')).json();
  let status = { ...finished, progress: { step: 'compiling', done: 3, total: 12, crates: 'leptos' } };
  await page.route('**/live-reload.json', (route) => route.fulfill({ json: status }));

  await page.goto('notes');
  await expect(page.getByRole('complementary', { name: 'Build' })).toContainText('3 of 12: leptos');
  expect(await violations(page)).toEqual([]);

  status = { ...finished, problem: 'error: expected <T>' };
  await expect(page.getByRole('alert').filter({ hasText: 'error: expected <T>' })).toBeVisible();

  const reloaded = page.waitForRequest((request) => request.isNavigationRequest());
  status = { ...finished, build: 'another' };
  await reloaded;
  status = finished;
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
});

test('before the code is compiled, the poster answers, and the progress has the place of the console', { tag: '@gate' }, async ({ site, page, request, baseURL }) => {
  const finished = await (await request.get('live-reload.json')).json();
  const text = (await (await request.get('./')).text()).replace(/<script[^>]*src="start-.*?<\/script>/, '');
  await page.route('**/live-reload.json', (route) => route.fulfill({ json: { ...finished, progress: { step: 'binding' } } }));
  await page.route(baseURL ?? '', (route) => route.fulfill({ contentType: 'text/html', body: text }), { times: 1 });

  await site.open('./');
  await expect(page.locator('.pane-console').getByRole('progressbar')).toBeInViewport();
  await expect(page.getByRole('button', { name: /^Kill a pod/ })).toBeDisabled();
  await page.locator('.poster [data-intro]:visible', { hasText: /^kube-scheduler/ }).click();
  await expect(page.locator('.poster-card').getByRole('heading', { name: /scheduler/i })).toBeInViewport();

  await page.route('**/live-reload.json', (route) => route.fulfill({ json: { ...finished, build: 'with code' } }), { times: 1 });
  await site.answers();
});
