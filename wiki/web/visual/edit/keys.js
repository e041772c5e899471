// What each key does, as far as it does not depend on the lines on the screen.
import { findClusterBreak } from "@codemirror/state";
import { cellAtCursor, clearCells, extendCells } from "./cells.js";
import { corner, setCorner } from "./corner.js";
import { selectionIn } from "./excerpt.js";
import { toggleFormat } from "./format.js";
import { leaveSource, moveCursor } from "./motion.js";
import { moveBlocks } from "./reorder.js";
import { openFence } from "./shortcuts.js";
import { openedSource, replaceSource } from "./source.js";
import { reshaping, setHeading, shiftItems, tick, toggleList, toggleQuote } from "./structure.js";
import { cellBelow, moveColumn, moveRow, nextCell, paragraphBeside } from "./table.js";
import { breakLine, enter, erase, replaceText } from "./text.js";

/** @import { Action } from "./excerpt.js" */
/** @import { Step } from "./text.js" */

/**
 * Returns an action that is the first of these which applies.
 * @type {(...actions: Action[]) => Action}
 */
const first = (...actions) => (state) => actions.reduce((done, action) => done ?? action(state), /** @type {ReturnType<Action>} */ (null));

/** @type {Action} */
function enterInSource(state) {
  const source = state.field(openedSource);
  if (!source) return null;
  return source.isBlock ? replaceSource(state, state.selection.main, "\n") : leaveSource(true)(state);
}

/** @type {(isForward: boolean, step: Step) => Action} */
const eraseInSource = (isForward, step) => (state) => {
  const source = state.field(openedSource);
  const { main } = state.selection;
  if (!source) return null;
  if (!main.empty) return replaceSource(state, main, "");
  const text = state.sliceDoc(source.from, source.to);
  const at = main.head - source.from;
  const word = step === "word" ? (isForward ? /^\s*\w+/.exec(text.slice(at)) : /\w+\s*$/.exec(text.slice(Math.max(0, at - 200), at))) : null;
  const other = source.from + (word ? at + word[0].length * (isForward ? 1 : -1) : findClusterBreak(text, at, isForward));
  return replaceSource(state, { from: Math.min(other, main.head), to: Math.max(other, main.head) }, "");
};

/** @type {(isForward: boolean, step: Step) => Action} */
export const eraseKey = (isForward, step) => first(clearCells, eraseInSource(isForward, step), erase(isForward, step));

/** @type {Action} */
function indentCode(state) {
  const { start, isEmpty } = selectionIn(state);
  if (!isEmpty || start.block.kind !== "code") return null;
  const nested = start.index === 0 && !start.block.parent ? shiftItems(true)(state) : null;
  return nested?.changes ? nested : replaceText(state, state.selection.main, "\t", "input.type");
}

/** @type {(action: Action) => Action} */
const withCells = (action) => (state) => state.field(corner) ? action(state) : null;

/**
 * The first row of a table stays the first, so it moves the whole table.
 * @type {(step: 1 | -1) => Action}
 */
const moveRowOrBlock = (step) => (state) => (cellAtCursor(state)?.row ? moveRow : moveBlocks)(step)(state);

/**
 * The actions by key. Right means forward.
 * @type {Record<string, Action>}
 */
export const keys = {
  "Enter": first(enterInSource, cellBelow, openFence, enter),
  "Shift-Enter": first(enterInSource, breakLine),
  "Mod-Enter": first((state) => tick(state.doc.lineAt(state.selection.main.head).from)(state), paragraphBeside(true)),
  "Mod-Shift-Enter": paragraphBeside(false),
  "Backspace": eraseKey(false, "character"),
  "Shift-Backspace": eraseKey(false, "character"),
  "Delete": eraseKey(true, "character"),
  "Word-Backspace": eraseKey(false, "word"),
  "Word-Delete": eraseKey(true, "word"),
  "Tab": first(nextCell(1), indentCode, shiftItems(true)),
  "Shift-Tab": first(nextCell(-1), shiftItems(false)),
  "Escape": first(withCells(() => ({ effects: setCorner.of(null) })), leaveSource(true)),
  "ArrowLeft": moveCursor(false, "character", false),
  "ArrowRight": moveCursor(true, "character", false),
  "Shift-ArrowLeft": first(withCells(extendCells(0, -1)), moveCursor(false, "character", true)),
  "Shift-ArrowRight": first(withCells(extendCells(0, 1)), moveCursor(true, "character", true)),
  "Shift-ArrowUp": withCells(extendCells(-1, 0)),
  "Shift-ArrowDown": withCells(extendCells(1, 0)),
  "Word-ArrowLeft": moveCursor(false, "word", false),
  "Word-ArrowRight": moveCursor(true, "word", false),
  "Shift-Word-ArrowLeft": moveCursor(false, "word", true),
  "Shift-Word-ArrowRight": moveCursor(true, "word", true),
  "Alt-ArrowUp": moveRowOrBlock(-1),
  "Alt-ArrowDown": moveRowOrBlock(1),
  "Alt-Shift-ArrowUp": moveColumn(-1),
  "Alt-Shift-ArrowDown": moveColumn(1),
  "Mod-b": toggleFormat("strong"),
  "Mod-i": toggleFormat("em"),
  "Mod-e": toggleFormat("code"),
  "Mod-Shift-x": toggleFormat("del"),
  "Mod-Shift-h": toggleFormat("mark"),
  "Mod-Shift-7": reshaping(toggleList("number")),
  "Mod-Shift-8": reshaping(toggleList("bullet")),
  "Mod-Shift-9": reshaping(toggleList("task")),
  "Mod-Shift-.": reshaping(toggleQuote),
  "Mod-Shift-1": reshaping(setHeading(1)),
  "Mod-Shift-2": reshaping(setHeading(2)),
  "Mod-Shift-3": reshaping(setHeading(3)),
  "Mod-Shift-4": reshaping(setHeading(4)),
};
