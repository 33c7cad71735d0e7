// Writes a script and the packages that it imports to standard output as one script, after their licenses.
// Usage: node bundle.mjs SCRIPT
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';

const { outputFiles, metafile } = await build({
  entryPoints: [process.argv[2]],
  bundle: true,
  minify: true,
  format: 'esm',
  target: 'es2022',
  write: false,
  metafile: true,
});
const folders = Object.keys(metafile.inputs).flatMap(
  (file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [],
);
const licences = new Set(folders.map((folder) => readFileSync(`${folder}/LICENSE`, 'utf8')));
process.stdout.write(
  `/*! The licenses of the packages in this script\n\n${[...licences].join('\n')}*/\n${outputFiles[0].text}`,
);
