// A range of cells. It reaches from the cell with the cursor to a corner, until the cursor moves.
import { newBlock, readCell } from "../markdown/blocks.js";
import { tokensOf, wordsOf } from "../markdown/tokens.js";
import { corner, setCorner } from "./corner.js";
import { cellWith, excerptAround } from "./excerpt.js";
import { changeCells, editTable, emptyCell } from "./table.js";

/** @import { EditorState } from "@codemirror/state" */
/** @import { Action } from "./excerpt.js" */

/** @param {EditorState} state */
export const cellAtCursor = (state) => cellWith(excerptAround(state, state.selection.main), state.selection.main);

/**
 * Returns the first and last selected row and column, or null.
 * @param {EditorState} state
 */
export function selectedCells(state) {
  const far = state.field(corner);
  const cell = far && cellAtCursor(state);
  if (!far || !cell) return null;
  const [top, bottom] = [Math.min(cell.row, far.row), Math.max(cell.row, far.row)];
  const [left, right] = [Math.min(cell.column, far.column), Math.max(cell.column, far.column)];
  return { cell, top, bottom, left, right };
}

/**
 * Moves the corner. Beyond the first or last row, the table is selected as a whole.
 * @type {(rows: number, columns: number) => Action}
 */
export const extendCells = (rows, columns) => (state) => {
  const excerpt = excerptAround(state, state.selection.main);
  const cell = cellWith(excerpt, state.selection.main);
  if (!cell) return null;
  const old = state.field(corner) ?? cell;
  const row = old.row + rows;
  const column = Math.max(0, Math.min(old.column + columns, cell.table.width - 1));
  if (cell.table.rows[row]) return { effects: setCorner.of({ row, column }) };
  return { selection: { anchor: excerpt.at + cell.block.origin.start, head: excerpt.at + cell.block.origin.to } };
};

/** @type {Action} */
export function clearCells(state) {
  const range = selectedCells(state);
  const done = range && editTable(state, state.selection.main, (grid) => {
    for (const line of grid.rows.slice(range.top, range.bottom + 1)) {
      const hasText = line.cells.slice(range.left, range.right + 1).join("").trim() !== "";
      if (hasText) changeCells(line, 0, (cells) => cells.fill(emptyCell, range.left, range.right + 1));
    }
    Object.assign(grid, { row: range.top, column: range.left });
  });
  return done && { ...done, effects: setCorner.of(null) };
}

/**
 * Returns a table. An empty first row gets another above it, because pasting skips an empty header.
 * @param {string[][]} rows have Markdown.
 */
function tableOf(rows) {
  const lines = [rows[0], rows[0].map(() => "---"), ...rows.slice(rows[0].join("") === "" ? 0 : 1)];
  return lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/**
 * Is copySelection for a range of cells, whose words are parted by tabs. It is null without one.
 * @param {EditorState} state
 */
export function copyCells(state) {
  const range = selectedCells(state);
  if (!range) return null;
  const { cell: { table, block }, top, bottom, left, right } = range;
  const rows = table.rows.slice(top, bottom + 1).map(({ cells }) => (
    Array.from({ length: right - left + 1 }, (_, i) => cells[left + i]).map((cell) => cell ? table.source.slice(cell.from, cell.to).trim() : "")
  ));
  /** @param {string} source */
  function plain(source) {
    const words = wordsOf(tokensOf(readCell(source, block.origin.parser)));
    return /[\t\n]/.test(words) ? `"${words.replaceAll('"', '""')}"` : words;
  }
  const markdown = tableOf(rows);
  return { markdown, blocks: [newBlock("table", null, { body: markdown })], words: rows.map((cells) => cells.map(plain).join("\t")).join("\n") };
}

/**
 * Returns the table that a text with tabs stands for, or "" if its lines differ in their number of cells.
 * @param {string} text
 * @param {number} leastRows
 */
export function tableFromTabs(text, leastRows) {
  /** @type {string[][]} */
  const rows = [[]];
  for (const [, quoted, bare, end] of text.replace(/\n?$/, "\n").matchAll(/(?:"((?:[^"]|"")*)"|([^\t\n]*))([\t\n])/g)) {
    const words = bare ?? (/["\t\n]/.test(quoted) ? quoted.replaceAll('""', '"') : `"${quoted}"`);
    const escaped = words.trim().replace(/(https?:\/\/[^\s|]+)|[\\|*`<[~$]|\b_|_\b|([=%])(?=\2)|&(?=#?\w+;)/g, (char, address) => address ?? "\\" + char);
    rows[rows.length - 1].push(escaped.replaceAll("\n", "<br>"));
    if (end === "\n") rows.push([]);
  }
  rows.pop();
  const isEven = rows.every((cells) => cells.length > 1 && cells.length === rows[0].length);
  return isEven && rows.length >= leastRows && rows.some(([first]) => first) ? tableOf(rows) : "";
}
