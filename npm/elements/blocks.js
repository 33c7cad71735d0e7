// Gives the blocks of a page their buttons. The frame decides what each block is, by the rules that `kubarium check` uses
// too (crates/site/tutorial).
import { sheetOf } from './sheet.js';

/** @typedef {{ kind: 'code' | 'comment' | 'heading' | 'prose', text: string, info?: string }} Item */
/** @typedef {(message: object, watch?: import('./requests.js').Watch) => Promise<import('./requests.js').Result>} Ask */
/** @typedef {{ read: Ask, press: Ask, prepare: (message: object) => void, complain: (message: string) => void }} Frame */

const BUTTON_SHEET = `
  :host { display: grid; grid-template-columns: auto minmax(0, 1fr); align-items: center; margin: 0.4em 0 1em; font: 14px/1.45 system-ui, sans-serif; }
  button { min-width: 4.5em; min-height: 30px; padding: 0 0.9em; border: 1px solid #888; border-radius: 6px; background: none; color: inherit; font: inherit; font-weight: 600; cursor: pointer; }
  button:hover { background: #8882; }
  span { margin-left: 0.75em; text-wrap: balance; }
  pre { max-height: 20em; margin: 0.5em 0 0; padding: 0.4em 0.75em; overflow: auto; border-left: 3px solid #888; font: 13px/1.5 ui-monospace, monospace; }
  p { margin: 0.5em 0 0; white-space: pre-line; }
  pre, p { grid-column: 1 / -1; }
  pre:empty, p:empty { display: none; }
`;
/** The most characters of output below a block. The console has all of it. */
const SHOWN_MAX = 20_000;

/** How many characters of the text before a block may name its file. */
const PROSE_MAX = 600;
/** The pause after a change of the page before it is read again, in milliseconds. */
const SETTLING = 200;

/**
 * What would follow the opening fence of a block in Markdown, from the ways in which converters and highlighters mark it.
 * @param {HTMLElement} code
 * @param {string} selector The author's choice of blocks, or empty.
 */
function infoOf(code, selector) {
  let language = '';
  for (let at = /** @type {HTMLElement | null} */ (code); at && at !== document.body && !language; at = at.parentElement) {
    language = /(?:^|\s)(?:language|lang|highlight)-([\w-]+)/.exec(at.className)?.[1] ?? at.dataset.lang ?? at.dataset.language ?? '';
  }
  if (code.closest('.no-run') || code.querySelector('.no-run') || (selector && language && !code.closest(selector))) return 'no-run';
  if (selector && code.closest(selector) && !/^ya?ml$/.test(language)) return 'sh';
  const named = /** @type {HTMLElement | null} */ (code.closest('[title], [data-filename]'));
  return `${language} ${named?.dataset.filename ?? named?.title ?? ''}`;
}

/**
 * The parts of the page in order, by their nodes.
 * @param {string} selector
 */
function itemsOfPage(selector) {
  const items = /** @type {Map<Node, Item>} */ (new Map());
  let prose = '';
  /** @param {Node} node */
  const visit = (node) => {
    if (node instanceof Text) prose = `${prose} ${node.data.trim()}`.trimEnd().slice(-PROSE_MAX);
    else if (node instanceof Comment) items.set(node, { kind: 'comment', text: node.data });
    else if (node instanceof HTMLHeadingElement) items.set(node, { kind: 'heading', text: (prose = '') });
    else if (node instanceof HTMLPreElement) {
      // Some highlighters separate lines by elements only, and put the line numbers into a block before the code.
      const code = node.querySelector('code') ?? node;
      const text = code.innerText || (code.textContent ?? '');
      if (node.closest('td')?.nextElementSibling && /^[\d\s]+$/.test(text)) return;
      items.set(new Text(), { kind: 'prose', text: prose }).set(node, { kind: 'code', info: infoOf(code, selector), text });
      prose = '';
    } else if (!/^(script|style|svg)$/i.test(node.nodeName)) node.childNodes.forEach(visit);
  };
  visit(document);
  return items;
}

/**
 * Creates the button for a block, with the place for its output.
 * @param {string} label
 * @param {(watch: import('./requests.js').Watch) => ReturnType<Ask>} run
 */
function runButton(label, run) {
  const host = document.createElement('kubarium-run');
  const root = host.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [sheetOf(BUTTON_SHEET)];
  const [button, status, output, notices] = ['button', 'span', 'pre', 'p'].map((tag) => root.appendChild(document.createElement(tag)));
  button.part.add('button');
  output.part.add('output');
  output.tabIndex = 0;
  status.setAttribute('role', 'status');
  let [state, stop] = ['idle', () => {}];
  /** @type {(next: 'idle' | 'waiting' | 'running', words?: string) => void} */
  const enter = (next, words = 'Waiting for the cluster…') => {
    state = next;
    button.textContent = state === 'running' ? 'Stop' : label;
    button.setAttribute('aria-disabled', String(state === 'waiting'));
    if (status.textContent !== words) status.textContent = words;
  };
  /** @type {import('./requests.js').Watch} */
  const show = (result, interrupt) => {
    stop = interrupt;
    enter(result.started ? 'running' : 'waiting', result.status);
    // Programs with colors write control sequences.
    output.textContent = result.output.slice(-SHOWN_MAX).replace(/\p{Cc}\[[\d;?]*[a-zA-Z]/gu, '').trimEnd();
    notices.textContent = result.notices.join('\n');
  };
  enter('idle', '');
  button.addEventListener('click', () => {
    if (state === 'running') stop();
    if (state !== 'idle') return;
    show({ output: '', notices: [] }, stop);
    run(show).then((result) => enter('idle', result.status), (error) => enter('idle', error.message));
  });
  return host;
}

/** The nodes that a cluster has taken care of, so that a second one does not. */
const equipped = new WeakSet();

/**
 * Gives blocks their buttons and runs hidden setup, now and when the page changes, until `signal` is aborted.
 * @param {string} selector
 * @param {AbortSignal} signal
 * @param {Frame} frame
 */
export function equip(selector, signal, frame) {
  const own = /** @type {Map<Node, HTMLElement | undefined>} */ (new Map());
  /** @param {Node} node */
  const remove = (node) => {
    own.get(node)?.remove();
    own.delete(node);
    equipped.delete(node);
  };
  /** @param {Node} node */
  const request = (node) => {
    const items = itemsOfPage(selector);
    return { type: 'kubarium-block', items: [...items.values()], index: [...items.keys()].indexOf(node) };
  };
  const update = async () => {
    [...own.keys()].filter((node) => !node.isConnected).forEach(remove);
    const items = itemsOfPage(selector);
    const { roles } = await frame.read({ type: 'kubarium-read', items: [...items.values()] });
    for (const [at, node] of [...items.keys()].entries()) {
      const { label, isSetup, mistake } = roles?.[at] ?? {};
      if (signal.aborted || equipped.has(node) || !(label || isSetup || mistake)) continue;
      const button = label ? runButton(label, (watch) => frame.press(request(node), watch)) : undefined;
      equipped.add(node);
      own.set(node, button);
      if (button && node instanceof Element) node.after(button);
      if (isSetup) frame.prepare(request(node));
      if (mistake) frame.complain(`A comment of this page has a mistake: ${mistake}.`);
    }
  };
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const plan = () => {
    timer ??= setTimeout(() => {
      timer = undefined;
      // The element itself reports a frame that does not start.
      update().catch(() => {});
    }, SETTLING);
  };
  /** @param {Node} node */
  const hasBlock = (node) => node instanceof Element && (node.closest('pre') ?? node.querySelector('pre'));
  const watcher = new MutationObserver((changes) => changes.some((change) => [...change.addedNodes, ...change.removedNodes].some(hasBlock)) && plan());
  watcher.observe(document.documentElement, { childList: true, subtree: true });
  plan();
  signal.addEventListener('abort', () => {
    watcher.disconnect();
    clearTimeout(timer);
    [...own.keys()].forEach(remove);
  });
}
