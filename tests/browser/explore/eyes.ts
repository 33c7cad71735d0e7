// What a person sees of the page. `installEyes` runs in the browser, so it can use nothing outside itself.
import { makeBackground } from './background';

/** Something that you can press. Controls of one kind only differ in what they are about. */
export interface Control {
  kind: string;
  name: string;
  /** The keys are those that a phone's keyboard lacks. */
  place: 'page' | 'panel' | 'keys';
}

export interface Sight {
  isLoading: boolean;
  controls: Control[];
  /** The rules that this screen breaks. */
  flaws: string[];
}

declare global {
  var eyes: ReturnType<typeof makeEyes>;
}

export const installEyes = `globalThis.eyes = (${makeEyes})((${makeBackground})());`;

function makeEyes({ hold, release, nextFrame }: ReturnType<typeof makeBackground>) {
  const ROLES = ['button', 'link', 'tab', 'switch', 'checkbox', 'radio', 'menuitem', 'slider'];
  const CONTROLS = `a[href], button, summary, select, input, textarea, ${ROLES.map((role) => `[role=${role}]`)}`;
  const FIELDS = 'textarea, select, [contenteditable], input:not([type=checkbox], [type=radio], [type=file])';
  const CHOSEN = '[aria-selected=true], [aria-pressed=true], [aria-current]:not([aria-current=false]), [type=radio]:checked';
  const POPUPS = '.save-formats, dialog[open], :popover-open, [role=dialog], [role=menu]';
  const REGIONS = `${POPUPS}, section[aria-label], section[aria-labelledby], [role=region], .scene-box`;
  /** These stay, although they contain a button that closes something. */
  const PANES = '.cluster, .console, .notes, .lent, .scene-box, .scene-box *';
  /** What a picture names. In a question, a click is the answer instead. */
  const NAMED = ':is([data-selects], .stage [data-component], .ring [data-component], .object-card):not([aria-pressed=true], [aria-expanded=true])';
  const COMPONENTS = '.diagram .part [data-component]:not(.record *, .stop *)';
  const PANEL = 'section[aria-label$=" details"]';
  const EDITOR = '[aria-label="Console screen"]';
  const KEYS = '[role=group][aria-label=Keys]';
  const LOADING = '.poster, .late, .bone';
  /** The page waits for its cluster, so a press has to wait too. */
  const AWAITING = '.player-main .spinner, .task-bar[data-state=waiting], .console-status .running.on';
  /** A list with more names than this is data, such as the terms in a text. */
  const NAMES_MAX = 9;
  /** A control that keeps this share has only lost its padding. */
  const SHOWN_MIN = 0.6;
  /** In pixels. */
  const TOLERANCE = 4;

  /** Asks the browser only once about each element, until this script yields. */
  function remembered<T>(ask: (element: Element) => T) {
    const answers = new Map<Element, T>();
    return (element: Element): T => {
      if (answers.size === 0) queueMicrotask(() => answers.clear());
      if (!answers.has(element)) answers.set(element, ask(element));
      return answers.get(element) as T;
    };
  }

  const styleOf = remembered((element) => {
    const { position, clipPath, overflow, display } = getComputedStyle(element);
    return { position, clipPath, overflow: display === 'contents' ? 'visible' : overflow };
  });
  const boxOf = remembered((element) => element.getBoundingClientRect());
  const isRendered = (element: Element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest('.visually-hidden, .skip-link');
  const all = (selector: string, root: ParentNode = document) => [...root.querySelectorAll(selector)].filter(isRendered);
  const tidy = (text: string | null) => (text ?? '').replace(/\s+/g, ' ').trim().slice(0, 50);
  const nameOf = (element: Element) => tidy(element.ariaLabel ?? (element.closest('label') ?? element).textContent);
  const classOf = (element: Element | null) => element?.closest('[class]:not([class=""])')?.classList[0];
  const familyOf = remembered((element) => `${classOf(element.parentElement)} > ${element.role ?? element.localName}.${element.classList[0] ?? ''}`);
  const describe = (element: Element) => `${familyOf(element)} "${nameOf(element)}"`;
  const isEmpty = (box: DOMRect) => box.width < TOLERANCE || box.height < TOLERANCE;

  function overlap(one: DOMRect, other: DOMRect): DOMRect {
    const [left, top] = [Math.max(one.left, other.left), Math.max(one.top, other.top)];
    return new DOMRect(left, top, Math.max(0, Math.min(one.right, other.right) - left), Math.max(0, Math.min(one.bottom, other.bottom) - top));
  }

  /** The part of an element that is on the screen, and what cuts it without letting you scroll. */
  function shownPart(element: Element): { box: DOMRect; cutter?: Element } {
    let box = element.getClientRects()[0] ?? new DOMRect();
    let cutter: Element | undefined;

    for (let inner = element; !isEmpty(box); ) {
      const { position, clipPath } = styleOf(inner);
      if (clipPath === 'inset(50%)') return { box: new DOMRect() };

      const outer = position === 'absolute' && inner instanceof HTMLElement ? inner.offsetParent : inner.parentElement;
      if (!outer || outer === document.body || position === 'fixed') break;

      const { overflow } = styleOf(outer);
      if (overflow !== 'visible') {
        const rest = overlap(box, boxOf(outer));
        if (rest.width * rest.height < SHOWN_MIN * box.width * box.height && !/auto|scroll/.test(overflow)) cutter ??= outer;
        box = rest;
      }
      inner = outer;
    }
    return { box: overlap(box, new DOMRect(0, 0, innerWidth, innerHeight)), cutter };
  }

  const isInView = (element: Element) => !isEmpty(shownPart(element).box);

  /** Where a pointer reaches a control. The middle of a shape may be hollow, or hold other shapes. */
  function pointOn(control: Element, box: DOMRect) {
    const shares = control instanceof SVGElement ? [0.5, 0.25, 0.75, 0.05, 0.95] : [0.5];
    const points = shares.flatMap((down) => shares.map((across) => ({ x: box.x + across * box.width, y: box.y + down * box.height })));
    return points.find(({ x, y }) => (control.closest('label') ?? control).contains(document.elementFromPoint(x, y)));
  }

  const ancestry = (element: Element | null): Element[] => (element ? [element, ...ancestry(element.parentElement)] : []);

  /** Menus and dialogs may cover a control, and so may a bar from under which you can scroll it. */
  function mayCover(cover: Element | null, control: Element): boolean {
    const canScrollOn = (it: Element) => /auto|scroll/.test(styleOf(it).overflow) && it.scrollTop + it.clientHeight < it.scrollHeight - 1;
    const isMenuOrBar = (it: Element) => it.matches(`${POPUPS}, [aria-expanded=true] + *, details[open], .skip-link`) || styleOf(it).position === 'sticky';
    return ancestry(cover).some(isMenuOrBar) || ancestry(control).some((it) => canScrollOn(it) && !it.contains(cover));
  }

  function obstruction(control: Element): string[] {
    const { box, cutter } = shownPart(control);
    if (cutter) return [`cut: ${describe(control)} by ${classOf(cutter)}`];
    if (isEmpty(box) || pointOn(control, box)) return [];

    const cover = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
    return mayCover(cover, control) ? [] : [`covered: ${describe(control)} by ${classOf(cover?.closest(REGIONS) ?? null)} > ${classOf(cover)}`];
  }

  function controls(): (Control & { element: Element })[] {
    const isUsable = (element: Element) => !element.closest(':disabled, [aria-disabled=true], [inert]') && getComputedStyle(element).pointerEvents !== 'none';
    const isForeign = (element: Element) => element instanceof HTMLAnchorElement && element.origin !== origin;
    const elements = all(CONTROLS, document.querySelector('dialog:modal') ?? document).filter((it) => isUsable(it) && !isForeign(it));

    const verbOf = (element: Element) => (tidy(element.textContent) || nameOf(element)).replace(/\S*[\d/]\S*/g, '#').split(' ', 3).join(' ');
    const verbs = new Map<string, Set<string>>();
    for (const element of elements) verbs.set(familyOf(element), (verbs.get(familyOf(element)) ?? new Set<string>()).add(verbOf(element)));

    return elements.map((element) => {
      const family = familyOf(element);
      const isData = element.matches('a, input, svg, svg *') || (verbs.get(family)?.size ?? 0) > NAMES_MAX;
      const place = element.closest(PANEL) ? 'panel' : element.closest(KEYS) ? 'keys' : 'page';
      const shape = element instanceof SVGElement ? element.parentElement?.classList[1] : undefined;
      return { element, place, name: nameOf(element), kind: `${family} ${isData ? (shape ?? '') : verbOf(element)}` };
    });
  }

  /** The words and states in view, and how far they are scrolled. Numbers and decorations are no answer. */
  function facts(): Map<Element, string> {
    const found = new Map<Element, string>();
    const note = (element: Element, fact: string) => found.set(element, `${found.get(element) ?? ''} ${fact}`);
    note(document.documentElement, `${location.href} ${getComputedStyle(document.body).color}`);

    const visit = (element: Element) => {
      const { top, bottom, height } = element.getBoundingClientRect();
      if (element.ariaHidden === 'true' || (height > 0 && (bottom < 0 || top > innerHeight))) return;

      const words = [...element.childNodes].map((node) => (node instanceof Text ? node.data : '')).join('').trim();
      if (element.scrollTop > 0) note(element, `scrolled to ${element.scrollTop}`);
      // A log is laid out from its end, so it scrolls by growing. Its last lines can be the same as before.
      if (element.role === 'log' && isInView(element)) note(element, `scrolled to ${height}`);
      // The numbers of a command on a button do not change by themselves.
      const fact = element.matches('button > code') ? words : words.replace(/[\d.,:]+/g, '#');
      if (words && isRendered(element) && isInView(element)) note(element, fact);
      if (element.matches(CONTROLS) && isRendered(element) && isInView(element)) {
        const isOn = element.matches(`${CHOSEN}, :checked, :disabled, [aria-checked=true], [aria-expanded=true], [open] > summary, :is(${FIELDS}):focus`);
        note(element, `${isOn} ${element.getAttribute('title')} ${Reflect.get(element, 'value')} ${Reflect.get(element, 'selectionStart')}`);
      }
      // CodeMirror's field is in a shadow root.
      if (element.shadowRoot?.activeElement) note(element, `focused at ${element.shadowRoot.querySelector('.cm-activeLine')?.textContent}`);
      for (const child of element.children) visit(child);
    };
    visit(document.documentElement);

    // These are drawn as decorations, but are the answer to − and +, and to Skip ahead.
    for (const drawn of all('.scaler-number, .track-labels').filter(isInView)) note(drawn, drawn.textContent ?? '');
    return found;
  }

  const screen = (found = facts()) => [...found.values()].join('\n');

  /** Whether there is something new to read in view, apart from the states of controls and from scrolling. */
  function hasNewWords(pressed: Element, before: Map<Element, string>): boolean {
    const isText = (it: Element) => !pressed.contains(it) && !it.matches(CONTROLS) && it.scrollTop === 0 && it !== document.documentElement;
    return [...facts()].some(([it, fact]) => isText(it) && fact !== before.get(it));
  }

  /** What can be closed, in the order in which it was opened. */
  let layers: Element[] = [];
  function updateLayers() {
    const closers = all('button').filter((button) => button.matches('.way-back') || /^(Close|Back to (the|now))\b/.test(nameOf(button)));
    const regions = closers.flatMap((closer) => closer.closest(`${REGIONS}, [role=group]`) ?? []).filter((region) => !region.matches(PANES));
    const open = [...regions, ...all(POPUPS)];
    layers = [...new Set([...layers.filter((layer) => open.includes(layer)), ...open])];
  }

  /** What may give the panes and the diagram other sizes: the page, its section, the window, the layout and the machines. */
  function arrangement(): string {
    const tabs = all('[role=tab][aria-selected=true]').map(nameOf);
    const separators = all('[role=separator]').map((it) => `${it.ariaLabel} ${it.ariaValueNow}`);
    const editor = all(EDITOR).map((it) => boxOf(it).height);
    const others = all('.banner, .pane, .presented, .no-picture, .of-lesson, .lent, .poster').map((it) => it.className);
    const task = all('.task-slot').map((it) => it.textContent);
    const tools = [all('.no-tabs').length, all('.no-timeline').length];
    // In a presentation, the picture has all the room that nothing else needs.
    const presented = all('.presented > .stage').map((it) => boxOf(it).height);
    return [location.pathname, location.hash, innerWidth, innerHeight, tabs, separators, editor, others, task, tools, presented].join();
  }

  /** Rectangles by name, each with what may change it. Scrolling does not count. */
  function places(): Map<string, { cause: string; edges: number[] }> {
    const cause = arrangement();
    const scrolled = document.querySelector('main')?.scrollTop ?? 0;
    const found = new Map<string, { cause: string; edges: number[] }>();

    // A phone has no room to keep free: its console gives way to the task, a fault or the panel.
    for (const pane of all(innerWidth < 860 ? '.pane-cluster' : '.pane-cluster, .console')) {
      const { x, y, width, height } = boxOf(pane);
      found.set(familyOf(pane), { cause, edges: [x, y + scrolled, width, height] });
    }

    const parts = all(`.cluster:not(.of-lesson) ${COMPONENTS}`).filter((part) => part instanceof SVGGraphicsElement);
    const machines = parts.filter((part) => part.closest('.node')).map((part) => part.dataset.component);
    // What you have unfolded grows with its contents.
    const unfolded = all('.diagram [aria-expanded=true]').map(() => [all('.diagram .part').length, all('.diagram .holder').map((it) => boxOf(it).height)]);
    const rooms = [...document.querySelectorAll('.diagram .pods > g')];
    for (const part of parts) {
      const { x, y } = part.getBBox();
      // A pod changes its room when it gets a node.
      const room = rooms.findIndex((it) => it.contains(part));
      found.set(`the part ${part.dataset.component}`, { cause: [cause, machines, unfolded, room].join(), edges: [x, y] });
    }
    return found;
  }

  let placesBefore: ReturnType<typeof places> = new Map();
  function moved(): string[] {
    const flaws: string[] = [];
    for (const [name, { cause, edges }] of places()) {
      const before = placesBefore.get(name);
      if (before?.cause === cause && edges.some((edge, at) => Math.abs(edge - before.edges[at]) > 1)) flaws.push(`moved: ${name}`);
    }
    return flaws;
  }

  const things = () => all(`${CONTROLS}, ${REGIONS}, details[open] > summary:focus ~ *, :is([role=status], [role=alert]):not(:empty)`);

  /** What the latest action still owes you. */
  let debts: () => string[] = () => [];
  let aimedAt: Element = document.documentElement;
  let watcher: MutationObserver | undefined;
  let hasHadFocus = false;
  let isAnswered = false;
  let latestFocus = '';
  addEventListener('focusin', ({ target }) => {
    hasHadFocus = true;
    if (target instanceof Element) latestFocus = describe(target);
  });
  addEventListener('beforeprint', () => (isAnswered = true));
  addEventListener('invalid', () => (isAnswered = true), true);

  return {
    /** Scrolls to a control, or to another one of its kind, and returns where to press it. */
    async aim({ kind, name }: Control) {
      const alike = controls().filter((control) => control.kind === kind);
      const target = (alike.find((control) => control.name === name) ?? alike[0])?.element;
      if (!target) return undefined;

      aimedAt = target;
      const reach = () => (isInView(target) ? pointOn(target, shownPart(target).box) : undefined);
      const before = target.getBoundingClientRect().top;
      target.scrollIntoView({ block: 'nearest', inline: 'nearest', behavior: 'instant' });
      const hasScrolled = target.getBoundingClientRect().top !== before;
      await nextFrame();
      // A person who scrolls to a control does not stop with it at the very edge.
      if (!hasScrolled && reach()) return reach();

      target.scrollIntoView({ block: 'center', behavior: 'instant' });
      await nextFrame();
      return reach();
    },

    /** Call it with the pointer on the control, because hovering is no answer. */
    async expectAnswer(mayBeIgnored: boolean) {
      // The running cluster writes new words all the time, so only those count that are there before it goes on.
      let hasCausedWords = () => false;
      hold(() => {
        const verdict = hasCausedWords();
        hasCausedWords = () => verdict;
      });
      await nextFrame();
      const [target, description, before, path] = [aimedAt, describe(aimedAt), facts(), location.pathname];
      hasCausedWords = () => hasNewWords(target, before);
      const earlier = new Set(things());
      const families = new Set([...earlier].map(familyOf));
      const covers = [...layers.filter((layer) => !layer.matches(POPUPS)), ...all(EDITOR)];
      const wasCovered = () => covers.some((cover) => !isRendered(cover));
      const region = target.closest(REGIONS);
      const isNamed = target.matches(NAMED);
      const isAtPrompt = all('textarea').some((field) => nameOf(target) === Reflect.get(field, 'value'));
      const isIdle = mayBeIgnored || isAtPrompt || target.matches(`${FIELDS}, ${CHOSEN}, [role=slider]`) || Reflect.get(target, 'href') === location.href;

      // The control can move away at the last moment, and an answer can be brief.
      let isHit = false;
      isAnswered = isIdle;
      addEventListener('click', (event) => (isHit = event.composedPath().includes(target)), { once: true, capture: true });
      const hasAnswer = () => {
        isAnswered ||= screen() !== screen(before) || (target.isConnected && describe(target) !== description);
        if (isAnswered) release();
        return isAnswered;
      };
      watcher = new MutationObserver(() => isHit && hasAnswer());
      watcher.observe(document.body, { subtree: true, childList: true, characterData: true });

      debts = () => {
        if (!isHit || location.pathname !== path) {
          release();
          return [];
        }
        if (document.querySelector(AWAITING)) release();
        // An editor that you have started before can arrive late, and cover any answer.
        if (all(EDITOR).some((editor) => !covers.includes(editor))) {
          release();
          return [];
        }
        if (!hasAnswer()) return [`no answer: ${description}`];
        if (isNamed && !all(PANEL).some(isInView)) return [`no panel: ${description}`];

        // What comes back from under a panel or an editor is where you have left it.
        if (wasCovered()) return [];

        // More of the same, such as a line in a log or a key that follows the prompt, can arrive anywhere.
        // So can what the cluster does to other regions.
        const added = things().filter((thing) => !earlier.has(thing) && !isEmpty(boxOf(thing)));
        const opened = added.filter((thing) => !families.has(familyOf(thing)) && !thing.closest('[role=log], .key-row'));
        const beginsInView = () => target.matches('a') || !target.checkVisibility() || added.some(isInView) || hasCausedWords();
        const unseen = opened.find((thing) => !(layers.includes(thing) ? isInView(thing) : thing.closest(REGIONS) !== region || beginsInView()));
        return unseen ? [`out of view: ${describe(unseen)} after ${description}`] : [];
      };
    },

    /** A text field has its own use for Escape, unless it is in a dialog. */
    expectEscape() {
      updateLayers();
      // Back can open a panel behind a dialog.
      const last = layers.findLast((layer) => layer.matches(':modal')) ?? layers.at(-1);
      const isTaken = document.fullscreenElement !== null || document.activeElement?.matches(`:is(${FIELDS}):not(dialog input)`);
      debts = () => (last && !isTaken && layers.includes(last) ? [`ignores Escape: ${describe(last)}`] : []);
    },

    expectNothing() {
      release();
      watcher?.disconnect();
      debts = () => [];
      placesBefore = places();
    },

    countLayers: () => layers.length,

    /** A page cannot see a download, a new tab or the choice of a file. */
    async look(hasBrowserAnswered: boolean): Promise<Sight> {
      isAnswered ||= hasBrowserAnswered;
      await nextFrame();
      updateLayers();
      const found = controls();
      const flaws = [...debts(), ...moved(), ...found.flatMap(({ element }) => obstruction(element))];

      for (const alert of all('.banner.failed')) flaws.push(`error: ${tidy(alert.textContent)}`);
      for (const scroller of all('html, main, .note-scroll')) {
        if (scroller.scrollWidth > scroller.clientWidth + 1) flaws.push(`scrolls sideways: ${familyOf(scroller)}`);
      }
      if (hasHadFocus && document.activeElement === document.body) flaws.push(`focus lost: ${latestFocus}`);

      const isLoading = document.querySelector('#shell') !== null || all('.starting p').length > 0 || all(LOADING).some(isInView);
      return { isLoading, flaws, controls: found.map(({ kind, name, place }) => ({ kind, name, place })) };
    },

    /** Tab may leave the page, and a loss only counts once. */
    excuseFocus() {
      hasHadFocus = document.activeElement !== document.body;
    },
  };
}
