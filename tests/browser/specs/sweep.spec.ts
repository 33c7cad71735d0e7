// A short sweep of the main pages, and the proof that a sweep finds faults. `cargo xtask explore` has the long one.
import type { Control } from '../explore/eyes';
import { SCREENS, sweep } from '../explore/routes';
import { test } from '../explore/visitor';
import { expect } from '../support/site';

test.use(SCREENS.laptop);
test.slow();

/** Links, menus and dialogs take most of the time. */
const withPanels = ({ kind, place }: Control, opener?: Control) => !kind.includes('> a.') && (!opener || place === 'panel');
/** The notes have the same panels as the front page. */
const withoutPanels = (control: Control, opener?: Control) => !opener && withPanels(control);

const SWEEPS = [
  ['laptop', './', withPanels],
  ['phone', './', withPanels],
  ['laptop', 'etcd', withPanels],
  ['laptop', 'notes/cluster-architecture', withoutPanels],
  ['laptop', 'notes/how-kubernetes-works', withoutPanels],
] as const;

for (const [screen, path, isWanted] of SWEEPS) {
  test.describe(() => {
    test.use(SCREENS[screen]);
    test(`each kind of control keeps the rules on a ${screen}: ${path}`, { tag: '@gate' }, async ({ visitor }) => {
      await sweep(visitor, path, isWanted);

      expect(visitor.failures, visitor.failures.join('; ')).toEqual([]);
      expect(visitor.actions.length).toBeGreaterThan(10);
    });
  });
}

/** A style to add, or an event that never reaches the site while its target matches a selector. */
const FAULTS: { name: string; path: string; flaw: RegExp; style?: string; lost?: [string, string] }[] = [
  { name: 'a covered panel', path: 'etcd', flaw: /^covered: panel/m, style: '.panel { position: relative } .panel::after { content: ""; position: absolute; inset: 0 }' },
  { name: 'a button without a handler', path: 'etcd', flaw: /^no answer: .*Split the network/m, lost: ['click', '[data-break=split]'] },
  { name: 'a dead button in a panel of the front page', path: './', flaw: /^no answer: .*Look inside/m, lost: ['click', '.look-inside'] },
  { name: 'a panel that ignores Escape', path: 'etcd', flaw: /^ignores Escape: .*details/m, lost: ['keydown', 'body:has(.panel)'] },
  { name: 'a panel below the visible area', path: 'etcd', flaw: /^(out of view: .*panel|no panel)/m, style: '.panel { position: fixed; top: 100vh }' },
  { name: 'an answer below the edge of the running front page', path: './', flaw: /^out of view: .*rare-faults.* after .*More/m, style: '.rare-faults { position: fixed; top: 100vh }' },
  { name: 'a panel that takes room from the console', path: 'etcd', flaw: /^moved: .*console/m, style: 'body:has(.panel) .console { margin-left: 2rem }' },
];

for (const { name, path, flaw, style, lost } of FAULTS) {
  test(`a sweep finds ${name}`, async ({ visitor, page }) => {
    await page.addInitScript(({ style, lost }) => {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(style ?? '');
      document.adoptedStyleSheets.push(sheet);
      if (lost) addEventListener(lost[0], (event) => (event.target as Element).closest(lost[1]) && event.stopPropagation(), true);
    }, { style, lost });

    await sweep(visitor, path, (control, opener) => withPanels(control, opener) && !flaw.test(visitor.failures.join('\n')));
    expect(visitor.failures.join('\n')).toMatch(flaw);
  });
}
