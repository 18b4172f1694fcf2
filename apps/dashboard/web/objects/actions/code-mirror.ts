/** A chunk of its own, loaded when somebody edits. */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { unifiedMergeView } from '@codemirror/merge';
import { EditorState, type Extension } from '@codemirror/state';
import { EditorView, highlightActiveLine, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';

/** Each returns the function that removes it. */
export function showEditor(host: HTMLElement, text: string, changed: (text: string) => void, submit: () => void) {
  const run = () => {
    submit();
    return true;
  };
  const view = mount(host, text, 'YAML', [
    history(),
    highlightActiveLine(),
    keymap.of([{ key: 'Mod-Enter', run }, { key: 'Mod-s', run }, ...defaultKeymap, ...historyKeymap]),
    EditorView.updateListener.of(({ docChanged, state }) => docChanged && changed(state.doc.toString())),
  ]);
  view.focus();
  return () => view.destroy();
}

export function showDiff(host: HTMLElement, original: string, text: string) {
  const view = mount(host, text, 'Changes', [
    EditorState.readOnly.of(true),
    unifiedMergeView({
      original,
      mergeControls: false,
      syntaxHighlightDeletions: false,
      collapseUnchanged: { margin: 4 },
    }),
  ]);
  return () => view.destroy();
}

/** In a shadow root CodeMirror adopts its style sheets. Elsewhere it adds a `<style>`, which the content security policy forbids. */
function mount(host: HTMLElement, doc: string, label: string, extensions: Extension[]): EditorView {
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  const attributes = EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' });
  return new EditorView({
    root,
    parent: root,
    doc,
    extensions: [lineNumbers(), yaml(), colors, theme, attributes, extensions],
  });
}

const colors = syntaxHighlighting(
  HighlightStyle.define([
    { tag: tags.propertyName, color: 'var(--info)' },
    { tag: [tags.comment, tags.punctuation], color: 'var(--muted)' },
  ]),
);

const theme = EditorView.theme({
  '&': { height: '100%', color: 'var(--text)', fontSize: '12.5px' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '20px' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-gutters': { background: 'var(--surface)', color: 'var(--muted)', border: 'none', paddingLeft: '8px' },
  '.cm-activeLine': { background: 'color-mix(in srgb, var(--brass) 8%, transparent)' },
  '&.cm-merge-b .cm-changedLine': { background: 'var(--ok-soft)' },
  '.cm-deletedChunk': { background: 'var(--bad-soft)' },
  '.cm-collapsedLines:before, .cm-collapsedLines:after': { content: 'none' },
  '.cm-collapsedLines': { background: 'var(--raised)', color: 'var(--muted)' },
});
