// Starts the site's wasm module. This is a separate file, because the Content-Security-Policy allows no inline scripts.
// The build writes the folder of the two files into the page.
import './transfer.js'; // The build only inserts the scripts that are named here.
import { superviseDownloads } from './page-downloads.js';

const site = document.querySelector('meta[name="kubarium-site"]');
superviseDownloads(site.content);

// The prerendered text is visible first: the site's code is only fetched once the browser has painted it, because on a slow
// line it would delay the styles. A page in the background is not painted, and not every browser reports that.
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
  if (text && document.activeElement === document.body && /^(Page|Arrow|Home|End| )/.test(key)) {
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

// Wasm cannot import a script itself (src/views/files/scripts.rs).
globalThis.loadScript = (path) => import(new URL(path, document.baseURI).href);

// The prerendered page looks complete, so it has to say that its buttons will not work.
const notLoaded = (error) => {
  const banner = document.querySelector('#not-loaded').content.firstElementChild;
  banner.querySelector('button').addEventListener('click', () => location.reload());
  document.querySelector('#shell')?.prepend(banner);
  throw error;
};

const { default: start } = await import(new URL(site.content, document.baseURI).href).catch(notLoaded);
await shown;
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
await start({ module_or_path: new URL(site.dataset.wasm, document.baseURI).href }).catch(notLoaded);

// After everything has loaded, the browser can store the site for offline use. If that fails, nothing else is affected.
const offline = document.querySelector('meta[name="kubarium-offline"]');
const keep = () => navigator.serviceWorker.register(new URL(offline.content, document.baseURI).href).catch(() => {});
if (offline && navigator.serviceWorker && !navigator.connection?.saveData) addEventListener('kubarium-stands', keep, { once: true });
