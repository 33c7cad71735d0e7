// What a control opens or filters lies below it, and so out of view if the control is at the lower edge. The styles give such
// a control a `scroll-margin-bottom`, which is the room that it needs.

/** @param {Element} control */
const makeRoomBelow = (control) => requestAnimationFrame(() => control.scrollIntoView({ block: 'nearest', inline: 'nearest' }));

export const revealResults = () => {
  addEventListener('click', ({ target }) => {
    const summary = target instanceof Element && target.closest('details:not([open]) > summary');
    if (summary) makeRoomBelow(summary);
  });
  addEventListener('change', ({ target }) => {
    const filters = target instanceof Element && target.closest('.filters');
    if (filters) makeRoomBelow(filters);
  });
};
