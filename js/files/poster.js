// Answers a click on the poster while the cluster is loading, or on its copy in a note.
// xtask/src/build/pages/components.rs writes the card.
//
// The card is outside the site's elements, so it stays while the site and then the live diagram take over.

/** The distance from the edges of the window, in pixels. */
const GAP = 8;

/** @type {Promise<string> | undefined} */
let download;

async function fetchCard() {
  const response = await fetch('content/pages/lists/poster.html');
  if (!response.ok) throw new Error(`the introductions could not be loaded: ${response.status}`);
  return response.text();
}

/** Shows one introduction, or the first. @param {HTMLElement} card @param {string | null | undefined} id */
function show(card, id) {
  const sections = [...card.querySelectorAll('section')];
  const shown = sections.find((section) => section.dataset.intro === id) ?? sections[0];
  for (const section of sections) section.hidden = section !== shown;
  highlight(shown.dataset.intro);

  // A diagram in the text would scroll away.
  if (card.classList.contains('in-text')) return;
  headingOf(shown.dataset.intro)?.scrollIntoView({ block: 'start' });
}

/** The heading of the section that explains a part. @param {string | undefined} id */
function headingOf(id) {
  return document.querySelector(`[data-parts~="${id}"]`);
}

/** @param {string | undefined} id */
function highlight(id) {
  for (const part of document.querySelectorAll('.stills [data-intro]')) {
    part.toggleAttribute('data-lit', part.getAttribute('data-intro') === id);
  }
}

/** Puts the card where the page has its panel. @param {HTMLElement} card */
function placeCard(card) {
  const beside = [...document.querySelectorAll('.front-hint, .pane-notes')].find((place) => place.clientWidth > 0);
  if (!beside) return;

  const { left, top, width } = beside.getBoundingClientRect();
  card.style.left = `${left}px`;
  card.style.width = `${width}px`;
  const lowest = innerHeight - card.offsetHeight - GAP;
  card.style.top = `${beside.matches('.front-hint') ? Math.max(GAP, Math.min(top, lowest)) : lowest}px`;
}

/** @param {HTMLElement} card @param {MouseEvent} event */
function press(card, event) {
  const control = event.target instanceof Element && event.target.closest('a, button');
  if (!control) return;

  if (control.matches('[name=next]')) {
    show(card, card.querySelector('section:not([hidden]) + section')?.getAttribute('data-intro'));
  } else if (control.matches('[data-component]')) {
    event.preventDefault();
    show(card, control.getAttribute('data-component'));
    card.focus();
  } else {
    card.hidePopover();
  }
}

/** Once the cluster runs, the card stops promising it, and gives way to the panel. @param {HTMLElement} card */
function followCluster(card) {
  const observer = new MutationObserver(() => {
    if (!card.isConnected) return observer.disconnect();
    if (document.querySelector('.poster')) return;

    card.querySelector('.poster-later')?.remove();
    if (document.querySelector('.panel-place[data-open]')) card.remove();
  });
  observer.observe(document.body, { childList: true, subtree: true });
}

/**
 * Leads to the section that explains a part beside the poster, or else opens the card with its introduction.
 * @param {Element} part
 */
export async function introduce(part) {
  const id = part.getAttribute('data-intro') ?? undefined;
  const heading = part.closest('.poster') && headingOf(id);
  if (heading) {
    highlight(id);
    heading.scrollIntoView({ block: 'start' });
    return;
  }

  download ??= fetchCard();
  const html = await download.catch((error) => {
    download = undefined;
    throw error;
  });

  document.querySelector('.poster-card')?.remove();
  document.body.insertAdjacentHTML('afterbegin', html);
  const card = /** @type {HTMLElement} */ (document.body.firstElementChild);
  card.addEventListener('click', (event) => {
    press(card, event);
    placeCard(card);
  });
  card.addEventListener('toggle', () => {
    if (!card.isConnected || card.matches(':popover-open')) return;
    card.remove();
    highlight(undefined);
  });

  // A click elsewhere closes a popover, but the browser's Back button does not.
  addEventListener('popstate', () => card.isConnected && card.hidePopover(), { once: true });

  if (part.closest('.poster')) followCluster(card);
  else card.classList.add('in-text');

  show(card, id);
  card.showPopover();
  placeCard(card);
  card.focus();
}
