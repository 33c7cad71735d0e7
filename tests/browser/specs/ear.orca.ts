// The site by ear: real keys, and the facts that Orca speaks. The page is only asked whether its cluster has started.
import { expect } from '@playwright/test';
import { type Listener, test, times } from '../support/orca/listener';
import { ETCD } from '../support/site';

const KUBERNETES = 'notes/cluster-architecture';

/** Waits until the console has its prompt, and returns what you have heard meanwhile. */
async function startup(listener: Listener): Promise<string> {
  await expect(listener.page.locator('.console-line .prompt')).toContainText('@', { timeout: 120_000 });
  return listener.rest();
}

/** Opens a page, moves to the console, and returns what you have heard while it started. */
async function openConsole(listener: Listener, path: string): Promise<string> {
  await listener.page.goto(path);
  const words = await startup(listener);

  await listener.pressUntil('Tab', /to the console/);
  await listener.press('Return', 'Console input');
  return words;
}

test('the console says output once, a changed prompt, and then a tip', async ({ listener }) => {
  await openConsole(listener, ETCD);
  await listener.enter('etcdctl put fruit banana', 'OK');
  expect(times(await listener.enter('etcdctl put fruit cherry', 'OK'), 'OK'), 'the same output again').toBe(1);

  const value = await listener.enter('etcdctl get fruit', 'cherry');
  expect(value).toMatch(/fruit\s+cherry/);
  expect(times(value, 'cherry')).toBe(1);
  expect(value, 'neither the command nor an unchanged prompt').not.toMatch(/etcdctl|root@/);

  const mistake = await listener.enter('cd /tmp; etcdctl gte fruit', 'probably mean');
  expect(mistake).toMatch(/unknown command.*code 1.*:\/tmp#.*probably mean get/s);
  expect([times(mistake, 'unknown command'), times(mistake, 'probably mean')]).toEqual([1, 1]);

  await listener.enter('echo "open', '>');
});

test('long output is announced by its size, and can be read line by line', async ({ listener }) => {
  await openConsole(listener, ETCD);
  expect(await listener.enter('seq 1001 1150', '150 lines')).not.toMatch(/1002|1150/);

  // This is Orca's key for its browse mode.
  listener.tap('Insert+a');
  await listener.press('shift+h', 'seq 1001 1150');
  await listener.press('Down', '1001');
  await listener.press('Down', '1002');
});

test('a loop in the background and a replay are silent', async ({ listener }) => {
  await openConsole(listener, ETCD);
  const log = listener.page.getByRole('log', { name: 'Console output' });

  await listener.enter('(sleep 3; for n in $(seq 99); do echo tick$n; sleep 1; done) &', '[1]');
  await expect(log).toContainText('tick3');
  expect(await listener.rest()).not.toContain('tick');
  await listener.enter('kill %1; echo stopped', 'stopped');

  await listener.page.reload();
  await expect(log).toContainText('tick3', { timeout: 120_000 });
  const replay = await startup(listener);
  expect(replay, 'Orca still follows the page').toContain('leads');
  expect(replay).not.toMatch(/tick|stopped/);
});

test('vi and nano say the indentation and the character at the cursor', async ({ listener }) => {
  await openConsole(listener, ETCD);
  await listener.enter(String.raw`printf 'spec:\n  ports:\n    - 80\n' > web.yaml`, 'root@');

  await listener.enter('vi web.yaml', /Indent 0\W+spec:/);
  await listener.press('j', /Indent 2\W+ports:/);
  await listener.press('j', /Indent 4\W+- 80/);
  expect(await listener.press('w', /dash\W+column 5/), 'the row is not repeated').not.toContain('80');
  await listener.enter(':set number', 'column');
  await listener.press('k', /Indent 2\W+ports:/);
  await listener.enter(':q', 'root@');

  await listener.enter('nano web.yaml', /Indent 0\W+spec:/);
  await listener.press('Right', /\bp\W+column 2/);
  await listener.press('Down', /Indent 2\W+ports:/);
  await listener.press('space', /Indent 3\W+ports:/);
  await listener.press('ctrl+x', 'Save modified buffer?');
});

test('a lesson says each instruction, hint and verdict once', async ({ listener }) => {
  const first = await openConsole(listener, 'notes/how-etcd-works#chapter-programs-share-their-keys');
  expect(times(first, 'etcdctl set devices/printer 10.0.0.7')).toBe(1);

  const verdict = await listener.enter('etcdctl set devices/printer 10.0.0.7', 'Enter presses');
  expect(verdict).toMatch(/unknown command.*Done.*The tutorial was right.*set belongs to version 2/s);
  expect(times(verdict, 'The tutorial was right')).toBe(1);

  const next = await listener.press('Return', 'devices/oven');
  expect(next).toMatch(/Where a tutorial says.*Store two addresses.*10\.0\.0\.5 under devices\/oven/s);
  expect(times(await listener.enter('hint', 'once for each key'), 'etcdctl put')).toBe(1);
  expect(await listener.enter('etcdctl put devices/printer 10.0.0.7', 'devices/oven')).toMatch(/OK.*does not have/s);
});

test('a drill says its task, the output, and then the verdict', async ({ listener }) => {
  await listener.page.goto('drills#keys/get');
  const task = await listener.hear(/etcdctl get \S+/);
  expect(times(task, 'Read the key')).toBe(1);

  const [answer, key] = /etcdctl get (\S+)/.exec(task) ?? [''];
  expect(await listener.enter(answer, 'Right.')).toMatch(new RegExp(`${key}\\s+\\S+.*Right\\.`, 's'));
});

test('Follow says each step once, and the arrow keys lead through the diagram', async ({ listener }) => {
  await openConsole(listener, KUBERNETES);
  await listener.enter('kubectl scale deployment web --replicas=4', '4 of 4 ready');

  await listener.press('shift+Tab', 'Follow');
  expect(times(await listener.press('Return', 'kubectl asks'), 'kubectl asks the API server')).toBe(1);
  expect(times(await listener.press('Return', 'etcd stores it'), 'etcd stores it')).toBe(1);
  await listener.press('Escape', 'Follow');

  await listener.pressUntil('shift+Tab', /Cluster diagram/);
  // If Orca kept the key for its own cursor, that would pass the kubelets first.
  expect(await listener.press('Right', /\w/)).toMatch(/kube-apiserver.*running/s);
  await expect(listener.page.getByRole('button', { name: /^kube-apiserver/ })).toBeFocused();
  expect(await listener.pressUntil('Right', /pod default\/web/)).toMatch(/Running.*on worker/s);
});
