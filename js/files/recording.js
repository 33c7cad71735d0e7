// Plays a recorded story on the front page while the cluster is loading. xtask/ship/src/stages/recording.rs makes the files.
//
// Meanwhile, the live story starts out of sight. It reads `data-recorded` from the root element, hurries to that
// caption, and takes over there.

/**
 * @typedef {{ at: number, title: string, text: string, elapsed: string }} Caption
 *
 * @typedef {object} Recording All times are in milliseconds.
 * @property {Caption[]} captions
 * @property {number[]} frames When each picture appears.
 * @property {string[][]} pictures For each shape of the pane, the markup of each frame.
 */

const TICK = 50;
const FRONT = '.workbench.front:not(.etcd-page)';
const LIVE_CARD = '.front-story:not(.recorded)';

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

/** The number of these times that have come. @param {number[]} times @param {number} now */
const countUntil = (times, now) => times.filter((time) => time <= now).length;

class Player {
  time = 0;
  isPaused = false;
  /** The number of captions that have appeared, the open one, and the visible frame. */
  reached = 0;
  open = -1;
  frame = -1;
  /** @type {Element | null} The control that gets the focus back when the site replaces the prerendered page. */
  focused = null;

  stills = element('div', { class: 'stills', role: 'img', 'aria-label': 'The cluster in the recording' });
  pause = element('button', { type: 'button', class: 'button small' }, 'Pause');
  label = element('p', {}, element('strong', {}, 'Recording.'), ' Your live cluster is loading.');
  picture = element('div', { class: 'recorded-picture', translate: 'no' }, this.stills);
  steps = element('ol', {});
  spoken = element('p', { class: 'visually-hidden', 'aria-live': 'polite' });
  card = element('div', { class: 'front-story recorded' }, element('section', { class: 'captions', 'aria-label': 'A recording of the story' }, this.steps), this.spoken);
  banner = element('div', { class: 'recorded-bar' }, element('span', { class: 'spinner' }), this.label, this.pause);

  /** @param {string} name @param {Recording} recording */
  constructor(name, recording) {
    this.name = name;
    this.recording = recording;
    this.timer = setInterval(() => this.tick(), TICK);

    this.pause.addEventListener('click', () => this.setPaused(!this.isPaused));
  }

  /** @param {boolean} isPaused */
  setPaused(isPaused) {
    this.isPaused = isPaused;
    this.pause.textContent = isPaused ? 'Play' : 'Pause';
  }

  tick() {
    const page = document.querySelector(FRONT);
    if (!page || this.isOver(page)) return this.stop();

    if (this.reached > 0 && !this.isPaused) this.time += TICK;
    this.attach(page);
    this.showFrame(countUntil(this.recording.frames, this.time) - 1);
    this.showCaption(countUntil(this.recording.captions.map(({ at }) => at), this.time) - 1);
  }

  /** Whether the live story has caught up or cannot be told, or you have pressed another button. @param {Element} page */
  isOver(page) {
    const hasCaughtUp = page.querySelectorAll(`${LIVE_CARD} li`).length >= Math.max(this.reached, 1);
    const hasEnded = page.querySelector(`${LIVE_CARD} .captions-actions`) || document.querySelector('.banner.failed');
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
    if (this.focused instanceof HTMLElement) this.focused.focus();
  }

  hasFocus() {
    return [this.card, this.banner].some((part) => part.contains(document.activeElement));
  }

  /** @param {number} frame */
  showFrame(frame) {
    if (frame === this.frame) return;
    this.frame = frame;
    this.stills.innerHTML = this.recording.pictures.map((frames) => frames[frame]).join('');
  }

  /** @param {number} open */
  showCaption(open) {
    if (open === this.open) return;
    this.open = open;

    const { captions } = this.recording;
    this.steps.append(...captions.slice(this.reached, open + 1).map((caption) => this.step(caption)));
    this.reached = this.steps.children.length;
    root.dataset.recorded = String(this.reached);

    for (const [index, step] of [...this.steps.children].entries()) {
      step.classList.toggle('is-open', index === open);
      step.firstElementChild?.setAttribute('aria-expanded', String(index === open));
    }
    this.spoken.textContent = `Recording: ${captions[open].title}. ${captions[open].text}`;
  }

  /** @param {Caption} caption */
  step({ at, title, text, elapsed }) {
    const button = element('button', { type: 'button' }, element('span', { class: 'grow' }, title), element('span', { class: 'time' }, elapsed));
    button.addEventListener('click', () => {
      this.time = at;
      this.setPaused(true);
    });
    return element('li', {}, button, element('p', {}, text));
  }

  stop() {
    const hadFocus = this.hasFocus();
    clearInterval(this.timer);
    for (const part of [this.picture, this.banner, this.card]) part.remove();
    delete root.dataset.recorded;

    const live = document.querySelector(`${LIVE_CARD} .captions`);
    if (hadFocus && live instanceof HTMLElement) live.focus();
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
  document.querySelector('link[media="not all"]')?.removeAttribute('media');
  player?.stop();
  player = new Player(name, recording);
  player.tick();
}
