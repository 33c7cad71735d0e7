// Decides when the browser stores the site for use without a network (service-worker.js). That takes about 9 MB, so it
// waits until somebody works with the site, or asks for it.

/** How long the answer to a request stays on the page, in milliseconds. */
const ANSWER_LIFETIME = 8_000;

/** @param {string} type */
const next = (type) => new Promise((done) => addEventListener(type, done, { once: true }));

/** Resolves when the visitor types something or presses a button. */
const beginsToWork = () =>
  new Promise((done) => {
    addEventListener('input', done, { once: true, capture: true });
    addEventListener('click', ({ target }) => target instanceof Element && target.closest('button') && done(undefined), true);
  });

/**
 * Resolves when the copy is complete.
 * @throws {Error} With a sentence for the visitor.
 */
const storeCopy = async () => {
  const script = document.querySelector('meta[name="kubarium-offline"]')?.getAttribute('content');
  if (!script || !navigator.serviceWorker) throw new Error('This copy of the site cannot work offline.');

  const failure = new Error('The site could not be saved. Check your connection, and try again.');
  const { installing } = await navigator.serviceWorker.register(new URL(script, document.baseURI)).catch(() => Promise.reject(failure));
  if (installing?.state !== 'installing') return;

  const hasSucceeded = await new Promise((done) => installing.addEventListener('statechange', () => done(installing.state !== 'redundant')));
  if (!hasSucceeded) throw failure;
};

const storeOnRequest = async () => {
  const status = document.createElement('p');
  status.className = 'offline-status';
  status.role = 'status';
  document.querySelector('.offline-status')?.remove();
  document.body.append(status);

  status.textContent = 'Saving the site for offline use…';
  status.textContent = await storeCopy().then(() => 'Saved. The site now works without a network.', (error) => error.message);
  setTimeout(() => status.remove(), ANSWER_LIFETIME);
};

/** Call it before the site's code starts, which sends both events (src/pages/startup.rs and header.rs). */
export const offerOfflineCopy = () => {
  addEventListener('kubarium-save-offline', storeOnRequest);

  // oxlint-disable-next-line compat/compat -- Only some browsers say so.
  const savesData = /** @type {{ connection?: { saveData: boolean } }} */ (navigator).connection?.saveData;
  const isWanted = Promise.race([beginsToWork(), next('appinstalled')]);
  // If this fails, nothing else is affected.
  if (!savesData) Promise.all([isWanted, next('kubarium-stands')]).then(storeCopy).catch(() => {});
};
