// A small site with the layout of a release, and the real scripts for downloads and the offline copy.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const SCRIPTS = join(import.meta.dirname, '../../../js');
const MODULES = ['a.wasm', 'b.wasm', 'c.wasm', 'd.wasm'];

export interface Version {
  /** The text in the site's script and in all modules but the first. */
  code: string;
  /** The text of one of the notes. */
  note: string;
  /** Whether it has the service worker of release 0.6. */
  isEarlierRelease?: boolean;
}

const digest = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** A script that imports from `js`, as one file. */
const bundle = (input: string) =>
  execFileSync(join(SCRIPTS, 'bundles/node_modules/.bin/esbuild'), ['--bundle', '--minify', '--format=esm'], { input, cwd: SCRIPTS, encoding: 'utf8' });

/** `readSite` fetches the page's code, its last modules and the note, and returns their different texts. */
const START = `
  import { offerOfflineCopy } from './offline.js';
  import { superviseDownloads } from './page-downloads.js';

  const meta = (name) => document.querySelector('meta[name=kubarium-' + name + ']').content;
  const load = (name) => import(new URL(meta(name), document.baseURI));
  const text = async (address) => (await fetch(address)).text();

  superviseDownloads(meta('site'));
  offerOfflineCopy();
  dispatchEvent(new Event('kubarium-stands'));

  globalThis.readSite = async () => {
    const [{ code }, { modules }] = await Promise.all([load('site'), load('worker')]);
    const [, ...texts] = await Promise.all(modules.map(text));
    return { code: [...new Set([code, ...texts])].join(), note: await text('content/note.txt') };
  };`;

function filesOf({ code, note }: Version): Record<string, string> {
  const hash = digest(code);
  const files: Record<string, string> = {
    './': `<!doctype html><title>${code}</title><base href="/"><link rel="icon" href="favicon.svg">
      <link rel="stylesheet" href="style-${hash}.css">
      <meta name="kubarium-offline" content="service-worker.js">
      <meta name="kubarium-site" content="site-${hash}/kubarium-site.js">
      <meta name="kubarium-worker" content="worker-${hash}/start-worker.js">
      <script type="module" src="start-${hash}.js"></script>
      <button>Work</button>`,
    'content/note.txt': note,
    'content/other.txt': 'another note',
    'favicon.svg': '<svg xmlns="http://www.w3.org/2000/svg"/>',
    [`site-${hash}/kubarium-site.js`]: `export const code = '${code}';`,
    [`site-files-${hash}/names.js`]: '',
    [`start-${hash}.js`]: bundle(START),
    [`style-${hash}.css`]: '',
    [`style-later-${hash}.css`]: '',
  };

  for (const name of MODULES) files[`worker-${hash}/${name}`] = name === MODULES[0] ? 'the same in every build' : code;
  files[`worker-${hash}/start-worker.js`] = `export const modules = ${JSON.stringify(MODULES)}.map((name) => new URL(name, import.meta.url));`;
  return files;
}

/** As xtask/src/build/offline.rs writes it. */
function serviceWorker(files: Record<string, string>, { isEarlierRelease }: Version): string {
  const name = digest(JSON.stringify(files));
  if (isEarlierRelease) {
    const code = readFileSync(join(import.meta.dirname, 'service-worker-87095e1d.txt'), 'utf8');
    return `const build = '${name}';\nconst files = ${JSON.stringify(Object.keys(files))};\n${code}`;
  }

  const digests = Object.fromEntries(Object.entries(files).map(([path, text]) => [path, digest(text)]));
  return `const currentBuild = ${JSON.stringify({ name, files: digests })};\n${bundle("import './service-worker/main.js';")}`;
}

/** Writes a build below `parent`, and returns its folder. */
export function buildMockSite(parent: string, version: Version): string {
  const folder = join(parent, digest(JSON.stringify(version)));
  const files = filesOf(version);
  const { './': page, ...assets } = files;
  const pages = { 'index.html': page, '404.html': page, 'notes/pods.html': `${page}<h1>Pods</h1>` };

  for (const [path, text] of Object.entries({ ...assets, ...pages, 'service-worker.js': serviceWorker(files, version) })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}
