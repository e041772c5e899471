// An edit works on an excerpt: the blocks around the selection, or the one cell that has it.
import { Annotation, StateEffect } from "@codemirror/state";
import { isOpaque, readBlocks, readCell } from "../markdown/blocks.js";
import { settle } from "../markdown/settle.js";
import { cellAt, readTable, textOfCell } from "../markdown/table.js";
import { isSpace, tokensOf } from "../markdown/tokens.js";
import { layout, readAround } from "./layout.js";

/** @import { AnnotationType, EditorState, StateEffectType, TransactionSpec } from "@codemirror/state" */
/** @import { Range } from "../interface.js" */
/** @import { Block, ReadBlock } from "../markdown/blocks.js" */
/** @import { Draft, write } from "../markdown/write.js" */

/**
 * An Excerpt begins at a place of the page. A cell has the bars that it lacks at the ends of its row, and
 * the padding that it lacks before its right bar.
 * @typedef {Draft & {at: number, read: (source: string) => ReadBlock[], bars?: {left: string, right: string, padding: string}}} Excerpt
 */

/**
 * A Point lies before the token with this index. A table or figure counts as one token.
 * @typedef {{block: Block, index: number}} Point
 */

/**
 * An Action returns what a key or button does, or null if it does not apply.
 * @typedef {(state: EditorState) => TransactionSpec | null} Action
 */

/**
 * Marks a transaction whose changes are Markdown as it is meant.
 * @type {AnnotationType<boolean>}
 */
export const checked = Annotation.define();

/**
 * Tells the writer something.
 * @type {StateEffectType<string>}
 */
export const notice = StateEffect.define();

/**
 * @param {string} why
 * @returns {TransactionSpec}
 */
export const refuse = (why) => ({ effects: notice.of(why) });

/** @param {Block} block */
export const sizeOf = (block) => isOpaque(block) ? 1 : tokensOf(block).length;

/**
 * Returns the last index at which the cursor can stand. The name or attributes of a block hold only at its very end.
 * @param {Block} block
 */
export function lastIndexOf(block) {
  const tokens = tokensOf(block);
  const last = tokens.findLastIndex((token) => !isSpace(token));
  if (tokens[last]?.kind !== "hidden" || !/^[{^]/.test(tokens[last].source)) return sizeOf(block);
  const isSpaced = isSpace(tokens[last - 1]);
  return isSpaced || block.kind === "heading" ? last - Number(isSpaced) : sizeOf(block);
}

/** @type {(block: Block) => Point} */
export const startOf = (block) => ({ block, index: 0 });

/** @type {(block: Block) => Point} */
export const endOf = (block) => ({ block, index: sizeOf(block) });

/**
 * @param {EditorState} state
 * @param {Range} range
 * @returns {Omit<Excerpt, "blocks"> & {blocks: ReadBlock[]}}
 */
export function excerptAround(state, range) {
  const { at, source, context, blocks } = readAround(state.doc, state.field(layout), range, 2);
  const before = source.slice(0, blocks[0].origin.from);
  const after = source.slice(blocks[blocks.length - 1].origin.to);
  return { at, source, blocks, before, after, read: (text) => readBlocks(text, context).blocks };
}

/**
 * Returns the block with a place of the page. Between two blocks, a side below 0 picks the first.
 * @param {{at: number, blocks: ReadBlock[]}} excerpt
 * @param {number} place
 * @param {number} side
 */
export function blockAt({ at, blocks }, place, side) {
  if (side < 0) return blocks.findLast(({ origin }) => at + origin.start <= place) ?? blocks[0];
  return blocks.find(({ origin }) => at + origin.to >= place) ?? blocks[blocks.length - 1];
}

/**
 * Returns the point nearest to a place. Within a token, a side below 0 picks its end, as the end of a selection does.
 * @param {{at: number, blocks: ReadBlock[]}} excerpt
 * @param {number} place
 * @param {number} side
 * @returns {Point}
 */
export function pointAt(excerpt, place, side) {
  const block = blockAt(excerpt, place, side);
  const here = place - excerpt.at;
  if (isOpaque(block)) return { block, index: Number(side < 0 ? here > block.origin.start : here >= block.origin.to) };
  return { block, index: tokensOf(block).findLastIndex((token) => side < 0 ? token.from < here : token.to <= here) + 1 };
}

/**
 * Returns the place of a point in an excerpt that is as it was read.
 * @param {{at: number}} excerpt
 * @param {Point} point
 * @param {boolean} [isStart] of a selection, which lies behind the markers there.
 */
export function placeOf({ at }, { block, index }, isStart) {
  const { origin } = /** @type {ReadBlock} */ (block);
  if (isOpaque(block)) return at + (index === 0 ? origin.start : origin.to);
  const tokens = tokensOf(block);
  if (tokens[index] && (isStart || index === 0)) return at + tokens[index].from;
  return at + (tokens[index - 1]?.to ?? origin.textFrom);
}

/**
 * Returns the table's cell that has all of a range, or null. Its text has the spaces that were just typed at its end.
 * @param {{at: number, blocks: ReadBlock[]}} excerpt
 * @param {Range} range
 */
export function cellWith(excerpt, { from, to }) {
  const { at } = excerpt;
  const block = blockAt(excerpt, from, 1);
  if (block.kind !== "table") return null;
  const table = readTable(block.origin);
  const { row, column } = cellAt(table, from - at);
  const cell = table.rows[row].cells[column];
  if (from - at < cell.from || to - at > cell.to) return null;
  const text = textOfCell(table.source, cell);
  return { block, table, row, column, from: at + text.from, to: Math.max(at + text.to, to) };
}

/**
 * Returns the excerpt for an edit of a range, with the range as points.
 * @param {EditorState} state
 * @param {Range} [range]
 */
export function selectionIn(state, range = state.selection.main) {
  const page = excerptAround(state, range);
  const cell = cellWith(page, range);
  let excerpt = page;
  if (cell) {
    const source = state.sliceDoc(cell.from, cell.to);
    const read = (/** @type {string} */ text) => [readCell(text, state.field(layout).parser)];
    const row = cell.table.rows[cell.row];
    const { from, to } = row.cells[cell.column];
    const padding = page.source[cell.to - page.at] === "|" ? " " : "";
    const bars = { left: page.source[from - 1] === "|" ? "" : "| ", right: page.source[to] === "|" ? "" : " |", padding };
    excerpt = { at: cell.from, source, blocks: read(source), before: "", after: "", read, bars };
  }
  const start = pointAt(excerpt, range.from, 1);
  if (range.from === range.to) start.index = Math.min(start.index, lastIndexOf(start.block));
  const last = range.from === range.to ? start : pointAt(excerpt, range.to, -1);
  const isBackward = excerpt.blocks.findIndex((block) => block === last.block) < excerpt.blocks.findIndex((block) => block === start.block);
  const end = isBackward ? start : last;
  const isEmpty = start.block === end.block && start.index >= end.index;
  return { excerpt: /** @type {Excerpt} */ (excerpt), start, end: isEmpty ? start : end, isEmpty };
}

/**
 * Reports whether the selection is exactly one table or figure.
 * @param {EditorState} state
 */
export function selectedWhole(state) {
  if (state.selection.main.empty) return false;
  const { start, end, isEmpty } = selectionIn(state);
  return !isEmpty && start.block === end.block && isOpaque(start.block);
}

/**
 * Returns the blocks from one point to another.
 * @param {{excerpt: Excerpt, start: Point, end: Point}} selection
 */
export function blocksIn({ excerpt: { blocks }, start, end }) {
  return blocks.slice(blocks.indexOf(start.block), blocks.indexOf(end.block) + 1);
}

/**
 * Returns the place of a point in what was written.
 * @param {Excerpt} excerpt
 * @param {{output: ReturnType<typeof write>, blocks: ReadBlock[]}} written
 * @param {Point} point
 * @param {boolean} isStart
 */
function writtenPlace(excerpt, { output, blocks }, { block, index }, isStart) {
  const { origin } = blocks[excerpt.blocks.indexOf(block)];
  if (block.kind === "table") return textOfCell(origin.source, readTable(origin).rows[0].cells[0]).from;
  if (block.kind === "figure") return index === 0 ? origin.start : origin.to;
  const tokens = tokensOf(block);
  const before = tokens.slice(0, index).findLast((token) => token.source !== "");
  const after = tokens.slice(index).find((token) => token.source !== "");
  const place = after && (isStart || !before) ? output.places.get(after)?.from : before && output.places.get(before)?.to;
  return place ?? origin.textFrom;
}

/**
 * Returns the transaction that makes an edited excerpt part of the page, or one that says why it cannot be.
 * @param {Excerpt} excerpt
 * @param {Point} start of the selection afterwards.
 * @param {Point} [end]
 * @param {TransactionSpec} [more]
 * @returns {TransactionSpec}
 */
export function commit(excerpt, start, end = start, more = {}) {
  const written = settle(excerpt, excerpt.read);
  if (!written) return refuse(tr("Nothing was changed, because the page would then show something else. Switch to Markdown to make this change."));
  const { at, bars, source } = excerpt;
  const { text } = written.output;
  const changes = written.output.changes.map(({ from, to, insert }) => ({ from: at + from, to: at + to, insert }));
  const left = bars && !/^\p{L}/u.test(text) ? bars.left : ""; // the row could become a list, or lose this cell
  if (left) changes.unshift({ from: at, to: at, insert: left });
  const right = text.trim() === "" ? bars?.right : text.endsWith("\\") && bars?.padding; // it would escape the bar
  if (right) changes.push({ from: at + source.length, to: at + source.length, insert: right });
  const anchor = at + left.length + writtenPlace(excerpt, written, start, start !== end);
  const head = at + left.length + writtenPlace(excerpt, written, end, false);
  return { changes, selection: { anchor, head }, scrollIntoView: true, userEvent: "input.format", annotations: checked.of(true), ...more };
}
