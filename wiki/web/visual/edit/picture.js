// The width and the description of the selected picture, as in ![[name|words|400]] and ![words|400](name), and its caption.
import { newToken, splice, tokensOf, typed } from "../markdown/tokens.js";
import { commit, refuse, selectionIn } from "./excerpt.js";
import { isInSource } from "./source.js";

/** @import { EditorState } from "@codemirror/state" */
/** @import { Action } from "./excerpt.js" */

/** @typedef {{description: string, size: string}} Picture has the size "" if it is as large as its file. */

const embedded = /^(!\[\[[^|\]]+\.(?:png|jpe?g|gif|webp|avif|svg) *)(?:\\?\|(.*))?(\]\])$/i;
const linked = /^(!\[)([^[\]]*)(\][([].+)$/;
/** The most characters in the source of a picture. */
const longest = 5000;

/**
 * Returns the parts of a picture's source, or null for any other source.
 * @param {string} source
 */
export function readPicture(source) {
  const [, open, options = "", close] = embedded.exec(source) ?? linked.exec(source) ?? [];
  if (!open) return null;
  const parts = options.split(/\\?\|/);
  const sized = parts.findLastIndex((part) => /^ *\d{1,4}(x\d{1,4})? *$/.test(part));
  const [size = ""] = sized < 0 ? [] : parts.splice(sized, 1);
  return { open, close, size, description: parts.join("|") };
}

/** @param {EditorState} state */
export function selectedPicture(state) {
  const { from, to } = state.selection.main;
  if (from === to || to - from > longest || state.sliceDoc(from, from + 2) !== "![" || isInSource(state)) return null;
  const { start, end } = selectionIn(state);
  const isOneToken = start.block === end.block && end.index === start.index + 1;
  return isOneToken ? readPicture(tokensOf(start.block)[start.index]?.source ?? "") : null;
}

/** @param {string} words */
export const canDescribe = (words) => !/[[\]|\\]|^\d{1,4}(x\d{1,4})?$/.test(words);

/** @type {(wanted: Partial<Picture>) => Action} */
export const setPicture = (wanted) => (state) => {
  const old = selectedPicture(state);
  if (!old) return null;
  if (!canDescribe(wanted.description ?? "")) return refuse(tr("A description needs words, and cannot have any of these: %s", "[ ] | \\"));
  const { open, close, description, size } = { ...old, ...wanted };
  const options = [description, size].filter(Boolean).join("|");
  const source = open + (options && close === "]]" ? "|" : "") + options + close;
  const { excerpt, start, end } = selectionIn(state);
  splice(start.block, start.index, end.index, [newToken("figure", source, "", tokensOf(start.block)[start.index].marks)]);
  return commit(excerpt, start, end, { scrollIntoView: false });
};

/**
 * Selects the caption of the selected picture, after adding one if it has none. A caption is a line in italics below
 * its picture, as in ![[name]]<br>*words*, so it needs no syntax of its own, and is edited as any text is.
 * @type {Action}
 */
export function editCaption(state) {
  if (!selectedPicture(state)) return null;
  const { excerpt, end: { block, index } } = selectionIn(state);
  const isItalic = (/** @type {number} */ at) => tokensOf(block)[at]?.marks.some(({ tag }) => tag === "em");
  const next = tokensOf(block).at(index);
  if (next?.kind !== "break" || !isItalic(index + 1)) {
    const words = typed(tr("Caption"), block.kind, [{ tag: "em", open: "*", close: "*" }]);
    const beforeRest = typed(next && next.kind !== "break" ? "\n" : "", block.kind);
    splice(block, index, index, [...typed("\n", block.kind), ...words, ...beforeRest]);
  }
  let end = index + 1;
  while (isItalic(end)) end++;
  return commit(excerpt, { block, index: index + 1 }, { block, index: end });
}
