// Decides when the browser stores the site for use without a network (service-worker/). That is a large download, so it
// waits until somebody asks for it, finishes a chapter or a lab, or works with the site on a second day.

/** How long the answer to a request stays on the page, in milliseconds. */
const ANSWER_LIFETIME = 8_000;
/** How often the page asks the service worker to go on saving, in milliseconds. */
const ASKING_INTERVAL = 1_000;
/** Saving has failed when this many requests in a row get no answer. */
const UNANSWERED_MAX = 30;
/** The pause after saving in the background has failed, in milliseconds. It doubles each time. */
const [FIRST_RESUME_DELAY, LONGEST_RESUME_DELAY] = [30_000, 3_600_000];
/** The key in local storage for the date of the first visit. It describes this browser, so exports leave it out. */
const FIRST_DAY = 'kubarium.first-day';

const offlineScript = document.querySelector('meta[name="kubarium-offline"]')?.getAttribute('content');

/** @param {string} type */
const next = (type) => new Promise((done) => addEventListener(type, done, { once: true }));

/** Resolves when the visitor types something or presses a button. */
const beginsToWork = () =>
  new Promise((done) => {
    addEventListener('input', done, { once: true, capture: true });
    addEventListener('click', ({ target }) => target instanceof Element && target.closest('button') && done(undefined), true);
  });

/** Whether the first visit was on another day. If this is the first, it records the date. */
const hasComeBack = () => {
  const today = new Date().toDateString();
  try {
    if (localStorage.getItem(FIRST_DAY) === null) localStorage.setItem(FIRST_DAY, today);
    return localStorage.getItem(FIRST_DAY) !== today;
  } catch {
    return false;
  }
};

/**
 * Whether a copy has been begun. Another site on this host can have a service worker for the same pages.
 * @param {string} script
 */
const hasCopy = async (script) => {
  try {
    const registration = await navigator.serviceWorker.getRegistration(document.baseURI);
    return registration?.active?.scriptURL === new URL(script, document.baseURI).href;
  } catch {
    return false;
  }
};

/** Fetches the service worker of a new deployment, if there is a network and an earlier one. */
const updateServiceWorker = async () => {
  try {
    if (navigator.onLine) await (await navigator.serviceWorker.getRegistration(document.baseURI))?.update();
  } catch {
    // The earlier one stays.
  }
};

/**
 * Browsers stop a service worker that gets no events, so the page keeps asking, which also restarts a stopped one.
 * @param {ServiceWorkerRegistration} registration
 * @returns {Promise<boolean>} Whether the copy is complete.
 */
const askUntilSaved = async (registration) => {
  /** @type {'saved' | 'failed' | undefined} */
  let outcome;
  let unanswered = 0;

  while (!outcome && unanswered < UNANSWERED_MAX) {
    if (!registration.installing) {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = ({ data }) => {
        unanswered = 0;
        if (data !== 'saving') outcome = data;
      };
      unanswered++;
      // After a deployment, the one that waits knows the new files.
      (registration.waiting ?? registration.active)?.postMessage('save', [port2]);
    }
    await new Promise((done) => setTimeout(done, ASKING_INTERVAL));
  }
  return outcome === 'saved';
};

/**
 * @param {string} script
 * @returns {Promise<boolean>} Whether the copy is complete.
 */
const storeCopy = async (script) => {
  try {
    await updateServiceWorker();
    return await askUntilSaved(await navigator.serviceWorker.register(new URL(script, document.baseURI)));
  } catch {
    return false;
  }
};

/** @param {string} script */
const storeInBackground = async (script) => {
  for (let delay = FIRST_RESUME_DELAY; ; delay *= 2) {
    const reconnected = next('online');
    if (await storeCopy(script)) return;
    await Promise.race([reconnected, new Promise((done) => setTimeout(done, Math.min(delay, LONGEST_RESUME_DELAY)))]);
  }
};

const storeAndReport = async () => {
  if (!offlineScript || !('serviceWorker' in navigator)) return 'This copy of the site cannot work offline.';
  if (await storeCopy(offlineScript)) return 'Saved. The site now works without a network.';
  return 'The site could not be saved. Check your connection, and try again.';
};

const storeOnRequest = async () => {
  const status = document.createElement('p');
  status.className = 'offline-status';
  status.role = 'status';
  document.querySelector('.offline-status')?.remove();
  document.body.append(status);

  status.textContent = 'Saving the site for offline use…';
  status.textContent = await storeAndReport();
  setTimeout(() => status.remove(), ANSWER_LIFETIME);
};

/** @param {string} script */
const storeForLearner = async (script) => {
  const works = beginsToWork();
  const stays = Promise.race([next('kubarium-finished'), next('appinstalled')]);
  await next('kubarium-stands');

  // Safari and Firefox never send `appinstalled`.
  if (matchMedia('(display-mode: standalone)').matches) return storeInBackground(script);

  const isRegular = hasComeBack() || (await hasCopy(script));
  await (isRegular ? Promise.race([works, stays]) : stays);
  await storeInBackground(script);
};

/** Call it before the site's code starts, which sends the events (`tell_scripts` in src/). */
export const offerOfflineCopy = () => {
  addEventListener('kubarium-save-offline', storeOnRequest);
  if (!offlineScript) return;

  // The browser would only look once the page has loaded. Until then, a copy of release 0.6 has no page that starts it.
  void updateServiceWorker();

  // oxlint-disable-next-line compat/compat -- Only some browsers say so.
  const savesData = /** @type {{ connection?: { saveData: boolean } }} */ (navigator).connection?.saveData;
  if (!savesData) void storeForLearner(offlineScript);
};
