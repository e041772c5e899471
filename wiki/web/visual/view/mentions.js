// Shows a mention by the person's name, except while the cursor touches it.
import { Decoration, EditorView } from "@codemirror/view";
import { decorations } from "./decorate.js";
import { element } from "./dom.js";
import { rendering } from "./figures.js";
import { Widget } from "./widget.js";

/** @import { EditorState } from "@codemirror/state" */

/**
 * Reports whether a range is shown, and is neither code nor a link nor source.
 * @type {(state: EditorState, from: number, to: number) => boolean}
 */
function isProse(state, from, to) {
  const line = state.doc.lineAt(from).from;
  let isPlain = true;
  state.field(decorations).between(line, to, (start, end, { spec, point }) => {
    const covers = start < to && end > from || start === line && end === line;
    if (covers && (point && start < end || /^(a|code)$/.test(spec.tagName) || /v-(code|source|opened)/.test(spec.class))) isPlain = false;
  });
  return isPlain;
}

export const mentionNames = EditorView.decorations.of(({ state, viewport }) => {
  const { mentions } = state.facet(rendering);
  const { main } = state.selection;
  const text = mentions ? state.sliceDoc(viewport.from, viewport.to) : "";
  if (!mentions || !text.includes("@")) return Decoration.none;
  return Decoration.set(mentions.find(text, main.head - viewport.from).flatMap(({ name, ...found }) => {
    const [from, to] = [viewport.from + found.from, viewport.from + found.to];
    if (main.anchor > from && main.anchor < to || !isProse(state, from, to)) return [];
    const login = state.sliceDoc(from, to);
    const widget = new Widget("mention" + login + name, () => element("bdi", { className: "mention", title: login }, name));
    return Decoration.replace({ widget }).range(from, to);
  }));
});
