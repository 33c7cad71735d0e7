#!/usr/bin/env node
// Written for all versions of Node, so that an old one prints an explanation instead of a syntax error.
var OLDEST = 26;
var version = process.versions.node;
if (Number(version.split('.')[0]) < OLDEST) {
  console.error('kubarium needs Node ' + OLDEST + ' or newer; this is Node ' + version + '. See https://nodejs.org');
  process.exit(1);
}
require('../lib/main.js').main(process.argv.slice(2));
