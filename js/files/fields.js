// Suggests fields and values from the OpenAPI documents of the cluster, so it also knows the kinds that you install.
import { documents, places, top } from './outline.js';

/**
 * @typedef {object} Schema
 * @property {string} [$ref]
 * @property {Schema[]} [allOf]
 * @property {string} [type]
 * @property {string} [description]
 * @property {string[]} [required]
 * @property {unknown[]} [enum]
 * @property {Schema} [items]
 * @property {Schema | boolean} [additionalProperties]
 * @property {Record<string, Schema>} [properties]
 */
/** @typedef {Schema & { 'x-kubernetes-group-version-kind'?: { group: string, version: string, kind: string }[] }} Named */
/** @typedef {{ paths?: Record<string, unknown>, components?: { schemas?: Record<string, Named> } }} Api */
/** @typedef {{ label: string, apply: string, detail?: string, info?: string, boost?: number }} Suggestion */

/** How long an answer is used, in milliseconds. A command can install a kind at any time. */
const FRESH = 15_000;
/** Stands for the word at the cursor. */
const CURSOR = '\u2038';

/**
 * Creates the function that suggests words for the cursor. They replace the text from `from` on.
 * @param {(version: string) => Promise<string | undefined>} fetchApi
 */
export function suggester(fetchApi) {
  /** @type {Map<string, { at: number, api: Promise<Api> }>} */
  const known = new Map();
  /** @param {string} version */
  const apiOf = (version) => {
    const kept = known.get(version);
    if (kept && performance.now() - kept.at < FRESH) return kept.api;
    const api = fetchApi(version).then((text) => JSON.parse(text ?? '{}')).catch(() => ({}));
    known.set(version, { at: performance.now(), api });
    return api;
  };
  /** @type {(text: string, cursor: number) => Promise<{ from: number, options: Suggestion[] } | undefined>} */
  return async (text, cursor) => {
    const lineStart = cursor === 0 ? 0 : text.lastIndexOf('\n', cursor - 1) + 1;
    const typed = /^( *(?:- +)*)(?:([\w./-]+): +)?(\w[\w./-]*)?$/.exec(text.slice(lineStart, cursor));
    const piece = documents(text).findLast(({ from }) => from <= cursor);
    if (!typed || !piece) return undefined;
    const [, lead, key, word = ''] = typed;
    const rest = piece.text.slice(cursor - piece.from);
    const all = places(`${piece.text.slice(0, lineStart - piece.from)}${lead}${key ?? CURSOR}:${rest.replace(/^.*/, '')}`);
    const path = all.find(({ from, path }) => from === lineStart - piece.from + lead.length && typeof path.at(-1) === 'string')?.path;
    if (!path) return undefined;
    const from = cursor - word.length;
    const values = (/** @type {unknown[]} */ found) => ({ from, options: found.map((value) => ({ label: `${value}`, apply: `${value}` })) });
    if (path.join() === 'apiVersion') return values(Object.keys((await apiOf('')).paths ?? {}).filter((name) => /^apis?\/.*v\d/.test(name)).map((name) => name.replace(/^apis?\//, '')));
    const version = top(all, 'apiVersion');
    /** @type {Record<string, Named>} */
    const schemas = (version && (await apiOf(version)).components?.schemas) || {};
    const kinds = Object.values(schemas).flatMap((schema) => (schema['x-kubernetes-group-version-kind'] ?? []).map((id) => ({ ...id, schema })));
    const served = kinds.filter((id) => [id.group, id.version].filter(Boolean).join('/') === version);
    if (path.join() === 'kind') return values(served.map(({ kind }) => kind).filter((kind) => !kind.endsWith('List')));
    /** @type {(schema?: Schema | boolean) => Schema | undefined} */
    const resolve = (schema) => {
      if (typeof schema !== 'object') return undefined;
      const name = (schema.$ref ?? schema.allOf?.[0]?.$ref)?.split('/').at(-1);
      return name ? schemas[name] : schema;
    };
    /** @type {Schema | undefined} */
    let schema = served.find(({ kind }) => kind === top(all, 'kind'))?.schema ?? { properties: { apiVersion: { type: 'string' }, kind: { type: 'string' } } };
    for (const step of key ? path : path.slice(0, -1)) {
      schema = resolve(typeof step === 'number' ? schema?.items : (schema?.properties?.[step] ?? schema?.additionalProperties));
    }
    if (key) return values(schema?.enum ?? (schema?.type === 'boolean' ? [true, false] : []));
    const taken = new Set(all.filter((other) => other.path.slice(0, -1).join() === path.slice(0, -1).join()).map((other) => other.path.at(-1)));
    const [indent, required] = [' '.repeat(lead.length), schema?.required ?? []];
    const options = Object.entries(schema?.properties ?? {}).filter(([name]) => !taken.has(name)).map(([name, field]) => {
      const type = resolve(field)?.type ?? '';
      const end = { object: `:\n${indent}  `, array: `:\n${indent}- ` }[type] ?? ': ';
      const isRequired = required.includes(name);
      return { label: name, apply: /^\S*:/.test(rest) ? name : name + end, detail: type + (isRequired ? ', required' : ''), info: field.description, boost: isRequired ? 1 : 0 };
    });
    return { from, options };
  };
}
