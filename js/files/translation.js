// Keeps the page working under a browser's translator. js/start.js loads this for visitors who may use one.
//
// Chromium's translator replaces each text node with a <font> element. The site keeps writing to the node that it has
// created, so a clock or a counter would stand still.

/** Code, and the names in pictures. A drawing has no room for longer words, and most translators skip it anyway. */
const LITERAL = 'pre, code, kbd, samp, svg, .in-clipped, .writes-command, .in-word, .object-name, .question-part > span';

/** The elements from which the names of the cluster's objects are known. */
const OBJECT_NAME = 'svg .name, .pod-name, .object-name, .writes-object b';

/** A quoted command, or a word without the punctuation after it. */
const WORD = /`[^`]*`?|[\w/-](?:[\w./:=@-]*[\w/])?/g;
/** The same for a text that begins within a quoted command. */
const WORD_AFTER_QUOTE = new RegExp(`^[^\`]*\`?|${WORD.source}`, 'g');
const PROGRAM = /^(?:kube(?:ctl|let|adm|-.+)|etcd(?:ctl|utl)?|containerd|crictl|systemctl|controlplane|nginx)$/;
/** What no English word looks like: a flag, a path, camel case, or letters with digits or separators. */
const IDENTIFIER = /^[/-]-?[A-Za-z]|[a-z][A-Z]|[A-Za-z][./:=@_]\w|[A-Za-z]-?\d/;
const KIND = /^(?:pod|node|container|namespace|claim|Deployment|Service|Secret|Job|Ingress|[A-Z][a-z]+[A-Z]\w+)$/;

/** @type {WeakMap<Node, Element>} The copy with marked names that shows instead of a text node. */
const copies = new WeakMap();
let isTranslated = false;

/** @type {WeakMap<Node, Element>} The translation that has taken the place of a text node. */
const translations = new WeakMap();

// When the site changes a replaced text, it returns to the page, where the translator finds it again.
const originals = new MutationObserver((records) => {
  for (const { target } of records) {
    if (!target.parentNode) translations.get(target)?.replaceWith(target);
  }
});

/** @param {Node | null} node */
const isTranslation = (node) => node?.nodeName === 'FONT';

/** @param {MutationRecord} record */
const rememberOriginals = ({ addedNodes, removedNodes, previousSibling, nextSibling }) => {
  const translation = [...addedNodes, previousSibling, nextSibling].find(isTranslation);
  if (!(translation instanceof Element)) return;

  for (const text of removedNodes) {
    if (!(text instanceof Text)) continue;
    translations.set(text, translation);
    originals.observe(text, { characterData: true });
  }
};

/** @param {Node} node */
const markLiterals = (node) => {
  if (!(node instanceof Element)) return;
  for (const element of [node, ...node.querySelectorAll(LITERAL)]) {
    if (element.matches(LITERAL)) element.setAttribute('translate', 'no');
  }
};

/**
 * The console splits a line at its flags, even within a quoted command.
 * @param {Text} text
 */
const beginsInQuote = (text) => {
  const line = text.parentElement?.closest('.line, .console-notice');
  if (!line || !text.data) return false;

  const before = document.createRange();
  before.setStart(line, 0);
  before.setEndBefore(text);
  return before.toString().split('`').length % 2 === 0;
};

/**
 * Splits a sentence into text and the elements for its names.
 * @param {Text} text
 * @param {Set<string | null>} objects The names of objects, such as `shop`. They only count after a kind.
 */
const withMarkedNames = (text, objects) => {
  const sentence = text.data;
  const isInQuote = beginsInQuote(text);
  const pieces = [];
  let end = 0;
  let previous = '';

  for (const { 0: word, index } of sentence.matchAll(isInQuote ? WORD_AFTER_QUOTE : WORD)) {
    const isQuoted = word.startsWith('`') || (isInQuote && index === 0);
    const isObject = KIND.test(previous) && objects.has(word);
    if (isObject || isQuoted || PROGRAM.test(word) || IDENTIFIER.test(word)) {
      const name = Object.assign(document.createElement('var'), { textContent: word, translate: false });
      pieces.push(sentence.slice(end, index), name);
      end = index + word.length;
    }
    previous = word;
  }
  return [...pieces, sentence.slice(end)];
};

/** @param {Node} root */
const translatableTexts = (root) => {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const texts = [];
  do {
    const node = walker.currentNode;
    const parent = node.parentElement;
    if (node instanceof Text && parent?.translate && !parent.closest('font, .named, select, textarea')) texts.push(node);
  } while (walker.nextNode());
  return texts;
};

/**
 * Protects the names in sentences, which the cluster writes as plain text. The site's own text node stays in its place,
 * empty, so that the site can still change or remove it.
 * @param {Text[]} texts
 */
const markNames = (texts) => {
  const objects = new Set([...document.querySelectorAll(OBJECT_NAME)].map((name) => name.textContent));

  for (const text of texts) {
    const pieces = withMarkedNames(text, objects);
    if (pieces.length === 1) continue;

    const copy = Object.assign(document.createElement('span'), { className: 'named' });
    copy.append(...pieces);
    copies.set(text, copy);
    text.after(copy);
    text.data = '';
  }
};

/** @param {MutationRecord} record */
const startsTranslation = ({ attributeName, addedNodes }) => attributeName === 'lang' || [...addedNodes].some(isTranslation);

const changes = new MutationObserver((records) => {
  /** @type {Node[]} */
  const changed = [];

  for (const record of records) {
    rememberOriginals(record);
    for (const node of [record.target, ...record.removedNodes]) copies.get(node)?.remove();
    for (const node of record.type === 'characterData' ? [record.target] : record.addedNodes) {
      markLiterals(node);
      changed.push(node);
    }
  }

  if (!isTranslated && records.some(startsTranslation)) {
    isTranslated = true;
    changed.push(document.body);
  }
  if (isTranslated) markNames(changed.flatMap(translatableTexts));

  // These are this function's own changes.
  changes.takeRecords();
});

markLiterals(document.body);
changes.observe(document.body, { childList: true, characterData: true, subtree: true });
changes.observe(document.documentElement, { attributeFilter: ['lang'] });
