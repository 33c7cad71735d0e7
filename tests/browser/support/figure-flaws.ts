// Finds the words on the screen that nobody could read at a glance.

/** What a view may do that a lesson's picture may not. Besides scrolling, it may end any text in an ellipsis. */
export interface Allowance {
  /** A selector for the elements that may scroll. */
  scrolling: string;
}

/**
 * The texts in a picture that are too small, cut off, covered, on each other, crossed by an arrow, or broken although they
 * would fit a line, and the labels of Follow that cover something. Text that you have to scroll to is cut off, and so is text
 * with an ellipsis, unless `data-shortened` marks it as a value that is shortened on purpose. Runs in the page.
 */
export function figureFlaws(picture: Element, allowance?: Allowance): string[] {
  interface Box {
    left: number;
    right: number;
    top: number;
    bottom: number;
  }
  /** An element that hides what leaves it, and whether it may do that at its right and at its bottom. */
  interface Frame {
    room: DOMRect;
    mayCutRight: boolean;
    mayCutBelow: boolean;
    scrolls: boolean;
  }

  /** How much narrower than its picture a word has to be to fit a line, in pixels. */
  const MARGINS = 80;
  const MOVING = '.packets, .raft-packet';
  const BADGES = '.store-mark, .writes-similar, .in-traveler > .in-clipped, .in-choice';
  const FOLLOW_LABELS = '.diagram .follow-event rect, .diagram .follow-number circle, .follows .packets .words rect';

  const found = new Set<string>();
  const all = (selector: string) => [...picture.querySelectorAll(selector)].filter(isVisible);
  const arrows = all('.diagram :is(.edge, .route) .line').flatMap((line) => pointsOf(line as SVGPathElement));

  function isVisible(element: Element): boolean {
    return element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  }

  function overlaps(one: Box, other: Box): boolean {
    return one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
  }

  function isCrossed({ left, right, top, bottom }: Box): boolean {
    return arrows.some(({ x, y }) => x > left && x < right && y > top && y < bottom);
  }

  function pointsOf(line: SVGPathElement): DOMPoint[] {
    const matrix = line.getScreenCTM() ?? undefined;
    const length = Math.floor(line.getTotalLength() / 3);
    return Array.from({ length }, (_, step) => line.getPointAtLength(step * 3).matrixTransform(matrix));
  }

  /** The editor is in a shadow tree. */
  function textsOf(node: Node): Text[] {
    if (node instanceof Text) return [node];
    return [...((node instanceof Element && node.shadowRoot) || node).childNodes].flatMap(textsOf);
  }

  function parentOf({ parentNode, parentElement }: Element): Element | null {
    return parentNode instanceof ShadowRoot ? parentNode.host : parentElement;
  }

  function linesOf(text: Text, start = 0, end = text.length): DOMRect[] {
    const range = document.createRange();
    range.setStart(text, start);
    range.setEnd(text, end);
    return [...range.getClientRects()].filter(({ width }) => width > 0);
  }

  /** The frames around an element, from the innermost; `undefined` if it is only there for screen readers. */
  function framesOf(element: Element, mayShorten: boolean): Frame[] | undefined {
    const frames = [];
    for (let frame: Element | null = element; frame && frame !== picture.parentElement; frame = parentOf(frame)) {
      const { overflow, textOverflow, clipPath, webkitLineClamp } = getComputedStyle(frame);
      if (clipPath === 'inset(50%)') return undefined;
      if (overflow === 'visible' && frame !== picture) continue;

      frames.push({
        room: frame.getBoundingClientRect(),
        mayCutRight: mayShorten && textOverflow === 'ellipsis',
        mayCutBelow: mayShorten && webkitLineClamp !== 'none',
        scrolls: allowance !== undefined && frame.matches(allowance.scrolling),
      });
    }
    return frames;
  }

  /** What the frames leave of a line; `undefined` if they may hide it. */
  function visiblePart(line: Box, frames: Frame[]): Box | 'cut' | undefined {
    const box = { ...line };
    for (const { room, mayCutRight, mayCutBelow, scrolls } of frames) {
      if (mayCutRight) box.right = Math.min(box.right, room.right);
      if (box.right <= box.left || (mayCutBelow && box.top > room.bottom)) return undefined;

      const leaves = box.left < room.left || box.right > room.right || box.top < room.top || box.bottom > room.bottom;
      if (leaves) return scrolls ? undefined : 'cut';
    }
    return box;
  }

  function isOpaque(element: Element): boolean {
    const { backgroundColor, fill, fillOpacity } = getComputedStyle(element);
    const isSolid = (color: string) => color !== 'none' && !/(rgba\(.*,|\/) 0(\.[0-4]\d*)?\)$/.test(color);
    if (!(element instanceof SVGElement)) return isSolid(backgroundColor);
    return element instanceof SVGGeometryElement && isSolid(fill) && Number(fillOpacity) > 0.5;
  }

  /** The opaque element that lies on either end of a line, or on its middle. */
  function coverOf(element: Element, { left, right, top, bottom }: Box): Element | undefined {
    for (const x of [left + 1, (left + right) / 2, right - 1]) {
      const stack = document.elementsFromPoint(x, (top + bottom) / 2);
      const own = stack.findIndex((it) => it === element || it.contains(element));
      const above = stack.slice(0, Math.max(own, 0));
      const cover = above.find((it) => isOpaque(it) && !element.contains(it) && !it.closest(MOVING));
      // An element that is not hit at all, such as a text of an SVG between two letters, has nothing known above it.
      if (cover && stack[own] === element) return cover;
    }
    return undefined;
  }

  /** The words that continue on another line, except after punctuation. A key only breaks after a slash. */
  function brokenWords(text: Text): string[] {
    const words = [...text.data.matchAll(/\S+/g)].flatMap(({ 0: word, index }) => {
      const pieces = word.matchAll(word.startsWith('/') ? /[^/]+/g : /[\p{L}\p{N}]+/gu);
      return [...pieces].map((piece) => ({ word: piece[0], start: index + piece.index }));
    });
    const isBroken = ({ word, start }: { word: string; start: number }) => {
      const lines = linesOf(text, start, start + word.length);
      const width = lines.reduce((sum, line) => sum + line.width, 0);
      return lines.some(({ top }) => top > lines[0].top + 4) && width < picture.clientWidth - MARGINS;
    };
    return words.filter(isBroken).map(({ word }) => word);
  }

  function checkTexts() {
    const earlier: { text: Text; box: Box }[] = [];

    for (const text of textsOf(picture)) {
      const [words, element] = [text.data.trim(), text.parentElement];
      // Messages travel across everything else.
      if (!words || !element || !isVisible(element) || element.closest(MOVING)) continue;
      const mayShorten = allowance !== undefined || element.closest('[data-shortened]') !== null;
      const frames = framesOf(element, mayShorten);
      if (!frames) continue;

      const say = (flaw: string) => found.add(`“${words}” ${flaw}`);
      const matrix = element instanceof SVGGraphicsElement ? element.getScreenCTM() : null;
      const size =
        Number.parseFloat(getComputedStyle(element).fontSize) * (matrix ? Math.hypot(matrix.a, matrix.b) : 1);
      const part = element.closest('.diagram :is(.part, .pod, .stop)')?.querySelector('.body')?.getBoundingClientRect();
      const lines = linesOf(text);

      for (const { left, right, top, bottom } of lines) {
        // A line's box is higher than its letters.
        const box = visiblePart(
          { left: left + 1, right: right - 1, top: top + size / 4, bottom: bottom - size / 4 },
          frames,
        );
        if (!box) continue;
        if (words.includes('…') && !mayShorten) say('has an ellipsis');
        if (size < 11.95) say('is too small');
        if (box === 'cut') {
          say('is cut off');
          continue;
        }

        for (const other of earlier) {
          if (other.text !== text && overlaps(box, other.box)) say(`lies on “${other.text.data.trim()}”`);
        }
        earlier.push({ text, box });
        if (!allowance) continue;

        if (part && (box.left < part.left || box.right > part.right)) say('leaves its box');
        if (element.closest('.diagram') && isCrossed(box)) say('is crossed by an arrow');
        const cover = coverOf(element, box);
        if (cover) say(`is covered by ${cover.localName}.${(cover.closest('[class]') ?? cover).classList[0]}`);
      }

      if (lines.length > 1 && allowance) {
        for (const word of brokenWords(text)) found.add(`“${word}” is broken`);
        if (element.closest(BADGES) && lines.some(({ top }) => top > lines[0].top + 4))
          say('is a badge of several lines');
      }
    }
  }

  function checkFollowLabels() {
    const inner = (element: Element): Box => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      return { left: left + 2, right: right - 2, top: top + 2, bottom: bottom - 2 };
    };
    const labels = all(FOLLOW_LABELS);
    const parts = all('.diagram .part:not(.node) > .body, .diagram .scaler rect');

    labels.forEach((label, index) => {
      const box = inner(label);
      const say = (flaw: string) =>
        found.add(`the label “${label.parentElement?.querySelector('text')?.textContent}” ${flaw}`);
      if (isCrossed(box)) say('covers an arrow');
      if (parts.some((part) => overlaps(box, part.getBoundingClientRect()))) say('covers a part');
      if (labels.slice(0, index).some((other) => overlaps(box, inner(other)))) say('covers another label');
    });
  }

  // What lets the pointer through can still hide a word.
  const solid = new CSSStyleSheet();
  solid.replaceSync('* { pointer-events: auto !important; }');
  const sheets = [...document.adoptedStyleSheets];
  if (allowance) document.adoptedStyleSheets = [...sheets, solid];
  try {
    checkTexts();
    checkFollowLabels();
  } finally {
    document.adoptedStyleSheets = sheets;
  }
  return [...found];
}
