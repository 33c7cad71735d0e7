// Keeps the page working under a browser's translator. js/start.js loads this for visitors who may use one.
//
// Chromium's translator replaces each text node with a <font> element. The site keeps writing to the node that it has
// created, so a clock or a counter would stand still.

const LITERAL = 'pre, code, kbd, samp';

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

markLiterals(document.body);
new MutationObserver((records) => {
  for (const record of records) {
    rememberOriginals(record);
    record.addedNodes.forEach(markLiterals);
  }
}).observe(document.body, { childList: true, subtree: true });
