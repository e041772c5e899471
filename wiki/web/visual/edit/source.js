// Formulas, diagrams and the like are edited as source. One is open while the cursor is in it.
import { StateEffect, StateField } from "@codemirror/state";
import { isDivider } from "../markdown/blocks.js";
import { marginOf } from "../markdown/container.js";
import { blockAt, checked, excerptAround } from "./excerpt.js";
import { layout, readAround } from "./layout.js";

/** @import { EditorState, StateEffectType, TransactionSpec } from "@codemirror/state" */
/** @import { Range } from "../interface.js" */

/** @typedef {Range & {isBlock: boolean}} Source */

/** @type {StateEffectType<Source | null>} */
export const openSource = StateEffect.define();

/**
 * Returns where the content of a figure begins and ends in its source, so that a first key breaks no delimiter.
 * @param {string} source
 * @returns {Range}
 */
export function contentOf(source) {
  const opening = /^\s*(?:(?:[`~:!?=+-]{3}|#\+BEGIN_).*\n[\s>]*|(?:\$\$?|\\[[(]|%%|<!--|!?\[\[|\[[^\]]*\]:|<[^>]*>)(?:\s*\n[\s>]*)?|!\[|[{:])/;
  const closing = /(?:\n[\s>]*(?:[`~:.+-]{3,}|#\+END_\w+)|(?:\n[\s>]*)?(?:\$\$?|\\[\])]|%%|-->|\]\]|(?:\s*<\/\w+>){1,9})|\]\([^)]*\)|[}:>])\s*$/;
  const from = opening.exec(source)?.[0].length ?? 0;
  const tail = source.slice(-1000);
  const to = source.length - (closing.exec(tail)?.[0].length ?? 0);
  return { from: Math.min(from, to), to };
}

/**
 * Returns the figure with the cursor, or null.
 * @param {EditorState} state
 */
function figureAtCursor(state) {
  const { main } = state.selection;
  if (!main.empty) return null;
  const excerpt = readAround(state.doc, state.field(layout), main, 0);
  const block = blockAt(excerpt, main.head, 1);
  const { kind, origin } = block;
  const source = { from: excerpt.at + origin.start, to: excerpt.at + origin.to, isBlock: true };
  return kind === "figure" && !isDivider(block) && main.head >= source.from && main.head <= source.to ? source : null;
}

/** @type {StateField<Source | null>} */
export const openedSource = StateField.define({
  create: () => /** @type {Source | null} */ (null),
  update(old, tr) {
    const asked = tr.effects.findLast((effect) => effect.is(openSource));
    if (asked) return asked.value;
    if (!tr.docChanged && !tr.selection) return old;
    const { from, to } = tr.newSelection.main;
    const source = old && tr.docChanged ? { ...old, from: tr.changes.mapPos(old.from, -1), to: tr.changes.mapPos(old.to, 1) } : old;
    if (source && source.from < source.to && from >= source.from && to <= source.to) return source;
    return figureAtCursor(tr.state);
  },
});

/**
 * Reports whether a range lies in the open source.
 * @param {EditorState} state
 * @param {Range} [range]
 */
export function isInSource(state, { from, to } = state.selection.main) {
  const source = state.field(openedSource);
  return source !== null && from >= source.from && to <= source.to;
}

/**
 * Replaces a range of the open source by a text as it is.
 * @param {EditorState} state
 * @param {Range} range
 * @param {string} text
 * @returns {TransactionSpec}
 */
export function replaceSource(state, { from, to }, text) {
  const margin = marginOf(blockAt(excerptAround(state, { from, to }), from, -1).parent);
  const insert = text.replaceAll("\n", "\n" + margin);
  const selection = { anchor: from + insert.length };
  return { changes: { from, to, insert }, selection, scrollIntoView: true, userEvent: "input.type", annotations: checked.of(true) };
}
