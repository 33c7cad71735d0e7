/**
 * A constructed stylesheet, because a page's Content-Security-Policy may block inline styles.
 * @param {string} css
 */
export function sheetOf(css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
}
