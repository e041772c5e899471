// Links to pages and addresses.
import { isOpaque } from "../markdown/blocks.js";
import { isLiteral } from "../markdown/inline.js";
import { newToken, splice, tokensOf, typed, wordsOf } from "../markdown/tokens.js";
import { commit, refuse, selectionIn } from "./excerpt.js";
import { marksAt, setMark } from "./format.js";
import { isInSource } from "./source.js";

/** @import { EditorState } from "@codemirror/state" */
/** @import { Mark } from "../markdown/inline.js" */
/** @import { Token } from "../markdown/tokens.js" */
/** @import { Action } from "./excerpt.js" */

/**
 * A Link leads to a page, by the name that a wikilink has for it, or to an address. No target means no link.
 * @typedef {{words: string, target: string}} Link
 */

/** @param {string} target */
export const isAddress = (target) => /^((https?|ssh|sftp|smb|ftps?):\/\/|(mailto|tel):|www\.|\.{0,2}\/)|^[^\s@/]+@[^\s@/]+\.\w+$/i.test(target);

/**
 * Returns the address that a writer means.
 * @param {string} target
 */
export function addressOf(target) {
  if (/^www\./i.test(target)) return "https://" + target;
  return /^[^:/]+@/.test(target) ? "mailto:" + target : target;
}

/** @param {Token | undefined} token */
const linkOf = (token) => token?.marks.find((mark) => mark.tag === "a");

/**
 * Returns the selected tokens, or those of the link that the selection lies in. It is null where no link can stand.
 * @param {EditorState} state
 */
function linkRange(state) {
  const selection = selectionIn(state);
  const { start: { block, index }, end } = selection;
  if (end.block !== block || isOpaque(block) || block.kind === "code" || isInSource(state)) return null;
  const tokens = tokensOf(block);
  const touched = selection.isEmpty ? [tokens[index], tokens[index - 1]] : [tokens[index]];
  const token = touched.find((token) => token?.kind === "link" || linkOf(token));
  const mark = linkOf(token);
  const isPart = (/** @type {Token} */ other) => mark ? other.marks.includes(mark) : other === token;
  const from = token ? tokens.findIndex(isPart) : index;
  const to = Math.max(end.index, tokens.findLastIndex(isPart) + 1);
  return { selection, block, from, to, tokens: tokens.slice(from, to), mark, target: mark?.target ?? token?.shows ?? "" };
}

/**
 * Returns the link at the selection, or the selected words without a target. It is null where no link can stand.
 * @param {EditorState} state
 * @returns {Link | null}
 */
export function linkAt(state) {
  const range = linkRange(state);
  return range && { words: wordsOf(range.tokens), target: range.target };
}

/**
 * Returns a bare link to a page.
 * @param {string} target
 * @param {Token["marks"]} marks
 */
export function wikilink(target, marks) {
  const source = `[[${target.replace(/[[\]|]/g, encodeURIComponent)}]]`;
  return newToken("link", source, target, marks.filter((mark) => mark.tag !== "a" && !isLiteral(mark)));
}

/**
 * Returns the tokens of a link to a page that shows other words than its name.
 * @param {string} target
 * @param {string} words
 * @param {Mark[]} marks
 */
export function labelledLink(target, words, marks) {
  const plain = wikilink(target, marks);
  const tokens = typed(words, "cell", plain.marks);
  setMark(tokens, "a", { tag: "a", target, open: plain.source.slice(0, -2) + "|", close: "]]" });
  return tokens;
}

/**
 * Makes, changes or removes the link at the selection.
 * @param {Link} link
 * @returns {Action}
 */
export const setLink = ({ words, target }) => (state) => {
  const range = linkRange(state);
  if (!range) return refuse(tr("A link needs words within one paragraph or cell."));
  const { selection, block, from, to, mark: old } = range;
  const marks = (range.tokens[0]?.marks ?? marksAt(state, selection)).filter((mark) => mark.tag !== "a" && !isLiteral(mark));
  const keepsWords = words === wordsOf(range.tokens) && words !== "" && range.tokens.every((token) => token.kind !== "link");
  let tokens = keepsWords ? range.tokens : typed(words || target, "cell", marks);
  const isPage = target !== "" && !isAddress(target);
  if (target === "") {
    setMark(tokens, "a", null);
  } else if (old && target === old.target) {
    setMark(tokens, "a", old);
  } else if (isPage && wordsOf(tokens) === target) {
    tokens = [wikilink(target, marks)];
  } else if (isPage) {
    if (/[[\]]/.test(words)) return refuse(tr("The words of a link to a page cannot have square brackets."));
    if (tokens.some((token) => token.kind !== "char" && token.kind !== "soft")) return refuse(tr("A link to a page can have only words. For a picture, give the address of the page."));
    tokens = labelledLink(target, wordsOf(tokens), marks);
  } else {
    const address = addressOf(target).replace(/[\s<>()|\\]/g, (char) => char === "(" ? "%28" : char === ")" ? "%29" : encodeURIComponent(char));
    setMark(tokens, "a", { tag: "a", target: address, open: "[", close: `](${address})` });
  }
  splice(block, from, to, tokens);
  return commit(selection.excerpt, { block, index: from + tokens.length });
};
