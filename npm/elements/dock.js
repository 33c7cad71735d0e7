// Keeps the console at the bottom of the window while its place in the page is out of view.
import { sheetOf } from './sheet.js';

const HEIGHT = 'clamp(200px, 36vh, 380px)';
const DOCK_SHEET = `
  header { display: none; }
  .docked { position: fixed; inset: auto auto 0 var(--left); z-index: 1000; box-sizing: border-box; width: var(--width); height: ${HEIGHT}; margin: 0; padding: 0;
    overflow: hidden; border: 1px solid #8888; border-bottom: 0; border-radius: 10px 10px 0 0; background: Canvas; color: CanvasText; box-shadow: 0 -2px 16px #0003; }
  .docked header { display: flex; align-items: center; justify-content: space-between; padding-left: 16px; background: #8882; font: 600 13px/1 system-ui, sans-serif; }
  .docked iframe { border: 0; border-radius: 0; }
  .docked.folded { height: auto; }
  .docked.folded iframe { flex: none; height: 0; visibility: hidden; }
  header button { height: 28px; padding: 0 16px; border: 0; background: none; color: inherit; font: inherit; font-weight: 400; outline-offset: -2px; cursor: pointer; }
  header button:hover { background: #8883; }
  @media print { .docked { display: none; } }
`;
/** How much of the element has to be in view for the frame to return to it, in pixels. */
const CONSOLE_HEIGHT = 140;

export class Dock {
  #host;
  #box;
  #changed;
  #button = document.createElement('button');
  /** Lets the end of the page, and whatever gets the focus, scroll above the dock. */
  #room = sheetOf('');
  isDocked = false;

  /**
   * @param {ShadowRoot} root
   * @param {HTMLElement} box The element around the frame. It is never moved, because the frame would load again.
   * @param {AbortSignal} signal Removes the dock.
   * @param {() => void} changed
   */
  constructor(root, box, signal, changed) {
    this.#host = root.host;
    this.#box = box;
    this.#changed = changed;
    const [bar, sheet] = [document.createElement('header'), sheetOf(DOCK_SHEET)];
    bar.role = 'none';
    bar.append('Kubarium console', this.#button);
    box.prepend(bar);
    root.adoptedStyleSheets.push(sheet);
    document.adoptedStyleSheets.push(this.#room);
    this.#button.addEventListener('click', () => this.fold(!box.classList.contains('folded')));
    for (const type of ['scroll', 'resize']) addEventListener(type, () => this.#follow(), { signal, capture: true, passive: true });
    signal.addEventListener('abort', () => {
      this.#place(false);
      bar.remove();
      root.adoptedStyleSheets = root.adoptedStyleSheets.filter((other) => other !== sheet);
      document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== this.#room);
    });
  }

  /** @param {boolean} isFolded */
  fold(isFolded) {
    this.#box.classList.toggle('folded', isFolded);
    this.#button.textContent = isFolded ? 'Show' : 'Hide';
    this.#button.ariaLabel = `${this.#button.textContent} the console`;
    this.#follow();
  }

  #follow() {
    const { top, bottom, left, width } = this.#host.getBoundingClientRect();
    this.#box.style.setProperty('--left', `${left}px`);
    this.#box.style.setProperty('--width', `${width}px`);
    this.#place(width > 0 && (bottom < CONSOLE_HEIGHT || top > innerHeight - CONSOLE_HEIGHT));
  }

  /** @param {boolean} isDocked */
  #place(isDocked) {
    if (isDocked === this.isDocked) return;
    this.isDocked = isDocked;
    this.#box.classList.toggle('docked', isDocked);
    // In the top layer, no transformed or clipped ancestor gets in the way.
    this.#box.popover = isDocked ? 'manual' : null;
    if (isDocked) this.#box.showPopover?.();
    this.#room.replaceSync(isDocked ? `:root { padding-bottom: ${HEIGHT}; scroll-padding-bottom: ${HEIGHT}; }` : '');
    this.#changed();
  }
}
