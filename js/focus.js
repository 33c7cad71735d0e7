// Keeps the focus near a control that is removed, moved, hidden or disabled. The browser would drop it, and a screen reader
// would begin at the top again.
//
// The nearest ancestor with `data-keeps-focus` gets it, or the element in there that this attribute's selector matches.
// Without one, the nearest container holds it until a view takes it (`nobody_has_focus` in src/base/dom.rs).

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

/** @param {HTMLElement} keeper */
const handOver = (keeper) => {
  const selector = keeper.dataset.keepsFocus;
  const heir = selector ? keeper.querySelector(selector) : null;
  if (heir instanceof HTMLElement) heir.focus({ preventScroll: true });
  if (document.activeElement !== heir) keeper.focus({ preventScroll: true });
};

/** Back to an anchor drops the focus, unless its element can take it. An open dialog keeps it. */
const followAnchor = () => {
  const anchor = document.querySelector('dialog:modal') ?? document.querySelector(':target');
  if (anchor instanceof HTMLElement && document.activeElement === document.body) parkFocus(anchor);
};

export const keepFocus = () => {
  /** @type {EventTarget[]} The element that had the focus last, and its ancestors. */
  let path = [];

  const rescue = () => {
    const [last, ...ancestors] = path;
    const isUsable = last instanceof Element && last.checkVisibility({ visibilityProperty: true }) && !last.matches(':disabled');
    const isDropped = document.activeElement === document.body || document.activeElement === last;
    // What has lost the focus in another way, such as by `blur()`, must not get it back when it moves.
    if (document.activeElement !== last) moving.disconnect();
    if (isUsable || !isDropped || !document.hasFocus()) return;

    const holders = [...ancestors, document.querySelector('main')].filter(canHoldFocus);
    const keeper = holders.find((it) => it.hasAttribute('data-keeps-focus'));
    if (keeper) handOver(keeper);
    else if (holders[0]) parkFocus(holders[0]);
  };
  // After the latest change, the views get a frame to do better.
  let frame = 0;
  const rescueSoon = () => {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(() => (frame = requestAnimationFrame(rescue)));
  };

  // Not every browser sends `focusout` for an element that is removed. The first observer misses one that is out of view,
  // and the second one a link in a sentence.
  const observers = [new IntersectionObserver(rescueSoon), new ResizeObserver(rescueSoon)];

  // A control that moves, or is only disabled for a moment, can take the focus again.
  const restore = () => {
    const [last] = path;
    const isElement = last instanceof HTMLElement || last instanceof SVGElement;
    if (isElement && document.activeElement === document.body) last.focus({ preventScroll: true });
    // A container stops being focusable when it loses a parked focus.
    if (canHoldFocus(last) && document.activeElement === document.body) parkFocus(last);
    rescueSoon();
  };
  const disabling = new MutationObserver(restore);
  const moving = new MutationObserver((records) => {
    const removed = records.flatMap((record) => [...record.removedNodes]);
    const isRedrawn = records.some((record) => record.type === 'attributes');
    if (isRedrawn || removed.some((node) => path.includes(node))) requestAnimationFrame(restore);
  });

  addEventListener('focusout', rescueSoon);
  addEventListener('popstate', () => requestAnimationFrame(followAnchor));
  addEventListener('focusin', (event) => {
    path = event.composedPath();
    for (const observer of observers) {
      observer.disconnect();
      if (event.target instanceof Element) observer.observe(event.target);
    }

    moving.disconnect();
    for (const ancestor of path.slice(1)) {
      if (ancestor instanceof Element) moving.observe(ancestor, { childList: true });
    }
    // An element that Leptos draws again is without its attributes for a moment.
    if (event.target instanceof Element && !event.target.hasAttribute('data-holds-focus')) moving.observe(event.target, { attributeFilter: ['tabindex'] });

    disabling.disconnect();
    if (event.target instanceof HTMLButtonElement) disabling.observe(event.target, { attributeFilter: ['disabled'] });
  });
};
