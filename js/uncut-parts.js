// Stands in for fetch-parts.js on the local site, whose modules still contain their parts (xtask/src/modules.rs). Where a
// module calls into a part, it has an import and an export with matching names, so this script only connects the two.

/** @typedef {Record<string, Function> & { __indirect_function_table: WebAssembly.Table }} Exports */

/** The build writes the name of the module's script here. */
const MODULE = './module.js';

/** @type {Exports} Set by the first load, which comes before any call into a part. */
let exports;
/** @type {Promise<Exports> | undefined} */
let started;

/**
 * Tells the module that a part has arrived.
 * @param {number} callback
 * @param {number} data
 */
const load = async (callback, data) => {
  // Even a repeated import takes a task, in which the page could paint that it is loading.
  started ??= import(MODULE).then(({ default: start }) => start());
  exports = await started;
  exports.__indirect_function_table.get(callback)(data, 1);
};

/** @param {string} name */
const forward = (name) => {
  const exported = name.replace('00_import_', '00_export_');
  return (/** @type {unknown[]} */ ...values) => exports[exported](...values);
};

export default new Proxy({}, { get: (_, name) => (String(name).startsWith('__wasm_split_load_') ? load : forward(String(name))) });

export const prefetch = async () => [];
export const fetchAll = async () => [];
