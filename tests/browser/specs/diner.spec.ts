// The diner's manifest is the reader's, from the second chapter to the download.
import { chromium, type Page } from '@playwright/test';
import { readFileSync, writeFileSync } from 'node:fs';
import { CHROMIUM } from '../support/chromium.mjs';
import { Site, button, expect, test } from '../support/site';
import { storedText } from '../support/stored';
import { taskBar, taskButton } from '../support/task';

const NOTE = 'notes/run-an-application';
const LONG = { timeout: 300_000 };

interface Step {
  id: string;
  command?: string;
  /** What the reader does to the file. */
  edit?: (text: string) => string;
  /** A piece of that which no later step changes. */
  stays?: string;
}

const replacing = (old: string | RegExp, text: string) => (file: string) => {
  expect(file).toMatch(old);
  return file.replace(old, text);
};
const appending = (text: string) => (file: string) => `${file.trimEnd()}\n---\n${text}`;
/** Adds lines to the diner's container, after its image. */
const afterImage = (lines: string) => replacing(/image: docker.io\/ada\/diner:.*\n/, `$&${lines.replace(/^/gm, '        ')}\n`);
const firstVariable = (item: string) => replacing(/^ {8}env:\n/m, `$&        - ${item}\n`);

const SERVICE = 'kind: Service\nspec:\n    ports:\n        - targetPort: 8080\n          port: 80\n    selector: {app: diner}\nmetadata: {name: diner}\napiVersion: v1';
const CLAIM = 'kind: PersistentVolumeClaim\napiVersion: v1\nmetadata: {name: orders}\nspec: {resources: {requests: {storage: 1Gi}}, accessModes: [ReadWriteOnce]}';
const VOLUME = '        volumeMounts: [{mountPath: /var/lib/postgresql/data/, name: pantry}]\n      volumes: [{name: pantry, persistentVolumeClaim: {claimName: orders}}]\n';
const SETTINGS = 'data: {currency: USD, motto: Eat}\nkind: ConfigMap\napiVersion: v1\nmetadata: {name: diner}';

const CHAPTERS: Step[][] = [
  [
    { id: 'lose-pod', command: 'kubectl delete pod diner' },
    { id: 'draft', command: 'kubectl create deployment diner --image=docker.io/ada/diner:1.0 --dry-run=client -o yaml > ~/diner.yaml' },
    { id: 'create', edit: replacing('replicas: 1', 'replicas: 2 # never fewer'), stays: 'replicas: 3 # never fewer' },
    { id: 'delete', command: 'kubectl delete pods -l app=diner' },
  ],
  [
    { id: 'door', command: 'door' },
    { id: 'expose', edit: appending(SERVICE), stays: '    selector: {app: diner}' },
    { id: 'forward', command: 'kubectl port-forward service/diner 8000:80 & sleep 1; curl localhost:8000; kill %kubectl' },
    { id: 'node-port', edit: replacing(/^( +)ports:\n( +)- /m, '$1type: NodePort\n$1ports:\n$2- nodePort: 30080\n$2  '), stays: '- nodePort: 30080' },
  ],
  [
    { id: 'release', edit: replacing('diner:1.0', 'diner:1.1 # from Sam'), stays: 'diner:2.0 # from Sam' },
    { id: 'status', command: 'kubectl get pods' },
    { id: 'log', command: 'kubectl logs deployment/diner --previous' },
    { id: 'undo', command: 'kubectl rollout undo deployment diner' },
  ],
  [
    { id: 'old-file', edit: replacing('replicas: 2', 'replicas: 3') },
    { id: 'repair', edit: afterImage('env:\n- value: USD\n  name: CURRENCY') },
    { id: 'probe', edit: afterImage('readinessProbe: {periodSeconds: 1, httpGet: {port: 8080, path: /healthz}}'), stays: '{periodSeconds: 1, httpGet: {port' },
  ],
  [
    { id: 'secret', command: 'kubectl create secret generic db --from-literal password=hunter2' },
    { id: 'database', command: 'cat db.yaml >> diner.yaml; kubectl apply -f diner.yaml' },
    { id: 'version-2', edit: (file) => firstVariable('{value: db.default, name: DB_HOST}')(file.replace('diner:1.1', 'diner:2.0')), stays: '{value: db.default, name: DB_HOST}' },
    { id: 'password', edit: firstVariable('{name: DB_PASSWORD, valueFrom: {secretKeyRef: {key: password, name: db}}}'), stays: '{key: password, name: db}' },
    { id: 'settings', edit: (file) => appending(SETTINGS)(file.replace('value: USD', 'valueFrom: {configMapKeyRef: {key: currency, name: diner}}')), stays: 'motto: Eat' },
    { id: 'order', command: 'curl -d dish=pancakes worker1:30080' },
  ],
  [
    { id: 'lose-orders', command: 'kubectl delete pod -l app=db; kubectl rollout status deployment db; sleep 5; curl worker1:30080' },
    { id: 'claim', edit: appending(CLAIM), stays: 'spec: {resources: {requests: {storage: 1Gi}}' },
    { id: 'mount', edit: replacing('containerPort: 5432\n', `$&${VOLUME}`), stays: 'name: pantry' },
    { id: 'keep-orders', command: 'curl -d dish=pie worker1:30080; kubectl delete pod -l app=db' },
  ],
  [
    { id: 'resources', edit: replacing('resources: {}', 'resources: {limits: {memory: 128Mi}, requests: {memory: 64Mi, cpu: 0.1}}'), stays: 'cpu: 0.1' },
    { id: 'lunch', command: 'lunchtime' },
    { id: 'killed', command: "kubectl describe pods -l app=diner | grep -A 2 'Last State'" },
    { id: 'more-memory', edit: (file) => file.replace('64Mi', '222Mi').replace('128Mi', '333Mi'), stays: '333Mi' },
  ],
  [{ id: 'on-your-own', command: 'handover monday', edit: (file) => replacing('8008', '8080')(replacing('dinner', 'diner')(file)) }],
];

const card = (page: Page, id: string) => page.locator(`#step-${id}[data-card]`);
const editor = (page: Page) => page.getByRole('textbox', { name: 'Text of /root/diner.yaml' });

/** Opens the file in the Files tab, and returns its download. */
async function download(page: Page): Promise<string> {
  await page.getByRole('tab', { name: 'Files', exact: true }).click();
  const view = page.getByRole('tabpanel', { name: 'Files' });
  await expect(async () => {
    const opener = view.getByRole('button', { name: /^(diner\.yaml|Edit|Show \d+ more lines?)$/ }).last();
    if (!(await editor(page).isVisible())) await opener.click({ timeout: 5_000 });
    await expect(editor(page)).toBeVisible({ timeout: 5_000 });
  }).toPass(LONG);

  const [file] = await Promise.all([page.waitForEvent('download'), view.getByRole('button', { name: 'Download', exact: true }).click()]);
  return readFileSync(await file.path(), 'utf8');
}

/** Changes the file in the editor, and presses Save or Apply. */
async function rewrite(page: Page, edit: (text: string) => string, action: 'Save' | 'Apply') {
  const text = edit(await download(page));
  await editor(page).focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.insertText(text);
  await button(page, action).click();
}

async function begin(page: Page, id: string) {
  await expect(card(page, id)).toBeAttached(LONG);
  const pass = taskButton(page, "I don't know");
  await expect(pass.or(taskButton(page, 'Do it for me'))).toBeVisible(LONG);
  if (await pass.isVisible()) await pass.click();
}

async function waitUntilDone(page: Page) {
  await expect(taskBar(page)).toHaveAttribute('data-state', 'done', LONG);
}

for (const isShared of [false, true]) {
  test(`the download has all that you wrote${isShared ? ', also if Do it for me does every second step' : ''}`, async ({ baseURL }, info) => {
    test.setTimeout(2_400_000);
    const start = async (address: string) => {
      const browser = await chromium.launchPersistentContext(info.outputPath('profile'), { ...CHROMIUM, baseURL, viewport: { width: 1440, height: 1000 } });
      const site = new Site(await browser.newPage());
      await site.open(address);
      return site;
    };

    let site = await start(`${NOTE}#chapter-a-deployment-replaces-lost-pods`);
    const written: string[] = [];
    let count = 0;

    for (const [index, steps] of CHAPTERS.entries()) {
      const { page } = site;
      for (const step of steps) {
        await test.step(step.id, async () => {
          await begin(page, step.id);
          await expect(taskBar(page)).not.toContainText('This chapter begins with our');

          count += 1;
          if (isShared && count % 2 === 0) {
            await taskButton(page, 'Do it for me').click();
          } else {
            if (step.command) await site.outputOf(step.command, LONG.timeout);
            if (step.edit) await rewrite(page, step.edit, 'Apply');
            if (step.stays) written.push(step.stays);
          }
          await waitUntilDone(page);

          if (step === steps.at(-1)) {
            const comment = `# My chapter ${index + 2}`;
            await rewrite(page, (text) => `${comment}\n${text}`, 'Save');
            await expect.poll(() => storedText(page, 'pieces')).toContain(comment);
            written.push(comment);
          }
          await taskButton(page, 'Next').click();
        });
      }

      // Once after turning to the next chapter, and once before.
      if (index !== 5 && index < CHAPTERS.length - 1) await page.locator('.chapter-end .signpost:visible').click();
      if (index === 2 || index === 5) {
        await page.context().close();
        site = await start(NOTE);
      }
    }

    const file = await download(site.page);
    writeFileSync(info.outputPath('diner.yaml'), file);
    expect(written.filter((piece) => !file.includes(piece))).toEqual([]);
    await site.page.context().close();
  });
}

test('after a jump, the card names the file, and Apply in the Files tab shows the rollout', async ({ site, page }) => {
  await site.open(`${NOTE}#chapter-a-release-fails`);
  await begin(page, 'release');
  await expect(taskBar(page)).toContainText('This chapter begins with our diner.yaml.');

  await rewrite(page, replacing('diner:1.0', 'diner:1.1'), 'Apply');
  const drawing = page.getByRole('region', { name: 'Drawing' });
  await expect(drawing).toBeVisible();
  await waitUntilDone(page);
  // The old pods are gone by now, so only their past names their version.
  await expect(drawing).toContainText('1.0');
});
