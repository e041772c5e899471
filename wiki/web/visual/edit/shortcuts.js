// What those who know Markdown type to get a heading, a list, bold words, code or a link.
import { newBlock } from "../markdown/blocks.js";
import { isItem } from "../markdown/container.js";
import { decodeTarget, isLiteral } from "../markdown/inline.js";
import { splice, tokensOf, wordsOf } from "../markdown/tokens.js";
import { commit, selectionIn, sizeOf, startOf } from "./excerpt.js";
import { setMark, setPending } from "./format.js";
import { divider } from "./insert.js";
import { wikilink } from "./link.js";
import { setHeading, toggleList, toggleQuote } from "./structure.js";

/** @import { EditorState, TransactionSpec } from "@codemirror/state" */
/** @import { Block } from "../markdown/blocks.js" */
/** @import { Reshape } from "./structure.js" */

/**
 * Returns what a marker at the start of a paragraph makes of it.
 * @param {string} marker
 * @param {Block} block
 * @returns {Reshape | null}
 */
function reshapeBy(marker, block) {
  if (/^\[ ?\]$/.test(marker)) return block.parent?.box ? null : toggleList("task");
  if (isItem(block.parent)) return null;
  if (/^#{1,6}$/.test(marker)) return setHeading(marker.length);
  if (/^[-*+]$/.test(marker)) return toggleList("bullet");
  if (marker === ">") return block.parent ? null : toggleQuote;
  return /^1[.)]$/.test(marker) ? toggleList("number") : null; // other numbers begin dates and sentences
}

/**
 * Returns what a typed character completes, or null.
 * @param {EditorState} state
 * @param {number} place
 * @param {string} char
 * @returns {TransactionSpec | null}
 */
export function shortcut(state, place, char) {
  if (!/^[ `\]*~-]$/.test(char)) return null;
  const { excerpt, start: { block, index } } = selectionIn(state, { from: place, to: place });
  const before = tokensOf(block).slice(Math.max(0, index - 300), index);
  const plain = before.slice(before.findLastIndex((token) => token.kind !== "char" || token.marks.some(isLiteral) || token.shows.length !== 1) + 1);
  const words = wordsOf(plain);
  const link = char === "]" && block.kind !== "code" && /\[\[([^[\]|]*[^[\]|\s][^[\]|]*)\]$/.exec(words);
  if (link) {
    const from = index - link[0].length;
    splice(block, from, index, [wikilink(decodeTarget(link[1]), plain[link.index].marks)]);
    return commit(excerpt, { block, index: from + 1 });
  }
  const span = block.kind !== "code" && /(?<=^|[\s(])(\*\*|~~|`)([^\s*~`](?:[^*~`]*[^\s*~`])?)\1$/.exec(words + char);
  if (span) {
    const [, marker, inner] = span;
    const tag = { "**": "strong", "~~": "del" }[marker] ?? "code";
    const tokens = plain.slice(span.index + marker.length).slice(0, inner.length);
    const from = index - plain.length + span.index;
    const { marks } = tokens[0];
    setMark(tokens, tag, { tag, open: marker, close: marker });
    splice(block, from, index, tokens);
    return commit(excerpt, { block, index: from + tokens.length }, undefined, { effects: setPending.of(marks) });
  }
  if (block.kind !== "paragraph" || plain.length !== index) return null;
  const { blocks } = excerpt;
  const reshape = char === " " ? reshapeBy(words, block) : null;
  if (reshape) {
    splice(block, 0, index, []);
    reshape(blocks, [block]);
    return commit(excerpt, startOf(block));
  }
  if (index < sizeOf(block) || words + char !== "```" && (words + char !== "---" || block.parent)) return null;
  const fresh = char === "`" ? [newBlock("code", block.parent, { head: "```" })] : [newBlock("figure", null, { body: divider }), newBlock("paragraph", null)];
  blocks.splice(blocks.indexOf(block), 1, ...fresh);
  return commit(excerpt, startOf(fresh[fresh.length - 1]));
}
