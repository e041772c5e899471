// What those who know Markdown type to get a heading, a list, bold words, code or a link.
import { nameToEmoji } from "gemoji";
import { itemBegunBy, newBlock } from "../markdown/blocks.js";
import { isItem, move, nest, nextItem } from "../markdown/container.js";
import { decodeTarget, isLiteral } from "../markdown/inline.js";
import { splice, tokensOf, typed, wordsOf } from "../markdown/tokens.js";
import { commit, selectionIn, sizeOf, startOf } from "./excerpt.js";
import { setMark, setPending } from "./format.js";
import { divider } from "./insert.js";
import { layout } from "./layout.js";
import { wikilink } from "./link.js";
import { continueItem, setHeading, toggleList, toggleQuote } from "./structure.js";

/** @import { EditorState, TransactionSpec } from "@codemirror/state" */
/** @import { Block } from "../markdown/blocks.js" */
/** @import { Action } from "./excerpt.js" */
/** @import { Reshape } from "./structure.js" */

/**
 * Returns what a marker at the start of a paragraph makes of it.
 * @param {string} marker
 * @param {Block[]} blocks
 * @param {Block} block
 * @param {number} last is the number of the nearest numbered item above, or 0.
 * @returns {Reshape | null}
 */
function reshapeBy(marker, blocks, block, last) {
  if (/^\[ ?\]$/.test(marker)) return block.parent?.box ? null : toggleList("task");
  if (itemBegunBy(blocks, block)) return null;
  const { parent } = block;
  const number = /^\d+[.)]$/.test(marker) ? parseInt(marker) : 0;
  const beginsNext = parent?.kind === "number" ? number === parent.number + 1 : parent?.kind === "bullet" && /^[-*+]$/.test(marker);
  if (isItem(parent) && beginsNext) return () => move(blocks.slice(blocks.indexOf(block)), parent, nextItem(parent));
  if (!parent && last > 0 && number === last + 1) return () => move([block], null, nest(null, { kind: "number", marker: marker + " ", isFirst: true }));
  if (/^#{1,6}$/.test(marker)) return setHeading(Math.max(2, marker.length)); // level 1 is the title
  if (/^[-*+]$/.test(marker)) return toggleList("bullet");
  if (marker === ">") return parent?.kind === "quote" ? null : toggleQuote;
  return number === 1 && parent?.kind !== "number" ? toggleList("number") : null; // other numbers begin dates and sentences
}

/**
 * Returns what a typed character completes, or null.
 * @param {EditorState} state
 * @param {number} place
 * @param {string} char
 * @returns {TransactionSpec | null}
 */
export function shortcut(state, place, char) {
  if (!/^[ `\]*~:-]$/.test(char)) return null;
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
  const code = char === ":" && block.kind !== "code" && /(?<=^|[\s(]|\P{ASCII}):([\w+-]+)$/u.exec(words);
  if (code && Object.hasOwn(nameToEmoji, code[1])) {
    const from = index - code[0].length;
    const emoji = typed(nameToEmoji[code[1]], block.kind, plain[code.index].marks);
    splice(block, from, index, emoji);
    return commit(excerpt, { block, index: from + emoji.length });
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
  const last = /^\d/.test(words) && state.field(layout).units.findLast((unit) => unit.from < place && unit.number > 0)?.number || 0;
  const reshape = char === " " ? reshapeBy(words, blocks, block, last) : null;
  if (reshape) {
    splice(block, 0, index, []);
    reshape(blocks, [block]);
    return commit(excerpt, startOf(block));
  }
  if (char === " " && words.startsWith("```")) return openFence(state);
  if (index < sizeOf(block) || words + char !== "---" || block.parent) return null;
  const next = newBlock("paragraph", null);
  blocks.splice(blocks.indexOf(block), 1, newBlock("figure", null, { body: divider }), next);
  return commit(excerpt, startOf(next));
}

/**
 * Makes code of a paragraph that has only three backticks and perhaps a language.
 * @type {Action}
 */
export function openFence(state) {
  const { excerpt, start: { block, index } } = selectionIn(state);
  const head = block.kind === "paragraph" && index === sizeOf(block) ? wordsOf(tokensOf(block)) : "";
  if (!/^```[\w+#.-]{0,40}$/.test(head)) return null;
  splice(block, 0, index, []);
  continueItem(excerpt.blocks, block);
  const isDrawn = /^```(mermaid|math|pages)$/i.test(head);
  const code = isDrawn ? newBlock("figure", block.parent, { body: head + "\n\n```" }) : newBlock("code", block.parent, { head });
  excerpt.blocks.splice(excerpt.blocks.indexOf(block), 1, code);
  const done = commit(excerpt, startOf(code));
  if (!isDrawn || !done.changes) return done;
  const { newDoc, newSelection } = state.update(done);
  return { ...done, selection: { anchor: newDoc.line(newDoc.lineAt(newSelection.main.head).number + 1).to } };
}
