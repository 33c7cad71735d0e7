// A desktop without a monitor, on which the screen reader Orca runs and writes down what it says.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const CUSTOMIZATIONS = 'orca-customizations.py';
/** In milliseconds. */
const START_TIMEOUT = 60_000;

export class Desktop {
  private readonly folder = mkdtempSync(join(tmpdir(), 'kubarium-orca-'));
  private readonly speechLog = join(this.folder, 'speech.jsonl');
  private readonly programs: ChildProcess[] = [];

  /** The environment of a program on this desktop. It has nothing of your own desktop, whose settings Orca would change. */
  readonly env: Record<string, string> = {
    PATH: process.env.PATH ?? '',
    HOME: this.folder,
    XDG_RUNTIME_DIR: this.folder,
    LANG: 'C.UTF-8',
    GSETTINGS_BACKEND: 'memory',
    ACCESSIBILITY_ENABLED: '1',
    SPEECH_LOG: this.speechLog,
  };

  /** Starts the display, the message bus and Orca, and waits for Orca's first words. */
  async start() {
    const display = await this.startServer('Xvfb', [
      '-displayfd',
      '1',
      '-screen',
      '0',
      '1440x1000x24',
      '-nolisten',
      'tcp',
    ]);
    this.env.DISPLAY = `:${display}`;
    this.env.DBUS_SESSION_BUS_ADDRESS = await this.startServer('dbus-daemon', [
      '--session',
      '--nofork',
      '--print-address',
    ]);

    const settings = join(this.folder, '.local/share/orca');
    mkdirSync(settings, { recursive: true });
    copyFileSync(join(import.meta.dirname, CUSTOMIZATIONS), join(settings, CUSTOMIZATIONS));
    writeFileSync(this.speechLog, '');
    const orca = spawn('orca', { env: this.env, stdio: 'ignore' });
    this.programs.push(orca);

    const deadline = Date.now() + START_TIMEOUT;
    while (this.utterances().length === 0) {
      if (orca.exitCode !== null || Date.now() > deadline) {
        throw new Error('Orca did not start. It refuses to if you already have one running.');
      }
      await sleep(100);
    }
  }

  /** Ends all programs, and removes their files. */
  stop() {
    for (const program of this.programs.toReversed()) {
      // Orca only handles other signals between events.
      program.kill(program.spawnfile === 'orca' ? 'SIGKILL' : 'SIGTERM');
    }
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }

  /** Everything that Orca has said, oldest first. */
  utterances(): string[] {
    const lines = readFileSync(this.speechLog, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line));
  }

  /** Gives the keyboard to the browser, which a window manager would do. */
  focusBrowser() {
    this.xdotool('search', '--sync', '--onlyvisible', '--class', 'chrom', 'windowfocus', '--sync');
  }

  /** Presses keys by their names in X, such as `shift+Tab`. Playwright's keys would reach the page without passing Orca. */
  press(...keys: string[]) {
    this.xdotool('key', '--delay', '150', ...keys);
  }

  type(text: string) {
    this.xdotool('type', '--delay', '40', '--', text);
  }

  private xdotool(...words: string[]) {
    execFileSync('xdotool', words, { env: this.env, timeout: START_TIMEOUT });
  }

  /** Starts a server, and returns the address that it prints when it is ready. */
  private async startServer(name: string, words: string[]): Promise<string> {
    const server = spawn(name, words, { env: this.env, stdio: ['ignore', 'pipe', 'ignore'] });
    this.programs.push(server);
    await once(server, 'spawn');

    const [address] = await once(server.stdout, 'data', { signal: AbortSignal.timeout(START_TIMEOUT) });
    return String(address).trim();
  }
}
