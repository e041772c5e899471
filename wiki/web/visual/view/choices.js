// What the menus offer.
import { toggleFormat } from "../edit/format.js";
import { divider, insertBlock, insertFormula } from "../edit/insert.js";
import { moveBlocks } from "../edit/reorder.js";
import { makeToggle, reshaping, setCallout, setHeading, shiftItems, toggleCode, toggleList, toggleQuote } from "../edit/structure.js";
import * as table from "../edit/table.js";
import { isMac } from "./dom.js";

/** @import { Action } from "../edit/excerpt.js" */

/**
 * An Offer runs an action, or opens one of the editor's dialogs. The menu behind / also finds it by its other words,
 * which include its English label.
 * @typedef {{label: string, does: Action | "link" | "embed" | "file" | "drawing" | "emoji" | "pages", keys?: string, words?: string}} Offer
 */

const mod = isMac ? "⌘" : tr("Ctrl");

export const newTable = insertBlock("|  |  |  |\n| --- | --- | --- |\n|  |  |  |");

/** @type {Offer[]} */
export const styles = [
  { label: tr("Text"), does: reshaping(setHeading(0)), words: "text paragraph" },
  ...[2, 3, 4].map((level) => ({
    label: tr("Heading %d", level),
    does: reshaping(setHeading(level)),
    keys: `${mod} Shift ${level}`,
    words: `heading ${level} h${level}` + (level === 2 ? " 1 h1" : ""), // level 1 is the title of the page
  })),
];

/** @type {Offer[]} */
const inline = [
  { label: tr("Link"), does: "link", keys: mod + " K", words: "link page address url" },
  { label: tr("Picture or file"), does: "file", words: "picture or file image photo upload attachment" },
  { label: tr("Drawing"), does: "drawing", words: "drawing sketch whiteboard excalidraw" },
  { label: tr("Formula in the text"), does: insertFormula, words: "formula in the text math equation latex inline" },
  { label: tr("Emoji"), does: "emoji", words: "emoji smiley" },
  { label: tr("Highlight"), does: toggleFormat("mark"), keys: mod + " Shift H", words: "highlight" },
];

/** @type {Offer[]} */
export const blocks = [
  ...styles.slice(1),
  { label: tr("List"), does: reshaping(toggleList("bullet")), keys: mod + " Shift 8", words: "list bullets" },
  { label: tr("Numbered list"), does: reshaping(toggleList("number")), keys: mod + " Shift 7", words: "numbered list" },
  { label: tr("Tasks"), does: reshaping(toggleList("task")), keys: mod + " Shift 9", words: "tasks todo checklist checkbox" },
  { label: tr("Table"), does: newTable, words: "table" },
  { label: tr("Table of pages"), does: "pages", words: "table of pages register database properties" },
  { label: tr("Quote"), does: reshaping(toggleQuote), words: "quote" },
  ...Object.entries({ note: tr("Note box"), tip: tr("Tip box"), warning: tr("Warning box"), danger: tr("Danger box") })
    .map(([kind, label]) => ({ label, does: reshaping(setCallout(kind)), words: kind + " box callout panel info" })),
  { label: tr("Toggle"), does: reshaping(makeToggle), words: "toggle fold collapse details" },
  { label: tr("Code block"), does: toggleCode, words: "code block" },
  { label: tr("Diagram"), does: insertBlock("```mermaid\ngraph LR\n  Idea --> Plan\n```", "Idea --> Plan"), words: "diagram mermaid chart" },
  { label: tr("Formula"), does: insertBlock("$$\nx^2\n$$", "x^2"), words: "formula math equation latex" },
  { label: tr("Another page, embedded"), does: "embed", words: "another page embedded include" },
  { label: tr("Divider"), does: insertBlock(divider), words: "divider line rule" },
  ...inline,
  styles[0],
];

/** @type {Offer[]} */
export const rows = [
  { label: tr("Add row below"), does: table.addRow(1), words: "add row below" },
  { label: tr("Add row above"), does: table.addRow(0), words: "add row above" },
  { label: tr("Move row up"), does: table.moveRow(-1), keys: "Alt ↑", words: "move row up" },
  { label: tr("Move row down"), does: table.moveRow(1), keys: "Alt ↓", words: "move row down" },
  { label: tr("Remove row"), does: table.removeRow, words: "remove row delete" },
];

/** @type {Offer[]} */
export const columns = [
  { label: tr("Add column right"), does: table.addColumn(1), words: "add column right" },
  { label: tr("Add column left"), does: table.addColumn(0), words: "add column left" },
  { label: tr("Move column left"), does: table.moveColumn(-1), keys: "Alt Shift ↑", words: "move column left" },
  { label: tr("Move column right"), does: table.moveColumn(1), keys: "Alt Shift ↓", words: "move column right" },
  { label: tr("Align left"), does: table.alignColumn("left"), words: "align left" },
  { label: tr("Align center"), does: table.alignColumn("center"), words: "align center" },
  { label: tr("Align right"), does: table.alignColumn("right"), words: "align right" },
  { label: tr("Remove column"), does: table.removeColumn, words: "remove column delete" },
];

/** @type {Offer[]} */
export const placing = [
  { label: tr("Move up"), does: moveBlocks(-1), keys: "Alt ↑", words: "move up" },
  { label: tr("Move down"), does: moveBlocks(1), keys: "Alt ↓", words: "move down" },
  { label: tr("Indent"), does: shiftItems(true), keys: "Tab", words: "indent" },
  { label: tr("Outdent"), does: shiftItems(false), keys: "Shift Tab", words: "outdent" },
];

/** @type {Offer[]} */
export const wholeTable = [
  { label: tr("Write below the table"), does: table.paragraphBeside(true), keys: mod + " Enter", words: "write below the table" },
  { label: tr("Write above the table"), does: table.paragraphBeside(false), keys: mod + " Shift Enter", words: "write above the table" },
  ...placing.map((offer) => ({ ...offer, keys: undefined })), // in a cell, those keys are for rows and cells
  { label: tr("Remove table"), does: table.removeTable, words: "remove table delete" },
];

export const inCell = [...rows, ...columns, ...wholeTable, ...inline];

/**
 * Returns the offers in which each typed word begins a word, those that begin so first.
 * @param {Offer[]} offers
 * @param {string} typed
 */
export function matching(offers, typed) {
  const wanted = typed.toLowerCase();
  const found = offers.filter(({ label, words }) => wanted.split(" ").every((word) => ` ${label} ${words ?? ""}`.toLowerCase().includes(/^\p{sc=Han}/u.test(word) ? word : " " + word)));
  const begins = (/** @type {Offer} */ offer) => 2 * Number(offer.label.toLowerCase().startsWith(wanted)) + Number(Boolean(offer.words?.startsWith(wanted)));
  return found.sort((a, b) => begins(b) - begins(a));
}
