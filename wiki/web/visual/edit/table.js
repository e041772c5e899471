// Moves between the cells of a table, and adds, moves and removes its rows and columns.
import { newBlock } from "../markdown/blocks.js";
import { marginOf } from "../markdown/container.js";
import { readTable, textOfCell } from "../markdown/table.js";
import { difference } from "../markdown/write.js";
import { cellWith, checked, commit, endOf, excerptAround, refuse, startOf } from "./excerpt.js";
import { paragraphAfter, remove } from "./text.js";

/** @import { EditorState, TransactionSpec } from "@codemirror/state" */
/** @import { Range } from "../interface.js" */
/** @import { Origin } from "../markdown/blocks.js" */
/** @import { Row, Table } from "../markdown/table.js" */
/** @import { Action } from "./excerpt.js" */

/**
 * A Line is a row while it is edited. It keeps its source until its cells change.
 * @typedef {{source: string | null, cells: string[]}} Line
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
  return { source: source.slice(from, to), cells: cells.map((cell) => source.slice(cell.from, cell.to)) };
}

/** @param {Grid} grid */
const widthOf = (grid) => grid.rows[0].cells.length;

/** @type {(grid: Grid) => Line} */
const emptyRow = (grid) => ({ source: null, cells: Array(widthOf(grid)).fill(emptyCell) });

/**
 * Changes the cells of a line, after giving it those that it lacks.
 * @type {(line: Line, width: number, change?: (cells: string[]) => void) => void}
 */
export function changeCells(line, width, change) {
  while (line.cells.length < width) line.cells.push(emptyCell);
  change?.(line.cells);
  line.source = null;
}

/** @type {(grid: Grid, change: (cells: string[], isRuler: boolean) => void) => void} */
function changeColumns(grid, change) {
  const width = widthOf(grid);
  for (const line of [grid.ruler, ...grid.rows]) changeCells(line, width, (cells) => change(cells, line === grid.ruler));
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
  const changes = lines.length !== old.length ? [difference(table.source.slice(origin.start, origin.to), source, at)]
    : old.map(({ from, to }, i) => difference(table.source.slice(from, to), lines[i], excerpt.at + from));
  const written = readTable({ source, start: 0, to: source.length, parent: origin.parent });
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
  grid.rows.splice(grid.row + step, 0, ...grid.rows.splice(grid.row, 1));
  grid.row += step;
});

export const removeRow = regridding((grid) => {
  if (grid.rows.length === 1) return tr("A table needs its first row. To remove it all, choose Table, then Remove table.");
  grid.rows.splice(grid.row, 1);
  if (grid.row === 0) changeCells(grid.rows[0], grid.ruler.cells.length);
  grid.row = Math.min(grid.row, grid.rows.length - 1);
});

/** @type {(grid: Grid, column: number) => void} */
const insertColumn = (grid, column) => changeColumns(grid, (cells, isRuler) => cells.splice(column, 0, isRuler ? " --- " : emptyCell));

/** @type {(step: 0 | 1) => Action} */
export const addColumn = (step) => regridding((grid) => {
  grid.column += step;
  insertColumn(grid, grid.column);
});

/** @type {(step: 1 | -1) => Action} */
export const moveColumn = (step) => regridding((grid) => {
  const to = grid.column + step;
  if (to < 0 || to === widthOf(grid)) return to < 0 ? tr("This is the first column already.") : tr("This is the last column already.");
  changeColumns(grid, (cells) => cells.splice(to, 0, ...cells.splice(grid.column, 1)));
  grid.column = to;
});

export const removeColumn = regridding((grid) => {
  if (widthOf(grid) === 1) return tr("A table needs one column. To remove it all, choose Table, then Remove table.");
  changeColumns(grid, (cells) => cells.splice(grid.column, 1));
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
 * Begins a paragraph above or below the block with the cursor, whatever that is.
 * @type {(isBelow: boolean) => Action}
 */
export const paragraphBeside = (isBelow) => (state) => {
  const { main } = state.selection;
  const excerpt = excerptAround(state, main);
  const index = Math.max(0, excerpt.blocks.findLastIndex(({ origin }) => excerpt.at + origin.from <= main.head));
  if (isBelow) return paragraphAfter(excerpt, excerpt.blocks[index]);
  if (excerpt.blocks[index].origin.start === excerpt.blocks[index].origin.to) return {};
  const paragraph = newBlock("paragraph", excerpt.blocks[index].parent);
  /** @type {import("../markdown/blocks.js").Block[]} */ (excerpt.blocks).splice(index, 0, paragraph);
  return commit(excerpt, startOf(paragraph));
};
