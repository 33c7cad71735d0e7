// A short sweep of the main pages, and the proof that a sweep finds faults. `cargo xtask explore` has the long one.
import type { Control } from '../explore/eyes';
import { SCREENS, sweep } from '../explore/routes';
import { test } from '../explore/visitor';
import { expect } from '../support/site';

test.use(SCREENS.laptop);

/** Links and the further levels take most of the time. */
const isQuick = ({ kind }: Control, opener?: Control) => !opener && !kind.includes('> a.');

for (const path of ['./', 'notes/cluster-architecture', 'etcd', 'notes/how-kubernetes-works']) {
  test(`each kind of control keeps the rules: ${path}`, { tag: '@gate' }, async ({ visitor }) => {
    test.slow();
    await sweep(visitor, path, isQuick);

    expect(visitor.failures).toEqual([]);
    expect(visitor.actions.length).toBeGreaterThan(10);
  });
}

/** A style to add, or an event that never reaches the site while its target matches a selector. */
const FAULTS: { name: string; flaw: RegExp; style?: string; lost?: [string, string] }[] = [
  { name: 'a panel behind the picture', flaw: /^covered: panel/m, style: '.on-front { grid-area: cluster !important; z-index: -1 !important }' },
  { name: 'a button without a handler', flaw: /^no answer: .*Split the network/m, lost: ['click', '[data-break=split]'] },
  { name: 'a panel that ignores Escape', flaw: /^ignores Escape: .*details/m, lost: ['keydown', 'body:has(.panel)'] },
  { name: 'an answer below the visible area', flaw: /^(out of view: .*panel|no panel)/m, style: '.panel { position: fixed; top: 100vh }' },
  { name: 'a panel that takes room from the console', flaw: /^moved: .*console/m, style: '[data-panel] .pane-console { margin-left: 2rem }' },
];

for (const { name, flaw, style, lost } of FAULTS) {
  test(`a sweep finds ${name}`, async ({ visitor, page }) => {
    await page.addInitScript(({ style, lost }) => {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(style ?? '');
      document.adoptedStyleSheets.push(sheet);
      if (lost) addEventListener(lost[0], (event) => (event.target as Element).closest(lost[1]) && event.stopPropagation(), true);
    }, { style, lost });

    visitor.patience = 4_000;
    await sweep(visitor, 'etcd', (control, opener) => isQuick(control, opener) && !flaw.test(visitor.failures.join('\n')));
    expect(visitor.failures.join('\n')).toMatch(flaw);
  });
}
