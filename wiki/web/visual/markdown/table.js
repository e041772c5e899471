// Finds the cells of a table in its source.
import { lineEnd } from "./blocks.js";
import { matchMargin } from "./container.js";
import { readRow, widthOf } from "./row.js";

/** @import { Range } from "../interface.js" */
/** @import { Origin } from "./blocks.js" */

/**
 * A Row is a line without its margin. Each cell is all that stands between two bars.
 * @typedef {Range & {cells: Range[]}} Row
 */

/**
 * @typedef {object} Table
 * @property {string} source
 * @property {Row[]} rows the header first.
 * @property {Row} ruler is the line below the header.
 * @property {number} width is the number of columns. A row may have fewer cells.
 */

/**
 * @param {Pick<Origin, "source" | "start" | "to" | "parent">} origin
 * @returns {Table}
 */
export function readTable({ source, start, to, parent }) {
  const below = lineEnd(source, start) + 1;
  const header = readRow(source, start, below - 1, widthOf(source.slice(below, lineEnd(source, below))), Infinity);
  const width = header.cells.length;
  const rows = [header];
  for (let from = header.to + 1; from <= to; from = lineEnd(source, from) + 1) {
    const end = lineEnd(source, from);
    rows.push(readRow(source, from + matchMargin(source.slice(from, end), parent).length, end, width));
  }
  const [ruler] = rows.splice(1, 1);
  return { source, rows, ruler, width };
}

/**
 * Returns the text of a cell without its padding. That of an empty cell lies behind the first space.
 * @param {string} source
 * @param {Range} cell
 * @returns {Range}
 */
export function textOfCell(source, cell) {
  const padded = source.slice(cell.from, cell.to);
  const text = padded.replace(/^[ \t]+|[ \t]+$/g, "");
  const from = cell.from + (text ? padded.indexOf(text) : Math.min(1, padded.length));
  return { from, to: from + text.length };
}

/**
 * Returns the cell that is nearest to a place.
 * @param {Table} table
 * @param {number} at
 */
export function cellAt({ rows }, at) {
  const row = Math.max(0, rows.findLastIndex(({ from }) => from <= at));
  const column = Math.max(0, rows[row].cells.findLastIndex(({ from }) => from <= at));
  return { row, column };
}

/**
 * @param {Table} table
 * @param {number} column
 * @returns {"" | "left" | "center" | "right"}
 */
export function alignmentOf({ source, ruler }, column) {
  const cell = ruler.cells[column];
  const rule = cell ? source.slice(cell.from, cell.to).trim() : "";
  if (rule.endsWith(":")) return rule.startsWith(":") ? "center" : "right";
  return rule.startsWith(":") ? "left" : "";
}
