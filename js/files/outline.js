// The structure of YAML by its indentation. Unlike a parser, this also works while a line is incomplete. It does not
// look into brackets, so a mistake in there is marked at the field around them.

/** @typedef {(string | number)[]} Path */
/**
 * A field or an item of a list, with the offsets of its name or its dash.
 * @typedef {{ path: Path, from: number, to: number, value: string }} Place
 */
/** @typedef {{ text: string, from: number }} Piece */

const KEY = /^("[^"]*"|'[^']*'|[^\s#'"[{].*?)\s*:(?:\s+(.*))?$/;
/** Longer lines are data. */
const LINE_MAX = 300;

/** @param {string} text */
const unquoted = (text) => text.replace(/^(["'])(.*)\1$/, '$2');

/**
 * Splits a file into its documents, as `kubectl` does.
 * @param {string} text
 */
export function documents(text) {
  const pieces = /** @type {Piece[]} */ ([]);
  let from = 0;
  for (const { 0: line, index } of text.matchAll(/^---[ \t]*(#.*)?(\n|$)/gm)) {
    pieces.push({ text: text.slice(from, index), from });
    from = index + line.length;
  }
  return [...pieces, { text: text.slice(from), from }];
}

/**
 * The fields and items of a document, in their order.
 * @param {string} text
 */
export function places(text) {
  const found = /** @type {Place[]} */ ([]);
  /** @type {{ column: number, step: string | number }[]} */
  const open = [];
  let [start, blockColumn] = [0, Infinity];
  for (const whole of text.split('\n')) {
    const [line, from] = [whole.slice(0, LINE_MAX), start];
    start += whole.length + 1;
    let column = line.search(/\S/);
    if (column < 0 || column > blockColumn || line[column] === '#') continue;
    blockColumn = Infinity;
    /** @type {(step: string | number, length: number, value: string) => void} */
    const enter = (step, length, value) => {
      open.push({ column, step });
      found.push({ path: open.map((level) => level.step), from: from + column, to: from + column + length, value });
      if (/^[|>]/.test(value)) blockColumn = column;
    };
    for (let dash; (dash = /^-( +|$)/.exec(line.slice(column))); column += dash[0].length) {
      while ((open.at(-1)?.column ?? -1) > column) open.pop();
      // A list can be at the column of its field.
      const last = open.at(-1);
      const before = last?.column === column && typeof last.step === 'number' ? Number(open.pop()?.step) : -1;
      enter(before + 1, 1, line.slice(column + dash[0].length));
    }
    const key = KEY.exec(line.slice(column));
    if (!key) continue;
    while ((open.at(-1)?.column ?? -1) >= column) open.pop();
    enter(unquoted(key[1]), key[1].length, unquoted((key[2] ?? '').replace(/(^|\s)#.*/, '').trim()));
  }
  return found;
}

/**
 * The value of a field at the top of a document.
 * @param {Place[]} all
 * @param {string} name
 */
export function top(all, name) {
  return all.find(({ path }) => path.length === 1 && path[0] === name)?.value;
}
