// `cargo xtask explore`: searches the whole site for faults (docs/internals/tests.md).
import { readFileSync } from 'node:fs';
import { SCREENS, sweep, walk } from '../explore/routes';
import { type Script, test } from '../explore/visitor';
import { SEED } from '../support/sample.mjs';
import { expect } from '../support/site';

/** One page of each kind. Walks begin on those with a console. */
const WITH_CONSOLE = ['./', 'etcd', 'notes/cluster-architecture', 'notes/how-kubernetes-works', 'playground', 'labs/first-steps', 'notes/probes', 'incidents#easy-1', 'your-notes', 'drills#etcdctl'];
const OTHERS = ['learn', 'practice', 'tracks/etcd', 'labs', 'today', 'questions#trace-pod', 'exam', 'trials/etcd', 'docs/etcdctl-cheat-sheet', 'cluster', 'write'];

const ACTIONS = Number(process.env.KUBARIUM_ACTIONS ?? 2000);
const WALK_LENGTH = 100;

// A button can ask for a file from GitHub, which the visitor blocks.
test.use({ ...SCREENS.laptop, expectedComplaints: [/^request to https:|ERR_FAILED/] });
test.describe.configure({ timeout: 1_800_000 });
test.beforeEach(({ visitor }) => {
  visitor.patience = 4_000;
  visitor.takesShots = true;
});
test.afterEach(({ visitor }) => expect(visitor.failures).toEqual([]));

for (const path of [...WITH_CONSOLE, ...OTHERS]) {
  // These lead to the same dialogs from every page.
  const isRepeated = (opener = '') => path !== './' && /^(Clusters|Search)/.test(opener);
  test(`sweep ${path}`, ({ visitor }) => sweep(visitor, path, (_, opener) => !isRepeated(opener?.name)));
}

for (let number = 0; number * WALK_LENGTH < ACTIONS; number += 1) {
  const screens = Object.entries(SCREENS);
  const [name, screen] = screens[number % screens.length];
  const path = WITH_CONSOLE[number % WITH_CONSOLE.length];

  test.describe(() => {
    test.use(screen);
    test(`walk ${number} ${name} ${path}`, ({ visitor }) => walk(visitor, path, `${SEED} ${number}`, WALK_LENGTH));
  });
}

if (process.env.KUBARIUM_REPLAY) {
  const { actions, ...screen }: Script = JSON.parse(readFileSync(process.env.KUBARIUM_REPLAY, 'utf8'));

  test.describe(() => {
    test.use(screen);
    test('replay', async ({ visitor }) => {
      for (const action of actions) await expect.poll(() => visitor.act(action), JSON.stringify(action)).toBe(true);
    });
  });
}
