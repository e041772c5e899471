// Every change that the browser makes for the writer passes here: typing, corrections of spelling, dropped text.
import { EditorSelection, EditorState, StateEffect, StateField, Transaction } from "@codemirror/state";
import { difference } from "../markdown/write.js";
import { corner } from "./corner.js";
import { checked, refuse } from "./excerpt.js";
import { pending } from "./format.js";
import { layout } from "./layout.js";
import { snap } from "./motion.js";
import { shortcut } from "./shortcuts.js";
import { isInSource, openedSource, openSource } from "./source.js";
import { replaceText } from "./text.js";

/** @import { StateEffectType, TransactionSpec } from "@codemirror/state" */
/** @import { Change } from "../interface.js" */
/** @import { Action } from "./excerpt.js" */

/** @type {StateEffectType<null>} */
const endComposition = StateEffect.define();

/**
 * The state before an input method began a word. Until that ends, its changes pass unchecked: any other would end it.
 * @type {StateField<EditorState | null>}
 */
const composition = StateField.define({
  create: () => /** @type {EditorState | null} */ (null),
  update(before, tr) {
    if (tr.effects.some((effect) => effect.is(endComposition))) return null;
    if (!tr.docChanged) return before;
    return tr.isUserEvent("input.type.compose") && !isInSource(tr.startState) ? before ?? tr.startState : null;
  },
});

/** @param {EditorState} state */
export function isComposing(state) {
  return state.field(composition) !== null;
}

/**
 * Returns the edit that a change of the text stands for.
 * @param {EditorState} state
 * @param {Change} change
 * @param {string} userEvent
 */
function interpret(state, change, userEvent) {
  const { from, to, insert } = change;
  const completed = from === to && userEvent === "input.type" ? shortcut(state, from, insert) : null;
  return completed ?? replaceText(state, change, insert.replace(/\r\n?/g, "\n"), userEvent);
}

/**
 * Makes of what an input method has composed the edit that typing it would have made.
 * @type {Action}
 */
export function settleComposition(state) {
  const before = state.field(composition);
  if (!before) return null;
  const { from, to } = before.selection.main;
  const end = to + state.doc.length - before.doc.length;
  const isAtCursor = end >= from && before.doc.slice(0, from).eq(state.doc.slice(0, from)) && before.doc.slice(to).eq(state.doc.slice(end));
  const change = isAtCursor ? { from, to, insert: state.sliceDoc(from, end) } : difference(before.doc.toString(), state.doc.toString(), 0);
  const meant = before.update(interpret(before, change, "input.type"));
  const effects = [...meant.effects, endComposition.of(null)];
  if (meant.newDoc.eq(state.doc)) return { effects };
  const changes = difference(state.doc.toString(), meant.newDoc.toString(), 0);
  return { changes, effects, selection: meant.newSelection, userEvent: "input.type", annotations: checked.of(true) };
}

/**
 * @param {Transaction} transaction
 * @returns {Transaction | TransactionSpec | readonly TransactionSpec[]}
 */
function check(transaction) {
  const state = transaction.startState;
  const userEvent = transaction.annotation(Transaction.userEvent) ?? "";
  if (!transaction.docChanged) {
    if (!transaction.selection || transaction.annotation(checked) || state.field(composition) || transaction.effects.some((effect) => effect.is(openSource) && effect.value)) return transaction;
    const closes = transaction.effects.some((effect) => effect.is(openSource));
    const range = snap(closes ? state.update({ effects: openSource.of(null), filter: false }).state : state, transaction.selection.main);
    return range === transaction.selection.main ? transaction : [transaction, { selection: EditorSelection.create([range]) }];
  }
  if (state.readOnly && userEvent !== "") return refuse(tr("The page is being saved."));
  if (transaction.annotation(checked) || !/^(input|delete|move)/.test(userEvent) || transaction.isUserEvent("input.type.compose")) return transaction;
  /** @type {Change[]} */
  const changes = [];
  transaction.changes.iterChanges((from, to, _, __, text) => changes.push({ from, to, insert: text.toString() }));
  if (changes.every((change) => isInSource(state, change))) return transaction;
  return changes.length === 1 ? interpret(state, changes[0], userEvent) : refuse(tr("Text cannot be dragged. Cut it and paste it instead."));
}

/** All that the state of a visual editor needs, apart from its history. */
export const editing = [layout, openedSource, pending, corner, composition, EditorState.transactionFilter.of(check)];
