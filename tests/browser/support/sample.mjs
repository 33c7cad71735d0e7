// The seed and the samples of the browser tests, which follow the options `--seed` and `--all` of `cargo xtask test`.

export const SEED = Number(process.env.KUBARIUM_SEED ?? 1);

/**
 * Whether the item at this position is in a sample of one in `step`.
 * @param {number} at
 * @param {number} step
 */
export function isSampled(at, step) {
  return Boolean(process.env.KUBARIUM_ALL) || at % step === SEED % step;
}

/**
 * Runs in each page before its scripts, and replaces `Math.random`, from which the site takes all its seeds.
 * @param {number} seed
 */
export function seedRandom(seed) {
  if (!location.protocol.startsWith('http') || origin === 'null') return;

  // Stored clusters have random names, so tabs and reloads must not repeat each other. The site itself has no cookie.
  const loads = Number(/\bloads=(\d+)/.exec(document.cookie)?.[1] ?? 0) + 1;
  document.cookie = `loads=${loads}; path=/`;

  // Knuth's linear congruential generator, of which only the high bits are good.
  let state = (BigInt(seed) << 32n) + BigInt(loads);
  Math.random = () => {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
    return Number(state >> 11n) / 2 ** 53;
  };
}
