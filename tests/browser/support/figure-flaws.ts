/** The texts in the picture of a scene that are too small, cut off, or on each other. Runs in the page. */
export function figureFlaws(picture: Element): string[] {
  const texts = [...picture.querySelectorAll('text')]
    .map((text) => ({ text, box: text.getBoundingClientRect() }))
    .filter(({ box }) => box.width > 0);
  const found: string[] = [];

  texts.forEach(({ text, box }, index) => {
    const say = (flaw: string) => found.push(`“${text.textContent}” ${flaw}`);
    const whole = (text.ownerSVGElement ?? picture).getBoundingClientRect();
    const size = Number.parseFloat(getComputedStyle(text).fontSize) * (text.getScreenCTM()?.a ?? 0);
    // A text's box is higher than its letters.
    const slack = size / 4;

    if (size < 11.95) say('is too small');
    if (text.textContent?.endsWith('…') && !text.closest('.mechanism')) say('is truncated');
    if (box.left < whole.left - 1 || box.right > whole.right + 1 || box.top < whole.top - slack || box.bottom > whole.bottom + slack) say('is cut off');
    for (const { text: other, box: near } of texts.slice(index + 1)) {
      if (box.left < near.right && near.left < box.right && box.top + slack < near.bottom && near.top + slack < box.bottom) say(`lies on “${other.textContent}”`);
    }
  });
  return found;
}
