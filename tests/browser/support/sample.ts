// The samples of `cargo xtask test`, which follow its options `--seed` and `--all`.

/** Whether the item at this position is in a sample of one in `step`. */
export function isSampled(at: number, step: number): boolean {
  return Boolean(process.env.KUBARIUM_ALL) || at % step === Number(process.env.KUBARIUM_SEED ?? 0) % step;
}
