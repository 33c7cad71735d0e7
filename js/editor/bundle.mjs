// Writes CodeMirror and its configuration to standard output as one script, after the licenses of the packages in it.
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';

const { outputFiles, metafile } = await build({ entryPoints: ['codemirror.ts'], bundle: true, minify: true, format: 'esm', target: 'es2022', write: false, metafile: true });
const folders = Object.keys(metafile.inputs).flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []);
const licences = new Set(folders.map((folder) => readFileSync(`${folder}/LICENSE`, 'utf8')));
process.stdout.write(`/*! CodeMirror and its dependencies\n\n${[...licences].join('\n')}*/\n${outputFiles[0].text}`);
