// The faults of the page that are known, and wait for the part that they are in to be replaced. Remove one with its fix.

const KNOWN: [fault: string, flaw: RegExp][] = [
  ['the diagram does not draw every message at which the clock stops', /^no answer: .*"Next message"/],
  ["a drill's Run and Explain do nothing until you type", /^no answer: task-buttons .*"(Run|Explain)"/],
  ['a low console has no room for an explanation', /^out of view: gloss/],
  ['the explanation of a line ignores Escape', /^ignores Escape: .*gloss-card/],
  ['the buttons of old output stay behind an editor', /^covered: .* by full /],
  ['a folded tip on a phone cuts its buttons', /^cut: .* by tip-card$/],
  ['an empty console offers Clear', /^no answer: pane-bar .*"Clear"/],
];

export function isKnown(flaw: string): boolean {
  return KNOWN.some(([, pattern]) => pattern.test(flaw));
}
