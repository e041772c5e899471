// The visual editor: CodeMirror, whose document is the Markdown source of the page. This is the entry of its bundle.
//
//   markdown/  reads source as blocks and tokens, writes them back, and checks that the result reads as it was meant
//   edit/      what keys and buttons do, as transactions; like markdown/, it needs no browser
//   view/      shows the source as the page, and takes input
import { isolateHistory } from "@codemirror/commands";
import { ChangeSet, EditorState, Text, Transaction } from "@codemirror/state";
import { isComposing, settleComposition } from "./edit/guard.js";
import { insertMarkdown } from "./edit/insert.js";
import { firstTextPlace, snap } from "./edit/motion.js";
import { difference } from "./markdown/write.js";
import { setCursors } from "./view/cursors.js";
import { run } from "./view/dom.js";
import { keepingLine } from "./view/scroll.js";
import { adoptStyles } from "./view/style.js";
import { Surface } from "./view/surface.js";
import { Title } from "./view/title.js";

/** @import { Change, Range, VisualEditor, VisualOptions } from "./interface.js" */
/** @import { OpenForm } from "./view/figures.js" */

/** In characters, and in containers around one block. */
const most = { page: 600000, line: 50000, depth: 40 };

adoptStyles();

/**
 * Returns why the visual editor cannot take a text, or "".
 * @param {string} text
 */
export function objection(text) {
  const nested = new RegExp(String.raw`^(?: *(?:>|[-*+] |\d+[.)] )){${most.depth}}.*\p{L}`, "mu");
  if (text.length > most.page) return tr("This page is too long for the visual editor.");
  if (text.split("\n").some((line) => line.length > most.line)) return tr("A line of this page is too long for the visual editor.");
  return nested.test(text) ? tr("This page is nested too deeply for the visual editor.") : "";
}

/**
 * @param {VisualOptions} options
 * @returns {VisualEditor}
 */
export function createVisualEditor(options) {
  const title = new Title(options, (changes) => view.dispatch({ changes, filter: false }));
  let isApplying = false;
  /** @param {Change[]} changes */
  function onChange(changes) {
    if (!isApplying) title.report(changes, view.state.doc);
  }
  /** @type {OpenForm} */
  function openForm(name, figure) {
    options.forms.open?.(name, figure && title.inPage(figure));
    return Boolean(options.forms.open);
  }
  const surface = new Surface({ ...options, text: title.take(options.text), onChange, openForm }, title.field);
  const { view } = surface;
  /** @type {(range: Range) => Range} */
  const clipped = ({ from, to }) => ({ from: Math.min(title.inBody(from), view.state.doc.length), to: Math.min(title.inBody(to), view.state.doc.length) });
  const text = () => title.join(view.state.doc.toString());
  return {
    text,
    selection: () => ({ from: title.inPage(view.state.selection.main.from), to: title.inPage(view.state.selection.main.to) }),
    select(range) {
      const { from, to } = clipped(range);
      view.dispatch({ selection: to > 0 ? { anchor: from, head: to } : { anchor: firstTextPlace(view.state) }, scrollIntoView: true });
    },
    replace(range, markdown) {
      const { main } = view.state.selection;
      const { from, to } = clipped(range);
      const spec = insertMarkdown(view.state, { from, to }, markdown);
      const takesCursor = main.from >= from && main.to <= to;
      view.dispatch({ ...spec, ...!takesCursor && { selection: undefined, scrollIntoView: false }, filter: false });
    },
    edit(changes) {
      const inBody = view.state.changes(changes.map((change) => ({ ...change, ...clipped(change) })));
      const selection = view.state.selection.map(inBody, 1);
      view.dispatch({ changes: inBody, selection, annotations: isolateHistory.of("full"), filter: false });
    },
    apply(changes, moved) {
      const old = Text.of(text().split("\n"));
      const isInBody = (/** @type {Change} */ { from, to }) => to < title.at || from >= title.inPage(title.at);
      const inBody = view.state.changes(changes.filter(isInBody).map((change) => ({ ...change, ...clipped(change) })));
      const inTitle = title.cursorInPage();
      const body = title.take(ChangeSet.of(changes, old.length).apply(old).toString());
      const atTitle = ChangeSet.of(difference(inBody.apply(view.state.doc).toString(), body, 0), inBody.newLength);
      const selection = moved && { anchor: title.inBody(moved.from), head: title.inBody(moved.to) };
      const annotations = [Transaction.addToHistory.of(false), Transaction.remote.of(true)];
      isApplying = true;
      keepingLine(surface, () => view.dispatch({ changes: inBody.compose(atTitle), selection, annotations, filter: false }));
      isApplying = false;
      options.onChange(changes);
      if (inTitle !== null && title.field.readOnly) { // a second Heading 1 has come, so the writer's own is in the text now
        view.dispatch({ selection: { anchor: ChangeSet.of(changes, old.length).mapPos(inTitle, -1) }, scrollIntoView: true });
        surface.focus();
      }
      const snapped = snap(view.state, view.state.selection.main);
      if (!snapped.eq(view.state.selection.main)) view.dispatch({ selection: snapped });
    },
    lock(isLocked) {
      run(view, settleComposition);
      view.dispatch({ effects: surface.lock.reconfigure(EditorState.readOnly.of(isLocked)) });
    },
    followPassages: surface.passages.follow,
    showCursors(cursors) {
      const inBody = cursors.map((cursor) => ({ ...cursor, at: clipped({ from: cursor.at, to: cursor.at }).from }));
      view.dispatch({ effects: setCursors.of(inBody) });
    },
    isComposing: () => isComposing(view.state) || surface.active.compositionStarted || title.isComposing,
    focus: () => surface.focus(),
    destroy: () => surface.destroy(),
  };
}
