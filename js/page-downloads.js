// Gives the page's own downloads a deadline and retries, and shows the progress of all slow ones.
import { STALL_TIMEOUT, openProgressChannel, requireCode, transfer } from './transfer.js';

/** A download that has not reported for this many milliseconds has ended, perhaps with its worker. */
const REPORT_LIFETIME = 1_600;
/** After this many seconds without a byte, the page says that it is waiting. */
const NOTICEABLE_SILENCE = 5;

/** @type {Map<string, import('./transfer.js').Progress>} */
const slowDownloads = new Map();

const drawProgress = () => {
  const downloads = [...slowDownloads.values()];
  if (downloads.length === 0) return document.body.removeAttribute('data-download');

  // A total is not known: Content-Length counts compressed bytes.
  const kilobytes = Math.round(downloads.reduce((sum, { bytes }) => sum + bytes, 0) / 1_000);
  const isStalled = downloads.every(({ silentSeconds }) => silentSeconds >= NOTICEABLE_SILENCE);
  const state = isStalled ? 'Waiting for the network' : 'Loading';
  document.body.dataset.download = `${state}… ${kilobytes} kB`;
};

/** @param {MessageEvent<import('./transfer.js').Progress>} event */
const noteProgress = ({ data: progress }) => {
  slowDownloads.set(progress.address, progress);
  drawProgress();

  setTimeout(() => {
    if (slowDownloads.get(progress.address) === progress) slowDownloads.delete(progress.address);
    drawProgress();
  }, REPORT_LIFETIME);
};

/**
 * Replaces `fetch` for the site's code and content. A caller that passes options manages its request itself.
 * @param {string} siteScript The path of the page's code, by which the service worker knows its build.
 */
export const superviseDownloads = (siteScript) => {
  openProgressChannel()?.addEventListener('message', noteProgress);

  const root = new URL('./', document.baseURI).href;
  const fetchOnce = fetch;
  /** @type {RequestInit} The browser's cache may hold the content of an earlier build. */
  const contentOptions = { cache: 'no-cache', headers: { 'Kubarium-Site': siteScript } };

  globalThis.fetch = async (resource, options) => {
    if (options || resource instanceof Request) return fetchOnce(resource, options);

    const address = new URL(resource, document.baseURI).href;
    if (address.startsWith(`${root}content/`)) return transfer(address, contentOptions, fetchOnce);
    if (address === `${root}read/texts.json`) return transfer(address, { cache: 'no-cache' }, fetchOnce);
    return address.startsWith(`${root}site-`) ? transfer(address, {}, fetchOnce) : fetchOnce(resource);
  };
};

/**
 * Limits a download that the browser makes itself, and whose progress is therefore unknown.
 * @template T
 * @param {Promise<T>} arrival
 * @returns {Promise<T>}
 */
export const withDeadline = (arrival) =>
  new Promise((resolve, reject) => {
    arrival.then(resolve, reject);
    setTimeout(reject, STALL_TIMEOUT * 1_000, new Error('the download has stalled'));
  });

/** @param {HTMLLinkElement} link */
const hasRules = (link) => {
  try {
    return Boolean(link.sheet?.cssRules.length);
  } catch {
    // Browsers refuse to show the rules of a download that has failed or is under way.
    return false;
  }
};

/** Fetches the stylesheets again that have failed or stalled. Fails if one is still missing. */
export const retryStyles = async () => {
  // The event comes once each of them has arrived or failed.
  await withDeadline(new Promise((done) => addEventListener('load', done))).catch(() => {});

  for (const link of document.querySelectorAll('link')) {
    if (link.rel !== 'stylesheet' || hasRules(link)) continue;

    // Under its old address, it would wait for the stalled download.
    const address = `${link.href}?again`;
    requireCode(await transfer(address));
    link.href = address;
  }
};
