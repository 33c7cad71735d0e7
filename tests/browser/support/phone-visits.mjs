// What a learner does on a phone, for the browsers that `browsers.mjs` drives.

/**
 * @typedef {object} Browser
 * @property {(address: string) => Promise<unknown>} open
 * @property {<T>(call: (...words: string[]) => T, ...words: string[]) => Promise<T>} run Calls a function in the page.
 * @property {(text: string) => Promise<unknown>} type
 *
 * @typedef {(what: string, holds: () => Promise<unknown>) => Promise<unknown>} Until Repeats a question until it holds.
 */

/** In the page: the text of the first element that matches. @param {string} selector */
const textOf = (selector) => document.querySelector(selector)?.textContent ?? '';

/**
 * In the page: uses the first enabled element that matches and has these words. Returns whether there is one.
 * @param {string} selector
 * @param {string} words
 */
const use = (selector, words) => {
  const control = [...document.querySelectorAll(`:is(${selector}):not(:disabled, [aria-disabled=true], #shell *)`)].find((it) => it.textContent?.includes(words));
  if (!(control instanceof HTMLElement)) return false;

  control.scrollIntoView({ block: 'center' });
  control.focus();
  control.click();
  return true;
};

/**
 * Each visit by its name. It gets the site's address, and fails if a step does not happen.
 * @param {Browser} browser
 * @param {Until} until
 * @returns {Record<string, (site: string) => Promise<void>>}
 */
export function phoneVisits(browser, until) {
  const press = (/** @type {string} */ selector, words = '') => until(`${selector} ${words} can be used`, () => browser.run(use, selector, words));
  const shows = (/** @type {string} */ selector, /** @type {RegExp} */ text) =>
    until(`${selector} shows ${text}`, async () => text.test(await browser.run(textOf, selector)));

  return {
    async essay(site) {
      await browser.open(`${site}notes/how-kubernetes-works`);
      await press('.task-bar button', 'Do it for me');
      await shows('.diagram .container', /container, up/);
    },

    async scene(site) {
      await browser.open(`${site}notes/quorum-and-raft#scene-raft`);
      await press('#scene-raft .scene-live button', 'Write to etcd-0');
      await shows('#scene-raft [role=log]', /OK/);
    },

    async drill(site) {
      await browser.open(`${site}drills#keys/get`);
      await shows('.drills .task-title', /^Read the key/);
      await press('.drill-prompt textarea');
      await browser.type(`etcdctl get ${await browser.run(textOf, '.drills .task-title code')}\n`);
      await shows('.drills .task-reply', /It comes again in this round/);
    },

    async question(site) {
      await browser.open(`${site}questions#find-member`);
      await press('.question-console textarea');
      await browser.type('etcdctl version\n');
      await shows('.small-log', /API version/);
      await press('.question-board button', 'etcd-1');
      await press('.task-buttons button', 'Check my answer');
      await shows('.task-reply', /had stopped/);
    },
  };
}
