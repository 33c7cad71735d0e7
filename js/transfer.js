// Downloads with a deadline and retries. The build puts this text into each worker that imports it (xtask/src/page.rs).

/** A download may be slow, but it counts as broken after this many seconds without a byte. */
const STALL_TIMEOUT = 20;
/** The pause before each further attempt, in milliseconds. */
const RETRY_DELAYS = [300, 1_500];

/** @typedef {(signal: AbortSignal) => Promise<Response>} Send */

/** @param {Send} send */
const attempt = async (send) => {
  const deadline = new AbortController();
  // One long timer would also expire while the worker is too busy to read.
  let silentSeconds = 0;
  const tick = () => ++silentSeconds >= STALL_TIMEOUT && deadline.abort(new Error('the download has stalled'));
  const timer = setInterval(tick, 1_000);

  try {
    const response = await send(deadline.signal);
    if (response.status >= 500) throw new Error(`the server answered with status ${response.status}`);

    const reader = response.clone().body?.getReader();
    while ((await reader?.read())?.value) silentSeconds = 0;
    return response;
  } finally {
    clearInterval(timer);
  }
};

/**
 * Returns a response whose whole body has arrived, or fails with a reason for the learner.
 * @param {Send} send
 */
export const transfer = async (send) => {
  let arrival = attempt(send);
  for (const delay of RETRY_DELAYS) {
    arrival = arrival.catch(() => new Promise((done) => setTimeout(done, delay)).then(() => attempt(send)));
  }

  const response = await arrival;
  // Each build has folders of its own, and a host may keep only the latest.
  if (response.status === 404) throw new Error('the site has probably been updated, so reload the page');
  if (!response.ok) throw new Error(`the server answered with status ${response.status}`);
  return response;
};
