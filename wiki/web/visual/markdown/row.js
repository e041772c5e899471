// Cuts a row of a table into its cells.
import { formulaEnd } from "./formula.js";

/** @import { Range } from "../interface.js" */
/** @import { Row } from "./table.js" */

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
export const widthOf = (ruler) => ruler.match(/-+/g)?.length ?? 0;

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
export function readRow(source, from, to, width, most = width) {
  const line = source.slice(from, to);
  const start = /^\s*\|?/.exec(line)?.[0].length ?? 0;
  const closed = line.search(/(?<!\\)\|\s*$/);
  const end = closed >= start ? closed : line.length;
  const inner = Array.from(line.matchAll(/(?<!\\)\|/g), (bar) => bar.index).filter((at) => at >= start && at < end);
  const bars = betweenCells(line, inner, width - 1).slice(0, most - 1);
  const cells = [start - 1, ...bars].map((bar, i) => ({ from: from + bar + 1, to: from + (bars[i] ?? end) }));
  return { from, to, cells };
}
