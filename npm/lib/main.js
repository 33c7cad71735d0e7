// The command `kubarium`: serves the site on this machine, or copies it into another site.
'use strict';

const { spawn } = require('node:child_process');
const { existsSync } = require('node:fs');
const { join } = require('node:path');
const { parseArgs } = require('node:util');
const { copySite } = require('./copy.js');
const { serve } = require('./server.js');

const SITE = join(__dirname, '../site');
/** The files without which the site cannot be served. They refer to all others. */
const NEEDED = ['index.html', '404.html', 'embed.htm', 'elements.js', '_headers'];
const PORT = 8080;

const USAGE = `usage: kubarium [--port N] [--open]    serve Kubarium on http://127.0.0.1:${PORT}
       kubarium copy DIR               copy its files into the folder of another web site

  --port N   another port; 0 is any free one
  --open     open it in the browser
  --version  print the version
  --help     print this text

How to put a cluster or a lab into a web page: ${join(__dirname, '../README.md')}`;

const OPTIONS = {
  port: { type: 'string', default: String(PORT) },
  open: { type: 'boolean' },
  version: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
};

function read(words) {
  try {
    return parseArgs({ args: words, options: OPTIONS, allowPositionals: true });
  } catch (error) {
    throw new Error(`${error.message}\n\n${USAGE}`);
  }
}

async function run(words) {
  const { values, positionals: [command, folder, ...others] } = read(words);
  if (values.help) return console.log(USAGE);
  if (values.version) return console.log(require('../package.json').version);
  const known = command === undefined || (command === 'copy' && folder && others.length === 0);
  if (!known) throw new Error(USAGE);
  const missing = NEEDED.filter((name) => !existsSync(join(SITE, name)));
  if (missing.length > 0) {
    throw new Error(`${missing.join(', ')} missing in ${SITE}; install the package again`);
  }
  if (command === 'copy') {
    copySite(SITE, folder);
    return console.log(`Kubarium is in ${folder}. Load elements.js from there with <script type="module">.`);
  }
  const port = Number(values.port);
  if (!/^\d+$/.test(values.port) || port > 65535) {
    throw new Error(`--port takes a number up to 65535, not “${values.port}”`);
  }
  const url = await serve(SITE, port);
  console.log(`Kubarium is at ${url}  (Ctrl-C stops it)`);
  if (values.open) open(url);
}

function open(url) {
  const openers = { darwin: ['open'], win32: ['cmd', '/c', 'start', ''] };
  const [program, ...before] = openers[process.platform] ?? ['xdg-open'];
  const child = spawn(program, [...before, url], { detached: true, stdio: 'ignore' });
  child.on('error', () => console.error(`No browser could be opened (${program}); open the address yourself.`));
  child.unref();
}

exports.main = (words) => {
  run(words).catch((error) => {
    const said = {
      EADDRINUSE: `port ${error.port} is in use; choose another one with --port N`,
      EACCES: `${error.message}; ports below 1024 often need special permissions`,
    };
    console.error(`kubarium: ${(error.syscall === 'listen' && said[error.code]) || error.message}`);
    process.exitCode = 1;
  });
};
