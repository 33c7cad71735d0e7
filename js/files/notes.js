// Reads what you drop as your own notes, if the site takes it for that (src/views/files/notes.rs).
import { OWN_FILE } from './names.js';
import { INDEX, describesScenario } from './scenario.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/**
 * A file whose content may not have been read. `read` gives all of it, or its beginning.
 * @typedef {{ path: string, size: number, read: (length?: number) => Promise<Bytes> }} Listed
 */
/**
 * Gets the files and the beginning of the first `.txt`. Returns the indexes of those to keep, the reason for a refusal, or
 * undefined if they are not notes.
 * @typedef {(listing: [Listed[], string]) => number[] | string | undefined} SelectNotes
 */

/** How much of a file is read to recognize it, in bytes. */
const SAMPLE = 300 << 10;

/**
 * The files to keep as notes; undefined if these are something else.
 * @param {Listed[]} files
 * @param {SelectNotes} select
 */
export async function findNotes(files, select) {
  if (files.length === 1 && OWN_FILE.test(files[0].path)) return undefined;
  const index = await files.find(({ path }) => INDEX.test(path))?.read(SAMPLE);
  if (index && describesScenario(index)) return undefined;

  const sample = await files.find(({ path }) => /\.txt$/i.test(path))?.read(SAMPLE);
  const selection = select([files, new TextDecoder().decode(sample)]);
  if (typeof selection === 'string') throw new Error(selection);
  return selection?.map((at) => files[at]);
}
