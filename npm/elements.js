// <kubarium-cluster> and <kubarium-lab> show a cluster or a lab in any page, in a frame with the site from the
// folder of this file. docs/embed.md describes their attributes and events.

/** How long to wait for a file, and for a message from the frame after it has loaded, in milliseconds. */
const PATIENCE = 20_000;
/** The most kibibytes of a lab, and of a file for the cluster. */
const [LAB_MAX, FILE_MAX] = [256, 1000];
/** The views that can be shown alone, each with the world that has something to show in it. */
const VIEWS = new Map([['diagram', 'at-work'], ['objects', 'at-work'], ['etcd', 'etcd'], ['raft', 'etcd'], ['keys', 'etcd']]);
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

/** The last part of an address, without its query. */
const fileName = (address) => address.replace(/[?#].*/, '').split('/').pop();

/** Fetches a text file of the author's page. Throws an error that names the cause. */
async function fetchText(address, kibibytes) {
  const refuse = (why) => {
    throw new Error(`The file “${address}” could not be used: ${why}.`);
  };
  const lost = ({ name }) => refuse(name === 'TimeoutError'
    ? `it did not arrive within ${PATIENCE / 1000} seconds`
    : 'the browser could not fetch it. Another host has to send Access-Control-Allow-Origin, and a Content-Security-Policy has to allow it in connect-src');
  const response = await fetch(address, { signal: AbortSignal.timeout(PATIENCE) }).catch(lost);
  if (!response.ok) refuse(`the server answered ${response.status}`);
  const bytes = new Uint8Array(await response.arrayBuffer().catch(lost));
  if (bytes.length > kibibytes << 10) refuse(`it is larger than ${kibibytes} KiB`);
  // Windows PowerShell writes UTF-16.
  const text = new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes);
  if (text.includes('\0')) refuse('it is not text');
  // Some hosts answer unknown addresses with their front page, and others convert Markdown.
  if (/^\s*<!doctype html/i.test(text) && !/\.html?$/.test(fileName(address))) refuse('the server answered with a web page');
  return text;
}

/** A text in the form of Kubarium's links. */
const base64url = (text) => btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''))
  .replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');

/** The requests to one frame (src/pages/author/remote.rs), which wait until the frame listens. */
class Requests {
  /** Sends a message to the frame; undefined until the frame has loaded. */
  #post;
  #listens = false;
  #unsent = [];
  /** The functions that reject the requests without a final answer. */
  #open = new Set();
  /** Why no request can succeed any more. */
  #end;

  /** Takes the type of a message from the frame. */
  hear(type, post) {
    if (type === 'kubarium-loaded') {
      if (this.#listens) this.#open.forEach((fail) => fail('The frame was reloaded.'));
      this.#post = post;
      this.#listens = false;
    }
    this.#listens ||= type === 'kubarium-listening';
    this.#send();
  }

  #send() {
    if (this.#listens) this.#unsent.splice(0).forEach(([message, port]) => this.#post(message, [port]));
    else if (this.#unsent.length > 0) this.#post?.('listen');
  }

  /** Resolves to the output, the notices and the exit code. `watch` gets what has arrived so far. */
  ask(message, watch) {
    if (this.#end) return Promise.reject(new Error(this.#end));
    const { port1, port2 } = new MessageChannel();
    const result = { output: '', notices: [] };
    return new Promise((resolve, reject) => {
      const close = () => {
        this.#open.delete(fail);
        port1.close();
      };
      const fail = (reason) => {
        close();
        reject(new Error(reason));
      };
      this.#open.add(fail);
      port1.onmessage = ({ data }) => {
        if (data.error) return fail(data.error);
        result.output += data.output ?? '';
        if (data.notice) result.notices.push(data.notice);
        if (data.code === undefined) return watch?.(result);
        close();
        resolve({ ...result, code: data.code });
      };
      this.#unsent.push([{ version: 1, ...message }, port2]);
      this.#send();
    });
  }

  /** Presses Ctrl-C for the request that is running. */
  interrupt() {
    this.#post?.({ type: 'kubarium-interrupt', version: 1 });
  }

  end(reason) {
    this.#end ??= reason;
    this.#unsent = [];
    this.#open.forEach((fail) => fail(reason));
  }
}

/** How Markdown converters and highlighters mark a block of shell commands. */
const SHELL_BLOCKS = ['sh', 'bash', 'zsh', 'shell', 'console', 'shell-session', 'shellsession']
  .flatMap((name) => [`.language-${name}`, `.lang-${name}`, `.highlight-${name}`, `[data-lang="${name}"]`, `pre[data-language="${name}"]`])
  .join(', ');

const BUTTON_SHEET = `
  :host { display: block; margin: 0.4em 0 1em; font: 14px/1.45 system-ui, sans-serif; }
  button { min-width: 4.5em; min-height: 30px; padding: 0 0.9em; border: 1px solid #888; border-radius: 6px; background: none; color: inherit; font: inherit; font-weight: 600; cursor: pointer; }
  button:hover { background: #8882; }
  span { margin-left: 0.75em; }
  pre { max-height: 20em; margin: 0.5em 0 0; padding: 0.4em 0.75em; overflow: auto; border-left: 3px solid #888; font: 13px/1.5 ui-monospace, monospace; }
  p { margin: 0.5em 0 0; white-space: pre-line; }
  pre:empty, p:empty { display: none; }
`;
/** The most characters of output below a block. The console has all of it. */
const SHOWN_MAX = 20_000;

/** The commands in a block. If it shows a session with the prompt `$`, its other lines are output. */
function commandsOf(block) {
  const lines = block.replaceAll('\u00a0', ' ').trim().split('\n');
  if (!lines.some((line) => line.startsWith('$ '))) return lines.join('\n');
  const commands = [];
  /** The last line of the here-document that is being read. */
  let end;
  let continues = false;
  for (const line of lines) {
    if (end) {
      commands.push(line);
      if (line.trim() === end) end = undefined;
    } else if (continues || line.startsWith('$ ')) {
      commands.push(line.replace(continues ? /^> / : /^\$ /, ''));
      end = /(?<!<)<<-?\s*['"\\]?(\w+)/.exec(line)?.[1];
      continues = /(\\|\||&&)\s*$/.test(line);
    }
  }
  return commands.join('\n');
}

/** Creates the button for a block, with the place for its output. */
function runButton(block, run, interrupt) {
  const host = document.createElement('kubarium-run');
  const root = host.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [sheetOf(BUTTON_SHEET)];
  const [button, status, output, notices] = ['button', 'span', 'pre', 'p'].map((tag) => root.appendChild(document.createElement(tag)));
  button.part = 'button';
  output.part = 'output';
  output.tabIndex = 0;
  status.setAttribute('role', 'status');
  let state;
  const enter = (next, words) => {
    state = next;
    button.textContent = state === 'running' ? 'Stop' : 'Run';
    button.setAttribute('aria-disabled', String(state === 'waiting'));
    if (status.textContent !== words) status.textContent = words;
  };
  const show = (result) => {
    // Programs with colors write control sequences.
    output.textContent = result.output.slice(-SHOWN_MAX).replace(/\p{Cc}\[[\d;?]*[a-zA-Z]/gu, '').trimEnd();
    notices.textContent = result.notices.join('\n');
  };
  enter('idle', '');
  button.addEventListener('click', async () => {
    if (state === 'running') interrupt();
    if (state !== 'idle') return;
    enter('waiting', 'Waiting for the cluster…');
    show({ output: '', notices: [] });
    try {
      // Some highlighters separate lines by elements only.
      const { code } = await run(commandsOf((block.querySelector('code') ?? block).innerText), (result) => {
        enter('running', 'Running…');
        show(result);
      });
      enter('idle', code === 0 ? 'Done' : `Ended with exit code ${code}`);
    } catch (error) {
      enter('idle', error.message);
    }
  });
  return host;
}

/** The blocks that have a button, so that a second cluster does not add another. */
const equipped = new WeakSet();

/** Gives the blocks that match a selector a button, now and when the page changes, until `signal` is aborted. */
function equip(selector, signal, run, interrupt) {
  const buttons = new Map();
  const remove = (block) => {
    buttons.get(block).remove();
    buttons.delete(block);
    equipped.delete(block);
  };
  const update = () => {
    [...buttons.keys()].filter((block) => !block.isConnected).forEach(remove);
    for (const found of document.querySelectorAll(selector)) {
      // A highlighter may put the line numbers into a block before the code.
      const block = found.closest('pre') ?? [...found.querySelectorAll('pre')].pop();
      if (!block || equipped.has(block) || block.closest('.no-run') || block.querySelector('.no-run')) continue;
      equipped.add(block);
      buttons.set(block, runButton(block, run, interrupt));
      block.after(buttons.get(block));
    }
  };
  update();
  const watcher = new MutationObserver(update);
  watcher.observe(document.documentElement, { childList: true, subtree: true });
  signal.addEventListener('abort', () => {
    watcher.disconnect();
    [...buttons.keys()].forEach(remove);
  });
}

// Static site generators import scripts outside of a browser. There, this file defines nothing.
class Embedded extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = [
    'console', 'drills', 'files', 'height', 'loading', 'manifest', 'name', 'note', 'run-blocks', 'session', 'site', 'src', 'theme',
    'title', 'view', 'width', 'workers', 'world',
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
  /** Ends everything that belongs to the current frame. */
  #shown;
  #requests = new Requests();
  /** Resolves when the author's files are in the cluster. */
  #prepared;
  /** Whether a command waits for the frame, which therefore has to load wherever the reader is. */
  #isNeeded = false;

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
    this.#clear('The element was removed from the page.');
  }

  /**
   * Runs a command in the console as soon as the prompt is free.
   * @param {string} command
   * @returns {Promise<string>} What it has printed.
   */
  async run(command) {
    return (await this.#run(command)).output;
  }

  async #run(command, watch) {
    if (typeof command !== 'string') throw new TypeError('run() needs a command as a string.');
    // The script that calls this may have just changed attributes.
    await Promise.resolve();
    if (!this.isConnected) throw new Error('The element is not in the page.');
    const requests = this.#requests;
    this.#isNeeded = true;
    if (this.#frame) this.#frame.loading = 'eager';
    await this.#prepared;
    const result = await requests.ask({ type: 'kubarium-run', command }, watch);
    this.#tell('kubarium-ran', { command, ...result });
    return result;
  }

  #clear(reason) {
    clearTimeout(this.#timer);
    this.#shown?.abort();
    this.#requests.end(reason);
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

  /** Starts from the attributes. The state of an earlier frame is lost. */
  #show() {
    this.#clear('The cluster was started again.');
    this.#heard = this.#isNeeded = false;
    this.#say('');
    this.#shown = new AbortController();
    this.#requests = new Requests();
    const { signal } = this.#shown;
    this.#prepared = this.#prepare(signal, this.#requests).catch((error) => signal.aborted || this.#fail(error.message));
  }

  /** Fetches the author's files, creates the frame, and applies the manifests. */
  async #prepare(signal, requests) {
    const selector = this.getAttribute('run-blocks');
    if (selector !== null) {
      if (selector && !CSS.supports(`selector(:is(${selector}))`)) throw new Error(`“${selector}” is not a CSS selector.`);
      equip(selector || SHELL_BLOCKS, signal, (command, watch) => this.#run(command, watch), () => requests.interrupt());
    }
    const address = this.#address();
    const [files, manifests] = ['files', 'manifest'].map((name) => this.getAttribute(name)?.match(/\S+/g) ?? []);
    const all = [...new Set([...files, ...manifests])];
    const twin = all.find((file, at) => all.slice(0, at).some((other) => fileName(other) === fileName(file)));
    if (twin) throw new Error(`Two files have the name “${fileName(twin)}”. Rename one of them.`);
    const [lab, ...texts] = await Promise.all([this.carried?.(), ...all.map((file) => fetchText(file, FILE_MAX))]);
    if (signal.aborted) return;
    address.hash = [lab, address.hash.slice(1)].filter(Boolean).join('&');
    this.#create(address);
    try {
      for (const [at, file] of all.entries()) await requests.ask({ type: 'kubarium-write', name: fileName(file), text: texts[at] });
      for (const file of manifests) {
        const { code, output } = await requests.ask({ type: 'kubarium-run', command: `kubectl apply -f ${fileName(file)}` });
        // The reader sees this in the console.
        if (code !== 0) this.#complain(`The manifest “${file}” was not applied: ${output.trim()}`);
      }
    } catch (error) {
      if (signal.aborted || this.#frame.hidden) return;
      this.#say(`The files of this page did not reach the cluster. ${error.message}`);
      this.#complain(this.#says.textContent);
    }
  }

  #create(address) {
    const frame = document.createElement('iframe');
    frame.title = this.#title();
    frame.loading = this.#isNeeded || this.getAttribute('loading') === 'eager' ? 'eager' : 'lazy';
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
    const view = this.getAttribute('view');
    if (view !== null && !VIEWS.has(view)) throw new Error(`There is no view “${view}”. Choose one of: ${[...VIEWS.keys()].join(', ')}.`);
    for (const name of ['world', 'workers', 'view']) {
      const value = this.getAttribute(name) || (name === 'world' && this.defaultWorld?.());
      if (value) asked.push(`${name}=${encodeURIComponent(value)}`);
    }
    const address = new URL(`embed.htm?${asked.join('&')}`, this.#site);
    // The attribute can contain a link from the Share dialog.
    const session = this.getAttribute('session');
    if (session) address.hash = session.slice(session.indexOf('#') + 1);
    return address;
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
      this.#fail(`Kubarium does not answer. ${missing}`, false);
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
    this.#requests.hear(data.type, (message, ports) => source.postMessage(message, origin, ports));
    const detail = { name: this.ownName?.() ?? String(data.name ?? '') };
    if (data.type === 'kubarium-ready' || data.type === 'kubarium-solved') this.#tell(data.type, detail);
    // The frame itself explains this to the reader.
    if (data.type === 'kubarium-missing') this.#complain(`There is no ${this.what()} at ${this.#site.href}`);
    if (data.type === 'kubarium-refused') {
      this.#complain(`The ${this.what()} cannot start. ${data.message}.`);
      this.#requests.end('The lab cannot start.');
    }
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

  #fail(message, isFinal = true) {
    if (isFinal) this.#requests.end(message);
    this.#reveal(false);
    this.#say(message);
    this.#complain(message);
  }
}

class Cluster extends Embedded {
  /** The names of drills, as the part of the frame's address after `#`. */
  carried() {
    return this.getAttribute('drills')?.match(/[^\s,]+/g)?.join(',');
  }

  page() {
    if (this.hasAttribute('drills')) return 'drills';
    const note = this.getAttribute('note');
    if (note === null) return '';
    if (!isName(note)) throw new Error(`“${note}” is no name of a note. A note’s name is the end of its address, such as etcd-quick-start.`);
    return `notes/${note}`;
  }

  /** Without any of these attributes, the frame starts three etcd members, as pages written for them expect. */
  defaultWorld() {
    if (this.hasAttribute('session')) return undefined;
    if (['manifest', 'files', 'run-blocks'].some((name) => this.hasAttribute(name))) return 'kubernetes';
    return VIEWS.get(this.getAttribute('view'));
  }

  what() {
    return this.hasAttribute('drills') ? `drill “${this.carried()}”` : `note “${this.getAttribute('note')}”`;
  }

  label() {
    return this.hasAttribute('drills') ? 'Drills for the command line' : 'A simulated Kubernetes cluster';
  }
}

class Lab extends Embedded {
  /** The author's own lab, as the part of the frame's address after `#`. */
  async carried() {
    const src = this.getAttribute('src');
    if (!src) return undefined;
    // A link from the editor contains the lab.
    return /#(lab=.*)/.exec(src)?.[1] ?? `lab=${base64url(await fetchText(src, LAB_MAX))}`;
  }

  /** The name of the author's own lab in events. */
  ownName() {
    const src = this.getAttribute('src');
    if (!src) return undefined;
    return this.getAttribute('name') ?? (src.includes('#lab=') ? '' : fileName(src).replace(/\.\w+$/, ''));
  }

  page() {
    if (this.getAttribute('src')) return 'labs/foreign';
    const name = this.getAttribute('name') ?? '';
    if (!isName(name)) {
      const wrong = name ? `“${name}” is no name of a lab.` : 'This element needs the name of a lab, or your own lab’s file in “src”.';
      throw new Error(`${wrong} A lab’s name is the end of its address: <kubarium-lab name="first-pod">`);
    }
    return `labs/${name}`;
  }

  what() {
    return `lab “${this.ownName() ?? this.getAttribute('name')}”`;
  }

  label() {
    return ['Kubernetes lab', this.ownName() ?? this.getAttribute('name')].filter(Boolean).join(': ');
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
