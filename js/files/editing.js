// The editor of the tab Files (src/views/files/document.rs): a field for the text, with the list of its mistakes below it. The
// field is CodeMirror if the build has bundled it and the browser can fetch it, and otherwise a textarea.
import { suggester } from './fields.js';
import { check } from './mistakes.js';
import * as plain from './plain-field.js';

/** @typedef {import('./mistakes.js').Mistake} Mistake */
/**
 * @typedef {object} Field
 * @property {(path: string, text: string, suggests: boolean) => void} open
 * @property {() => string} text
 * @property {(at?: number) => void} focus
 * @property {(mistakes: Mistake[]) => void} mark
 */
/** @typedef {(parent: HTMLElement, changed: () => void, suggest: ReturnType<typeof suggester>) => Field} CreateField */

/** The pause in typing before a check, in milliseconds. */
const PAUSE = 600;
/** A verdict lasts this many times as long as its check took, so that large files leave the world time to run. */
const REST = 20;
/** The limits of that time, in milliseconds. */
const [REST_MIN, REST_MAX] = [2_000, 10_000];
/** Not a literal in the import, because only the build creates this file. */
const BUNDLE = './codemirror.js';
/** After this many milliseconds without it, the editor is a textarea. */
const BUNDLE_TIMEOUT = 20_000;

/** @type {(parent: Element, tag: string, className?: string, textContent?: string) => HTMLElement} */
const add = (parent, tag, className = '', textContent = '') => parent.appendChild(Object.assign(document.createElement(tag), { className, textContent }));

/** @type {ReturnType<typeof build> | undefined} */
let editor;

/**
 * Creates the page's editor, once.
 * @param {Parameters<typeof build>} parameters
 */
export function create(...parameters) {
  return (editor ??= build(...parameters));
}

/**
 * @param {HTMLElement} parent
 * @param {() => void} changed
 * @param {() => void} save
 * @param {import('./mistakes.js').Apply} apply
 * @param {(version: string) => Promise<string | undefined>} schema
 */
async function build(parent, changed, save, apply, schema) {
  /** @type {{ createField: CreateField }} */
  const { createField } = await Promise.race([import(BUNDLE).catch(() => plain), new Promise((done) => setTimeout(done, BUNDLE_TIMEOUT, plain))]);
  const [place, panel] = [add(parent, 'div', 'text-field'), add(parent, 'div', 'mistakes')];
  const [summary, list] = [add(panel, 'p'), add(panel, 'ul')];
  summary.ariaLive = 'polite';
  list.ariaLabel = 'Mistakes';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let turn = 0;
  /** When the verdict is due for another check; never while one is under way. */
  let due = Infinity;
  let shown = '';

  /** @type {(text: string, found: { mistakes: Mistake[], summary: string }) => void} */
  const show = (text, found) => {
    // Drawing the same verdict again would cost you the focus, a selection or a tooltip.
    const verdict = JSON.stringify(found);
    if (verdict === shown) return;
    shown = verdict;

    if (summary.textContent !== found.summary) summary.textContent = found.summary;
    list.replaceChildren();
    for (const { from, message, severity } of found.mistakes) {
      const button = add(add(list, 'li'), 'button', severity);
      add(button, 'b', '', `Line ${text.slice(0, from).split('\n').length}`);
      add(button, 'span', '', ` ${message}`);
      button.onclick = () => field.focus(from);
    }
    field.mark(found.mistakes);
  };
  /** @param {number} pause */
  const checkAfter = (pause) => {
    const own = (turn += 1);
    clearTimeout(timer);
    due = Infinity;
    if (panel.hidden) return;
    timer = setTimeout(async () => {
      const text = field.text();
      const start = performance.now();
      const found = await check(text, apply);
      if (own !== turn) return;

      const end = performance.now();
      // A new verdict may come from a cluster that is still starting.
      const rest = JSON.stringify(found) === shown ? REST * (end - start) : 0;
      due = end + Math.min(Math.max(rest, REST_MIN), REST_MAX);
      show(text, found);
    }, pause);
  };
  const edited = () => {
    shown = '';
    changed();
    checkAfter(PAUSE);
  };
  const field = createField(place, edited, suggester(schema));
  // Commands may have changed the cluster since the last check.
  place.addEventListener('focusin', () => checkAfter(PAUSE));
  parent.addEventListener('keydown', (event) => {
    // On a layout without Latin letters, the key's position names the shortcut.
    const isS = /^[ -~]$/.test(event.key) ? event.key === 's' : event.code === 'KeyS' && !event.altKey;
    if (isS && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      save();
    }
  });
  // The page's shortcuts see the host of CodeMirror's shadow root, and cannot tell that you are typing.
  place.addEventListener('keydown', (event) => event.ctrlKey || event.metaKey || event.stopPropagation());
  return {
    /** @type {(path: string, text: string, isChecked: boolean) => void} */
    open(path, text, isChecked) {
      panel.hidden = !isChecked;
      field.open(path, text, isChecked);
      show(text, { mistakes: [], summary: 'Checking…' });
      checkAfter(0);
    },
    /** The cluster changes even if the text does not. */
    refresh() {
      if (!document.hidden && performance.now() >= due) checkAfter(0);
    },
    /** Has the next `refresh` check again. */
    expire() {
      if (due !== Infinity) due = 0;
    },
    text: field.text,
    focus: () => field.focus(),
  };
}
