// Finds the mistakes in a manifest. The world applies each document in a fork, and this script finds the lines for the
// messages of `kubectl` and the API server. It rejects nothing itself.
import { documents, places } from './outline.js';

/** @typedef {import('./outline.js').Place} Place */
/** @typedef {{ from: number, to: number, message: string, severity: 'error' | 'warning' }} Mistake */
/** @typedef {(documents: string[]) => Promise<string[] | undefined>} Apply */

/** The same as in crates/shared/protocol/src/files.rs. */
const DOCUMENTS_MAX = 50;
const TEXT_MAX = 256 << 10;
/** What `kubectl` says before a message, with the name of the fork's file. */
const LEAD = /^(error: |Error from server[^:]*: )?(error (when \w+|validating|parsing) "?\d+\.yaml"?: )?(error converting YAML to JSON: |error validating data: )?/;
/** The beginning of an error of apimachinery's `field.ErrorList`. */
const FIELD = String.raw`[a-z][\w.[\]/-]*: (?:Invalid value|Required value|Unsupported value|Duplicate value|Forbidden|Not found|Too long|Too many|Too few)`;
const NO_SERVER = /connection to the server|Unable to connect|connection refused|must be logged in|failed to download openapi|command not found/;
/** What a starting cluster lacks, whatever the file says: the administrator's rights, and the default namespace. */
const NOT_READY = /User "kubernetes-admin" cannot|namespaces "default" not found|service account default\/default:/;

/**
 * The mistakes, and a sentence about the check.
 * @param {string} text
 * @param {Apply} apply
 * @returns {Promise<{ mistakes: Mistake[], summary: string }>}
 */
export async function check(text, apply) {
  const unchecked = (/** @type {string} */ reason) => ({ mistakes: [], summary: `Not checked: ${reason}.` });
  if (text.length > TEXT_MAX) return unchecked('the file is larger than 256 KiB');
  const all = documents(text).filter((piece) => /^\s*[^#\s]/m.test(piece.text));
  if (all.length === 0) return { mistakes: [], summary: 'Begin with apiVersion. Ctrl-Space suggests fields.' };
  if (!/(^|[{,]\s*"?)(apiVersion|kind)"?:/m.test(text)) return unchecked('the file has no apiVersion and no kind');
  if (/^apiVersion: *kustomize\.config|^\s*\{\{|: \{\{|^apiVersion: *v2\s*$/m.test(text)) return unchecked('this file is for Helm or kustomize');
  const checked = all.slice(0, DOCUMENTS_MAX);
  const outputs = await apply(checked.map((piece) => piece.text));
  if (!outputs || outputs.some((output) => NO_SERVER.test(output))) return unchecked('kubectl gets no answer from the API server');
  if (outputs.some((output) => NOT_READY.test(output))) return unchecked('the cluster is not ready for your requests');
  const mistakes = checked.flatMap((piece, at) =>
    locate(piece.text, outputs[at]).map((found) => ({ ...found, from: found.from + piece.from, to: found.to + piece.from })),
  );
  const what = all.length > checked.length ? `the first ${checked.length} objects` : 'this file';
  const isRefused = mistakes.some(({ severity }) => severity === 'error');
  const refusal = checked.length > 1 ? 'refuse the marked objects of' : 'refuse';
  const verdict = isRefused ? refusal : 'accept';
  return { mistakes: mistakes.sort((one, other) => one.from - other.from), summary: `The cluster would ${verdict} ${what}.` };
}

/**
 * Splits the standard error of `kubectl apply` into messages, each with its place in the document.
 * @param {string} text
 * @param {string} output
 * @returns {Mistake[]}
 */
export function locate(text, output) {
  const all = places(text);
  // The error of a patch repeats the patch and the object.
  const cleaned = output.replace(/^.*error when (applying patch|retrieving current)[^]*?\n(from server )?for: "[^"]*": /m, '');
  const lines = cleaned.replace(/\n(ensure CRDs)/, '; $1').split('\n').map((line) => line.replace(LEAD, '').replace(/^\* /, '').trim());
  // The lines after an error about an immutable field are a diff.
  return lines.filter((line) => /^[a-z[].* .*[^:]$/i.test(line)).slice(0, 50).flatMap((line) => {
    const severity = line.startsWith('Warning: ') ? 'warning' : 'error';
    return messages(line).map((message) => ({ ...place(text, all, message), message: message.replace(/^yaml: line \d+: /, ''), severity }));
  });
}

/** @param {string} line */
function messages(line) {
  const strict = line.match(/(unknown|duplicate) field "[^"]*"/g);
  const list = / is invalid: (.*)$/.exec(line)?.[1].replace(/^\[(.*)\]$/, '$1');
  return strict ?? list?.split(new RegExp(`, (?=${FIELD})`)) ?? [line.replace(/^resource mapping not found.*?\.yaml": |; if you choose to ignore.*/, '')];
}

/**
 * @param {string} text
 * @param {Place[]} all
 * @param {string} message
 * @returns {{ from: number, to: number }}
 */
function place(text, all, message) {
  const number = /^yaml: .*?line (\d+): /.exec(message)?.[1];
  if (number) return line(text, Number(number));
  const dotted = (/** @type {Place} */ { path }) => path.join('.');
  const typed = /cannot unmarshal (\w+).* field \w+\.(\S+) of type/.exec(message);
  if (typed) {
    // Go names the field without indexes, so the type of the value has to decide.
    const named = all.filter(({ path }) => `${path.filter((step) => typeof step === 'string').join('.')}.`.startsWith(`${typed[2]}.`));
    const isOfType = (/** @type {Place} */ { to }) => typeOf(text.slice(to, to + 200).split('\n')[0].replace(/^\s*:?\s*/, '')) === typed[1];
    const found = named.find(isOfType) ?? named[0];
    if (found) return { from: found.from, to: found.to };
  }
  const isQuantity = (/** @type {Place} */ { path }) => ['limits', 'requests', 'hard'].includes(`${path.at(-2)}`);
  const quantity = all.find((one) => isQuantity(one) && !/^[+-]?[\d.]+([numkMGTPE]|[KMGTPE]i|[eE][+-]?\d+)?$/.test(one.value));
  if (quantity && /quantit/.test(message)) return { from: quantity.from, to: quantity.to };
  const field = /field "([^"]*)"$/.exec(message)?.[1] ?? /^(?:Warning: )?([a-z][\w.[\]/-]*): /.exec(message)?.[1];
  const wanted = `${field ?? (/^namespaces .* not found/.test(message) ? 'metadata.namespace' : 'kind')}.`.replace(/\[([^\]]*)\]/g, '.$1');
  // A missing field is marked at the deepest one around it.
  const around = all.filter((one) => wanted.startsWith(`${dotted(one)}.`)).sort((one, other) => one.path.length - other.path.length).at(-1);
  const found = around ?? all.find((one) => dotted(one) === 'kind') ?? all[0];
  return found ? { from: found.from, to: found.to } : line(text, 1);
}

/** @param {string} value */
function typeOf(value) {
  if (/^-?[\d.]+\s*(#|$)/.test(value)) return 'number';
  if (/^(true|false|yes|no|on|off)\s*(#|$)/i.test(value)) return 'bool';
  return /^[^[{#]/.test(value) ? 'string' : '';
}

/**
 * The text of a line, counted from 1.
 * @param {string} text
 * @param {number} number
 */
function line(text, number) {
  const lines = text.trimEnd().split('\n').slice(0, Math.max(number, 1));
  const to = lines.join('\n').length;
  return { from: to - (lines.at(-1) ?? '').trimStart().length, to };
}
