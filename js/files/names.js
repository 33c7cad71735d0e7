// The names of files in archives, which often do not say how they are encoded.

/** @typedef {import('./bytes.js').Bytes} Bytes */

/** What Git and macOS keep beside the files. */
export const CLUTTER = /(^|\/)(\.git|__MACOSX|\.DS_Store|\._[^/]*)(\/|$)/;

/** The names under which the site offers its own files. */
export const OWN_FILE = /^kubarium-(session|backup|progress)[^/]*\.(txt|gz)$/;

/** The upper half of code page 437, which browsers cannot decode. Code page 850 has the common letters in the same places. */
const CP437 =
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0';

/**
 * The code pages that Windows uses instead, by its language.
 * @type {[RegExp, string][]}
 */
const CODE_PAGES = [
  [/^(be|bg|kk|ru|uk)\b/, 'ibm866'],
  [/^ja\b/, 'shift_jis'],
  [/^ko\b/, 'euc-kr'],
  [/^th\b/, 'windows-874'],
  [/^zh-(TW|HK|MO|Hant)/i, 'big5'],
  [/^zh\b/, 'gbk'],
];

/** @type {(bytes: Bytes, encoding: string) => string | undefined} */
const decoded = (bytes, encoding) => {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
};

/**
 * Decodes a name. macOS and Linux write UTF-8, often without saying so. Anything else is taken to be in the code page of
 * the visitor's language, as Windows does, or in code page 437 (APPNOTE.TXT, appendix D).
 * @param {Bytes} bytes
 */
export function decodeName(bytes) {
  const local = () => {
    const encoding = CODE_PAGES.find(([language]) => language.test(navigator.language))?.[1];
    return encoding && decoded(bytes, encoding);
  };
  return decoded(bytes, 'utf-8') ?? local() ?? Array.from(bytes, (byte) => (byte < 128 ? String.fromCharCode(byte) : CP437[byte - 128])).join('');
}
