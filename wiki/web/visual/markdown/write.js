// Writes blocks as Markdown. Whatever an edit has not touched keeps its own bytes.
import { bodyOf, isOpaque, withMargins } from "./blocks.js";
import { chainOf, isItem, marginOf, matchMargin, openedBetween } from "./container.js";
import { tokensOf } from "./tokens.js";

/** @import { Change } from "../interface.js" */
/** @import { Block } from "./blocks.js" */
/** @import { Container } from "./container.js" */
/** @import { Mark } from "./inline.js" */
/** @import { Token } from "./tokens.js" */

/**
 * A Draft is a part of a page while it is edited.
 * @typedef {object} Draft
 * @property {string} source is what it was read from.
 * @property {Block[]} blocks
 * @property {string} before are the blank lines before the first block.
 * @property {string} after are those behind the last.
 * @property {boolean} [hasNewGaps] means that blank lines beside a changed block need not stay as they were.
 */

/**
 * Returns the least change that turns one text into another.
 * @param {string} old
 * @param {string} text
 * @param {number} at is where the old one stands.
 * @returns {Change}
 */
export function difference(old, text, at) {
  const most = Math.min(old.length, text.length);
  let start = 0;
  while (start < most && old[start] === text[start]) start++;
  if (/[\ud800-\udbff]/.test(old[start - 1] ?? "")) start--;
  let end = 0;
  while (end < most - start && old[old.length - 1 - end] === text[text.length - 1 - end]) end++;
  if (/[\udc00-\udfff]/.test(old[old.length - end] ?? "")) end--;
  return { from: at + start, to: at + old.length - end, insert: text.slice(start, text.length - end) };
}

/** Output collects a text, and the changes that make it of the source. */
class Output {
  /** @param {string} source */
  constructor(source) {
    this.source = source;
    this.text = "";
    /** @type {Change[]} */
    this.changes = [];
    /**
     * Where each token stands in the text, and where the text of each block begins.
     * @type {Map<Token | Block, {from: number, to: number}>}
     */
    this.places = new Map();
    this.kept = 0;
    this.pending = "";
  }

  /** @param {string} text */
  add(text) {
    this.text += text;
    this.pending += text;
  }

  /**
   * Adds a part of the source, which no change will cover unless it has moved.
   * @param {number} from
   * @param {number} to
   */
  keep(from, to) {
    if (from < this.kept) {
      this.add(this.source.slice(from, to));
      return;
    }
    const passed = this.source.slice(this.kept, from);
    if (passed !== this.pending) this.changes.push(difference(passed, this.pending, this.kept));
    this.text += this.source.slice(from, to);
    this.kept = to;
    this.pending = "";
  }
}

/** @param {Block} block */
export function isEmpty(block) {
  if (isOpaque(block)) return false;
  return block.tokens ? block.tokens.every((token) => token.source === "") : wasEmpty(block);
}

/** @param {Block} block */
const wasEmpty = ({ origin }) => origin !== null && origin.textFrom === origin.textTo;

/** @param {Block} block */
const isBlank = (block) => block.kind === "paragraph" && block.head === "" && isEmpty(block);

/** @param {Block} block */
export const isChanged = (block) => block.isEdited || block.parent !== block.origin?.parent;

/**
 * Returns the source between two blocks.
 * @param {Block} previous
 * @param {Block} block
 * @param {Draft} draft
 * @param {boolean} previousOpens tells whether the first begins its container.
 */
function gapBetween(previous, block, draft, previousOpens) {
  const chain = chainOf(previous.parent);
  const opens = openedBetween(previous.parent, block.parent);
  const common = opens.length > 0 ? opens[0].parent : block.parent;
  const sibling = chain.find((container) => container.parent === common);
  const beginsList = isItem(opens[0]) && opens[0].kind !== sibling?.kind;
  const followsTitle = previous.kind === "title" && common === previous.parent;
  // An empty item would underline the text above it, and an empty line below a title is none.
  const dependsOnText = beginsList && isItem(common) && !opens[0].box || followsTitle;
  const { origin } = block;
  const wereNeighbors = origin?.previous && origin.previous === previous.origin && origin.source === draft.source;
  const isInPlace = block.parent === origin?.parent && previous.parent === previous.origin?.parent;
  const mayStay = !draft.hasNewGaps || !isChanged(block) && !isChanged(previous);
  if (origin?.previous && wereNeighbors && isInPlace && mayStay && !(dependsOnText && isBlank(block) !== (origin.start === origin.to))) {
    return draft.source.slice(origin.previous.to, origin.from);
  }
  const continuesList = isItem(opens[0]) && !opens[0].isLoose && !beginsList;
  const nests = beginsList && isItem(common) && previous.kind !== "figure" && previous.kind !== "table";
  const isPlainBody = followsTitle && block.kind === "paragraph";
  const isTight = continuesList || (nests || isPlainBody) && !(dependsOnText && isBlank(block));
  return isTight && !(isBlank(previous) && !previousOpens) ? "\n" : "\n" + marginOf(common).trimEnd() + "\n";
}

/**
 * Returns the marks of the containers in the first line of a block.
 * @param {Block} block
 * @param {Container[]} opens
 */
function prefixOf(block, opens) {
  const { origin } = block;
  const isSame = origin && origin.parent === block.parent && origin.opens.length === opens.length;
  if (origin && isSame && !(wasEmpty(block) && block.isEdited) && !(isBlank(block) && block.isEdited)) {
    return origin.source.slice(origin.from, origin.start);
  }
  return opens.length > 0 ? opens[0].lead + opens.map((container) => container.marker + container.box).join("") : marginOf(block.parent);
}

/**
 * Returns a line break in code. A blank line may lack its margin, until it gets text.
 * @param {Block} block
 * @param {string} old is the source of the break, if it may stay.
 * @param {boolean} isLineBlank
 */
function codeBreak(block, old, isLineBlank) {
  const margin = marginOf(block.parent) + /^ */.exec(block.head)?.[0];
  if (old && (isLineBlank || !old.endsWith(">") && matchMargin(old.slice(1), block.parent).reached === block.parent)) return old;
  return "\n" + (isLineBlank && !block.isEdited ? margin.trimEnd() : margin);
}

/**
 * Closes and opens marks as the tokens need it, so that no marker is left alone.
 * @param {Output} out
 * @param {Block} block
 */
function writeTokens(out, block) {
  const tokens = tokensOf(block);
  /** @type {Mark[]} */
  const open = [];
  /** @param {Mark[]} marks */
  function changeMarks(marks) {
    let shared = 0;
    while (shared < open.length && open[shared] === marks[shared]) shared++;
    for (const mark of open.splice(shared).reverse()) out.add(mark.close);
    for (const mark of marks.slice(shared)) out.add(mark.open);
    open.push(...marks.slice(shared));
  }
  tokens.forEach((token, i) => {
    if (token.source !== "") changeMarks(token.marks);
    const from = out.text.length;
    const old = token.home?.source === out.source && token.from >= 0 ? out.source.slice(token.from, token.to) : "";
    const hasItsMargin = old.includes("\n") && token.source.includes("\n") && token.home?.parent === block.parent;
    let source = hasItsMargin ? old : token.source;
    if (block.kind === "code" && token.kind === "break") source = codeBreak(block, hasItsMargin ? old : "", tokens[i + 1]?.kind !== "char");
    else if (!hasItsMargin && source.includes("\n")) source = withMargins(source, block.parent);
    if (source !== "" && source === old) out.keep(token.from, token.to);
    else out.add(source);
    out.places.set(token, { from, to: out.text.length });
  });
  changeMarks([]);
}

/**
 * @param {Output} out
 * @param {Block} block
 */
function writeBlock(out, block) {
  const { origin } = block;
  const isInPlace = origin !== null && origin.parent === block.parent && origin.source === out.source;
  const place = () => out.places.set(block, { from: out.text.length, to: out.text.length });
  if (isOpaque(block) || isInPlace && !block.tokens && !block.isEdited) {
    place();
    if (isInPlace) out.keep(origin.start, origin.to);
    else out.add(withMargins(bodyOf(block), block.parent));
    return;
  }
  const needsSpace = block.isEdited && (block.kind === "heading" || block.kind === "title") && /\S$/.test(block.head) && !isEmpty(block);
  out.add(block.head + (needsSpace ? " " : ""));
  if (block.kind === "code") {
    const old = isInPlace && origin.kind === "code" ? /\n.*$/.exec(origin.source.slice(origin.start, origin.textFrom))?.[0] : "";
    out.add(codeBreak(block, old ?? "", tokensOf(block)[0]?.kind !== "char"));
  }
  place();
  writeTokens(out, block);
  const oldTail = isInPlace ? origin.source.slice(origin.textTo, origin.to) : "";
  const isTailKept = block.tail.trim() !== "" && oldTail.replace(/^\n[\s>]*/, "").trim() === block.tail.trim();
  out.add(isTailKept ? oldTail : withMargins(block.tail, block.parent));
}

/** @param {Draft} draft */
export function write(draft) {
  const out = new Output(draft.source);
  let previousOpens = false;
  out.add(draft.before);
  draft.blocks.forEach((block, i) => {
    const previous = draft.blocks[i - 1];
    const opens = openedBetween(previous?.parent ?? null, block.parent);
    if (previous) out.add(gapBetween(previous, block, draft, previousOpens));
    out.add(prefixOf(block, opens));
    writeBlock(out, block);
    previousOpens = opens.length > 0;
  });
  out.add(draft.after);
  out.keep(draft.source.length, draft.source.length);
  return out;
}
