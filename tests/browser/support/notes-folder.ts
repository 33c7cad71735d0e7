// A folder of notes on disk, and the commands that serve and publish it.
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../../..');
const TARGET = resolve(ROOT, process.env.CARGO_TARGET_DIR ?? 'target');
const XTASK = join(TARGET, 'debug/xtask');

/** The built site that a project of Playwright tests, unless KUBARIUM_DIR names another. */
export function siteFolder(project: string): string {
  return process.env.KUBARIUM_DIR ?? (project === 'gate' ? join(TARGET, 'site') : join(ROOT, 'dist'));
}

/** Writes files to a new folder `cka`, which is alone in a temporary one, and returns its path. */
export function makeFolder(files: Record<string, string>): string {
  const folder = join(mkdtempSync(join(tmpdir(), 'kubarium-notes-')), 'cka');
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Runs a command of xtask, and returns its output. */
export function xtask(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync(XTASK, words, { cwd: ROOT, encoding: 'utf8' });
  if (status !== 0) throw new Error(`xtask ${words[0]} failed: ${stderr}`);
  return stdout;
}

/** Starts `xtask serve` on a free port. */
export function serve(...words: string[]): Promise<{ url: string; stop: () => void }> {
  const child = spawn(XTASK, ['serve', ...words, '--port', '0'], { cwd: ROOT });
  return new Promise((started, failed) => {
    let output = '';
    child.stderr.on('data', (text) => (output += text));
    child.stdout.on('data', (text) => {
      output += text;
      const url = /is at (http:\S+) /.exec(output)?.[1];
      if (url) started({ url, stop: () => void child.kill() });
    });
    child.on('error', failed);
    child.on('exit', () => failed(new Error(`the server has ended: ${output}`)));
  });
}
