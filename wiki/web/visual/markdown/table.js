// Finds the cells of a table in its source.
import { lineEnd } from "./blocks.js";
import { matchMargin } from "./container.js";
import { formulaEnd } from "./formula.js";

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
 * Leaves out the bars within formulas, if a row has enough others.
 * @param {string} line
 * @param {number[]} bars
 * @param {number} needed
 */
function outsideFormulas(line, bars, needed) {
  if (bars.length <= needed) return bars;
  let outside = bars;
  let done = 0;
  for (const { index } of line.matchAll(/(`+).*?\1|\\.|\$/g)) {
    const end = index < done ? -1 : formulaEnd(line, index);
    if (end < 0) continue;
    outside = outside.filter((at) => at < index || at >= end);
    done = end;
  }
  return outside.length < needed ? bars : outside;
}

/**
 * Leaves out the bars within formulas, links and code, if a row has too many. See wiki/markdown/cellbars.go.
 * @param {string} line
 * @param {number[]} bars
 * @param {number} needed
 */
function betweenCells(line, bars, needed) {
  const outside = outsideFormulas(line, bars, needed);
  if (outside.length <= needed) return outside;
  const masked = line.replace(/(`+)(?!`)(.*?\1)?|\\.|\[(\[[^[\]]+\]\]|[^[\]]*\]\([^()]*\))/g, withoutBars);
  return outside.filter((at) => masked[at] === "|");
}

/** @param {string} text */
const withoutBars = (text) => text.replaceAll("|", "!");

/** @param {string} ruler may have the margin of a quotation. */
const widthOf = (ruler) => ruler.match(/-+/g)?.length ?? 0;

/**
 * Returns a text of the same length for the parser of blocks, which takes each bar of a header for the end of a cell.
 * @param {string} source
 */
export function withPlainHeaders(source) {
  return source.replace(/^.+(?=\n([-:|> \t]+)$)/gm, (line, ruler) => {
    const margin = /^([\s>]|([-*+]|\d+[.)]) )*/.exec(line)?.[0].length ?? 0;
    const { cells } = readRow(line, margin, line.length, widthOf(ruler), Infinity);
    return cells.reduce((text, { from, to }) => text.slice(0, from) + withoutBars(line.slice(from, to)) + line.slice(to), line);
  });
}

/**
 * @param {string} source
 * @param {number} from
 * @param {number} to
 * @param {number} width is the number of columns.
 * @param {number} most is the most cells; the last one takes the rest.
 * @returns {Row}
 */
function readRow(source, from, to, width, most = width) {
  const line = source.slice(from, to);
  const start = /^\s*\|?/.exec(line)?.[0].length ?? 0;
  const closed = line.search(/(?<!\\)\|\s*$/);
  const end = closed >= start ? closed : line.length;
  const inner = Array.from(line.matchAll(/(?<!\\)\|/g), (bar) => bar.index).filter((at) => at >= start && at < end);
  const bars = betweenCells(line, inner, width - 1).slice(0, most - 1);
  const cells = [start - 1, ...bars].map((bar, i) => ({ from: from + bar + 1, to: from + (bars[i] ?? end) }));
  return { from, to, cells };
}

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
