// The processor time of the native program, beside which the benchmarks put that of the page.
import { execFileSync } from 'node:child_process';

/** The processor time of one run of the program with these arguments and this input, in seconds. */
export function programSeconds(program: string, words: string[], input = ''): number {
  const timed = ['-c', 'TIMEFORMAT="%U %S"; { time "$@" > /dev/null 2>&1; } 2>&1', 'bash', program, ...words];
  const [user, system] = execFileSync('bash', timed, { input, encoding: 'utf8' }).split(' ').map(Number);
  return user + system;
}
