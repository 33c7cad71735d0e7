// The picture shows what a step is about. crates/shared/lesson/tests/spotlight.rs and picture::{camera, subject} have the rules.
import { readFileSync } from 'node:fs';
import type { Locator, Page } from '@playwright/test';
import { isSampled } from '../support/sample.mjs';
import { button, expect, test, violations } from '../support/site';
import { taskBar, taskButton } from '../support/task';

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 664 };
const TRACK = readFileSync(new URL('../../../content/tracks/20-architecture.md', import.meta.url), 'utf8');
// The overview has no steps: see overview.spec.ts.
const NOTES = [...TRACK.matchAll(/^- note:(\S+)/gm)].map(([, slug]) => slug).filter((slug) => slug !== 'cluster-architecture');
/** How many steps of a note a sample does. */
const SAMPLED_STEPS = 2;

/** What has to be among the visible parts of the subject, where the essay depends on it. */
const ESSAY: Record<string, RegExp> = {
  'start-kubelet': /kubelet/,
  'start-api-server': /apiserver/,
  'invalid-pod': /apiserver/,
  'create-deployment': /Deployment/,
  'endpoints-by-hand': /10\.96\.0\.80/,
  'call-service': /10\.96\.0\.80/,
  'stale-endpoints': /10\.96\.0\.80/,
  'call-by-name': /CoreDNS/,
};

/** The text of the subject, as far as you can see it without scrolling. */
function visibleSubject(page: Page): Promise<string> {
  return page.locator('#pane-cluster .stage').evaluate((stage) => {
    const isShown = (element: Element) => element.checkVisibility();
    const pane = [...stage.querySelectorAll('.diagram-window, .object-pane')].find(isShown);
    if (!pane) {
      // The store or the members have to be in the middle of etcd's view. The files are about their subject as a whole.
      const { left, top, width, height } = stage.getBoundingClientRect();
      const middle = document.elementFromPoint(left + width / 2, top + height / 2);
      return middle?.closest('#etcd-keys, .raft-cluster, .files')?.textContent ?? '';
    }

    const room = pane.getBoundingClientRect();
    const isInView = (element: Element) => {
      const at = element.getBoundingClientRect();
      // Of a box that is higher than the pane, the top has its name.
      const bottom = at.height > room.height - 8 ? at.top + 40 : at.bottom;
      const isInside = at.left >= room.left - 2 && at.right <= room.right + 2 && at.top >= room.top - 2 && bottom <= room.bottom + 2;
      return at.width > 0 && isInside && pane.contains(document.elementFromPoint(at.left + at.width / 2, (at.top + bottom) / 2));
    };
    const movements = pane.querySelector('.diagram')?.getAnimations().length ?? 0;
    const subjects = movements > 0 ? [] : [...pane.querySelectorAll('[data-emphasis=subject]')];
    return subjects.filter(isInView).map((element) => element.textContent).join('\n');
  });
}

async function obey(step: Locator) {
  const page = step.page();
  if (await taskButton(page, 'Next').isVisible()) await taskButton(page, 'Next').click();

  await expect(async () => {
    const offer = taskBar(page).getByRole('button', { name: /^(I don't know|Do it for me|Fast-forward)$/ });
    if (await offer.isVisible()) await offer.click({ timeout: 2_000 });
    await expect(step).toHaveAttribute('data-state', 'done', { timeout: 1_500 });
  }).toPass({ timeout: 150_000, intervals: [0] });
}

for (const [number, slug] of NOTES.entries()) {
  if (!isSampled(number, NOTES.length)) continue;

  test(`each step of ${slug} has its subject in view`, async ({ site, page }) => {
    test.slow(Boolean(process.env.KUBARIUM_ALL));
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.setViewportSize(PHONE);
    await site.open(`notes/${slug}#one-page`);
    await expect(page.locator('.note-step[data-state]').first()).toBeAttached();

    const steps = await page.locator('.note-step').all();
    const first = steps.findIndex((_, index) => isSampled(index, steps.length));
    const end = process.env.KUBARIUM_ALL ? steps.length : Math.min(first + SAMPLED_STEPS, steps.length);
    if (first > 0) {
      await steps[first].getByRole('button', { name: 'Skip to here' }).click();
      await expect(steps[first]).toHaveAttribute('aria-current', 'step', { timeout: 240_000 });
    }

    for (let index = first; index < end; index++) {
      const step = steps[index];
      const id = (await step.getAttribute('id'))?.replace('step-', '') ?? '';
      await obey(step);

      for (const size of [LAPTOP, PHONE]) {
        await page.setViewportSize(size);
        const expected = (number === 0 && ESSAY[id]) || /\S/;
        const message = `${id} at ${size.width}×${size.height}`;
        await expect.configure({ soft: true }).poll(() => visibleSubject(page), { message, timeout: 30_000 }).toMatch(expected);
        if (process.env.SCENES) await page.screenshot({ path: `${process.env.SCENES}/${slug}-${index + 1}-${size.width}.png` });
      }
    }
  });
}

test.describe('on a laptop', () => {
  test.use({ viewport: LAPTOP });

  test('obeying a step closes an inside and moves no pane, and the whole cluster is one press away', { tag: '@gate' }, async ({ site, page }) => {
    await site.open('notes/taking-it-apart');
    await expect(site.input).toBeEditable({ timeout: 120_000 });
    const atRest = await page.locator('#pane-console').boundingBox();
    await site.answers();
    expect(await page.locator('#pane-console').boundingBox()).toEqual(atRest);

    await page.locator('.diagram [data-component="kube-apiserver"]').press('Enter');
    await site.answers();
    await expect(page.locator('#view-diagram')).toBeHidden();

    await site.run('mv /etc/kubernetes/manifests/kube-scheduler.yaml ~');
    await expect.poll(() => visibleSubject(page)).toContain('scheduler');
    await expect(page.locator('svg.diagram')).toHaveAccessibleDescription(/^Subject: kube-scheduler/);
    expect(await violations(page, '#pane-cluster')).toEqual([]);

    const faded = page.locator('.diagram [data-emphasis=faded]');
    await page.locator('.diagram [tabindex="0"]').press('End');
    await expect(page.locator('.diagram :focus')).toBeInViewport();
    await button(page, 'Whole cluster').click();
    await expect(faded).toHaveCount(0);
    await button(page, 'Back to the subject').click();
    await expect(faded.first()).toBeAttached();
  });

  test('a lab shows the objects with the names that it has drawn', async ({ site, page }) => {
    const drawn = page.locator('[data-value=app]').first();
    const subject = page.locator('#diagram-subject');
    await site.open('labs/update');
    await expect(button(page, 'Check')).toBeEnabled({ timeout: 120_000 });
    const first = await drawn.innerText();
    await expect(subject).toContainText(`Deployment ${first}`);

    await button(page, 'Start over').click();
    await expect(drawn).not.toHaveText(first, { timeout: 120_000 });
    await expect(subject).toContainText(`Deployment ${await drawn.innerText()}`, { timeout: 120_000 });
  });

  test('a lesson on editors shows its file, which follows your commands', async ({ site, page }) => {
    await site.ready('notes/editing-files');
    await expect(page.locator('#view-files')).toContainText('cake: plum');
    await site.run("sed -i 's/plum/apple/' ~/party.txt");
    await expect(page.locator('#view-files')).toContainText('cake: apple');
    await expect(site.input).toBeFocused();
  });
});
