// Downloads with progress, a deadline and retries. The build puts this text into each script that imports it (xtask/src/build/page.rs).

/** A download may be slow, but it counts as broken after this many seconds without a byte. */
export const STALL_TIMEOUT = 20;
/** The pause before each further attempt, in milliseconds. */
const RETRY_DELAYS = [300, 1_500];
/** How long to wait after the status 429 if the host does not say, and at most, in seconds. */
const THROTTLED_PAUSE = { usual: 3, longest: 15 };
/** From this many seconds on, a download reports its progress every second. */
const SLOW_AFTER = 3;

/** @typedef {{ address: string, bytes: number, silentSeconds: number }} Progress */

/**
 * How long to wait after the status 429, in milliseconds.
 * @param {string | null} retryAfter The header of that name.
 */
export const throttledPause = (retryAfter) => Math.min(Number(retryAfter) || THROTTLED_PAUSE.usual, THROTTLED_PAUSE.longest) * 1_000;

/** The host has asked for fewer requests, as GitHub Pages does. */
class Throttled extends Error {
  /** @param {Response} response */
  constructor(response) {
    super('the server has too many requests, so try again in a minute');
    this.pause = throttledPause(response.headers.get('Retry-After'));
  }
}

/** A channel reaches the page even from a worker whose parent is blocked (download.js). */
export const openProgressChannel = () => {
  try {
    return new BroadcastChannel('kubarium downloads');
  } catch {
    // A browser that blocks storage may refuse it.
    return undefined;
  }
};

/** @param {Progress} progress */
const reportProgress = (progress) => {
  const channel = openProgressChannel();
  channel?.postMessage(progress);
  channel?.close();
};

/**
 * @param {string} address
 * @param {RequestInit} options
 * @param {typeof fetch} send
 * @param {typeof reportProgress} report
 */
const attempt = async (address, options, send, report) => {
  const deadline = new AbortController();
  const progress = { address, bytes: 0, silentSeconds: 0 };

  // One long timer would also expire while the thread is too busy to read.
  let seconds = 0;
  const timer = setInterval(() => {
    if (++progress.silentSeconds >= STALL_TIMEOUT) deadline.abort(new Error('the download has stalled'));
    if (++seconds >= SLOW_AFTER) report(progress);
  }, 1_000);

  try {
    const response = await send(address, { ...options, signal: deadline.signal });
    if (response.status === 429) throw new Throttled(response);
    if (response.status >= 500) throw new Error(`the server answered with status ${response.status}`);

    const reader = response.clone().body?.getReader();
    for (let chunk = await reader?.read(); chunk?.value; chunk = await reader?.read()) {
      progress.bytes += chunk.value.length;
      progress.silentSeconds = 0;
    }
    return response;
  } finally {
    clearInterval(timer);
  }
};

/**
 * Returns a response, other than a failure of the server or a 429, whose whole body has arrived, or fails with a reason for the learner.
 * @param {string} address
 * @param {RequestInit} options
 * @param {typeof fetch} send
 */
export const transfer = (address, options = {}, send = fetch, report = reportProgress) => {
  const start = () => attempt(address, options, send, report);

  let arrival = start();
  for (const delay of RETRY_DELAYS) {
    const pauseAfter = (/** @type {unknown} */ error) => (error instanceof Throttled ? error.pause : delay);
    arrival = arrival.catch((error) => new Promise((done) => setTimeout(done, pauseAfter(error))).then(start));
  }
  return arrival;
};

/**
 * The same for a download that nobody waits for, whose progress the page does not show.
 * @param {string} address
 * @param {RequestInit} options
 */
export const transferQuietly = (address, options) => transfer(address, options, fetch, () => {});

/**
 * Passes on a response with code, or fails with a reason for the learner.
 * @param {Response} response
 */
export const requireCode = (response) => {
  // Each build has folders of its own, and a host may keep only the latest.
  if (response.status === 404) throw new Error('the site has probably been updated, so reload the page');
  if (!response.ok) throw new Error(`the server answered with status ${response.status}`);
  return response;
};
