// One begins the next item with Enter at the end of a line, where somebody else may still be typing. This keeps the
// rest of their sentence on their line. This file needs no browser.
import { listOf, setOf } from "./changes.js";

/** @import { ChangeSet, Text } from "@codemirror/state" */
/** @import { Range } from "../visual/interface.js" */

/**
 * Returns the cursor behind what another writer has added to its line, if it stood at the end of that line's words.
 * @param {ChangeSet} changes
 * @param {Text} doc is the text before them.
 * @param {Range} selection
 * @returns {Range | undefined}
 */
export function selectionAtLineEnd(changes, doc, { from, to }) {
  const line = doc.lineAt(from);
  if (from !== to || to !== line.to || line.length === 0) return undefined;
  const added = listOf(changes).find((change) => change.from === to)?.insert.split("\n")[0];
  if (!added) return undefined;
  const end = changes.mapPos(to, -1) + added.length;
  return { from: end, to: end };
}

/**
 * Returns changes with the same result, which insert a new line behind the old line break instead of before it, if
 * another writer is in that line. Otherwise it would share its place with their keys in flight, and might precede them.
 * @param {ChangeSet} changes are the writer's.
 * @param {Text} doc is the text before them.
 * @param {number[]} cursors are those of the others in doc.
 */
export function belowTypist(changes, doc, cursors) {
  const [change, ...more] = listOf(changes);
  if (!change?.insert.startsWith("\n") || more.length > 0) return changes;
  const line = doc.lineAt(change.from);
  const isBeforeBreak = change.from === line.to && change.to === line.to && line.to < doc.length;
  const isInLine = (/** @type {number} */ at) => line.from < at && at <= line.to || at === line.to + 1 && at === doc.length; // the host puts it behind an added break
  if (!isBeforeBreak || !cursors.some(isInLine)) return changes;
  return setOf([{ from: line.to + 1, to: line.to + 1, insert: change.insert.slice(1) + "\n" }], doc.length);
}

/**
 * Reports whether the writer is adding words to a last line without a line break, behind which others could insert.
 * @param {ChangeSet} changes are the writer's.
 */
export function lacksLastBreak(changes) {
  const last = listOf(changes).at(-1);
  return last?.from === changes.length && !last.insert.endsWith("\n");
}
