// Saves a picture of the page as an SVG or a PNG file (src/base/paint/image.rs). The file contains its styles and
// typefaces, and has the site's name and address below the picture.

const SVG = 'http://www.w3.org/2000/svg';

/** The width of a PNG file in pixels, and its greatest height: Safari refuses a canvas of more than 16 million pixels. */
const [PNG_WIDTH, PNG_HEIGHT_MAX] = [2400, 6400];
/** The margin and the size of the line with the name, as shares of the picture's width. */
const [MARGIN, FOOTER_TEXT] = [0.025, 0.016];

/** Programs for slides ignore style sheets, so these properties of a drawing become attributes. */
const PROPERTIES = [
  'fill', 'fill-opacity', 'stroke', 'stroke-width', 'stroke-opacity', 'stroke-dasharray', 'stroke-linecap', 'stroke-linejoin',
  'opacity', 'visibility', 'paint-order', 'vector-effect',
];
const TEXT_PROPERTIES = ['font-family', 'font-size', 'font-weight', 'font-style', 'letter-spacing', 'text-anchor', 'text-decoration', 'dominant-baseline'];
/** What only makes sense where you can click. */
const CONTROLS = '.click-hint';
/** An image shows the first frame of an animation. */
const STILL = '*, ::before, ::after { animation: none !important; transition: none !important; }';

/**
 * @typedef {object} Copy
 * @property {Element} content An `<svg>` or a `<foreignObject>`.
 * @property {number} width
 * @property {number} height
 * @property {string} ground The color behind it.
 */

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 */
function element(tag, attributes, ...children) {
  const created = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, String(value));
  created.append(...children);
  return created;
}

/** @param {number} width @param {number} height */
function canvasOf(width, height) {
  const context = Object.assign(document.createElement('canvas'), { width, height }).getContext('2d', { willReadFrequently: true });
  if (!context) throw new Error('There is no canvas.');
  return context;
}

/** Writes a mixed color in a form that every program reads. Other values stay as they are. @param {string} value */
function plain(value) {
  if (!/^(color|oklab|oklch)\(/.test(value)) return value;
  const context = canvasOf(1, 1);
  context.fillStyle = value;
  context.fillRect(0, 0, 1, 1);
  const [red, green, blue, alpha] = context.getImageData(0, 0, 1, 1).data;
  return alpha === 255 ? `rgb(${red}, ${green}, ${blue})` : `rgba(${red}, ${green}, ${blue}, ${(alpha / 255).toFixed(2)})`;
}

/** @param {Element} picture @returns {string} */
function groundOf(picture) {
  const { backgroundColor } = getComputedStyle(picture);
  return backgroundColor === 'rgba(0, 0, 0, 0)' && picture.parentElement ? groundOf(picture.parentElement) : plain(backgroundColor);
}

/** @param {SVGSVGElement} drawing @returns {Copy} */
function copyDrawing(drawing) {
  const { x, y, width, height } = drawing.viewBox.baseVal;
  const content = element('svg', { viewBox: `${x} ${y} ${width} ${height}`, overflow: 'visible' });
  content.append(...[...drawing.childNodes].map((child) => child.cloneNode(true)));

  const copies = [...content.querySelectorAll('*')];
  for (const [index, original] of [...drawing.querySelectorAll('*')].entries()) {
    const style = getComputedStyle(original);
    const properties = original instanceof SVGTextContentElement ? [...PROPERTIES, ...TEXT_PROPERTIES] : PROPERTIES;
    for (const property of properties) copies[index].setAttribute(property, plain(style.getPropertyValue(property)));
    if (style.display === 'none' || original.matches(CONTROLS)) copies[index].remove();
  }
  return { content, width, height, ground: groundOf(drawing) };
}

/** @param {Element} view @returns {Copy} */
function copyView(view) {
  const bounds = view.getBoundingClientRect();
  const content = element('foreignObject', {}, view.cloneNode(true));
  return { content, width: Math.ceil(bounds.width), height: Math.ceil(bounds.height), ground: groundOf(view) };
}

/** @param {string | URL} address */
async function download(address) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address} is missing.`);
  return response;
}

/** @param {Blob} blob @returns {Promise<string>} */
function dataAddress(blob) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve(String(reader.result)));
    reader.addEventListener('error', () => reject(reader.error));
    reader.readAsDataURL(blob);
  });
}

/**
 * The source of a style sheet, with its typefaces in it. The browser's own text of a rule lacks a shorthand with a
 * variable if a later declaration changes a part of it, such as one side of a border.
 * @param {string} address
 */
async function sourceOf(address) {
  let source = await (await download(address)).text();
  for (const [reference, path] of source.matchAll(/url\(["']?([^"')]+\.woff2)["']?\)/g)) {
    const font = await (await download(new URL(path, address))).arrayBuffer();
    source = source.replace(reference, `url(${await dataAddress(new Blob([font], { type: 'font/woff2' }))})`);
  }
  return source;
}

/** The styles that a copy needs: a drawing only its typefaces. @param {Copy} copy */
async function stylesFor({ content }) {
  const sheets = [...document.styleSheets].flatMap(({ href }) => (href ? [href] : []));
  const all = (await Promise.all(sheets.map(sourceOf))).join('\n');
  return content instanceof SVGSVGElement ? (all.match(/@font-face\s*\{[^}]*\}/g) ?? []).join('\n') : `${all}\n${STILL}`;
}

/** The whole image, with its ground and the site's name. @param {Copy} copy @param {string} styles */
function frame({ content, width, height, ground }, styles) {
  const [margin, textSize] = [MARGIN, FOOTER_TEXT].map((share) => Math.round(share * width));
  const baseline = height + margin + 2 * textSize;
  const size = { width: width + 2 * margin, height: baseline + margin };
  for (const [name, value] of Object.entries({ x: margin, y: margin, width, height })) content.setAttribute(name, String(value));

  const { color, fontFamily } = getComputedStyle(document.body);
  const theme = document.documentElement.dataset.theme ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  const text = { y: baseline, fill: color, 'font-family': fontFamily, 'font-size': textSize };

  const image = element(
    'svg',
    { viewBox: `0 0 ${size.width} ${size.height}`, ...size, 'data-theme': theme },
    element('style', {}, styles),
    element('rect', { ...size, fill: ground }),
    content,
    element('text', { ...text, x: margin, 'font-weight': 700 }, 'Kubarium'),
    element('text', { ...text, x: margin + width, 'text-anchor': 'end' }, document.baseURI.replace(/^\w+:\/\/|\/$/g, '')),
  );

  // The serializer passes on characters that XML forbids.
  const markup = new XMLSerializer().serializeToString(image).replace(/[^\P{Cc}\t\n\r]|[\p{Cs}\ufffe\uffff]/gu, '\ufffd');
  return { file: new Blob([markup], { type: 'image/svg+xml' }), ...size };
}

/** @param {ReturnType<typeof frame>} image @returns {Promise<Blob>} */
async function rasterize({ file, width, height }) {
  const image = new Image();
  image.src = await dataAddress(file);
  await image.decode();

  const scale = Math.min(PNG_WIDTH / width, PNG_HEIGHT_MAX / height);
  const context = canvasOf(Math.round(width * scale), Math.round(height * scale));
  context.drawImage(image, 0, 0, context.canvas.width, context.canvas.height);
  return new Promise((resolve, reject) => context.canvas.toBlob((png) => (png ? resolve(png) : reject(new Error('The canvas is empty.')))));
}

/**
 * Offers a picture as a download. It is copied before this function returns.
 * @param {Element} picture An `<svg>` element with a `viewBox`, or a view that is made of HTML.
 * @param {string} name Ends in `.svg` or `.png`.
 */
export async function save(picture, name) {
  const copy = picture instanceof SVGSVGElement ? copyDrawing(picture) : copyView(picture);
  const image = frame(copy, await stylesFor(copy));
  const href = URL.createObjectURL(name.endsWith('.svg') ? image.file : await rasterize(image));

  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
