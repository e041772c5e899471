// Keeps the cursor where the writer can see it, and moves it over what the writer sees.
import { EditorSelection } from "@codemirror/state";
import { isDivider, isOpaque } from "../markdown/blocks.js";
import { beginsWithProperties, mostProperties } from "../markdown/front-matter.js";
import { cellAt, readTable, textOfCell } from "../markdown/table.js";
import { extendCells } from "./cells.js";
import { blockAt, cellWith, endOf, excerptAround, lastIndexOf, placeOf, pointAt, selectedWhole, selectionIn, startOf } from "./excerpt.js";
import { layout } from "./layout.js";
import { contentOf, isInSource, openedSource, openSource } from "./source.js";
import { goToCell, paragraphBeside } from "./table.js";
import { indexBeside } from "./text.js";

/** @import { EditorState, SelectionRange, TransactionSpec } from "@codemirror/state" */
/** @import { ReadBlock } from "../markdown/blocks.js" */
/** @import { Action } from "./excerpt.js" */
/** @import { Step } from "./text.js" */

/**
 * Returns the place for a cursor that is nearest to another.
 * @param {EditorState} state
 * @param {number} place
 */
function nearestCursor(state, place) {
  const page = excerptAround(state, { from: place, to: place });
  const { kind, origin } = blockAt(page, place, 1);
  if (kind === "figure") {
    const [start, end] = [page.at + origin.start, page.at + origin.to];
    const content = contentOf(state.sliceDoc(start, end));
    return place <= start ? start + content.from : place >= end ? start + content.to : place;
  }
  if (kind === "table") {
    const table = readTable(origin);
    const { row, column } = cellAt(table, place - page.at);
    const text = textOfCell(table.source, table.rows[row].cells[column]);
    const own = cellWith(page, state.selection.main);
    const end = own?.row === row && own.column === column && own.block.origin === origin ? own.to : page.at + text.to;
    place = Math.min(Math.max(place, page.at + text.from), end);
  }
  const { excerpt, start } = selectionIn(state, { from: place, to: place });
  return placeOf(excerpt, start);
}

/**
 * Returns the selection that is nearest to a range, and has no marker at its ends.
 * @param {EditorState} state
 * @param {SelectionRange} range
 * @returns {SelectionRange}
 */
export function snap(state, range) {
  if (isInSource(state, range)) return range;
  if (range.empty) {
    const page = excerptAround(state, range);
    const block = blockAt(page, range.head, 1);
    if (isDivider(block)) return EditorSelection.range(page.at + block.origin.start, page.at + block.origin.to);
    const place = nearestCursor(state, range.head);
    return place === range.head ? range : EditorSelection.cursor(place, 0, undefined, range.goalColumn);
  }
  /** @type {(place: number, side: number) => number} */
  function nearestEnd(place, side) {
    const page = excerptAround(state, { from: place, to: place });
    if (!cellWith(page, range)) return placeOf(page, pointAt(page, place, side), side > 0);
    const { excerpt, start, end } = selectionIn(state, range);
    return placeOf(excerpt, side > 0 ? start : end, side > 0);
  }
  const from = nearestEnd(range.from, 1);
  const to = nearestEnd(range.to, -1);
  if (from >= to) return snap(state, EditorSelection.cursor(range.head));
  if (from === range.from && to === range.to) return range;
  return range.head < range.anchor ? EditorSelection.range(to, from, range.goalColumn) : EditorSelection.range(from, to, range.goalColumn);
}

/** @type {(anchor: number, head?: number) => TransactionSpec} */
const select = (anchor, head = anchor) => ({ selection: { anchor, head }, scrollIntoView: true, userEvent: "select" });

/**
 * Returns the block with the cursor, and its neighbor on one side.
 * @param {EditorState} state
 * @param {boolean} isForward
 */
export function blocksAtCursor(state, isForward) {
  const { head, anchor } = state.selection.main;
  const excerpt = excerptAround(state, { from: head, to: head });
  const block = blockAt(excerpt, head, head > anchor ? -1 : 1);
  /** @type {ReadBlock | undefined} */
  const other = excerpt.blocks[excerpt.blocks.indexOf(block) + (isForward ? 1 : -1)];
  return { excerpt, block, other };
}

/**
 * Moves the cursor into the next block. If the page ends in something else than text, a paragraph begins there.
 * @param {boolean} isForward
 * @returns {Action}
 */
export const leaveBlock = (isForward) => (state) => {
  const { excerpt, block, other } = blocksAtCursor(state, isForward);
  if (other) return select(placeOf(excerpt, isForward ? startOf(other) : endOf(other)));
  const isFrontMatter = !isForward && hasProperties(state);
  return (isOpaque(block) || block.kind === "code") && !isFrontMatter ? paragraphBeside(isForward)(state) : {};
};

/**
 * Moves to the cell beside, above or below, or else out of the table.
 * @param {boolean} isForward
 * @param {boolean} isVertical
 * @returns {Action}
 */
export const leaveCell = (isForward, isVertical) => (state) => {
  const excerpt = excerptAround(state, state.selection.main);
  const cell = cellWith(excerpt, state.selection.main);
  if (!cell) return null;
  const { rows } = cell.table;
  const sign = isForward ? 1 : -1;
  if (isVertical) {
    const row = rows[cell.row + sign];
    return (row ? goToCell(cell.from, cell.row + sign, Math.min(cell.column, row.cells.length - 1)) : leaveBlock(isForward))(state);
  }
  const cells = rows.flatMap((row) => row.cells);
  const other = cells[cells.indexOf(rows[cell.row].cells[cell.column]) + sign];
  return other ? select(excerpt.at + textOfCell(excerpt.source, other)[isForward ? "from" : "to"]) : leaveBlock(isForward)(state);
};

/**
 * Closes the open source, and puts the cursor beside it.
 * @param {boolean} isForward
 * @returns {Action}
 */
export const leaveSource = (isForward) => (state) => {
  const source = state.field(openedSource);
  if (!source) return null;
  const edge = isForward ? source.to : source.from;
  if (!source.isBlock) return { selection: { anchor: edge }, effects: openSource.of(null) };
  const atEdge = state.update({ selection: { anchor: edge }, filter: false }).state;
  return leaveBlock(isForward)(atEdge);
};

/**
 * The keys Left and Right.
 * @param {boolean} isForward
 * @param {Step} step
 * @param {boolean} extend
 * @returns {Action}
 */
export const moveCursor = (isForward, step, extend) => (state) => {
  const { main } = state.selection;
  const source = state.field(openedSource);
  if (source) return main.empty && !extend && main.head === (isForward ? source.to : source.from) ? leaveSource(isForward)(state) : null;
  if (!extend && selectedWhole(state)) return leaveBlock(isForward)(state);
  if (!main.empty && !extend) return select(isForward ? main.to : main.from);
  const isInCell = cellWith(excerptAround(state, { from: main.head, to: main.head }), main) !== null;
  const { excerpt, other } = blocksAtCursor(state, isForward);
  const cell = isInCell ? selectionIn(state, { from: main.head, to: main.head }) : null;
  const point = cell?.start ?? pointAt(excerpt, main.head, main.head > main.anchor ? -1 : 1);
  const index = isOpaque(point.block) ? Number(isForward) : indexBeside(point, isForward, step);
  if (index !== point.index && (extend || isOpaque(point.block) || index <= lastIndexOf(point.block))) {
    const head = placeOf(cell?.excerpt ?? excerpt, { block: point.block, index });
    return select(extend ? main.anchor : head, head);
  }
  if (!extend) return (isInCell ? leaveCell(isForward, false) : leaveBlock(isForward))(state);
  if (isInCell) return extendCells(0, isForward ? 1 : -1)(state);
  return other ? select(main.anchor, placeOf(excerpt, isForward === isOpaque(other) ? endOf(other) : startOf(other))) : {};
};

/**
 * Selects the page without its properties, which typing would otherwise replace.
 * @type {Action}
 */
export const selectAll = (state) => select(hasProperties(state) ? state.field(layout).units[1]?.from ?? 0 : 0, state.doc.length);

/** @param {EditorState} state */
export const hasProperties = (state) => /^[-+]{3}/.test(state.sliceDoc(0, 3)) && beginsWithProperties(state.sliceDoc(0, mostProperties));

/**
 * Returns the first place in text, where a cursor opens no source.
 * @param {EditorState} state
 */
export function firstTextPlace(state) {
  const excerpt = excerptAround(state, { from: 0, to: 0 });
  return placeOf(excerpt, startOf(excerpt.blocks.find((block) => !isOpaque(block)) ?? excerpt.blocks[0]));
}
