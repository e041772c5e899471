// Moves between the cells of a table, and adds, moves and removes its rows and columns.
import { newBlock } from "../markdown/blocks.js";
import { marginOf } from "../markdown/container.js";
import { readTable, textOfCell } from "../markdown/table.js";
import { titlePlace } from "../markdown/front-matter.js";
import { difference } from "../markdown/write.js";
import { cellWith, checked, commit, endOf, excerptAround, refuse, startOf } from "./excerpt.js";
import { changesAround } from "./kept.js";
import { paragraphAfter, remove } from "./text.js";

/** @import { EditorState, TransactionSpec } from "@codemirror/state" */
/** @import { Change, Range } from "../interface.js" */
/** @import { Origin } from "../markdown/blocks.js" */
/** @import { Row, Table } from "../markdown/table.js" */
/** @import { Action } from "./excerpt.js" */

/**
 * A Line is a row while it is edited. It keeps its source until its cells change. A cell that is neither new nor moved
 * has an origin, which is its range in the old source.
 * @typedef {{source: string | null, cells: string[], origins: (Range | undefined)[]}} Line
 */

/**
 * A Grid is a table while it is edited, with the cell that gets the cursor. The ruler is not among its rows.
 * @typedef {{rows: Line[], ruler: Line, row: number, column: number}} Grid
 */

/** @typedef {(grid: Grid) => string | void} Regrid changes a grid, or returns why it cannot. */

/** The most cells that a table gets by pasting. */
const mostCells = 20000;
export const emptyCell = "  ";
const headerIsFixed = tr("The first row names the columns, so it stays the first.");

/** @type {(table: Table, row: Row) => Line} */
function lineOf({ source }, { from, to, cells }) {
  return { source: source.slice(from, to), cells: cells.map((cell) => source.slice(cell.from, cell.to)), origins: [...cells] };
}

/** @param {Grid} grid */
const widthOf = (grid) => grid.rows[0].cells.length;

/** @type {(grid: Grid) => Line} */
const emptyRow = (grid) => ({ source: null, cells: Array(widthOf(grid)).fill(emptyCell), origins: [] });

/**
 * Changes the cells of a line, after giving it those that it lacks.
 * @type {(line: Line, width: number, change?: (cells: string[]) => void) => void}
 */
export function changeCells(line, width, change) {
  while (line.cells.length < width) line.cells.push(emptyCell);
  change?.(line.cells);
  line.source = null;
}

/**
 * Removes a column, and returns its cells, that of the ruler first.
 * @type {(grid: Grid, column: number) => string[]}
 */
function cutColumn(grid, column) {
  const width = widthOf(grid);
  return [grid.ruler, ...grid.rows].map((line) => {
    changeCells(line, width);
    line.origins.splice(column, 1);
    return line.cells.splice(column, 1)[0];
  });
}

/** @type {(grid: Grid, column: number, cells?: string[]) => void} */
function insertColumn(grid, column, cells = [" --- "]) {
  const width = widthOf(grid);
  [grid.ruler, ...grid.rows].forEach((line, i) => {
    changeCells(line, width);
    line.origins.splice(column, 0, undefined);
    line.cells.splice(column, 0, cells[i] ?? emptyCell);
  });
}

/**
 * Returns the changes between the cells that stay as they are.
 * @param {Origin} origin is that of the old table.
 * @param {Grid} grid
 * @param {Table} written
 * @param {number} at is where the table begins in the page.
 */
function changesOfTable({ source, start, to }, grid, written, at) {
  const old = source.slice(start, to);
  const rows = written.rows.toSpliced(1, 0, written.ruler);
  const kept = grid.rows.toSpliced(1, 0, grid.ruler).flatMap(({ origins }, row) => origins.flatMap((before, column) => {
    const now = rows[row].cells[column];
    const stays = before && now && source.slice(before.from, before.to) === written.source.slice(now.from, now.to);
    return stays ? [{ from: before.from - start, to: before.to - start, at: now.from }] : [];
  }));
  return changesAround(old, written.source, kept).flatMap(({ from, to, insert }) => differencesByRow(old.slice(from, to), insert, at + from));
}

/**
 * Compares what stands between two cells. The start of the next row is compared apart, so rows come and go as whole lines.
 * @param {string} old
 * @param {string} text
 * @param {number} at
 */
function differencesByRow(old, text, at) {
  const oldEnd = old.lastIndexOf("\n"), end = text.lastIndexOf("\n");
  if (oldEnd < 0 || end < 0) return [difference(old, text, at)];
  return [difference(old.slice(0, oldEnd), text.slice(0, end), at), difference(old.slice(oldEnd), text.slice(end), at + oldEnd)];
}

/**
 * Changes the table with a range, and puts the cursor at the end of a cell. It is null outside a table.
 * @param {EditorState} state
 * @param {Range} range
 * @param {Regrid} regrid
 * @returns {TransactionSpec | null}
 */
export function editTable(state, range, regrid) {
  const excerpt = excerptAround(state, range);
  const cell = cellWith(excerpt, range);
  if (!cell) return null;
  const { table, block: { origin }, row, column } = cell;
  const grid = { rows: table.rows.map((line) => lineOf(table, line)), ruler: lineOf(table, table.ruler), row, column };
  const why = regrid(grid);
  if (why) return refuse(why);
  if (grid.column >= grid.rows[grid.row].cells.length) changeCells(grid.rows[grid.row], widthOf(grid));
  const old = [table.rows[0], table.ruler, ...table.rows.slice(1)];
  const lines = [grid.rows[0], grid.ruler, ...grid.rows.slice(1)].map((line) => line.source ?? `|${line.cells.join("|")}|`);
  const margins = lines.map((_, i) => i === 0 ? "" : i < old.length ? table.source.slice(old[i - 1].to, old[i].from) : "\n" + marginOf(origin.parent));
  const source = lines.map((line, i) => margins[i] + line).join("");
  const at = excerpt.at + origin.start;
  const written = readTable({ source, start: 0, to: source.length, parent: origin.parent });
  const changes = changesOfTable(origin, grid, written, at);
  const anchor = at + textOfCell(source, written.rows[grid.row].cells[grid.column]).to;
  return { changes, selection: { anchor }, scrollIntoView: true, userEvent: "table", annotations: checked.of(true) };
}

/** @type {(regrid: Regrid) => Action} */
const regridding = (regrid) => (state) => editTable(state, state.selection.main, regrid);

/** @type {(step: 0 | 1) => Action} */
export const addRow = (step) => regridding((grid) => {
  if (grid.row + step === 0) return headerIsFixed;
  grid.row += step;
  grid.rows.splice(grid.row, 0, emptyRow(grid));
});

/** @type {(step: 1 | -1) => Action} */
export const moveRow = (step) => regridding((grid) => {
  if (grid.row === 0 || grid.row + step === 0) return headerIsFixed;
  if (grid.row + step === grid.rows.length) return tr("This is the last row already.");
  grid.rows[grid.row].origins = [];
  grid.rows.splice(grid.row + step, 0, ...grid.rows.splice(grid.row, 1));
  grid.row += step;
});

export const removeRow = regridding((grid) => {
  if (grid.rows.length === 1) return tr("A table needs its first row. To remove it all, choose Table, then Remove table.");
  grid.rows.splice(grid.row, 1);
  if (grid.row === 0) changeCells(grid.rows[0], grid.ruler.cells.length);
  grid.row = Math.min(grid.row, grid.rows.length - 1);
});

/** @type {(step: 0 | 1) => Action} */
export const addColumn = (step) => regridding((grid) => {
  grid.column += step;
  insertColumn(grid, grid.column);
});

/** @type {(step: 1 | -1) => Action} */
export const moveColumn = (step) => regridding((grid) => {
  const to = grid.column + step;
  if (to < 0 || to === widthOf(grid)) return to < 0 ? tr("This is the first column already.") : tr("This is the last column already.");
  insertColumn(grid, to, cutColumn(grid, grid.column));
  grid.column = to;
});

export const removeColumn = regridding((grid) => {
  if (widthOf(grid) === 1) return tr("A table needs one column. To remove it all, choose Table, then Remove table.");
  cutColumn(grid, grid.column);
  grid.column = Math.min(grid.column, widthOf(grid) - 1);
});

/** @type {(side: "left" | "center" | "right") => Action} */
export const alignColumn = (side) => regridding((grid) => {
  changeCells(grid.ruler, widthOf(grid), (cells) => {
    cells[grid.column] = cells[grid.column].replace(/[:-]+/, (rule) => {
      const [left, right] = [side === "center" ? ":" : "", side === "left" ? "" : ":"];
      return left + "-".repeat(Math.max(1, rule.length - left.length - right.length)) + right;
    });
  });
});

/**
 * Tab and Shift+Tab. Behind the last cell, a new row begins.
 * @type {(step: 1 | -1) => Action}
 */
export const nextCell = (step) => regridding((grid) => {
  const cell = Math.max(0, grid.row * widthOf(grid) + grid.column + step);
  grid.row = Math.floor(cell / widthOf(grid));
  grid.column = cell % widthOf(grid);
  grid.rows[grid.row] ??= emptyRow(grid);
});

/**
 * Enter goes to the cell below, and adds a row at the end. In an empty last row, it ends the table.
 * @type {Action}
 */
export function cellBelow(state) {
  let isEnded = false;
  const moved = regridding((grid) => {
    isEnded = grid.row > 0 && grid.row === grid.rows.length - 1 && grid.rows[grid.row].cells.join("").trim() === "";
    grid.rows[++grid.row] ??= emptyRow(grid);
  })(state);
  if (!isEnded) return moved;
  const excerpt = excerptAround(state, state.selection.main);
  const { block, table } = /** @type {NonNullable<ReturnType<typeof cellWith>>} */ (cellWith(excerpt, state.selection.main));
  block.origin.to = table.rows.length > 2 ? table.rows[table.rows.length - 2].to : table.ruler.to;
  const next = excerpt.blocks[excerpt.blocks.indexOf(block) + 1];
  if (next) next.origin.previous = null;
  return paragraphAfter(excerpt, block);
}

/**
 * Puts the cursor into a cell of the table at a place.
 * @type {(place: number, row: number, column: number) => Action}
 */
export const goToCell = (place, row, column) => (state) => {
  const excerpt = excerptAround(state, { from: place, to: place });
  const block = excerpt.blocks.find(({ kind, origin }) => kind === "table" && excerpt.at + origin.to >= place);
  const from = block ? excerpt.at + readTable(block.origin).rows[0].cells[0].from : place;
  return editTable(state, { from, to: from }, (grid) => void Object.assign(grid, { row, column }));
};

/**
 * Writes the cells of another table over those from a range on, and adds rows and columns as needed.
 * @param {EditorState} state
 * @param {Range} range
 * @param {Origin} origin
 */
export function fillCells(state, range, origin) {
  const table = readTable(origin);
  const rows = table.rows.map((row) => lineOf(table, row).cells).filter((cells, i) => i > 0 || cells.join("").trim() !== "");
  return editTable(state, range, (grid) => {
    if (Math.max(grid.rows.length, grid.row + rows.length) * Math.max(widthOf(grid), grid.column + table.width) > mostCells) {
      return tr("Nothing was pasted: the table would have more than %d cells.", mostCells);
    }
    while (widthOf(grid) < grid.column + table.width) insertColumn(grid, widthOf(grid));
    rows.forEach((pasted, i) => {
      const line = grid.rows[grid.row + i] ??= emptyRow(grid);
      changeCells(line, widthOf(grid), (cells) => cells.splice(grid.column, pasted.length, ...pasted.map((cell) => ` ${cell.trim()} `)));
    });
  }) ?? {};
}

/** @type {Action} */
export function removeTable(state) {
  const excerpt = excerptAround(state, state.selection.main);
  const block = cellWith(excerpt, state.selection.main)?.block;
  return block ? commit(excerpt, remove(excerpt, startOf(block), endOf(block))) : null;
}

/**
 * Has a new paragraph replace a blank of its gap. As an insertion, it would pass for Enter at the end of the block above,
 * and take along what another writer types there.
 * @param {EditorState} state
 * @param {TransactionSpec} spec
 * @returns {TransactionSpec}
 */
function withinGap(state, spec) {
  const [change, ...others] = /** @type {Change[]} */ (spec.changes ?? []);
  if (!change || change.from <= titlePlace(state.doc.toString())) return spec;
  const blank = state.sliceDoc(change.from - 1, change.from);
  if (blank.trim() !== "") return spec;
  return { ...spec, changes: [{ ...change, from: change.from - 1, insert: blank + change.insert }, ...others] };
}

/**
 * Begins a paragraph above or below the block with the cursor, whatever that is.
 * @type {(isBelow: boolean) => Action}
 */
export const paragraphBeside = (isBelow) => (state) => {
  const { main } = state.selection;
  const excerpt = excerptAround(state, main);
  const index = Math.max(0, excerpt.blocks.findLastIndex(({ origin }) => excerpt.at + origin.from <= main.head));
  if (isBelow) return withinGap(state, paragraphAfter(excerpt, excerpt.blocks[index]));
  if (excerpt.blocks[index].origin.start === excerpt.blocks[index].origin.to) return {};
  const paragraph = newBlock("paragraph", excerpt.blocks[index].parent);
  /** @type {import("../markdown/blocks.js").Block[]} */ (excerpt.blocks).splice(index, 0, paragraph);
  return withinGap(state, commit(excerpt, startOf(paragraph)));
};
