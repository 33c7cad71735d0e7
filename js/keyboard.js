// Tells the page when a phone's keyboard leaves little of the screen (src/pages/workbench/arranged.rs). Safari does not
// shrink the page for the keyboard, so no media query can see it.

/** The most height that counts as cramped, in CSS pixels, on an upright phone and on any other screen. */
const CRAMPED = { upright: 450, other: 240 };
const UPRIGHT_WIDTH = 500;
/** A keyboard that leaves at most this share of the window covers the console, however large the screen is. */
const COVERED = 0.6;

export const followKeyboard = () => {
  const viewport = window.visualViewport;
  if (!viewport) return;

  const root = document.documentElement;
  const measure = () => {
    // Zooming also shrinks the viewport, but leaves as much of the screen.
    const height = viewport.height * viewport.scale;
    const limit = innerWidth <= UPRIGHT_WIDTH ? CRAMPED.upright : CRAMPED.other;
    const isCramped = height <= Math.max(limit, COVERED * innerHeight) && matchMedia('(pointer: coarse)').matches;

    root.toggleAttribute('data-keyboard', isCramped);
    dispatchEvent(new Event('kubarium-keyboard'));
    if (!isCramped) return;

    root.style.setProperty('--visible-top', `${viewport.offsetTop}px`);
    root.style.setProperty('--visible-height', `${viewport.height}px`);
  };

  viewport.addEventListener('resize', measure);
  viewport.addEventListener('scroll', measure);
  measure();
};
