// Copies the site into a folder of another web site, and removes the files of earlier versions.
'use strict';

const { cpSync, existsSync, readdirSync, readFileSync, rmSync } = require('node:fs');
const { join, relative, isAbsolute, resolve } = require('node:path');

/** Files and folders with a hash in their name. This version does not use those of other versions. */
const HASHED = /^(site|start|style|worker)-[0-9a-f]{16}(\.|$)/;

/** Whether a folder with these names holds an earlier copy. Other sites can have an `elements.js`, too. */
const isCopy = (folder, names) =>
  names.includes('elements.js') &&
  names.some((name) => HASHED.test(name)) &&
  readFileSync(join(folder, 'elements.js'), 'utf8').includes('kubarium-cluster');

exports.copySite = (site, to) => {
  const back = relative(site, resolve(to));
  if (!back.startsWith('..') && !isAbsolute(back)) throw new Error(`${to} is the folder that is to be copied`);
  const there = existsSync(to) ? readdirSync(to) : [];
  if (there.length > 0 && !isCopy(to, there)) {
    throw new Error(`${to} holds other files; name a folder of its own, such as ${join(to, 'kubarium')}`);
  }
  for (const name of there.filter((name) => HASHED.test(name))) rmSync(join(to, name), { recursive: true });
  cpSync(site, to, { recursive: true });
};
