// Bold, italics and their like: on the selection, or for what is typed next.
import { StateEffect, StateField } from "@codemirror/state";
import { isOpaque } from "../markdown/blocks.js";
import { isLiteral } from "../markdown/inline.js";
import { isSpace, splice, tokensOf } from "../markdown/tokens.js";
import { corner } from "./corner.js";
import { blocksIn, commit, refuse, selectionIn } from "./excerpt.js";
import { isInSource } from "./source.js";

/** @import { EditorState, StateEffectType } from "@codemirror/state" */
/** @import { Mark } from "../markdown/inline.js" */
/** @import { Token } from "../markdown/tokens.js" */
/** @import { Action, Point } from "./excerpt.js" */

const markers = { strong: "**", em: "*", del: "~~", mark: "==", code: "`" };

/** @typedef {keyof typeof markers} Format */
/** @typedef {ReturnType<typeof selectionIn>} Selection */

/** @type {StateEffectType<Mark[]>} */
export const setPending = StateEffect.define();

/**
 * The marks of what is typed next, until the cursor moves.
 * @type {StateField<Mark[] | null>}
 */
export const pending = StateField.define({
  create: () => /** @type {Mark[] | null} */ (null),
  update: (old, tr) => tr.effects.find((effect) => effect.is(setPending))?.value ?? (tr.selection ? null : old),
});

/**
 * Returns the marks that text gets at a point: those on its left, but not beyond the end of a link or code.
 * @param {Point} point
 */
function marksBeside({ block, index }) {
  const tokens = tokensOf(block);
  const [left, right] = [tokens[index - 1], tokens[index]];
  const goesOn = (/** @type {Mark} */ mark) => mark.tag !== "a" && mark.tag !== "code" || left?.marks.includes(mark) && right?.marks.includes(mark);
  return (left ?? right)?.marks.filter(goesOn) ?? [];
}

/**
 * Returns the marks of text that is typed over the selection.
 * @param {EditorState} state
 * @param {Selection} selection
 * @returns {Mark[]}
 */
export function marksAt(state, { start, isEmpty }) {
  const tokens = tokensOf(start.block);
  if (start.block.kind === "code") return [];
  if (!isEmpty) return tokens[start.index]?.marks ?? [];
  const left = tokens.slice(0, start.index).findLast((token) => !isSpace(token))?.marks ?? [];
  const known = (/** @type {Mark} */ mark) => left.find((other) => other.tag === mark.tag && other.target === mark.target) ?? { ...mark };
  const depthOf = (/** @type {Mark} */ mark) => left.includes(mark) ? left.indexOf(mark) : left.length; // another order would close them
  return state.field(pending)?.map(known).sort((a, b) => depthOf(a) - depthOf(b)) ?? marksBeside(start);
}

/**
 * Changes the selected tokens of each block that can have marks.
 * @param {Selection} selection
 * @param {(tokens: Token[]) => void} change
 */
export function changeTokens(selection, change) {
  const { start, end } = selection;
  for (const block of blocksIn(selection).filter((block) => !isOpaque(block) && block.kind !== "code")) {
    const from = block === start.block ? start.index : 0;
    const to = block === end.block ? end.index : tokensOf(block).length;
    const tokens = tokensOf(block).slice(from, to);
    if (tokens.length === 0) continue;
    change(tokens);
    splice(block, from, to, tokens);
  }
}

/**
 * Returns the selected tokens that can have marks, without spaces.
 * @param {Selection} selection
 */
export function selectedTokens(selection) {
  const { start, end } = selection;
  return blocksIn(selection).filter((block) => block.kind !== "code")
    .flatMap((block) => tokensOf(block).slice(block === start.block ? start.index : 0, block === end.block ? end.index : undefined))
    .filter((token) => !isSpace(token));
}

/**
 * Gives tokens a mark in place of the one with its tag, or only removes that. In code, a character stands for itself.
 * @param {Token[]} tokens
 * @param {string} tag
 * @param {Mark | null} mark
 */
export function setMark(tokens, tag, mark) {
  for (const token of tokens) {
    const rest = token.marks.filter((other) => other.tag !== tag);
    const fits = !mark || !isLiteral(mark) || (token.kind === "char" || token.kind === "soft") && !rest.some(isLiteral);
    if (token.kind === "char" && (mark && fits && isLiteral(mark) || token.marks.some(isLiteral))) Object.assign(token, { source: token.shows, isTyped: true });
    token.marks = mark && fits ? [...rest, mark] : rest;
  }
}

/**
 * Returns the tags of the marks that all of the selection has.
 * @param {EditorState} state
 * @param {Selection} selection
 */
export function formatsAt(state, selection) {
  if (selection.isEmpty) return marksAt(state, selection).map((mark) => mark.tag);
  const tokens = selectedTokens(selection);
  return (tokens[0]?.marks ?? []).map((mark) => mark.tag).filter((tag) => tokens.every((token) => token.marks.some((mark) => mark.tag === tag)));
}

/**
 * @param {Format} tag
 * @returns {Action}
 */
export const toggleFormat = (tag) => (state) => {
  const selection = selectionIn(state);
  const mark = { tag, open: markers[tag], close: markers[tag] };
  const isOn = formatsAt(state, selection).includes(tag);
  const hasText = selection.isEmpty ? selection.start.block.kind !== "code" : selectedTokens(selection).length > 0;
  if (isInSource(state) || state.field(corner) || !hasText) return refuse(tr("Only text can be formatted, not code, formulas or whole tables."));
  if (selection.isEmpty) {
    const rest = marksAt(state, selection).filter((other) => other.tag !== tag);
    return { effects: setPending.of(isOn ? rest : [...rest, mark]) };
  }
  changeTokens(selection, (tokens) => setMark(tokens, tag, isOn ? null : { ...mark }));
  return commit(selection.excerpt, selection.start, selection.end);
};
