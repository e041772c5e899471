// Brings edited blocks into the shape that Markdown can hold, without changing what the writer sees.
import { filler, isOpaque, itemBegunBy } from "./blocks.js";
import { chainOf, isItem, move, numbered, openedBetween } from "./container.js";
import { isLiteral } from "./inline.js";
import { isSpace, splice, tokensOf, wordsOf } from "./tokens.js";
import { isChanged, isEmpty } from "./write.js";

/** @import { Block } from "./blocks.js" */
/** @import { Mark } from "./inline.js" */
/** @import { Token } from "./tokens.js" */

/**
 * Reports whether a mark holds only if its text begins and ends with certain characters.
 * @param {Mark} mark
 */
export const isDelimited = (mark) => /^[*_~=]/.test(mark.open);

/** @param {Block} block */
export const liveTokens = (block) => tokensOf(block).filter((token) => token.source !== "");

/** @param {Token} token */
function drop(token) {
  Object.assign(token, { source: "", shows: "" });
}

/**
 * Turns a line end of the source into a space or a <br>.
 * @param {Token} token
 */
export function unwrap(token) {
  if (token.kind === "soft") Object.assign(token, { kind: "char", source: " " });
  else if (token.kind === "break") token.source = "<br>";
  else token.source = token.source.replaceAll("\n", " ");
}

/**
 * Removes the spaces that would vanish at the start of a line, and the line ends that would end the block.
 * @param {Block} block
 */
function tidyLines(block) {
  const hasOneLine = block.kind !== "paragraph" && !block.tail.includes("\n");
  let isLineStart = true;
  for (const token of liveTokens(block)) {
    const isLineEnd = token.source.includes("\n") && (token.kind === "soft" || token.kind === "break");
    if (isLineStart && isSpace(token) && !token.marks.some(isLiteral)) drop(token);
    else if (token.source.includes("\n") && (hasOneLine || isLineStart && isLineEnd)) unwrap(token);
    if (token.source !== "") isLineStart = isLineEnd && token.source.includes("\n");
  }
  const last = liveTokens(block).findLast((token) => !isSpace(token) || token.kind === "soft");
  if (last?.kind === "soft" || last?.kind === "break") unwrap(last);
}

/**
 * Makes one mark of two equal ones that an edit has brought together.
 * @param {Token[]} tokens
 */
function joinMarks(tokens) {
  tokens.forEach((token, i) => {
    const previous = tokens[i - 1];
    if (!previous || !token.isNear && !previous.isNear) return;
    for (const mark of token.marks) {
      const equal = previous.marks.find((other) => other.tag === mark.tag && other.target === mark.target && !token.marks.includes(other));
      const areAlike = equal && (equal.open === mark.open || isDelimited(equal) && isDelimited(mark) || mark.tag === "code");
      if (!areAlike || previous.marks.includes(mark)) continue;
      for (let k = i; tokens[k]?.marks.includes(mark); k++) tokens[k].marks = tokens[k].marks.map((old) => old === mark ? equal : old);
    }
  });
}

/**
 * Nests the marks of each token so that few must be closed and opened again. A link stays whole if it can.
 * @param {Token[]} tokens
 */
function nestMarks(tokens) {
  /** @type {Map<Mark, {from: number, to: number}>} */
  const runs = new Map();
  const runOf = (/** @type {Mark} */ mark) => runs.get(mark) ?? { from: 0, to: 0 };
  tokens.forEach((token, i) => {
    for (const mark of token.marks.filter((mark) => !tokens[i - 1]?.marks.includes(mark))) {
      let to = i;
      while (tokens[to]?.marks.includes(mark)) to++;
      runs.set(mark, { from: i, to });
      if (mark.tag !== "code" && tokens.slice(i, to).every(isSpace) && tokens[i].isNear) runs.delete(mark);
    }
    token.marks = token.marks.filter((mark) => runs.has(mark)).sort((a, b) => {
      const [first, second] = [runOf(a), runOf(b)];
      const overlaps = (first.from - second.from) * (first.to - second.to) > 0;
      const linkFirst = overlaps ? Number(b.tag === "a") - Number(a.tag === "a") : 0;
      return Number(isLiteral(a)) - Number(isLiteral(b)) || linkFirst || first.from - second.from || second.to - first.to;
    });
  });
}

/**
 * Takes delimited marks off the tokens at their edges that Markdown does not allow there.
 * @param {Token[]} tokens
 * @param {(token: Token) => boolean} isBad
 */
export function trimMarks(tokens, isBad) {
  for (const order of [tokens, tokens.toReversed()]) {
    order.forEach((token, i) => {
      if (token.marks.length === 0 || !isBad(token)) return;
      const outside = order[i - 1]?.marks ?? [];
      const shared = token.marks.findIndex((mark, depth) => mark !== outside[depth]);
      const solid = token.marks.findLastIndex((mark) => !isDelimited(mark));
      if (shared >= 0) token.marks = token.marks.slice(0, Math.max(shared, solid + 1));
    });
  }
}

/**
 * Gives code a fence that is longer than any in it.
 * @param {Block} block
 * @param {boolean} isLast Code that was open to the end of the page stays so: another writer may be about to close it.
 */
function fitFence(block, isLast) {
  const [, indent, fence = "```"] = /^(\s*)(`+|~+)?/.exec(block.head) ?? [];
  const inner = Array.from(wordsOf(tokensOf(block)).matchAll(/^[ \t]*(`+|~+)[ \t]*$/gm), (line) => line[1]);
  const longest = inner.reduce((most, run) => run[0] === fence[0] ? Math.max(most, run.length) : most, 0);
  const needed = fence[0].repeat(Math.max(fence.length, longest + 1));
  const staysOpen = isLast && block.origin?.kind === "code" && !block.parent;
  if (needed === fence && (block.tail !== "" || staysOpen)) return;
  block.head = block.head.replace(fence, needed);
  block.tail = "\n" + indent + needed;
}

/** @param {Block} block */
function tidyText(block) {
  tidyLines(block);
  const tokens = liveTokens(block);
  joinMarks(tokens);
  nestMarks(tokens);
  trimMarks(tokens, (token) => /^\s+$/.test(token.shows) && token.source !== "<br>" && token.source[0] !== "&");
  tokens.forEach((token, i) => { // the node looks for the end of $$ beyond this block
    if (token.isNear && token.source === "$" && tokens[i - 1]?.source === "$" && !token.marks.some(isLiteral)) token.source = "\\$";
  });
  if (block.kind === "heading" && block.head === "" && tokens.length === 0) Object.assign(block, { head: "#".repeat(block.level) + " ", tail: "" });
  if (block.kind !== "cell") return;
  const fresh = tokens.filter((token) => token.isTyped || !token.home);
  for (const token of fresh) token.source = token.source.replace(/(?<!\\)\|/g, "\\|");
  const marks = new Set(fresh.flatMap((token) => token.marks));
  for (const token of tokens.filter((token) => !fresh.includes(token))) token.marks.forEach((mark) => marks.delete(mark));
  for (const mark of marks) mark.open = mark.open.replace(/(?<!\\)\|/g, "\\|");
}

/**
 * Repairs the containers that have lost their first block or their place in a list.
 * @param {Block[]} blocks
 * @param {number} i
 */
function tidyContainers(blocks, i) {
  const block = blocks[i];
  const before = blocks[i - 1]?.parent ?? null;
  const opens = () => openedBetween(before, block.parent);
  const siblingOf = (/** @type {Block["parent"]} */ item) => chainOf(before).find((other) => other.parent === item?.parent);
  for (let orphan; (orphan = opens().slice(0, -1).find((outer) => isItem(outer) && !outer.isBare));) {
    const sibling = siblingOf(orphan);
    move(blocks.slice(i), orphan, isItem(sibling) ? sibling : orphan.parent);
  }
  for (let depth = 0; depth < opens().length; depth++) {
    const item = opens()[depth];
    const isNowFirst = item.kind === "number" && siblingOf(item)?.kind !== "number" && !item.isFirst;
    if (isNowFirst) move(blocks.slice(i), item, { ...numbered(item, 1), isFirst: true });
  }
  const innermost = opens().at(-1);
  if (innermost?.box && block.kind !== "paragraph") move(blocks.slice(i), innermost, { ...innermost, box: "" });
  if (block.origin?.opens.at(-1)?.box && !innermost?.box) splice(block, 0, 0, []); // now its text begins the line
  if (block.kind === "title" && innermost?.kind !== "quote") {
    Object.assign(block, { kind: "paragraph", head: "" });
    splice(block, 0, 0, []);
  }
}

/**
 * Fills an empty paragraph that Markdown would lose, or at which the node would end a list, until it has text.
 * @param {Block[]} blocks
 * @param {number} i
 */
function tidyFiller(blocks, i) {
  const [block, next] = [blocks[i], blocks[i + 1]];
  if (block.kind !== "paragraph" || !isChanged(block) && !(next && isChanged(next))) return;
  if (!isEmpty(block)) {
    const isBreak = /^<br>\s*$/.test(liveTokens(block).map((token) => token.source).join("")); // alone, it would begin raw HTML
    if (block.isEdited) block.head = isBreak ? filler : "";
    return;
  }
  const item = itemBegunBy(blocks, block);
  const chain = chainOf(next?.parent ?? null);
  const goesOn = item && !item.box && (chain.includes(item) || chainOf(block.parent).some((outer) => isItem(outer) && outer === next?.parent));
  if (!goesOn || block.head) return;
  splice(block, 0, 0, []);
  block.head = filler;
}

/** @param {Block[]} blocks */
export function tidy(blocks) {
  blocks.forEach((block, i) => {
    tidyContainers(blocks, i);
    const isUnclosed = block.kind === "code" && block.tail === "" && i < blocks.length - 1;
    if (isUnclosed) block.isEdited = true;
    if (!block.isEdited || isOpaque(block)) return;
    if (block.kind === "code") fitFence(block, i === blocks.length - 1);
    else tidyText(block);
  });
  blocks.forEach((_, i) => tidyFiller(blocks, i));
}
