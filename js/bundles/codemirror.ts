// CodeMirror as the field of the editor (js/files/editing.js). In a shadow root, it adds its styles as constructed
// stylesheets, which the Content-Security-Policy allows; in the page, it would need a `<style>`.
import { acceptCompletion, autocompletion, type CompletionContext } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { yamlLanguage } from '@codemirror/lang-yaml';
import { HighlightStyle, indentService, syntaxHighlighting } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { searchKeymap } from '@codemirror/search';
import { EditorState } from '@codemirror/state';
import { EditorView, highlightActiveLine, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { CreateField } from '../files/editing.js';

// The variables are those of style/tokens.css, so the editor follows the page's theme.
const colours = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--c-apiserver)' },
  { tag: [tags.string, tags.attributeValue], color: 'var(--good)' },
  { tag: tags.comment, color: 'var(--text-soft)', fontStyle: 'italic' },
  { tag: [tags.labelName, tags.typeName, tags.keyword, tags.meta], color: 'var(--c-scheduler)' },
  { tag: tags.punctuation, color: 'var(--text-soft)' },
]);

const underline = (colour: string) => ({ backgroundImage: 'none', textDecoration: `underline wavy ${colour}`, textDecorationSkipInk: 'none', textUnderlineOffset: '3px' });
const raised = { border: '1px solid var(--line-strong)', borderRadius: '6px', background: 'var(--raised)', color: 'var(--text)' };

const theme = EditorView.theme({
  '&': { flex: '1', minWidth: '0', height: '100%' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '1.5' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-gutters': { borderColor: 'var(--line)', background: 'var(--surface)', color: 'var(--text-soft)' },
  '.cm-lineNumbers .cm-gutterElement': { minWidth: '2.5rem', padding: '0 0.5rem' },
  '.cm-activeLine, .cm-activeLineGutter': { background: 'transparent' },
  '&.cm-focused .cm-activeLine, &.cm-focused .cm-activeLineGutter': { background: 'color-mix(in srgb, var(--focus) 8%, transparent)' },
  '.cm-lintRange-error': underline('var(--danger)'),
  '.cm-lintRange-warning': underline('var(--warn)'),
  '.cm-tooltip': { ...raised, maxWidth: 'min(36rem, 90vw)', boxShadow: 'var(--shadow)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { fontFamily: 'var(--mono)', borderRadius: '5px' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '0.2rem 0.6rem' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { background: 'var(--accent)', color: 'var(--on-accent)' },
  '.cm-completionDetail': { fontFamily: 'var(--sans)' },
  '.cm-panels': { borderColor: 'var(--line)', background: 'var(--page)', color: 'var(--text)' },
  '.cm-textfield, .cm-button': { ...raised, fontSize: 'inherit' },
  '.cm-panel.cm-search [name=close]': { color: 'inherit' },
});

/** A new line continues at the column of the last field, or below it if that has no value. */
const indentation = indentService.of((context, position) => {
  const [, lead, rest] = /^( *(?:- +)*)(.*)$/.exec(context.lineAt(position, -1).text) ?? ['', '', ''];
  if (/:( [|>][+-]?)?\s*$/.test(rest)) return lead.length + 2;
  return rest.includes(': ') ? lead.length : lead.search(/-|$/);
});

/** To replace colored text, Chromium would create inline styles, which the Content-Security-Policy reports. */
const overtyping = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== 'insertText' || !data || view.composing || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
    return true;
  },
});

export const createField: CreateField = (parent, changed, suggest) => {
  const root = parent.attachShadow({ mode: 'open' });
  const view = new EditorView({ root, parent: root });
  const complete = async ({ state, pos, explicit }: CompletionContext) => {
    const found = await suggest(state.doc.toString(), pos);
    return found && (explicit || found.from < pos) ? { ...found, validFor: /^[\w./-]*$/ } : null;
  };
  let shown = '';
  return {
    open(path, doc, suggests) {
      // A program has changed the file that you are looking at.
      const anchor = path === shown ? Math.min(view.state.selection.main.head, doc.length) : 0;
      const extensions = [
        [lineNumbers(), highlightActiveLine(), highlightActiveLineGutter(), highlightSpecialChars(), history(), overtyping, theme],
        /\.(ya?ml|json)$|\/\.kube\/config$|^\/etc\/kubernetes\/.*\.conf$/.test(path) ? [indentation, yamlLanguage, syntaxHighlighting(colours)] : [],
        suggests ? autocompletion({ override: [complete], icons: false }) : [],
        keymap.of([{ key: 'Tab', run: acceptCompletion }, indentWithTab, ...defaultKeymap, ...historyKeymap, ...searchKeymap]),
        EditorView.contentAttributes.of({ 'aria-label': `Text of ${path}`, 'aria-description': 'Tab indents. To leave, press Escape and then Tab.', tabindex: '0' }),
        EditorView.updateListener.of(({ docChanged }) => docChanged && changed()),
      ];
      view.setState(EditorState.create({ doc, selection: { anchor }, extensions }));
      view.dispatch({ scrollIntoView: true });
      shown = path;
    },
    text: () => view.state.doc.toString(),
    focus(at) {
      if (at !== undefined) view.dispatch({ selection: { anchor: Math.min(at, view.state.doc.length) }, scrollIntoView: true });
      view.focus();
    },
    mark: (mistakes) => view.dispatch(setDiagnostics(view.state, mistakes)),
  };
};
