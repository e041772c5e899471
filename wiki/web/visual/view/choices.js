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

const mod = isMac ? "⌘" : tr("Ctrl");

export const newTable = insertBlock("|  |  |  |\n| --- | --- | --- |\n|  |  |  |");

/** @type {Offer[]} */
export const styles = [
  { label: tr("Text"), does: reshaping(setHeading(0)), words: "paragraph" },
  ...[1, 2, 3].map((level) => ({ label: tr("Heading %d", level), does: reshaping(setHeading(level)), keys: `${mod} Shift ${level}`, words: "h" + level })),
];

/** @type {Offer[]} */
const inline = [
  { label: tr("Link"), does: "link", keys: mod + " K", words: "page address url" },
  { label: tr("Picture or file"), does: "file", words: "image photo upload attachment" },
  { label: tr("Formula in the text"), does: insertFormula, words: "math equation latex inline" },
  { label: tr("Highlight"), does: toggleFormat("mark"), keys: mod + " Shift H" },
];

/** @type {Offer[]} */
export const blocks = [
  ...styles.slice(1),
  { label: tr("List"), does: reshaping(toggleList("bullet")), keys: mod + " Shift 8", words: "bullets" },
  { label: tr("Numbered list"), does: reshaping(toggleList("number")), keys: mod + " Shift 7" },
  { label: tr("Tasks"), does: reshaping(toggleList("task")), keys: mod + " Shift 9", words: "todo checklist checkbox" },
  { label: tr("Table"), does: newTable },
  { label: tr("Quote"), does: reshaping(toggleQuote) },
  ...Object.entries({ note: tr("Note box"), tip: tr("Tip box"), warning: tr("Warning box"), danger: tr("Danger box") })
    .map(([kind, label]) => ({ label, does: reshaping(setCallout(kind)), words: "callout panel info" })),
  { label: tr("Code block"), does: toggleCode },
  { label: tr("Diagram"), does: insertBlock("```mermaid\ngraph LR\n  Idea --> Plan\n```", "Idea --> Plan"), words: "mermaid chart" },
  { label: tr("Formula"), does: insertBlock("$$\nx^2\n$$", "x^2"), words: "math equation latex" },
  { label: tr("Another page, embedded"), does: insertBlock("![[Page]]", "Page"), words: "include" },
  { label: tr("Divider"), does: insertBlock(divider), words: "line rule" },
  ...inline,
  styles[0],
];

/** @type {Offer[]} */
export const rows = [
  { label: tr("Add row below"), does: table.addRow(1) },
  { label: tr("Add row above"), does: table.addRow(0) },
  { label: tr("Move row up"), does: table.moveRow(-1), keys: "Alt ↑" },
  { label: tr("Move row down"), does: table.moveRow(1), keys: "Alt ↓" },
  { label: tr("Remove row"), does: table.removeRow, words: "delete" },
];

/** @type {Offer[]} */
export const columns = [
  { label: tr("Add column right"), does: table.addColumn(1) },
  { label: tr("Add column left"), does: table.addColumn(0) },
  { label: tr("Move column left"), does: table.moveColumn(-1), keys: "Alt Shift ↑" },
  { label: tr("Move column right"), does: table.moveColumn(1), keys: "Alt Shift ↓" },
  { label: tr("Align left"), does: table.alignColumn("left") },
  { label: tr("Align center"), does: table.alignColumn("center") },
  { label: tr("Align right"), does: table.alignColumn("right") },
  { label: tr("Remove column"), does: table.removeColumn, words: "delete" },
];

/** @type {Offer[]} */
export const wholeTable = [
  { label: tr("Write below the table"), does: table.paragraphBeside(true), keys: mod + " Enter" },
  { label: tr("Write above the table"), does: table.paragraphBeside(false), keys: mod + " Shift Enter" },
  { label: tr("Remove table"), does: table.removeTable, words: "delete" },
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
