// Makes a wasm module and its script smaller than wasm-bindgen wrote them. Usage: node glue.mjs [--names] SCRIPT WASM [FETCHES] [PART…]
//
// The transferred size matters: these passes of wasm-opt give the smallest result after brotli.
//
// wasm-bindgen gives every function between the module and its script a long name that ends in a hash. Only these two
// files have to agree on the names, so one or two letters are enough. wasm-bindgen also exports functions from a
// dependency of Leptos, for streams of server functions, which this site does not have. If the module has parts, they
// import some of its exports by name. The script that fetches the parts (FETCHES) then maps the old names to the new
// ones; without it, all names are kept.
//
// With --names, the names of functions stay in the module, so that its data can be divided (xtask/ship/src/stages).
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { wasmOpt } from "./wasm-opt.mjs";

const hasNames = process.argv[2] === "--names";
const [script, wasm, ...rest] = process.argv.slice(hasNames ? 3 : 2);
const fetches = rest.find((name) => name.endsWith(".js"));
const parts = rest.filter((name) => name !== fetches);
const FEATURES = ["bulk-memory", "nontrapping-float-to-int", "sign-ext", "mutable-globals", "reference-types", "multivalue"];
// The classes of wasm-streams, and the functions behind them.
const UNUSED = "intounderlying";

const options = [
  ...FEATURES.map((feature) => `--enable-${feature}`),
  `--remove-exports=*${UNUSED}*`,
  // Addresses below 1024 are at the far end of the stack, and no pointer refers to them.
  "--low-memory-unused",
  // The compiler has already optimized for size. These passes save more bytes, but the result after brotli is larger.
  ...["local-cse", "simplify-locals", "inlining-optimizing"].map((pass) => `--skip-pass=${pass}`),
  "-Os",
  // wasm-bindgen sorts functions by size. Those of the same Rust module are more similar, so they compress better.
  "--reorder-functions-by-name",
  ...(hasNames ? ["--debuginfo"] : ["--strip-debug"]),
  "--strip-producers",
];
const shrink = (module, ...more) => wasmOpt([...options, ...more, module, "-o", module]);
for (const part of parts) await shrink(part);
const keep = parts.length > 0 && !fetches;
const named = keep ? void (await shrink(wasm)) : JSON.parse(await shrink(wasm, "--minify-imports-and-exports-and-modules"));

// The script has the layout of wasm-bindgen: declarations begin at the margin, imports after eight spaces.
const unused = (called) => called.toLowerCase().includes(UNUSED);
let text = readFileSync(script, "utf8");
text = text.replace(/^\s*\/\*\*[^]*?\*\/\n/gm, "").replace(/^\s*\/\/.*\n/gm, "");
text = text.replace(/^export class (\w+) \{\n[^]*?^\}\n(if \(Symbol\.dispose\) .*\n)?/gm, (all, called) => (unused(called) ? "" : all));
text = text.replace(/^const (\w+)Finalization = [^]*?;\n/gm, (all, called) => (unused(called) ? "" : all));
// The module is never started synchronously.
text = text.replace(/^function initSync\(.*\n[^]*?^\}\n/m, "").replace("initSync, ", "");
if (named) text = shortened(text, named);
text = text.replace(/^\s+/gm, "");
writeFileSync(script, fetches ? minified(text) : text);
if (fetches) writeFileSync(fetches, handing(readFileSync(fetches, "utf8"), named));

// The site's script is part of the first paint. Every release build has the editor's bundler.
function minified(text) {
  const esbuild = createRequire(new URL("../js/editor/", import.meta.url))("esbuild");
  return esbuild.transformSync(text, { minify: true, format: "esm", target: "es2022" }).code;
}

// Returns the script with the names that wasm-opt has assigned, and without the functions that it has removed.
function shortened(text, { imports, exports }) {
  const imported = new Map(imports.map(([, long, short]) => [long, short]));
  const exported = new Map(exports);
  text = text.replace(/^ {8}(\w+): [^]*?(?=^ {8}\w+: |^ {4}\};)/gm, (all, called) => {
    if (called === "__proto__") return all;
    return imported.has(called) ? all.replace(called, imported.get(called)) : "";
  });
  // All imports are fields of a single object now, including the loaders of the parts.
  const sources = text.match(/^ {8}"\S+": import\d+,$/gm).map((line) => line.trim().slice(1, -1).split('": '));
  const [own, ...others] = sources.map(([source, name]) => {
    const theirs = imports.filter(([from, long]) => from === source && !text.includes(`${long}: `));
    return { name, fields: theirs.map(([, long, short]) => `${short}: ${name}.${long}`) };
  });
  const fields = others.flatMap((other) => other.fields);
  const all = fields.length ? `{ ...${own.name}, ${fields.join(", ")} }` : own.name;
  text = text.replace(/(^ {8}"\S+": import\d+,\n)+/m, `        "a": ${all},\n`);
  text = text.replace(/\bwasm\.(\w+)/g, (all, called) => {
    if (!exported.has(called)) throw new Error(`${script} calls ${called}, which ${wasm} does not export`);
    return `wasm.${exported.get(called)}`;
  });
  // The script's own functions behind these names have long names, too.
  const shorter = new Map();
  text = text.replace(/\b(?:_R\w+|[a-z_]\w*[0-9a-f]{16}\w*)\b/gi, (long) => {
    if (!shorter.has(long)) shorter.set(long, `$${shorter.size}`);
    return shorter.get(long);
  });
  return text;
}

// Returns the script that fetches the parts, with the module's exports under the names that the parts import.
function handing(text, { exports }) {
  const known = new Map(exports);
  const wanted = parts.flatMap((part) => WebAssembly.Module.imports(new WebAssembly.Module(readFileSync(part))));
  const names = new Set(["__indirect_function_table", ...wanted.map(({ name }) => name)]);
  const fields = [...names].map((name) => {
    if (!known.has(name)) throw new Error(`a part imports ${name}, which ${wasm} does not export`);
    return `${name}: module.${known.get(name)}`;
  });
  text = text.replace("(module) => module;", `(module) => ({ ${fields.join(", ")} });`);
  return text.replace(/^\s*\/\/.*\n/gm, "").replace(/^\s+/gm, "");
}
