// Checks the stylesheets against the browsers in .browserslistrc: `cargo xtask test scripts`.

/** A page works without these, and only looks a little different. The names are those of MDN's data. */
const OPTIONAL_FEATURES = [
  'at-rules.font-face.ascent-override',
  'at-rules.font-face.descent-override',
  'at-rules.font-face.line-gap-override',
  'at-rules.page',
  'properties.content-visibility',
  'properties.field-sizing',
  'properties.forced-color-adjust',
  'properties.justify-content.flex_context.safe_unsafe',
  'properties.overflow-anchor',
  'properties.resize',
  'properties.scrollbar-gutter',
  'properties.scrollbar-width',
  'properties.text-size-adjust',
  'selectors.-moz-progress-bar',
  'selectors.-webkit-progress-bar',
  'selectors.-webkit-progress-value',
  'selectors.details-content',
  'selectors.selection',
];

export default {
  plugins: ['stylelint-browser-compat'],
  rules: { 'plugin/browser-compat': [true, { allow: { features: OPTIONAL_FEATURES, partialImplementation: true } }] },
};
