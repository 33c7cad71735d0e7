// Reloads a page of the local site after each build, or shows why the content could not be built (xtask/src/live_reload.rs).
const POLL_INTERVAL_MS = 300;
const SCROLL_KEY = 'kubarium.live-reload.scroll';
const STATUS = new URL('live-reload.json', import.meta.url);

const textPane = () => document.querySelector('.note-scroll');

const problemBox = Object.assign(document.createElement('pre'), { popover: 'manual', role: 'alert' });
Object.assign(problemBox.style, { maxWidth: '80ch', padding: '1rem', whiteSpace: 'pre-wrap' });

/** @param {string} problem */
const show = (problem) => {
  if (problemBox.textContent === problem) return;
  problemBox.textContent = problem;
  document.body.append(problemBox);
  problemBox.showPopover();
};

const reload = () => {
  sessionStorage.setItem(SCROLL_KEY, String(textPane()?.scrollTop ?? 0));
  location.reload();
};

/** @param {string} [shownBuild] */
const poll = async (shownBuild) => {
  /** @type {{ build: string, problem: string | null } | undefined} There is none while the server restarts. */
  const status = document.hidden ? undefined : await fetch(STATUS, { cache: 'no-store' }).then((response) => response.json()).catch(() => {});

  if (status?.problem) show(status.problem);
  else if (status && shownBuild && status.build !== shownBuild) reload();

  setTimeout(poll, POLL_INTERVAL_MS, status?.build ?? shownBuild);
};

try {
  // The site takes this position over from the prerendered text.
  const scrolled = sessionStorage.getItem(SCROLL_KEY);
  if (scrolled) textPane()?.scrollTo({ top: Number(scrolled), behavior: 'instant' });
  sessionStorage.removeItem(SCROLL_KEY);

  void poll();
} catch {
  // The storage is disabled, so you reload by hand.
}
