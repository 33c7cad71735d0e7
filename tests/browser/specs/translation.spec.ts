// A browser's translator, imitated: like Chromium's, it replaces text nodes with <font> elements, also those that come later.
import { button, expect, test } from '../support/site';

test.use({ locale: 'ja-JP' });

/** Runs in the page. Its translation of a text is the same text in brackets. */
function startTranslator() {
  const translate = () => {
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const texts: Text[] = [];
    while (walker.nextNode()) texts.push(walker.currentNode as Text);

    for (const text of texts) {
      const parent = text.parentElement;
      if (!text.data.trim() || !parent?.translate || parent.closest('font, textarea, select')) continue;
      text.replaceWith(Object.assign(document.createElement('font'), { textContent: `「${text.data}」` }));
    }
  };
  addEventListener('DOMContentLoaded', translate);
  setInterval(translate, 300);
}

test.beforeEach(({ page }) => page.addInitScript(startTranslator));

test('a translated note keeps its commands and output, and goes on working', async ({ site, page }) => {
  await site.ready();
  await expect(page.getByRole('heading', { level: 1 })).toContainText('「');
  expect(await site.outputOf('etcdctl put color blue')).toEqual(['OK']);

  const time = page.getByRole('timer');
  await expect(time).toContainText('「');
  const earlier = (await time.textContent())?.replace(/[「」]/g, '') ?? '';
  await expect(time).not.toContainText(earlier);

  await page.locator('.run-button').first().click();
  await site.answers();
  await expect(page.locator('pre font, code font')).toHaveCount(0);
  await expect(site.log).not.toContainText('「etcdctl');
});

test('a translated drill keeps its names, and can be answered', async ({ page }) => {
  await page.goto('drills#keys/get');
  await expect(page.locator('.drills .task-title')).toContainText('「Read the key');
  const key = await page.locator('.drills .task-title code').innerText();

  await page.keyboard.insertText(`etcdctl get ${key}`);
  await page.keyboard.press('Enter');
  await expect(page.locator('.drills .task-reply')).toContainText('「Right');
  await expect(page.locator(':is(.drill-log, .drill-items li > div, .store-keys tbody th, .store-value) font')).toHaveCount(0);
  await expect(button(page, '「Next」')).toBeVisible();
});

test('captions, insides and `why` are translated, but not their names and commands', async ({ site, page }) => {
  await site.ready('');
  const translated = page.locator('font');

  await site.outputOf('kubectl run shop --image=nginx:nope; sleep 5');
  await site.run('why');
  await expect(site.log).toContainText(/「 cannot get the image 」nginx:nope「 for the pod 」shop/);
  await expect(site.log.locator('font').filter({ hasText: /kubectl|describe/ })).toHaveCount(0);

  await page.getByRole('button', { name: /Kill a pod/ }).click();
  await expect(page.locator('.named var').filter({ hasText: /^web-/ }).first()).toBeVisible();
  await expect(translated.filter({ hasText: /web-\w+/ })).toHaveCount(0);

  await site.ready('notes/cluster-architecture');
  await page.locator('.overview-section.c-scheduler .look-inside').click();
  await expect(page.locator('.in-body font').first()).toBeVisible();
  await expect(page.locator('.in-body font').filter({ hasText: /worker\d/ })).toHaveCount(0);
});
