// What the menus offer.
import { toggleFormat } from "../edit/format.js";
import { divider, insertBlock, insertFormula } from "../edit/insert.js";
import { reshaping, setCallout, setHeading, toggleCode, toggleList, toggleQuote } from "../edit/structure.js";
import * as table from "../edit/table.js";
import { isMac } from "./dom.js";

/** @import { Action } from "../edit/excerpt.js" */

/**
 * An Offer runs an action, or opens one of the editor's dialogs. The menu behind / also finds it by its other words.
 * @typedef {{label: string, does: Action | "link" | "file", keys?: string, words?: string}} Offer
 */

const mod = isMac ? "⌘" : "Ctrl";

export const newTable = insertBlock("|  |  |  |\n| --- | --- | --- |\n|  |  |  |");

/** @type {Offer[]} */
export const styles = [
  { label: "Text", does: reshaping(setHeading(0)), words: "paragraph" },
  ...[1, 2, 3].map((level) => ({ label: "Heading " + level, does: reshaping(setHeading(level)), keys: `${mod} Shift ${level}`, words: "h" + level })),
];

/** @type {Offer[]} */
const inline = [
  { label: "Link", does: "link", keys: mod + " K", words: "page address url" },
  { label: "Picture or file", does: "file", words: "image photo upload attachment" },
  { label: "Formula in the text", does: insertFormula, words: "math equation latex inline" },
  { label: "Highlight", does: toggleFormat("mark"), keys: mod + " Shift H" },
];

/** @type {Offer[]} */
export const blocks = [
  ...styles.slice(1),
  { label: "List", does: reshaping(toggleList("bullet")), keys: mod + " Shift 8", words: "bullets" },
  { label: "Numbered list", does: reshaping(toggleList("number")), keys: mod + " Shift 7" },
  { label: "Tasks", does: reshaping(toggleList("task")), keys: mod + " Shift 9", words: "todo checklist checkbox" },
  { label: "Table", does: newTable },
  { label: "Quote", does: reshaping(toggleQuote) },
  ...["Note", "Tip", "Warning", "Danger"].map((kind) => ({ label: kind + " box", does: reshaping(setCallout(kind.toLowerCase())), words: "callout panel info" })),
  { label: "Code block", does: toggleCode },
  { label: "Diagram", does: insertBlock("```mermaid\ngraph LR\n  Idea --> Plan\n```", "Idea --> Plan"), words: "mermaid chart" },
  { label: "Formula", does: insertBlock("$$\nx^2\n$$", "x^2"), words: "math equation latex" },
  { label: "Another page, embedded", does: insertBlock("![[Page]]", "Page"), words: "include" },
  { label: "Divider", does: insertBlock(divider), words: "line rule" },
  ...inline,
  styles[0],
];

/** @type {Offer[]} */
export const rows = [
  { label: "Add row below", does: table.addRow(1) },
  { label: "Add row above", does: table.addRow(0) },
  { label: "Move row up", does: table.moveRow(-1), keys: "Alt ↑" },
  { label: "Move row down", does: table.moveRow(1), keys: "Alt ↓" },
  { label: "Remove row", does: table.removeRow, words: "delete" },
];

/** @type {Offer[]} */
export const columns = [
  { label: "Add column right", does: table.addColumn(1) },
  { label: "Add column left", does: table.addColumn(0) },
  { label: "Move column left", does: table.moveColumn(-1), keys: "Alt Shift ↑" },
  { label: "Move column right", does: table.moveColumn(1), keys: "Alt Shift ↓" },
  { label: "Align left", does: table.alignColumn("left") },
  { label: "Align center", does: table.alignColumn("center") },
  { label: "Align right", does: table.alignColumn("right") },
  { label: "Remove column", does: table.removeColumn, words: "delete" },
];

/** @type {Offer[]} */
export const wholeTable = [
  { label: "Write below the table", does: table.paragraphBeside(true), keys: mod + " Enter" },
  { label: "Write above the table", does: table.paragraphBeside(false), keys: mod + " Shift Enter" },
  { label: "Remove table", does: table.removeTable, words: "delete" },
];

export const inCell = [...rows, ...columns, ...wholeTable, ...inline];

/**
 * Returns the offers in which each typed word begins a word, those that begin so first.
 * @param {Offer[]} offers
 * @param {string} typed
 */
export function matching(offers, typed) {
  const wanted = typed.toLowerCase();
  const found = offers.filter(({ label, words }) => wanted.split(" ").every((word) => ` ${label} ${words ?? ""}`.toLowerCase().includes(" " + word)));
  const begins = (/** @type {Offer} */ offer) => Number(offer.label.toLowerCase().startsWith(wanted));
  return found.sort((a, b) => begins(b) - begins(a));
}
