// Keeps the focus near a control that is removed, hidden or disabled. The browser would drop it, and a screen reader would
// begin at the top again. A view that knows a better place moves the focus itself (`nobody_has_focus` in src/base/dom.rs).

/** Lets an element hold the focus until that moves on. @param {HTMLElement} holder */
const parkFocus = (holder) => {
  const isFocusable = holder.hasAttribute('tabindex');
  const release = () => {
    holder.removeAttribute('data-holds-focus');
    if (!isFocusable) holder.removeAttribute('tabindex');
  };

  holder.setAttribute('data-holds-focus', '');
  if (!isFocusable) holder.tabIndex = -1;
  holder.addEventListener('blur', release, { once: true });
  holder.focus({ preventScroll: true });
};

/** @param {EventTarget | null} target @returns {target is HTMLElement} */
const canHoldFocus = (target) =>
  target instanceof HTMLElement && target.matches('main, section, dialog, nav, header, div') && target.checkVisibility({ visibilityProperty: true });

export const keepFocus = () => {
  /** @type {EventTarget[]} The element that had the focus last, and its ancestors. */
  let path = [];

  const rescue = () => {
    const [last, ...ancestors] = path;
    const isUsable = last instanceof Element && last.checkVisibility({ visibilityProperty: true }) && !last.matches(':disabled');
    const isDropped = document.activeElement === document.body || document.activeElement === last;
    if (isUsable || !isDropped || !document.hasFocus()) return;

    // A card or a player takes the focus itself, and has keys that need it.
    const holders = [...ancestors, document.querySelector('main')].filter(canHoldFocus);
    const holder = holders.find((it) => it.matches('section[tabindex]')) ?? holders[0];
    if (holder) parkFocus(holder);
  };
  // The views get a frame to do better.
  const rescueSoon = () => requestAnimationFrame(() => requestAnimationFrame(rescue));

  // Not every browser sends `focusout` for an element that is removed.
  const observer = new IntersectionObserver(rescueSoon);
  addEventListener('focusout', rescueSoon);
  addEventListener('focusin', (event) => {
    path = event.composedPath();
    observer.disconnect();
    if (event.target instanceof Element) observer.observe(event.target);
  });
};
