// The faults of the page that are known, and wait for the part that they are in to be replaced. Remove one with its fix.

const KNOWN: [fault: string, flaw: RegExp][] = [
];

export function isKnown(flaw: string): boolean {
  return KNOWN.some(([, pattern]) => pattern.test(flaw));
}
