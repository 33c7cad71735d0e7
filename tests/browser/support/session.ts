// Writes sessions in format 6 (crates/shared/protocol/src/session.rs), for tests that need one without typing it.

/** The encoded worlds: three etcd members, a bare machine, and a cluster at work with two workers. */
export const WORLDS = { etcd: [0, 3], bare: [1], atWork: [5, 1, 2] };
export const HOUR = 3_600_000_000;
/** The digest of an output that is not compared. */
const UNKNOWN_OUTPUT = 2 ** 32 - 1;

/** A number as postcard writes it: seven bits at a time, the lowest first. */
export function number(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...number(Math.floor(value / 128))];
}

/** A text as postcard writes it: its length, and then its bytes. */
export function text(value: string): number[] {
  const bytes = Buffer.from(value);
  return [...number(bytes.length), ...bytes];
}

/**
 * The file of a session in which these lines are typed at equal intervals, until `now` in microseconds.
 * `codes` are the exit codes that it has recorded for its first lines.
 */
export function sessionFile(world: number[], lines: string[], now: number, codes: number[] = []): string {
  const moment = (at: number) => number(Math.floor((now * (at + 1)) / (lines.length + 1)));
  const log = [...number(lines.length), ...lines.flatMap((line, at) => [...moment(at), 0, 0, ...text(line)])];
  // Postcard doubles a signed number that is not negative.
  const results = codes.flatMap((code, at) => [0, ...moment(at), ...number(2 * code), ...number(UNKNOWN_OUTPUT)]);
  return Buffer.from([6, 1, ...world, ...log, ...number(now), 0, ...number(codes.length), ...results, 0, 0]).toString(
    'base64',
  );
}

/** The part of a link with that session. */
export function sessionLink(world: number[], lines: string[], now: number, codes: number[] = []): string {
  return `#s=${Buffer.from(sessionFile(world, lines, now, codes), 'base64').toString('base64url')}`;
}
