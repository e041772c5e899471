// Markdown into and out of the selection: what is pasted, copied, uploaded or picked from a menu.
import { bodyOf, isOpaque, itemBegunBy, newBlock, readBlocks } from "../markdown/blocks.js";
import { chainOf, isItem, move, nextItem } from "../markdown/container.js";
import { inlineParser, labelsOf } from "../markdown/inline-syntax.js";
import { isLiteral } from "../markdown/inline.js";
import { settle } from "../markdown/settle.js";
import { newToken, splice, tokensOf, typed, wordsOf } from "../markdown/tokens.js";
import { isEmpty } from "../markdown/write.js";
import { blocksIn, checked, commit, endOf, excerptAround, refuse, selectionIn, sizeOf, startOf } from "./excerpt.js";
import { marksAt } from "./format.js";
import { layout } from "./layout.js";
import { wikilink } from "./link.js";
import { isInSource, openSource, replaceSource } from "./source.js";
import { continueItem } from "./structure.js";
import { fillCells } from "./table.js";
import { remove, replaceText } from "./text.js";

/** @import { EditorState, TransactionSpec } from "@codemirror/state" */
/** @import { Range } from "../interface.js" */
/** @import { Block } from "../markdown/blocks.js" */
/** @import { Action, Excerpt, Point } from "./excerpt.js" */

export const divider = "***";

/**
 * Reads Markdown that is to become part of the page.
 * @param {EditorState} state
 * @param {string} markdown
 */
function readForeign(state, markdown) {
  const parser = inlineParser(new Set([...state.field(layout).labels, ...labelsOf(markdown)]));
  return readBlocks(markdown.replace(/^\s*\n|\s+$/g, ""), { parser, isStart: false, isEnd: true, number: 0 }).blocks;
}

/**
 * Returns a block as one that was never part of a page.
 * @param {Block} block
 * @returns {Block}
 */
function detach(block) {
  const tokens = tokensOf(block).map((token) => ({ ...token, from: -1, home: undefined }));
  return { ...block, origin: null, tokens, body: isOpaque(block) ? bodyOf(block) : undefined, isEdited: true };
}

/**
 * Puts blocks at a point. The text behind it goes on in a block of its own.
 * @param {Excerpt} excerpt
 * @param {Point} point
 * @param {Block[]} fresh
 */
function insertBlocks({ blocks }, { block, index }, fresh) {
  if (fresh[0].kind !== "paragraph" && !isItem(chainOf(fresh[0].parent)[0])) continueItem(blocks, block);
  const at = blocks.indexOf(block);
  const item = itemBegunBy(blocks, block);
  const rest = tokensOf(block).slice(index);
  const isBlank = isEmpty(block) && block.kind !== "title";
  const addsItems = isItem(block.parent) && isItem(chainOf(fresh[0].parent)[0]);
  const standsBefore = index === 0 && block.kind !== "title" && (!item || addsItems);
  move(fresh, null, addsItems ? block.parent?.parent ?? null : block.parent);
  if (isBlank || standsBefore) {
    blocks.splice(at, Number(isBlank), ...fresh);
    return;
  }
  const tail = rest.length === 0 ? [] : [newBlock("paragraph", block.parent, { tokens: rest })];
  if (rest.length > 0) splice(block, index, sizeOf(block), []);
  blocks.splice(at + 1, 0, ...fresh, ...tail);
  if (addsItems && block.parent) move(blocks.slice(at + 1 + fresh.length), block.parent, nextItem(block.parent));
}

/**
 * Returns the start of the text behind a block. It begins a paragraph if there is none, and where typing would
 * else run into unrelated text: behind a divider, and in an item.
 * @param {Excerpt} excerpt
 * @param {Block} block
 * @param {Block} current had the cursor.
 */
function textAfter({ blocks }, block, current) {
  const at = blocks.indexOf(block) + 1;
  const next = blocks[at];
  const needsLine = block.body === divider || isItem(block.parent);
  const isUnrelated = next?.origin && next !== current;
  if (!next || isOpaque(next) || needsLine && isUnrelated) blocks.splice(at, 0, newBlock("paragraph", needsLine ? block.parent : null));
  return startOf(blocks[at]);
}

/**
 * Returns the text of blocks as that of one.
 * @param {Block[]} blocks
 */
function flatten(blocks) {
  return blocks.flatMap((block, i) => [
    ...i > 0 ? [newToken("break", "<br>", "\n")] : [],
    ...block.kind === "code" || isOpaque(block) ? typed(isOpaque(block) ? bodyOf(block) : wordsOf(tokensOf(block)), "cell") : tokensOf(block),
  ]);
}

/**
 * Adds Markdown as it is behind the unit with a place. Nothing of it is lost, wherever it was meant to go.
 * @param {EditorState} state
 * @param {number} place
 * @param {string} markdown
 * @returns {TransactionSpec}
 */
function append(state, place, markdown) {
  const next = state.field(layout).units.find((unit) => unit.from > place)?.from ?? state.doc.length;
  const gap = "\n\n".slice(next === 0 ? 2 : /\n{0,2}$/.exec(state.sliceDoc(Math.max(0, next - 2), next))?.[0].length);
  const insert = gap + markdown.trim() + (next < state.doc.length ? "\n\n" : "\n");
  const selection = { anchor: next + gap.length + markdown.trim().length };
  return { changes: { from: next, insert }, selection, scrollIntoView: true, userEvent: "input.paste", annotations: checked.of(true) };
}

/**
 * Replaces a range by Markdown, which shows as it would alone. A single paragraph joins the text around it,
 * unless it begins with a line break.
 * @param {EditorState} state
 * @param {Range} range
 * @param {string} markdown
 * @param {boolean} [entersLast] puts the cursor into a last table or figure, instead of behind it.
 * @returns {TransactionSpec}
 */
export function insertMarkdown(state, range, markdown, entersLast = false) {
  if (isInSource(state, range)) return replaceSource(state, range, markdown);
  const selection = selectionIn(state, range);
  const { excerpt, start } = selection;
  if (start.block.kind === "code" || markdown.trim() === "") return replaceText(state, range, markdown, "input.paste");
  const read = readForeign(state, markdown);
  if (start.block.kind === "cell" && read.length === 1 && read[0].kind === "table") return fillCells(state, range, read[0].origin);
  const fresh = read.map(detach);
  const isText = fresh.length === 1 && fresh[0].kind === "paragraph" && !fresh[0].parent && markdown[0] !== "\n";
  const around = selection.isEmpty ? marksAt(state, selection).filter((mark) => mark.tag !== "a" && !isLiteral(mark)) : [];
  let end = remove(excerpt, start, selection.end);
  if (isText || start.block.kind === "cell") {
    const [, before = "", after = ""] = /^( ?)[^]*?( ?)$/.exec(markdown) ?? [];
    const tokens = [...typed(before, "cell"), ...flatten(fresh), ...typed(after, "cell")];
    for (const token of tokens) token.marks = [...around.filter(({ tag }) => !token.marks.some((mark) => mark.tag === tag)), ...token.marks];
    splice(end.block, end.index, end.index, tokens);
    end = { block: end.block, index: end.index + tokens.length };
  } else {
    insertBlocks(excerpt, end, fresh);
    const last = fresh[fresh.length - 1];
    end = isOpaque(last) && !entersLast ? textAfter(excerpt, last, end.block) : endOf(last);
  }
  const done = commit(excerpt, end, end, { userEvent: "input.paste" });
  return done.changes ? done : append(state, range.to, markdown);
}

/**
 * Returns a refusal if no block can stand at the cursor, or else null.
 * @type {Action}
 */
export function refuseBlock(state) {
  const { kind } = selectionIn(state).start.block;
  return kind === "cell" || kind === "code" || isInSource(state) ? refuse(tr("A block cannot stand inside a cell, code or a formula.")) : null;
}

/**
 * Embeds a page as a block. The cursor goes behind it.
 * @param {string} page
 * @returns {Action}
 */
export const insertEmbed = (page) => (state) => {
  const { to } = state.selection.main;
  return refuseBlock(state) ?? insertMarkdown(state, { from: to, to }, "\n!" + wikilink(page, []).source);
};

/**
 * Inserts a block from the menu. The cursor goes into it, at the given words if there are some.
 * @param {string} markdown
 * @param {string} [words]
 * @returns {Action}
 */
export const insertBlock = (markdown, words) => (state) => {
  const { main } = state.selection;
  const refusal = refuseBlock(state);
  if (refusal) return refusal;
  const done = insertMarkdown(state, { from: main.to, to: main.to }, "\n" + markdown, markdown !== divider);
  const next = state.update(done).state;
  const source = next.selection.main;
  const excerpt = excerptAround(next, source);
  const block = excerpt.blocks.findLast(({ origin }) => excerpt.at + origin.start <= source.head);
  if (!words || block?.kind !== "figure") return done;
  const anchor = excerpt.at + excerpt.source.indexOf(words, block.origin.start);
  const opened = { from: excerpt.at + block.origin.start, to: excerpt.at + block.origin.to, isBlock: true };
  return { ...done, selection: { anchor, head: anchor + words.length }, effects: openSource.of(opened) };
};

/**
 * Inserts a formula into the text, and opens it.
 * @type {Action}
 */
export function insertFormula(state) {
  const formula = "$x^2$";
  const done = insertMarkdown(state, state.selection.main, formula);
  const next = state.update(done).state;
  const to = next.selection.main.head;
  const from = to - formula.length;
  if (next.sliceDoc(from, to) !== formula) return done;
  return { ...done, selection: { anchor: from + 1, head: to - 1 }, effects: openSource.of({ from, to, isBlock: false }) };
}

/**
 * Returns the selection as blocks, as their Markdown, and as the words that it shows. Code is only words.
 * @param {EditorState} state
 */
export function copySelection(state) {
  const { from, to } = state.selection.main;
  const selection = selectionIn(state);
  const { start, end } = selection;
  if (isInSource(state)) return { blocks: [], markdown: "", words: state.sliceDoc(from, to) };
  /** @param {Block} block */
  const isSelected = (block) => !isOpaque(block) || (block !== start.block || start.index === 0) && (block !== end.block || end.index === 1);
  const blocks = blocksIn(selection).filter(isSelected).map((block) => {
    const copy = detach(block);
    copy.tokens = tokensOf(copy).slice(block === start.block ? start.index : 0, block === end.block ? end.index : undefined);
    splice(copy, sizeOf(copy), sizeOf(copy), []);
    splice(copy, 0, 0, []);
    return copy;
  });
  const words = blocks.map((block) => isOpaque(block) ? bodyOf(block) : wordsOf(tokensOf(block))).join("\n");
  const [first] = blocks;
  if (!first || blocks.length === 1 && first.kind === "code") return { blocks, markdown: "", words };
  if (blocks.length === 1 && !isOpaque(first)) Object.assign(first, { kind: "paragraph", parent: null, head: "", tail: "", level: 0 });
  const context = { parser: state.field(layout).parser, isStart: false, isEnd: true, number: 0 };
  const written = settle({ source: "", blocks, before: "", after: "" }, (text) => readBlocks(text, context).blocks);
  const space = blocks.length === 1 && words.startsWith(" ") ? " " : "";
  return { blocks, markdown: written ? space + written.output.text : state.sliceDoc(from, to), words };
}
