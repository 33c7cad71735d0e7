// Starts the site's wasm module. This is a separate file, because the Content-Security-Policy allows no inline scripts.
// The build writes the folder of the two files into the page.
import { transfer } from './transfer.js';
import { retryStyles, superviseDownloads, withDeadline } from './page-downloads.js';
import { FAST_DOWNLOAD, askForFirstFiles } from './first-files.js';
import { keepFocus } from './focus.js';
import { followKeyboard } from './keyboard.js';
import { offerOfflineCopy } from './offline.js';
import { showPanic } from './panic.js';
import { revealResults } from './reveal.js';

const site = document.querySelector('meta[name="kubarium-site"]');
const shell = document.querySelector('#shell');
superviseDownloads(site.content);
offerOfflineCopy();
followKeyboard();
keepFocus();
revealResults();
// Without this mark, the styles report that this script has not arrived.
shell.dataset.started = '';

/** A page that has its styles and scripts after this many milliseconds is on a line that the site's code cannot clog. */
const FAST_START = 300;

// The prerendered text is visible first: on a slow line, the site's code is only fetched once the browser has painted it,
// because it would delay the styles. A page in the background is not painted, and not every browser reports that.
const shown = new Promise((done) => {
  const type = 'largest-contentful-paint';
  if (document.hidden || !PerformanceObserver.supportedEntryTypes.includes(type)) return done();
  new PerformanceObserver((_, observer) => {
    observer.disconnect();
    done();
  }).observe({ type, buffered: true });
  setTimeout(done, 1000);
});

// The text scrolls inside the page, so the keys for scrolling would have no effect without a focused element.
addEventListener('keydown', ({ key }) => {
  const text = document.querySelector('.workbench.front, .note-scroll');
  if (text && document.activeElement.matches('body, main[data-holds-focus]') && /^(Page|Arrow|Home|End| )/.test(key)) {
    text.tabIndex = -1;
    text.focus();
  }
});

// A button of the front page can be pressed before the site's code has loaded, which then takes it from here.
for (const button of document.querySelectorAll('#shell [data-break]')) {
  button.addEventListener('click', () => {
    document.documentElement.dataset.break = button.dataset.break;
    for (const other of button.parentElement.children) other.ariaCurrent = String(other === button);
  });
}

// The same goes for a command, which the site's code puts at the prompt (src/pages/notes/put.rs).
for (const [index, command] of shell.querySelectorAll('[data-put]').entries()) {
  command.addEventListener('click', () => {
    if (shell.isConnected) document.documentElement.dataset.earlyPut = String(index);
  });
}

// So does what you type, which the site's code takes to the prompt (src/views/console/anywhere.rs).
addEventListener('keydown', (event) => {
  const isShortcut = (event.ctrlKey || event.metaKey) && !event.getModifierState('AltGraph');
  const awaitsConsole = shell.isConnected && shell.querySelector('[data-arrangement="front"], [data-arrangement="split"]');
  if (!awaitsConsole || isShortcut || event.target.matches('input, textarea')) return;

  const { dataset } = document.documentElement;
  const before = dataset.earlyTyping ?? '';
  // Until you have begun a line, Space scrolls and Enter presses.
  const hasBegun = before !== '' && !before.endsWith('\n');
  if (event.key === 'Enter' && hasBegun) dataset.earlyTyping = `${before}\n`;
  else if (event.key === 'Backspace' && hasBegun) dataset.earlyTyping = [...before].slice(0, -1).join('');
  else if ([...event.key].length === 1 && (hasBegun || event.key !== ' ')) dataset.earlyTyping = before + event.key;
  else return;
  event.preventDefault();
});

// The poster's − and + only count. The live diagram then runs the command (src/views/diagram/scaler.rs).
addEventListener('click', ({ target }) => {
  const change = Number(target.closest?.('.poster [data-scale]')?.dataset.scale);
  if (!change) return;

  const scaler = [...document.querySelectorAll('.poster .scaler')].find((it) => it.getBoundingClientRect().width > 0);
  const before = Number(scaler.querySelector('.scaler-number').textContent);
  const after = Math.max(0, Math.min(before + change, Number(scaler.dataset.most)));
  for (const number of document.querySelectorAll('.poster .scaler-number')) number.textContent = String(after);

  const { dataset } = document.documentElement;
  dataset.scaleBy = String(Number(dataset.scaleBy ?? 0) + after - before);
});

// Until the cluster has replaced the poster, a button plays a recording of its story, and a part is introduced.
addEventListener('click', ({ target }) => {
  const button = target.closest?.('button[data-break]');
  if (button && document.querySelector('.poster')) importFile('recording.js').then(({ play }) => play(button.dataset.break), () => {});

  const part = target.closest?.(':is(.poster, .stills) [data-intro]');
  if (part) importFile('poster.js').then(({ introduce }) => introduce(part)).catch(() => warn(document.body));
});

// The site's code does not take over in the middle of a tap (src/base/layout/stage.rs). After each of these events, it
// waits for the next one for this many milliseconds.
let pressTimer;
for (const [type, wait] of Object.entries({ pointerdown: 5000, pointerup: 500, pointercancel: 0, click: 0 })) {
  shell.addEventListener(type, () => {
    shell.dataset.pressed = '';
    clearTimeout(pressTimer);
    pressTimer = setTimeout(() => delete shell.dataset.pressed, wait);
  });
}

// The browser would open a file that you drop before the code for it has loaded. It waits for `listen` in files/transfer.js,
// which then gets these events first.
for (const type of ['dragover', 'drop']) {
  addEventListener(type, (event) => {
    if (event.defaultPrevented || !event.dataTransfer?.types.includes('Files') || !document.querySelector('.console')) return;
    event.preventDefault();
    if (type === 'drop') (globalThis.earlyDrop ??= []).push(...[...event.dataTransfer.items].map((item) => item.webkitGetAsEntry() ?? item.getAsFile()));
  });
}

// The prerendered page looks complete, so it has to say that its buttons will not work.
const banner = document.querySelector('#not-loaded').content.firstElementChild;
banner.querySelector('button').addEventListener('click', () => location.reload());
const warn = (parent) => parent.prepend(banner);
const notLoaded = (error) => {
  warn(document.body);
  throw error;
};

const importScript = (path) => import(new URL(path, document.baseURI).href);
const importFile = (name) => importScript(document.querySelector('meta[name="kubarium-files"]').content + name);

// Wasm cannot import a script itself (src/views/files/scripts.rs). A browser remembers the failure of an address.
globalThis.loadScript = (path) =>
  withDeadline(importScript(path))
    .catch(() => withDeadline(importScript(`${path}?again`)))
    .catch(notLoaded);

// For the panic hook (src/base/panic.rs).
globalThis.showPanic = showPanic;

retryStyles().catch(() => warn(document.body));

// A browser only offers to translate the page for visitors who read another language.
if (navigator.languages.some((language) => !language.startsWith('en'))) {
  importFile('translation.js').catch(() => {});
}

// The site's scripts import each other by their addresses, so only a reload can try them again. It waits for an answer
// from the host, because it would otherwise replace the text with the browser's error page.
const reloadOnce = async (error) => {
  if (performance.getEntriesByType('navigation')[0]?.type === 'reload') throw error;
  await transfer(site.content);
  location.reload();
  return withDeadline(new Promise(() => {}));
};

const siteScript = importScript(site.content).catch(reloadOnce);
// If the script still arrives, the warning goes away with the prerendered page.
withDeadline(siteScript).catch(() => warn(shell));
const { default: start } = await siteScript;
if (performance.now() > FAST_START) await shown;
// The first access to the storage waits for another process of the browser. Here, it does so while the code is loading.
// An embedded page stores nothing.
if (!document.body.classList.contains('embedded')) {
  setTimeout(() => {
    try {
      localStorage.length;
    } catch {
      // The storage is disabled; the site works without it.
    }
  });
}

const requestedAt = performance.now();
const code = await fetch(new URL(site.dataset.wasm, document.baseURI).href).catch(notLoaded);
const isLineFast = performance.now() - requestedAt <= FAST_DOWNLOAD;

// The front page and /etcd always begin with the same kind of cluster. A service worker answers without a round trip.
const front = shell.querySelector('[data-arrangement="front"]');
if (front && isLineFast && !navigator.serviceWorker?.controller) {
  // The site's code then starts the worker without waiting for the first screen (src/pages/startup.rs).
  document.documentElement.dataset.fastLine = '';
  const workerScript = new URL(document.querySelector('meta[name="kubarium-worker"]').content, document.baseURI);
  askForFirstFiles(front.matches('.etcd-page') ? 'etcd' : 'kubernetes', workerScript).catch(() => {});
}
await start({ module_or_path: code }).catch(notLoaded);
