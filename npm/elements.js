// <kubarium-cluster> and <kubarium-lab name="…"> show a cluster or a lab in any page, in a frame with the site from the
// folder of this file. docs/embed.md describes their attributes and events.

/** How long to wait for a message from the frame after it has loaded, in milliseconds. */
const PATIENCE = 20_000;
const HERE = import.meta.url;

/** A constructed stylesheet, because a page's Content-Security-Policy may block inline styles. */
const SHEET = `
  :host { display: block; height: 640px; }
  :host([hidden]) { display: none; }
  div { display: flex; flex-direction: column; height: 100%; }
  iframe { flex: 1; min-height: 0; width: 100%; box-sizing: border-box; border: 1px solid #8886; border-radius: 8px; }
  p { margin: 0; padding: 12px 16px; border: 1px solid #b3261e; border-radius: 8px; font: 16px/1.5 system-ui, sans-serif; }
  p:empty, iframe[hidden] { display: none; }
  p:not(:empty) + iframe { margin-top: 8px; }
`;

const sheetOf = (css) => {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
};

/** The CSS for a size attribute, which is a number of pixels or a CSS length. */
const size = (property, value) => (value && CSS.supports(property, /^\d+$/.test(value) ? `${value}px` : value)
  ? `${property}: ${/^\d+$/.test(value) ? `${value}px` : value};`
  : '');

/** Whether the text is a valid name of a lab or a note. */
const isName = (text) => /^[a-z0-9][a-z0-9-]*$/.test(text);

// Static site generators import scripts outside of a browser. There, this file defines nothing.
class Embedded extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = [
    'console', 'height', 'loading', 'name', 'note', 'session', 'site', 'theme', 'title', 'width', 'workers', 'world',
  ];

  #root = this.attachShadow({ mode: 'open' });
  #says = document.createElement('p');
  #sizes = sheetOf('');
  #frame;
  #heard = false;
  #timer;
  /** Removes the event listeners outside of this element. */
  #gone;
  /** Whether a new frame is scheduled, after the current script has changed all attributes. */
  #planned = false;

  constructor() {
    super();
    this.#root.adoptedStyleSheets = [sheetOf(SHEET), this.#sizes];
    this.#says.setAttribute('role', 'alert');
    const box = document.createElement('div');
    box.append(this.#says);
    this.#root.append(box);
  }

  connectedCallback() {
    this.#gone = new AbortController();
    const { signal } = this.#gone;
    addEventListener('message', (event) => this.#hear(event), { signal });
    document.addEventListener('securitypolicyviolation', (event) => this.#refused(event), { signal });
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#tellTheme(), { signal });
    // Some pages select their theme by an attribute of the root element.
    const watcher = new MutationObserver(() => this.#tellTheme());
    watcher.observe(document.documentElement, { attributes: true });
    signal.addEventListener('abort', () => watcher.disconnect());
    this.#show();
  }

  disconnectedCallback() {
    this.#gone?.abort();
    clearTimeout(this.#timer);
    this.#frame?.remove();
    this.#frame = undefined;
  }

  attributeChangedCallback(name, before, now) {
    if (before === now || !this.isConnected || !this.#gone) return;
    if (name === 'theme') return this.#tellTheme();
    if (name === 'height' || name === 'width') return this.#resize();
    if (name === 'title') return this.#frame && (this.#frame.title = this.#title());
    if (this.#planned) return;
    this.#planned = true;
    queueMicrotask(() => {
      this.#planned = false;
      if (this.isConnected) this.#show();
    });
  }

  /** The address of the site's folder. */
  get #site() {
    const folder = this.getAttribute('site');
    return new URL(folder ? `${folder.replace(/\/*$/, '')}/` : './', folder ? document.baseURI : HERE);
  }

  #resize() {
    // A message alone does not need the height of a cluster.
    const height = this.#frame?.hidden === false ? size('height', this.getAttribute('height')) : 'height: auto;';
    this.#sizes.replaceSync(`:host { ${height} ${size('width', this.getAttribute('width'))} }`);
  }

  #reveal(shown) {
    if (this.#frame) this.#frame.hidden = !shown;
    this.#resize();
  }

  /** Creates the frame. The state of an earlier one is lost. */
  #show() {
    clearTimeout(this.#timer);
    this.#frame?.remove();
    this.#frame = undefined;
    this.#heard = false;
    this.#say('');
    let address;
    try {
      address = this.#address();
    } catch (error) {
      return this.#fail(error.message);
    }
    const frame = document.createElement('iframe');
    frame.title = this.#title();
    frame.loading = this.getAttribute('loading') === 'eager' ? 'eager' : 'lazy';
    frame.allow = 'clipboard-write; fullscreen';
    frame.addEventListener('load', () => this.#loaded(frame));
    frame.src = address;
    this.#frame = frame;
    this.#says.after(frame);
    this.#reveal(true);
  }

  #address() {
    const asked = [`theme=${this.#theme()}`];
    const page = this.page();
    if (page) asked.push(`page=${page}`);
    if (this.hasAttribute('console') && this.getAttribute('console') !== 'false') asked.push('console');
    for (const name of ['world', 'workers']) {
      const value = this.getAttribute(name);
      if (value) asked.push(`${name}=${encodeURIComponent(value)}`);
    }
    const address = new URL(`embed.htm?${asked.join('&')}`, this.#site);
    // The attribute can contain a link from the Share dialog.
    const session = this.getAttribute('session');
    if (session) address.hash = session.slice(session.indexOf('#') + 1);
    return address.href;
  }

  #title() {
    return this.getAttribute('title') || this.label();
  }

  /** The theme from the attribute, otherwise that of the surrounding page. */
  #theme() {
    const asked = this.getAttribute('theme');
    if (asked === 'light' || asked === 'dark') return asked;
    const page = getComputedStyle(this).colorScheme;
    return page === 'light' || page === 'dark' ? page : 'auto';
  }

  #tellTheme() {
    if (this.#heard) this.#frame?.contentWindow?.postMessage(`theme=${this.#theme()}`, '*');
  }

  #loaded(frame) {
    if (this.#heard) return;
    const missing = `The files of Kubarium are not at ${this.#site.href}. Copy the whole folder there, or name another one with the attribute “site”.`;
    try {
      // Only pages of the same origin can be inspected. Others have to send a message.
      const page = frame.contentDocument;
      if (page && page.URL !== 'about:blank' && !page.querySelector('meta[name="kubarium-site"]')) return this.#fail(missing);
    } catch {
      // As above.
    }
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      if (this.#heard) return;
      this.#fail(`Kubarium does not answer. ${missing}`);
      // The frame may still load.
      this.#reveal(true);
    }, PATIENCE);
  }

  /** Reports that the surrounding page's policy blocks the frame, and which directive would allow it. */
  #refused({ effectiveDirective, blockedURI }) {
    if (!/^(frame|child)-src$/.test(effectiveDirective)) return;
    const { origin } = this.#site;
    if (this.#heard || !blockedURI.startsWith(origin)) return;
    const source = origin === location.origin ? "'self'" : origin;
    this.#fail(`The Content-Security-Policy of this page allows no frame from ${origin}. Add to it: frame-src ${source}`);
  }

  #hear({ source, origin, data }) {
    if (!this.#frame || source !== this.#frame.contentWindow || origin !== this.#site.origin) return;
    if (data?.version !== 1 || typeof data.type !== 'string' || !data.type.startsWith('kubarium-')) return;
    const first = !this.#heard;
    this.#heard = true;
    clearTimeout(this.#timer);
    // The theme of the surrounding page may have changed while the frame was loading.
    if (first) {
      this.#say('');
      this.#reveal(true);
      this.#tellTheme();
    }
    const detail = { name: String(data.name ?? '') };
    if (data.type === 'kubarium-ready' || data.type === 'kubarium-solved') this.#tell(data.type, detail);
    // The frame itself explains this to the reader.
    if (data.type === 'kubarium-missing') this.#complain(`There is no ${this.what()} at ${this.#site.href}`);
  }

  #tell(type, detail) {
    this.dispatchEvent(new CustomEvent(type, { bubbles: true, composed: true, detail }));
  }

  #say(words) {
    this.#says.textContent = words;
  }

  #complain(message) {
    console.error(`<${this.localName}>: ${message}`);
    this.#tell('kubarium-error', { message });
  }

  #fail(message) {
    this.#reveal(false);
    this.#say(message);
    this.#complain(message);
  }
}

class Cluster extends Embedded {
  page() {
    const note = this.getAttribute('note');
    if (note === null) return '';
    if (!isName(note)) throw new Error(`“${note}” is no name of a note. A note’s name is the end of its address, such as etcd-quick-start.`);
    return `notes/${note}`;
  }

  what() {
    return `note “${this.getAttribute('note')}”`;
  }

  label() {
    return 'A simulated Kubernetes cluster';
  }
}

class Lab extends Embedded {
  page() {
    const name = this.getAttribute('name') ?? '';
    if (!isName(name)) {
      const wrong = name ? `“${name}” is no name of a lab.` : 'This element needs the name of a lab.';
      throw new Error(`${wrong} A lab’s name is the end of its address: <kubarium-lab name="first-steps">`);
    }
    return `labs/${name}`;
  }

  what() {
    return `lab “${this.getAttribute('name')}”`;
  }

  label() {
    return `Kubernetes lab: ${this.getAttribute('name')}`;
  }
}

if (globalThis.customElements) {
  for (const [name, element] of [['kubarium-cluster', Cluster], ['kubarium-lab', Lab]]) {
    const known = customElements.get(name);
    if (known) {
      console.warn(`${HERE} does nothing: <${name}> is already defined by ${known.from ?? 'another script'}. Keep one of the two script tags.`);
    } else {
      element.from = HERE;
      customElements.define(name, element);
    }
  }
}
