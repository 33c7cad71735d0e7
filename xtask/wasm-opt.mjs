// Runs the wasm-opt of npm's `binaryen` in this process.
//
// It is itself a wasm module, which Node compiles and optimizes anew in each process. For the many small parts of the
// site, that takes far longer than their optimization. The package's library cannot skip passes, so this runs the
// program's script, and gives it the same compiled module each time.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';

const PROGRAM = fileURLToPath(new URL('node_modules/binaryen/bin/wasm-opt', import.meta.url));
const STDOUT = 1;
const STDERR = 2;

const require = createRequire(PROGRAM);
const source = fs.readFileSync(PROGRAM, 'utf8').replace(/^#!.*/, '');
const program = compileFunction(source, ['process', 'WebAssembly', 'require', '__dirname']);

/** @type {Promise<WebAssembly.Module> | undefined} */
let compiled;

const compilingOnce = Object.assign(Object.create(WebAssembly), {
  /** @param {BufferSource} bytes @param {WebAssembly.Imports} imports */
  async instantiate(bytes, imports) {
    compiled ??= WebAssembly.compile(bytes);
    return { instance: await WebAssembly.instantiate(await compiled, imports) };
  },
});

/**
 * A `require` whose file system collects what is written to these descriptors.
 * @param {Record<number, string>} printed
 */
function requireCapturing(printed) {
  /** @param {number} descriptor @param {Int8Array} bytes @param {number} offset @param {number} length @param {number} [position] */
  const writeSync = (descriptor, bytes, offset, length, position) => {
    if (!(descriptor in printed)) return fs.writeSync(descriptor, bytes, offset, length, position);

    printed[descriptor] += new TextDecoder().decode(bytes.subarray(offset, offset + length));
    return length;
  };

  return (/** @type {string} */ name) => (name === 'node:fs' ? { ...fs, writeSync } : require(name));
}

/**
 * Runs wasm-opt, and returns its standard output. Rejects with its messages if it fails.
 * @param {string[]} args
 * @returns {Promise<string>}
 */
export async function wasmOpt(args) {
  const printed = { [STDOUT]: '', [STDERR]: '' };

  const exitCode = await new Promise((resolve) => {
    const ownProcess = Object.create(process, {
      argv: { value: [process.execPath, PROGRAM, ...args] },
      exitCode: { set: resolve },
    });
    program(ownProcess, compilingOnce, requireCapturing(printed), dirname(PROGRAM));
  });

  if (exitCode !== 0) throw new Error(`wasm-opt ${args.join(' ')}\n${printed[STDERR]}`);
  return printed[STDOUT];
}
