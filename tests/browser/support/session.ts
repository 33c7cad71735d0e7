// Writes sessions in format 6 (crates/shared/protocol/src/session.rs), for tests that need one without typing it.

/** The encoded worlds: three etcd members, a bare machine, and a cluster at work with two workers. */
export const WORLDS = { etcd: [0, 3], bare: [1], atWork: [5, 1, 2] };
export const HOUR = 3_600_000_000;

/** A number as postcard writes it: seven bits at a time, the lowest first. */
function number(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...number(Math.floor(value / 128))];
}

/** The file of a session in which these lines are typed at equal intervals, until `now` in microseconds. */
export function sessionFile(world: number[], lines: string[], now: number): string {
  const log = lines.flatMap((line, at) => {
    const text = Buffer.from(line);
    return [...number(Math.floor((now * (at + 1)) / (lines.length + 1))), 0, 0, ...number(text.length), ...text];
  });
  return Buffer.from([6, 1, ...world, ...number(lines.length), ...log, ...number(now), 0, 0, 0, 0]).toString('base64');
}

/** The part of a link with that session. */
export function sessionLink(world: number[], lines: string[], now: number): string {
  return `#s=${Buffer.from(sessionFile(world, lines, now), 'base64').toString('base64url')}`;
}
