// Typing, Enter, Backspace and Delete.
import { filler, isOpaque, itemBegunBy, newBlock } from "../markdown/blocks.js";
import { chainOf, isItem, move, nextItem, openedBetween } from "../markdown/container.js";
import { isLiteral } from "../markdown/inline.js";
import { isSpace, newToken, splice, tokensOf, typed, wordsOf } from "../markdown/tokens.js";
import { isEmpty } from "../markdown/write.js";
import { commit, endOf, lastIndexOf, placeOf, refuse, selectionIn, sizeOf, startOf } from "./excerpt.js";
import { marksAt, pending, setPending } from "./format.js";
import { continueItem, leaveQuote, outdent, setLevel } from "./structure.js";

/** @import { EditorState, TransactionSpec } from "@codemirror/state" */
/** @import { Range } from "../interface.js" */
/** @import { Block } from "../markdown/blocks.js" */
/** @import { Action, Excerpt, Point } from "./excerpt.js" */

/** @typedef {"character" | "word"} Step */

/**
 * Appends the text of a block to that of another, and removes the block.
 * @param {Block[]} blocks
 * @param {Block} first
 * @param {Block} second
 */
function join(blocks, first, second) {
  const isSameKind = (first.kind === "code") === (second.kind === "code");
  const tokens = isSameKind ? tokensOf(second) : typed(wordsOf(tokensOf(second)), first.kind);
  const size = sizeOf(first);
  splice(first, size, size, []);
  first.tokens = tokensOf(first).concat(tokens);
  splice(first, size, size, []);
  blocks.splice(blocks.indexOf(second), 1);
}

/**
 * Removes all between two points, and returns the point in text that is left there.
 * @param {Excerpt} excerpt
 * @param {Point} start
 * @param {Point} end
 * @returns {Point}
 */
export function remove({ blocks }, start, end) {
  const [first, last] = [start.block, end.block];
  if (first === last && !isOpaque(first)) {
    splice(first, start.index, end.index, []);
    return start;
  }
  const from = blocks.indexOf(first);
  const keepsFirst = !isOpaque(first) || start.index === 1;
  const keepsLast = first !== last && (!isOpaque(last) || end.index === 0);
  const empty = newBlock("paragraph", first.parent);
  const hasText = !isOpaque(first) || keepsLast && !isOpaque(last) && end.index > 0;
  if (first === last && start.index === end.index) blocks.splice(from + start.index, 0, empty);
  else blocks.splice(from + Number(keepsFirst), blocks.indexOf(last) - from + 1 - Number(keepsFirst) - Number(keepsLast), ...hasText ? [] : [empty]);
  if (!hasText) return startOf(empty);
  if (!isOpaque(last)) splice(last, 0, end.index, []);
  if (isOpaque(first)) return startOf(last);
  splice(first, start.index, sizeOf(first), []);
  if (!isOpaque(last) && (first.kind !== "code" && last.kind !== "code" || isEmpty(last))) join(blocks, first, last);
  return start;
}

/**
 * Ends a block at a point, as Enter does, and returns the start of the one that follows.
 * @param {Block[]} blocks
 * @param {Point} point
 * @returns {Point}
 */
export function split(blocks, { block, index }) {
  const at = blocks.indexOf(block);
  const item = itemBegunBy(blocks, block);
  const tokens = tokensOf(block);
  if (index === lastIndexOf(block)) index = tokens.length;
  if (index === 0 && !isEmpty(block) && block.kind !== "title") { // the block stays as it is
    blocks.splice(at, 0, newBlock("paragraph", item ? { ...item, box: item.box && "[ ] " } : block.parent, { head: item ? "" : filler }));
    if (item) move(blocks, item, { ...nextItem(item), box: item.box });
    return startOf(block);
  }
  const rest = tokens.slice(index);
  const staysHeading = block.kind === "heading" && !rest.every(isSpace);
  const next = newBlock("paragraph", block.parent, { tokens: rest });
  if (rest.length > 0) splice(block, index, tokens.length, []);
  setLevel(next, staysHeading ? block.level : 0);
  blocks.splice(at + 1, 0, next);
  if (isItem(block.parent)) move(blocks.slice(at + 1), block.parent, nextItem(block.parent));
  return startOf(next);
}

/**
 * Puts plain text at a point, and returns the point behind it. A blank line begins a new block, and in a list each
 * line does.
 * @param {Block[]} blocks
 * @param {Point} point
 * @param {string} text
 * @param {import("../markdown/inline.js").Mark[]} marks
 */
export function insertText(blocks, point, text, marks) {
  const { kind } = point.block;
  (kind === "code" || kind === "cell" ? [text] : text.split(isItem(point.block.parent) || kind !== "paragraph" ? /\s*\n\s*/ : /[ \t]*\n\s*\n/)).forEach((line, i) => {
    if (i > 0) point = split(blocks, point);
    const tokens = typed(line, kind, i === 0 ? marks : []);
    splice(point.block, point.index, point.index, tokens);
    point = { block: point.block, index: point.index + tokens.length };
  });
  return point;
}

/**
 * Makes characters again of an address that the last key had to write as <…>, so that typing goes on within it.
 * @param {Point} point is moved behind them.
 */
function reopenAddress(point) {
  const { block, index } = point;
  const [address, next] = [tokensOf(block)[index - 1], tokensOf(block)[index]];
  const isNeeded = next && !isSpace(next);
  if (address?.kind !== "link" || address.source[0] !== "<" || !isNeeded) return;
  const characters = typed(address.shows, block.kind, address.marks);
  splice(block, index - 1, index, characters);
  point.index += characters.length - 1;
}

/**
 * Replaces a range by text that shows as it is.
 * @param {EditorState} state
 * @param {Range} range
 * @param {string} text
 * @param {string} userEvent
 * @returns {TransactionSpec}
 */
export function replaceText(state, range, text, userEvent) {
  const selection = selectionIn(state, range);
  const { excerpt } = selection;
  const marks = marksAt(state, selection);
  if (/[[\]]/.test(text) && marks.some((mark) => mark.open.startsWith("[["))) return refuse(tr("The words of a link to a page cannot have square brackets."));
  const [first, last] = [selection.start.block, selection.end.block];
  const isBesideWhole = first === last && isOpaque(first) && userEvent === "input.type"; // one stray key must not replace it
  const takesBlocks = text === "" && first !== last && selection.start.index === 0 && selection.end.index === sizeOf(last);
  const start = remove(excerpt, isBesideWhole ? endOf(first) : selection.start, isBesideWhole ? endOf(first) : selection.end);
  while (takesBlocks && start.block.kind !== "title" && isEmpty(start.block) && simplify(excerpt.blocks, start.block));
  if (userEvent === "input.type" && state.field(pending)) reopenAddress(start);
  const before = tokensOf(start.block).slice(0, start.index);
  const word = before.findLastIndex((token) => !isSpace(token));
  const goingOn = marks.filter((mark) => before[word]?.marks.includes(mark)); // bold goes on after a space
  for (const space of text.trim() ? before.slice(word + 1) : []) space.marks = [...new Set([...space.marks, ...goingOn])];
  const previous = before.at(-1);
  const wasMarker = previous && before.length < 12 && start.index === sizeOf(start.block) && /^\\[-+#.)]$/.test(previous.source);
  if (wasMarker && text !== "") previous.source = previous.shows; // it needed its backslash only while it stood alone
  const end = insertText(excerpt.blocks, start, text, marks);
  const staysOn = text !== "" ? userEvent === "input.type" : goingOn.length === marks.length && before.at(-1) === before[word];
  return commit(excerpt, end, end, { userEvent, effects: staysOn && !text.includes("\n") ? setPending.of(marks) : [] });
}

/**
 * Takes a block one step towards a plain paragraph, and reports whether there was one to take.
 * @param {Block[]} blocks
 * @param {Block} block
 */
function simplify(blocks, block) {
  const item = itemBegunBy(blocks, block);
  const previous = blocks[blocks.indexOf(block) - 1];
  const beginsQuote = openedBetween(previous?.parent ?? null, block.parent).at(-1)?.kind === "quote";
  if (block.kind === "heading" || block.kind === "code" && isEmpty(block)) setLevel(block, 0);
  else if (item) outdent(blocks, item);
  else if (block.parent && beginsQuote) leaveQuote(blocks, [block], block.parent);
  else return false;
  return true;
}

/**
 * Ends code in which Enter was pressed on two empty last lines.
 * @param {Excerpt} excerpt
 * @param {Point} point
 */
function leaveCode(excerpt, { block, index }) {
  const tokens = tokensOf(block);
  const blank = /\n[ \t]*\n[ \t]*$/.exec(wordsOf(tokens.slice(-200)))?.[0].length ?? 0;
  if (index < tokens.length || blank === 0) return null;
  splice(block, index - blank, index, []);
  return paragraphAfter(excerpt, block);
}

/**
 * Begins an empty paragraph or item behind a block.
 * @param {Excerpt} excerpt
 * @param {Block} block
 */
export function paragraphAfter(excerpt, block) {
  const { blocks } = excerpt;
  const next = newBlock("paragraph", block.parent);
  blocks.splice(blocks.indexOf(block) + 1, 0, next);
  if (isItem(block.parent)) move(blocks.slice(blocks.indexOf(next)), block.parent, nextItem(block.parent));
  return commit(excerpt, startOf(next));
}

/** @type {Action} */
export function enter(state) {
  const selection = selectionIn(state);
  const { excerpt, start } = selection;
  const { blocks } = excerpt;
  if (isOpaque(start.block) && start.block === selection.end.block) return paragraphAfter(excerpt, start.block);
  if (start.block.kind === "code") {
    const indent = /(?:^|\n)([ \t]*)[^\n]*$/.exec(wordsOf(tokensOf(start.block).slice(Math.max(0, start.index - 500), start.index)))?.[1];
    return selection.isEmpty && leaveCode(excerpt, start) || replaceText(state, state.selection.main, "\n" + indent, "input");
  }
  if (selection.isEmpty && isEmpty(start.block) && start.block.kind !== "title") {
    const { block } = start;
    if (simplify(blocks, block)) return commit(excerpt, start);
    if (block.parent) {
      move(isItem(block.parent) ? blocks.slice(blocks.indexOf(block)) : [block], block.parent, block.parent.parent);
      return commit(excerpt, start);
    }
    splice(block, 0, 0, []);
    block.head = filler;
  }
  const point = selection.isEmpty ? start : remove(excerpt, start, selection.end);
  const tokens = tokensOf(point.block);
  const label = tokens[point.index - 1]?.marks.find((mark) => mark.open.startsWith("[["));
  const index = label ? Math.max(point.index, tokens.findLastIndex((token) => token.marks.includes(label)) + 1) : point.index;
  return commit(excerpt, split(blocks, { block: point.block, index }));
}

/**
 * Shift+Enter.
 * @type {Action}
 */
export function breakLine(state) {
  const selection = selectionIn(state);
  if (selection.start.block.kind === "code") return replaceText(state, state.selection.main, "\n", "input");
  const marks = marksAt(state, selection).filter((mark) => !isLiteral(mark));
  const { block, index } = remove(selection.excerpt, selection.start, selection.end);
  splice(block, index, index, [newToken("break", "<br>", "\n", marks)]);
  return commit(selection.excerpt, { block, index: index + 1 }, undefined, { effects: setPending.of(marks) });
}

/**
 * Returns the index that lies one step from a point, within its block.
 * @param {Point} point
 * @param {boolean} isForward
 * @param {Step} step
 */
export function indexBeside({ block, index }, isForward, step) {
  const tokens = tokensOf(block);
  const sign = isForward ? 1 : -1;
  const next = () => tokens[isForward ? index : index - 1];
  const isWord = () => next()?.kind === "char" && /[\p{L}\p{N}_]/u.test(next().shows);
  if (step === "word") while (isSpace(next())) index += sign;
  if (step === "word" && isWord()) while (isWord()) index += sign;
  else if (next()) index += sign;
  return index;
}

/**
 * Removes the border between the block with the cursor and its neighbor. A table or figure is selected first.
 * @param {Excerpt} excerpt
 * @param {Block} block
 * @param {boolean} isForward
 * @returns {TransactionSpec}
 */
function eraseBorder(excerpt, block, isForward) {
  const { blocks } = excerpt;
  if (!isForward && (continueItem(blocks, block) || simplify(blocks, block))) return commit(excerpt, startOf(block));
  const other = blocks[blocks.indexOf(block) + (isForward ? 1 : -1)];
  if (!other) return {};
  const [first, second] = isForward ? [block, other] : [other, block];
  const isBlank = (/** @type {Block} */ part) => part.kind === "paragraph" && isEmpty(part);
  if (isOpaque(other) && !(isBlank(block) && isForward)) {
    return { selection: { anchor: placeOf(excerpt, startOf(other)), head: placeOf(excerpt, endOf(other)) }, scrollIntoView: true };
  }
  if (isBlank(first) && !isBlank(second) && (!first.parent || chainOf(second.parent).includes(first.parent) || isForward)) {
    blocks.splice(blocks.indexOf(first), 1);
    return commit(excerpt, startOf(second));
  }
  const point = endOf(first);
  if ((first.kind === "code") !== (second.kind === "code") && !isEmpty(second)) {
    return { selection: { anchor: placeOf(excerpt, isForward ? startOf(second) : point) }, scrollIntoView: true };
  }
  join(blocks, first, second);
  return commit(excerpt, point, point, { userEvent: "delete" });
}

/**
 * @param {boolean} isForward
 * @param {Step} step
 * @returns {Action}
 */
export const erase = (isForward, step) => (state) => {
  const { excerpt, start, end, isEmpty: isCursor } = selectionIn(state);
  const { blocks } = excerpt;
  const userEvent = isForward ? "delete.forward" : "delete.backward";
  if (isOpaque(start.block) && start.block === end.block && !isCursor) {
    const next = blocks[blocks.indexOf(start.block) + 1];
    if (!next || isOpaque(next)) return replaceText(state, state.selection.main, "", userEvent);
    blocks.splice(blocks.indexOf(start.block), 1);
    return commit(excerpt, startOf(next));
  }
  if (!isCursor) return replaceText(state, state.selection.main, "", userEvent);
  if (isOpaque(start.block)) return {};
  const index = indexBeside(start, isForward, step);
  if (index === start.index) return eraseBorder(excerpt, start.block, isForward);
  const from = placeOf(excerpt, { block: start.block, index: Math.min(index, start.index) }, true);
  const to = placeOf(excerpt, { block: start.block, index: Math.max(index, start.index) });
  return replaceText(state, { from, to }, "", userEvent);
};
