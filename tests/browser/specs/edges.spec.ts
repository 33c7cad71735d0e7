// What a control does at an edge of the window, or at the end of its life (js/reveal.js, js/focus.js).
import type { Locator } from '@playwright/test';
import { player } from '../support/player';
import { button, choose, clock, expect, hold, tapSingly, test } from '../support/site';
import { labIsReady, reply, taskButton } from '../support/task';

test.use({ viewport: { width: 1366, height: 650 } });

/** Scrolls a control to an edge, without the margin that its styles ask for. */
async function putAt(edge: 'start' | 'end', control: Locator) {
  await control.evaluate((element: HTMLElement, block) => {
    element.style.scrollMargin = '0';
    element.scrollIntoView({ block, behavior: 'instant' });
    element.style.scrollMargin = '';
  }, edge);
}

/** Playwright's own click would scroll first. */
async function clickInPlace(control: Locator) {
  const box = await control.boundingBox();
  if (!box) throw new Error('The control is not shown.');
  await control.page().mouse.click(box.x + box.width / 2, box.y + box.height / 2);
}

test('a folded list at the lower edge shows its first entry', async ({ site, page }) => {
  await site.open('labs');
  await expect(page.getByText(/\d+ solved$/)).toBeVisible();
  const list = page.locator('.all-labs details').last();
  await putAt('end', list.locator('summary'));
  await clickInPlace(list.locator('summary'));

  await expect(list.getByRole('link').first()).toBeInViewport({ ratio: 1 });
});

test('a namespace at the lower edge shows what is in it', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  await page.getByRole('tab', { name: 'Objects' }).click();
  const namespace = page.locator('.object-space', { hasText: 'kube-system' });
  await putAt('end', namespace.locator('.object-space-head'));
  await clickInPlace(namespace.locator('.object-space-head'));

  await expect(namespace.locator('.object-card').first()).toBeInViewport({ ratio: 0.5 });
});

test('a button at the upper edge shows the text of its panel', async ({ site }) => {
  await site.ready('./');
  await site.component('deployment default/web').click();
  const events = site.panel.getByRole('button', { name: 'Events' });
  await putAt('start', events);
  await clickInPlace(events);

  await expect(site.panel.locator('.panel-body')).toBeInViewport({ ratio: 0.9 });
});

test('a button keeps the focus if it is only disabled for a moment', async ({ site, page }) => {
  await site.ready('./');
  const skip = button(page, 'Skip ahead');
  await skip.focus();

  await skip.evaluate(async (element: HTMLButtonElement) => {
    element.disabled = true;
    // The browser drops the focus in the next frame.
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    element.disabled = false;
  });
  await expect(skip).toBeFocused();
});

test('Back to an anchor gives it the focus, unless a dialog is open', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture#two-kinds-of-nodes');
  const goOn = () => page.evaluate(() => history.pushState(null, '', '#containers-run-in-pods'));
  await goOn();
  await page.goBack();
  await expect(page.locator('#two-kinds-of-nodes')).toBeFocused();

  await goOn();
  await choose(page, 'Clusters', 'Your clusters');
  await expect(page.getByRole('dialog')).toBeVisible();
  await page.goBack();
  await expect(page.locator('dialog:focus-within')).toBeVisible();
});

test('a second example command brings the prompt back into view', async ({ site, page }) => {
  await page.setViewportSize({ width: 720, height: 400 });
  await site.open('./');
  await expect(site.input).toBeEditable({ timeout: 60_000 });
  const examples = page.locator('.front-starters button');
  await examples.first().click();
  await expect(site.input).toBeFocused();

  await putAt('start', examples.last());
  await clickInPlace(examples.last());
  await expect(site.input).toHaveValue(/^kubectl run/);
  await expect(site.input).toBeInViewport();
});

test('Escape closes the panel, and not the player behind it, after both have moved to another tab', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('playground');
  await page.getByRole('tab', { name: 'Console' }).click();
  await site.run('kubectl get nodes');
  await page.getByRole('button', { name: 'Follow: kubectl get nodes' }).click();
  await site.component('etcd controlplane').click();
  await page.getByRole('tab', { name: 'Editor' }).click();
  await expect(site.panel).toBeVisible();

  await page.keyboard.press('Escape');
  await expect(site.panel).toHaveCount(0);
  await expect(page.locator('.player')).toBeVisible();
});

test('a drill closes the panel of a key that covers its prompt, as soon as you fill that', async ({ site, page }) => {
  await page.setViewportSize({ width: 720, height: 400 });
  await site.open('drills#keys/put');
  await page.locator('.drill-state').getByRole('button').first().click({ timeout: 60_000 });
  await expect(site.panel).toBeVisible();

  await page.getByTitle('Put at the prompt').and(page.locator('.drill-answer *')).click();
  await expect(site.panel).toHaveCount(0);
  await expect(page.getByRole('textbox', { name: 'Your command' })).toBeInViewport();
});

test('the timeline marks the command that you follow', async ({ site, page }) => {
  await site.open('playground');
  await site.run('kubectl get nodes');
  const label = page.locator('.track-follow');
  await expect(label).toHaveAttribute('aria-current', 'false', { timeout: 60_000 });
  await label.click();
  await expect(label).toHaveAttribute('aria-current', 'true');
});

test('a drill brings the explanation of a line into view, also below a tip', async ({ site, page }) => {
  await page.setViewportSize({ width: 720, height: 400 });
  await site.open('drills#keys/put');
  await button(page, 'Skip all examples').click({ timeout: 60_000 });
  await expect(page.getByText('Now from memory')).toBeVisible();
  await page.keyboard.insertText('etcdctl etcdctl put color blue');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('note', { name: 'Tip' })).toBeVisible({ timeout: 60_000 });

  await button(page, 'Explain').click();
  await expect(page.locator('.drill-words', { hasText: 'Your line' })).toBeInViewport({ ratio: 0.9 });
});

test("the clock's drawer fits into a low pane below a notice", async ({ site, page }) => {
  await page.setViewportSize({ width: 720, height: 400 });
  await site.open('playground');
  await page.getByRole('tab', { name: 'Console' }).click();
  await site.outputOf('kubectl create namespace a-name-that-gives-the-notice-a-second-line');
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await clock(page).click();
  await page.getByRole('button', { name: 'Continue from before' }).click();
  await expect(button(page, 'Bring it back')).toBeVisible();
  await expect(page.locator('.timeline-drawer')).toHaveCount(0);

  await clock(page).click();
  await expect(page.getByRole('tab', { name: 'Events' })).toBeInViewport({ ratio: 1 });
});

test('a control keeps the focus when it moves, unless it has given it up', async ({ site, page }) => {
  await site.ready('./');
  const move = (element: Element) => element.parentElement?.append(element);
  await site.input.focus();
  await site.input.evaluate(move);
  await expect(site.input).toBeFocused();

  const letFramesPass = () => page.evaluate(async () => {
    for (let frame = 0; frame < 4; frame += 1) await new Promise(requestAnimationFrame);
  });
  await site.input.blur();
  await letFramesPass();
  await site.input.evaluate(move);
  await letFramesPass();
  await expect(site.input).not.toBeFocused();
});

test("an editor on a phone's front page leaves a notice free", async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.ready('./');
  await site.run('vi notes');
  await expect(site.screen).toBeVisible({ timeout: 60_000 });

  // A real one comes when you go back to a moment at which an editor was open.
  await page.getByRole('main').evaluate((main) => main.insertAdjacentHTML('beforebegin', '<p class="banner">A notice</p>'));
  await page.getByText('A notice').click({ trial: true });
  await expect(site.screen).toBeInViewport({ ratio: 1 });
});

test('a terminal can close while its output is still being drawn', async ({ site, page }) => {
  await site.ready('etcd');
  await site.run('etcdctl watch color');
  await button(page, 'Open a second terminal').click({ timeout: 30_000 });

  // The lines take many frames, but a click from outside the page could still be too late.
  const hasClosed = button(page, 'Close terminal 2').evaluate(async (close: HTMLElement) => {
    while (!document.querySelector('.console')?.textContent?.includes('line 1500')) await new Promise(requestAnimationFrame);
    close.click();
  });
  await site.run('seq -f "line %g" 1000 3000');
  await hasClosed;

  await expect(button(page, 'Close terminal 2')).toBeHidden();
  await site.input.press('Control+c');
  await site.answers();
});

test('Cancel ends a download that waits for the cluster', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  await page.getByRole('tab', { name: 'Files' }).click();
  const download = page.getByRole('button', { name: 'Download /root as an archive' });
  await download.focus();

  // The cluster is as silent as one that packs a large folder.
  await page.evaluate(() => void (Worker.prototype.postMessage = () => {}));
  await download.press('Enter');
  await button(page, 'Cancel').click();
  await expect(page.getByText('/root was not downloaded: you canceled it.')).toBeVisible();
});

test('the legend goes with its picture', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  await button(page, 'Legend').click();
  const legend = page.getByRole('dialog', { name: 'Legend' });
  await site.answers();
  await expect(legend).toBeVisible();

  await site.lookInside('kube-scheduler');
  await site.wayBack.click();
  await expect(button(page, 'Legend')).toHaveAttribute('aria-expanded', 'false');
  await expect(legend).toBeHidden();
});

test('a fault ends Follow, which would hide it', async ({ site, page }) => {
  await site.ready('etcd');
  await site.run('etcdctl put color blue');
  await page.getByRole('button', { name: /^Follow: etcdctl put/ }).click();
  const follow = page.getByRole('region', { name: /^Follow etcdctl put/ });
  await expect(follow).toBeVisible();

  await button(page, 'Cut the link between etcd-1 and etcd-2').press('Enter');
  await expect(button(page, 'Repair the link between etcd-1 and etcd-2')).toBeVisible({ timeout: 20_000 });
  await expect(follow).toBeHidden();
});

test('on a phone, the line about a fault does not make the page scroll', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('your-notes');
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await button(page, 'Switch worker2 off').click();

  await expect(page.getByRole('group', { name: 'Fault' })).toBeInViewport({ ratio: 1 });
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(664);
});

test('a switch that you press while the cluster loads takes effect', async ({ site, page }) => {
  const letWorkerCome = await hold(page, /start-worker/);
  await site.open('your-notes');
  await button(page, 'Switch worker2 off').click();

  letWorkerCome();
  await expect(button(page, 'Switch worker2 on')).toBeVisible();
});

test('Back to another page ends a presentation', async ({ site, page }) => {
  await site.ready('./');
  await page.locator('.site-header').getByRole('link', { name: 'Playground' }).click();
  await site.answers();
  await site.run('kubectl get pods');
  await page.getByRole('button', { name: /^Follow: kubectl get pods/ }).click();
  await button(page, 'Present').click();
  await expect(button(page, 'Leave the presentation')).toBeVisible();

  await page.goBack();
  await expect(page.getByRole('heading', { level: 1, name: 'A Kubernetes cluster you can break' })).toBeVisible({ timeout: 20_000 });
  await expect(button(page, 'Leave the presentation')).toBeHidden({ timeout: 20_000 });
});

test('after a presentation, Escape still closes what you have opened last', async ({ site, page }) => {
  await site.ready('cluster?layout=teach');
  await site.outputOf('etcdctl put greeting hello');
  await button(page, 'All keys').click();
  await button(page, 'Present').click();
  const keys = page.getByRole('region', { name: 'All keys' });
  await keys.getByRole('button', { name: 'greeting' }).click();
  const panel = page.getByRole('region', { name: 'greeting details' });
  await expect(panel).toBeVisible();
  await button(page, 'Leave the presentation').click();
  await expect(site.input).toBeVisible();

  await page.keyboard.press('Escape');
  await expect(panel).toBeHidden();
  await expect(keys).toBeVisible();
});

test('a presentation of a note with a scene has a way out, and no hidden way to the task', async ({ site, page }) => {
  await site.open('notes/probes?present');
  await expect(page.locator('.task-bar.is-current')).toBeAttached();
  await expect(button(page, 'Leave the presentation')).toBeVisible();
  await expect(button(page, 'Go to the task')).toHaveCount(0, { timeout: 5_000 });

  await button(page, 'Leave the presentation').click();
  await expect(button(page, 'Go to the task')).toBeAttached();
});

test('a part that you click closes Contents, and keeps its panel', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  await site.sidebar();
  await site.component('kube-scheduler').click();

  await expect(button(page, 'Contents')).toHaveAttribute('aria-expanded', 'false');
  await expect(page.getByRole('heading', { name: 'The scheduler picks a node' })).toBeInViewport();
  await expect(page.getByRole('region', { name: /^kube-scheduler.* details$/ })).toBeInViewport();
});

test('a panel that you open while a story works on its next step stays open', async ({ site, page }) => {
  await site.ready('notes/cluster-architecture');
  await page.locator('.overview-section', { hasText: 'The API server' }).getByRole('button', { name: 'What happens without it?' }).first().click();
  const bar = player(page, 'Without the API server');
  await bar.locator('[aria-current=step]:enabled').waitFor();
  await site.answers();

  // The cluster cannot answer between these two clicks.
  const scheduler = await page.locator('.diagram').getByRole('button', { name: /^kube-scheduler/ }).elementHandle();
  await bar.getByRole('button', { name: 'Next' }).evaluate(async (next: HTMLElement, part) => {
    next.click();
    for (let turn = 0; turn < 100; turn += 1) await Promise.resolve();
    part?.dispatchEvent(new MouseEvent('click', { bubbles: true }));
  }, scheduler);
  await expect(page.locator('.player [aria-current=step]:enabled')).toHaveAttribute('aria-label', /^Step 2/);
  await expect(page.getByRole('region', { name: /^kube-scheduler.* details$/ })).toBeVisible();
});

test('a file says that it is opening while the editor loads', async ({ site, page }) => {
  const letEditorCome = await hold(page, /editing\.js/);
  await site.ready('notes/cluster-architecture');
  await site.run('echo hello > notes.txt');
  await page.getByRole('tab', { name: 'Files' }).click();
  await button(page, 'notes.txt').click();
  await expect(page.getByRole('button', { name: /^notes\.txt ?opening…/ })).toBeVisible();

  letEditorCome();
  await expect(page.locator('#file-editor')).toContainText('hello');
  await expect(page.getByText('opening…')).toHaveCount(0);
});

test('on a phone, the menu that saves the objects stays in view while more of them arrive', async ({ site, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await site.open('playground');
  await page.getByRole('tab', { name: 'Console' }).click();
  await site.answers();
  await site.outputOf('kubectl create deployment web --image=nginx');
  await site.run('sleep 8; for name in a b c; do kubectl create deployment $name --image=nginx; done');
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await page.getByRole('tab', { name: 'Objects' }).click();
  await button(page, 'Save as image').click();
  await expect(page.locator('.object-card', { hasText: /Deployment\s*c/ })).toHaveCount(0);

  await expect(page.locator('.object-card', { hasText: /Deployment\s*c/ })).toBeAttached();
  await expect(button(page, 'Save as PNG')).toBeInViewport({ ratio: 1 });
});

test('Send traffic starts a paused clock', async ({ site, page }) => {
  await site.ready('./');
  await page.goto('cluster?view=objects&paused');
  await expect(button(page, 'Play')).toBeVisible();

  await button(page, 'Send traffic to website').click();
  await expect(button(page, 'Stop traffic to website')).toBeVisible();
  await expect(button(page, 'Pause time')).toBeVisible();
});

test('the reply of a question does not cover the way to its picture', async ({ site, page }) => {
  await site.open('notes/kube-proxy');
  await page.locator('.question-place').first().scrollIntoViewIfNeeded();
  const way = button(page, 'Answer in the picture');
  await way.click({ trial: true });

  const reachesItsEdge = await way.evaluate((it) => {
    const { left, width, bottom } = it.getBoundingClientRect();
    return document.elementFromPoint(left + width / 2, bottom - 3) === it;
  });
  expect(reachesItsEdge).toBe(true);
});

test('Skip ahead says what it has found', async ({ site, page }) => {
  await site.ready('your-notes');
  await button(page, 'Switch worker2 off').click();
  await button(page, 'Skip ahead').click();
  await expect(page.locator('.timeline-note')).toContainText(/worker2|web/);
});

test.describe(() => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

  test('a tap on the other terminal leaves the focus in the console', async ({ site, page }) => {
    await site.ready('etcd');
    await site.run('etcdctl watch color');
    await site.input.blur();
    await button(page, 'Open a second terminal').tap();

    await page.getByRole('log', { name: 'Output of terminal 1' }).tap();
    await expect(page.getByRole('log', { name: 'Output of terminal 2' })).toBeVisible();
    await expect(page.locator('.console:focus-within')).toBeVisible();
  });

  test('a hint comes into view below a long reply, and Check brings the reply back', async ({ site, page }) => {
    await site.open('incidents#easy-1');
    await labIsReady(page);
    await page.getByRole('tab', { name: 'Cluster' }).tap();
    await tapSingly(button(page, 'Switch controlplane off'));
    await expect(page.getByRole('group', { name: 'Fault' })).toBeVisible();
    await tapSingly(taskButton(page, 'Check'));
    await expect(reply(page)).toHaveText(/^Not yet/);
    await page.getByRole('tab', { name: 'Files' }).tap();

    await tapSingly(taskButton(page, 'Hint'));
    await expect(page.locator('.latest-hint summary')).toBeInViewport({ ratio: 0.9 });
    await tapSingly(taskButton(page, 'Check'));
    await expect(reply(page)).toBeInViewport({ ratio: 0.9 });
  });

  test('a phone that you turn gives the console below a note the room of the picture', async ({ site, page }) => {
    await site.open('your-notes#example');
    await page.locator('.own-command').first().tap();
    await expect(page.locator('.workbench')).toHaveAttribute('data-arrangement', 'stack-both');

    await page.setViewportSize({ width: 720, height: 400 });
    await expect(page.locator('.pane-cluster')).toBeHidden();
    await expect(site.input).toBeInViewport({ ratio: 1 });
  });
});
