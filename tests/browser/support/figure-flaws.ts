/**
 * The texts in a picture that are too small, cut off, or on each other. Text that you have to scroll to is cut off, and so is
 * text with an ellipsis, unless `data-shortened` marks it as a value that is shortened on purpose. Runs in the page.
 */
export function figureFlaws(picture: Element): string[] {
  const found = new Set<string>();
  const earlier: { node: Node; words: string; left: number; right: number; top: number; bottom: number }[] = [];

  // The editor is in a shadow tree.
  const childrenOf = (node: Node) => [...((node instanceof Element && node.shadowRoot) || node).childNodes];
  const textsOf = (node: Node): Node[] => (node instanceof Text ? [node] : childrenOf(node).flatMap(textsOf));
  const around = ({ parentNode, parentElement }: Element) => (parentNode instanceof ShadowRoot ? parentNode.host : parentElement);

  for (const node of textsOf(picture)) {
    const words = node.textContent?.trim();
    const element = node.parentElement;
    if (!words || !element?.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
    // Messages travel across everything else.
    if (element.closest('.packets, .raft-packet')) continue;

    const mayShorten = element.closest('[data-shortened]') !== null;
    const frames = [];
    let isForScreenReaders = false;
    for (let frame: Element | null = element; frame && frame !== picture.parentElement; frame = around(frame)) {
      const { overflow, textOverflow, clipPath } = getComputedStyle(frame);
      if (clipPath === 'inset(50%)') isForScreenReaders = true;
      if (overflow !== 'visible' || frame === picture) frames.push({ room: frame.getBoundingClientRect(), shortens: mayShorten && textOverflow === 'ellipsis' });
    }
    if (isForScreenReaders) continue;

    const say = (flaw: string) => found.add(`“${words}” ${flaw}`);
    const matrix = element instanceof SVGGraphicsElement ? element.getScreenCTM() : null;
    const size = Number.parseFloat(getComputedStyle(element).fontSize) * (matrix ? Math.hypot(matrix.a, matrix.b) : 1);
    const range = document.createRange();
    range.selectNodeContents(node);

    for (const line of range.getClientRects()) {
      // A line's box is higher than its letters.
      const box = { left: line.left + 1, right: line.right - 1, top: line.top + size / 4, bottom: line.bottom - size / 4 };
      for (const { room, shortens } of frames) {
        if (shortens) box.right = Math.min(box.right, room.right);
      }
      if (box.right <= box.left) continue;

      if (words.includes('…') && !mayShorten) say('has an ellipsis');
      if (size < 11.95) say('is too small');
      if (frames.some(({ room }) => box.left < room.left || box.right > room.right || box.top < room.top || box.bottom > room.bottom)) {
        say('is cut off');
        continue;
      }

      for (const other of earlier) {
        const overlaps = box.left < other.right && other.left < box.right && box.top < other.bottom && other.top < box.bottom;
        if (overlaps && other.node !== node) say(`lies on “${other.words}”`);
      }
      earlier.push({ node, words, ...box });
    }
  }
  return [...found];
}
