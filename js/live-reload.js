// Shows what the build of the local site is doing, and reloads the page after each one (xtask/src/build/local).
const POLL_INTERVAL_MS = 150;
const SCROLL_KEY = 'kubarium.live-reload.scroll';
const STATUS = new URL('live-reload.json', import.meta.url);
const SHOWN_BUILD = new URL(import.meta.url).searchParams.get('build');

/**
 * @typedef {{ step: 'starting' | 'binding' } | { step: 'compiling', done: number, total: number, crates: string }} Progress
 * @typedef {{ build: string, progress: Progress | null, problem: string | null }} Status
 */

const hasCode = document.querySelector('script[src^="start-"]') !== null;
const textPane = () => document.querySelector('.note-scroll, .workbench.front');

const problemBox = Object.assign(document.createElement('pre'), { className: 'build-problem', role: 'alert', tabIndex: 0 });
const progressBox = Object.assign(document.createElement('aside'), { className: 'build-progress', ariaLabel: 'Build' });
const bar = Object.assign(document.createElement('progress'), { ariaLabel: 'Compiled crates' });
const detail = document.createElement('small');
const heading = Object.assign(document.createElement('span'), {
  role: 'status',
  textContent: hasCode
    ? 'Compiling your change…'
    : 'The cluster and its console are still compiling. They start here when they are ready.',
});
progressBox.append(heading, bar, detail);

/** The console's place, or the top of a text that has none. */
const idlePlace = () => [...document.querySelectorAll('.pane-console')].find((pane) => pane.checkVisibility()) ?? textPane();

/**
 * Until the site has its code, the page has room for a box. Then it goes outside the body, which the site rebuilds.
 * @param {HTMLElement} box
 * @param {boolean} isShown
 */
const toggle = (box, isShown) => {
  if (!isShown) return box.remove();
  if (box.isConnected) return;

  const place = hasCode ? null : idlePlace();
  if (place) place.prepend(box);
  else document.documentElement.append(box);
};

/** @param {Progress} progress */
const drawProgress = (progress) => {
  if (progress.step === 'compiling') {
    Object.assign(bar, { max: progress.total, value: progress.done });
    detail.textContent = `${progress.done} of ${progress.total}: ${progress.crates}`;
  } else {
    bar.removeAttribute('value');
    detail.textContent = progress.step === 'binding' ? 'Preparing the WebAssembly modules' : 'Starting the compiler';
  }
};

/** @param {Status} status */
const draw = ({ progress, problem }) => {
  if (progress) drawProgress(progress);
  if (problem && problemBox.textContent !== problem) problemBox.textContent = problem;

  toggle(progressBox, progress !== null);
  toggle(problemBox, problem !== null && progress === null);
};

const reload = () => {
  try {
    sessionStorage.setItem(SCROLL_KEY, String(textPane()?.scrollTop ?? 0));
  } catch {
    // The storage is disabled, so the page opens at its top.
  }
  location.reload();
};

/** The site takes this position over from the prerendered text. */
const restoreScroll = () => {
  try {
    const scrolled = sessionStorage.getItem(SCROLL_KEY);
    if (scrolled) textPane()?.scrollTo({ top: Number(scrolled), behavior: 'instant' });
    sessionStorage.removeItem(SCROLL_KEY);
  } catch {
    // The storage is disabled.
  }
};

const poll = async () => {
  /** @type {Status | undefined} There is none while the server restarts. */
  const status = document.hidden ? undefined : await fetch(STATUS, { cache: 'no-store' }).then((response) => response.json()).catch(() => {});

  if (status && status.build !== SHOWN_BUILD) return reload();
  if (status) draw(status);
  setTimeout(poll, POLL_INTERVAL_MS);
};

/** Lets the poster answer clicks, and disables what needs the site's code. */
const standIn = () => {
  // Without this mark, the styles report that the site's script has not arrived.
  document.querySelector('#shell')?.setAttribute('data-started', '');
  document.body.classList.add('is-compiling');

  for (const control of document.querySelectorAll('#shell :is(button, input, select):not([popovertarget], [data-intro])')) {
    control.setAttribute('disabled', '');
  }
  for (const hint of document.querySelectorAll('.until-pressed')) {
    hint.textContent = document.querySelector('.poster') ? 'Or click any part of this cluster to see what it does.' : '';
  }

  addEventListener('click', async ({ target }) => {
    const part = target instanceof Element && target.closest(':is(.poster, .stills) [data-intro]');
    if (!part) return;

    const folder = document.querySelector('meta[name="kubarium-files"]')?.getAttribute('content');
    const { introduce } = await import(`./${folder}poster.js`);
    await introduce(part);
  });
};

if (!hasCode) standIn();
restoreScroll();
void poll();
