// Checks the stylesheets against the browsers in .browserslistrc: `cargo xtask test scripts`.

/** Some of those browsers lack these, so each has a fallback or a reason. The names are those of MDN's data. */
export const OPTIONAL_FEATURES = [
  // The text shifts a little when the typeface arrives.
  'at-rules.font-face.ascent-override',
  'at-rules.font-face.descent-override',
  'at-rules.font-face.line-gap-override',
  // Paper has the browser's own margins.
  'at-rules.page',
  // An editor on a phone's front page begins below the header, and so covers a notice.
  'properties.anchor-name',
  // A very long note is laid out at once.
  'properties.contain-intrinsic-block-size',
  // The same, and what is folded on the screen is folded on paper, under its summary (style/print.css).
  'properties.content-visibility',
  'selectors.details-content',
  // The prompts measure their text instead (src/views/console/field.rs).
  'properties.field-sizing',
  // Safari has no forced colors to opt out of.
  'properties.forced-color-adjust',
  // We only switch it off, and a browser without the property does not anchor.
  'properties.overflow-anchor',
  // The field for pasted notes has no handle, and scrolls.
  'properties.resize',
  // The scrollbar is always there instead.
  'properties.scrollbar-gutter',
  // Scrollbars have their usual width.
  'properties.scrollbar-width',
  // Only phones enlarge text, and iOS reads the prefixed property beside it.
  'properties.text-size-adjust',
  // Each engine has one of these, and they give the same look.
  'selectors.-moz-progress-bar',
  'selectors.-webkit-progress-bar',
  'selectors.-webkit-progress-value',
  // iOS draws its own selection in the editor of labs.
  'selectors.selection',
];

export default {
  plugins: ['stylelint-browser-compat'],
  rules: { 'plugin/browser-compat': [true, { allow: { features: OPTIONAL_FEATURES, partialImplementation: true } }] },
};
