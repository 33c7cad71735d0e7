// Plays a recorded story on the front page while the cluster is loading. xtask/ship/src/stages/recording.rs makes the files.
//
// Meanwhile, the live story starts out of sight. It reads `data-recorded` from the root element, hurries to the
// step with that index, and takes over there.

/**
 * @typedef {{ title: string, text: string, remark: string, time: number }} Step Its time is for reading, in milliseconds.
 *
 * @typedef {object} Recording
 * @property {string} title
 * @property {Step[]} steps
 * @property {string[][]} pictures For each shape of the pane, the markup of each step.
 */

const TICK = 50;
const FRONT = '.workbench.front:not(.etcd-page)';
const LIVE_CARD = '.panel-place';

/** @type {Record<string, number | undefined>} By how many steps a key moves, as in `page::player::remote`. */
const KEYS = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1 };

const root = document.documentElement;

/** @type {Player | undefined} */
let player;
let wanted = '';

/**
 * @param {string} tag
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children
 */
function element(tag, attributes, ...children) {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}

/** @param {string} label @param {string} classes @param {() => void} press */
function button(label, classes, press) {
  const created = element('button', { type: 'button', class: classes }, label);
  created.addEventListener('click', press);
  return created;
}

/** It has the markup of the site's own player (src/views/player). */
class Player {
  /** The index of the visible step, and for how many milliseconds it has played by itself. */
  at = 0;
  time = 0;
  playsByItself = false;
  /** @type {Element | null} The control that gets the focus at first, and when the site replaces the prerendered page. */
  focused = null;

  stills = element('div', { class: 'stills', role: 'img', 'aria-label': 'The cluster in the recording' });
  picture = element('div', { class: 'recorded-picture', translate: 'no' }, this.stills);
  label = element('p', {}, element('strong', {}, 'Recording.'), ' Your live cluster is loading.');
  banner = element('div', { class: 'recorded-bar' }, element('span', { class: 'spinner' }), this.label);

  caption = element('div', { class: 'player-caption' });
  /** The caption for screen readers, which would speak each of its elements separately. */
  spoken = element('p', { class: 'visually-hidden', 'aria-live': 'polite' });
  back = button('Back', 'button', () => this.go(this.at - 1, false));
  next = button('', 'button primary player-main', () => this.go(this.isAtEnd() ? 0 : this.at + 1, this.playsByItself));
  play = button('', 'button plain player-play', () => this.go(this.isAtEnd() ? 0 : this.at, !this.playsByItself));
  card = element('div', { class: 'front-story recorded' });

  /** @param {string} name @param {Recording} recording */
  constructor(name, recording) {
    this.name = name;
    this.recording = recording;
    this.timer = setInterval(() => this.tick(), TICK);
    if (document.activeElement?.matches('button[data-break]')) this.focused = this.next;

    this.segments = recording.steps.map(({ title }, index) => {
      const segment = button('', '', () => this.go(index, false));
      segment.setAttribute('aria-label', `Step ${index + 1}: ${title}`);
      return segment;
    });
    const parts = [
      element('p', { class: 'player-title eyebrow' }, recording.title),
      element('ol', { class: 'player-progress' }, ...this.segments.map((segment) => element('li', {}, segment))),
      this.caption,
      this.spoken,
      element('div', { class: 'player-buttons' }, this.back, this.next, this.play),
    ];
    this.card.append(element('section', { class: 'player', 'aria-label': 'A recording of the story' }, element('div', { class: 'player-grid' }, ...parts)));
    this.card.addEventListener('keydown', (event) => {
      const steps = KEYS[event.key];
      if (!steps) return;
      event.preventDefault();
      this.go(this.at + steps, false);
    });
    this.go(0, false);
  }

  isAtEnd() {
    return this.at === this.recording.steps.length - 1;
  }

  /** Shows a step, if it exists. @param {number} index @param {boolean} playsByItself */
  go(index, playsByItself) {
    const step = this.recording.steps[index];
    if (!step) return;
    this.at = index;
    this.time = 0;
    this.playsByItself = playsByItself && !this.isAtEnd();
    root.dataset.recorded = String(index);

    const heading = element('p', { class: 'player-heading' }, element('strong', {}, step.title), ' ', element('span', { class: 'player-remark' }, step.remark));
    this.caption.replaceChildren(heading, element('p', { class: 'player-text' }, step.text));
    // A live region has to be in the page before its first text is.
    setTimeout(() => (this.spoken.textContent = `${step.title}. ${step.text}`), TICK);
    this.stills.innerHTML = this.recording.pictures.map((pictures) => pictures[index]).join('');

    for (const [number, segment] of this.segments.entries()) {
      segment.classList.toggle('is-reached', number <= index);
      segment.setAttribute('aria-current', number === index ? 'step' : 'false');
    }
    this.back.setAttribute('aria-disabled', String(index === 0));
    this.next.textContent = this.isAtEnd() ? 'Replay' : 'Next';
    this.play.textContent = this.playsByItself ? 'Stop playing' : 'Play by itself';
  }

  tick() {
    const page = document.querySelector(FRONT);
    if (!page || this.isOver(page)) return this.stop();
    this.attach(page);

    if (this.playsByItself) this.time += TICK;
    if (this.time >= this.recording.steps[this.at].time) this.go(this.at + 1, true);
  }

  /** Whether the live story has caught up or cannot be told, or you have pressed another button. @param {Element} page */
  isOver(page) {
    const hasCaughtUp = page.querySelector(`${LIVE_CARD} .player-progress li:nth-child(${this.at + 1}) [aria-current]:enabled`);
    const hasEnded = page.querySelector(`${LIVE_CARD} .player-main[data-exit]`) || document.querySelector('.banner.failed');
    const isReplaced = page.querySelector(`button[aria-current=true][data-break]:not([data-break=${this.name}])`);
    return hasCaughtUp || hasEnded || isReplaced;
  }

  /** @param {Element} page */
  attach(page) {
    if (page.contains(this.card)) {
      this.focused = this.hasFocus() ? document.activeElement : null;
      return;
    }

    // Not beside the buttons: the site copies that part of the prerendered page.
    const pane = page.querySelector('.pane-cluster');
    pane?.before(this.card);
    pane?.append(this.picture, this.banner);
    if (this.focused instanceof HTMLElement) this.focused.focus({ preventScroll: true });
  }

  hasFocus() {
    return this.card.contains(document.activeElement);
  }

  stop() {
    const focused = this.hasFocus() ? document.activeElement?.textContent : undefined;
    clearInterval(this.timer);
    for (const part of [this.picture, this.banner, this.card]) part.remove();
    delete root.dataset.recorded;

    // The live player goes on in the same way, with the focus on the same button.
    const live = [...document.querySelectorAll(`${LIVE_CARD} .player-buttons button`)].filter((part) => part instanceof HTMLElement);
    if (this.playsByItself) live.find((part) => part.matches('.player-play'))?.click();
    if (focused !== undefined) (live.find((part) => part.textContent === focused) ?? live.find((part) => part.matches('.player-main')))?.focus();
  }
}

/**
 * Plays the recording for a button. Without one, as in a build for development, the story just waits for the cluster.
 * @param {string} name
 */
export async function play(name) {
  wanted = name;
  const response = await fetch(new URL(`story-${name}.json`, document.baseURI)).catch(() => undefined);
  const recording = await response?.json().catch(() => undefined);
  if (!recording || wanted !== name || !document.querySelector('.poster')) return;

  // The styles of the card are among those that the page does not wait for.
  for (const styles of document.querySelectorAll('link[media="not all"]')) styles.removeAttribute('media');
  player?.stop();
  player = new Player(name, recording);
  player.tick();
}
