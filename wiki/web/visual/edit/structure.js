// What a block is, and where it stands: headings, lists, quotations, callouts and code.
import { isOpaque, itemBegunBy, newBlock } from "../markdown/blocks.js";
import { chainOf, isItem, move, nest, nextItem } from "../markdown/container.js";
import { splice, tokensOf, typed, wordsOf } from "../markdown/tokens.js";
import { isEmpty } from "../markdown/write.js";
import { blockAt, blocksIn, commit, endOf, excerptAround, refuse, selectionIn, startOf } from "./excerpt.js";
import { isInSource } from "./source.js";

/** @import { Block } from "../markdown/blocks.js" */
/** @import { Container } from "../markdown/container.js" */
/** @import { Action } from "./excerpt.js" */

/** @typedef {"bullet" | "number" | "task"} ListKind */

/**
 * A Reshape changes the chosen ones of some blocks, or returns why it cannot.
 * @typedef {(blocks: Block[], chosen: Block[]) => string | void} Reshape
 */

/**
 * Returns an action that reshapes the selected blocks, and keeps the selection.
 * @param {Reshape} reshape
 * @returns {Action}
 */
export const reshaping = (reshape) => (state) => {
  const selection = selectionIn(state);
  if (selection.start.block.kind === "cell") return refuse(tr("A cell of a table holds only text, links and pictures."));
  const why = reshape(selection.excerpt.blocks, blocksIn(selection));
  return why ? refuse(why) : commit(selection.excerpt, selection.start, selection.end);
};

/** @type {(blocks: Block[], block: Block) => Block[]} */
const onwards = (blocks, block) => blocks.slice(blocks.indexOf(block));

/**
 * Returns the innermost list item around a block.
 * @param {Block} block
 */
export const itemOf = (block) => chainOf(block.parent).findLast(isItem) ?? null;

/**
 * Returns the item that ends where another begins.
 * @param {Block[]} blocks
 * @param {Container} item
 */
function itemBefore(blocks, item) {
  const previous = blocks[blocks.findIndex((block) => chainOf(block.parent).includes(item)) - 1];
  return chainOf(previous?.parent ?? null).find((other) => other.parent === item.parent && isItem(other)) ?? null;
}

/**
 * Makes a block a paragraph, or a heading of a level.
 * @param {Block} block
 * @param {number} level
 */
export function setLevel(block, level) {
  if (block.kind === "code") block.tokens = typed(wordsOf(tokensOf(block)), "paragraph");
  splice(block, 0, 0, []);
  Object.assign(block, { kind: level ? "heading" : "paragraph", level, head: level ? "#".repeat(level) + " " : "", tail: "" });
}

/**
 * Moves an item one level out, or out of its list. The items behind it stay where they are.
 * @param {Block[]} blocks
 * @param {Container} item
 */
export function outdent(blocks, item) {
  const outer = item.parent;
  if (!isItem(outer)) {
    move(blocks, item, outer);
    return;
  }
  const rest = blocks.slice(blocks.findIndex((block) => chainOf(block.parent).includes(item)));
  const lifted = { ...nextItem(outer), box: item.box };
  move(rest, item, lifted);
  move(rest, outer, lifted);
}

/**
 * Moves an item into the one before it, and reports whether there is one.
 * @param {Block[]} blocks
 * @param {Container} item
 */
function indent(blocks, item) {
  const outer = itemBefore(blocks, item);
  if (!outer) return false;
  const inner = blocks.flatMap((block) => chainOf(block.parent)).findLast((other) => other.parent === outer && isItem(other));
  const first = nest(outer, { kind: item.kind, marker: item.marker.replace(/\d+/, "1"), isFirst: true });
  move(blocks, item, { ...inner ? nextItem(inner) : first, box: item.box });
  return true;
}

/**
 * Takes the marker off an empty item, which goes on as a part of the item above. It reports whether there is one.
 * @param {Block[]} blocks
 * @param {Block} block
 */
export function continueItem(blocks, block) {
  const item = block.kind === "paragraph" && isEmpty(block) ? itemBegunBy(blocks, block) : null;
  const above = item && itemBefore(blocks, item);
  if (!above) return false;
  move(blocks, item, above);
  setLevel(block, 0);
  return true;
}

/**
 * Moves blocks into the item above them, with the quotations that they stand in.
 * @type {Reshape}
 */
function nestBlocks(blocks, chosen) {
  const chain = chainOf(chosen[0].parent);
  for (let depth = chain.length; depth >= 0; depth--) {
    const parent = chain[depth - 1] ?? null;
    const whole = wholeWithin(blocks, chosen, parent);
    const above = chainOf(blocks[blocks.indexOf(whole[0]) - 1]?.parent ?? null)[depth];
    if (isItem(above) && above.parent === parent) return move(whole, parent, above);
    if (isItem(parent)) break;
  }
  return tr("To leave the text, press Esc and then Tab.");
}

/**
 * Returns the chosen blocks of a container, and all that share a further container with one of them.
 * @param {Block[]} blocks
 * @param {Block[]} chosen
 * @param {Container | null} parent
 */
function wholeWithin(blocks, chosen, parent) {
  const childOf = (/** @type {Block} */ block) => block.parent === parent ? block : chainOf(block.parent).find((inner) => inner.parent === parent);
  const children = new Set(chosen.map(childOf).filter(Boolean));
  return blocks.filter((block) => children.has(childOf(block)));
}

/**
 * Moves blocks out of their item, with all that follows them in it.
 * @type {Reshape}
 */
function unnestBlocks(blocks, chosen) {
  const item = itemOf(chosen[0]);
  if (!item) return tr("To leave the text, press Esc and then Tab.");
  move(onwards(blocks, wholeWithin(blocks, chosen, item)[0]), item, item.parent);
}

/**
 * Tab and Shift+Tab. They always apply, or else the next keys would go to the form around the editor.
 * @param {boolean} isInwards
 * @returns {Action}
 */
export const shiftItems = (isInwards) => (state) => {
  const { excerpt, start } = selectionIn(state);
  if (isInSource(state) || start.block.kind === "cell") return shiftWhole(isInwards)(state);
  if (!itemBegunBy(excerpt.blocks, start.block)) return reshaping(isInwards ? nestBlocks : unnestBlocks)(state);
  return reshaping((blocks, chosen) => {
    /** @type {(Container | null)[]} */
    const items = chosen.map(itemOf);
    const isOutermost = (/** @type {Container | null} */ item, /** @type {number} */ i) => (
      item && items.indexOf(item) === i && !chainOf(item.parent).some((outer) => items.includes(outer))
    );
    for (const block of chosen.filter((_, i) => isOutermost(items[i], i))) {
      const item = /** @type {Container} */ (itemOf(block));
      if (!isInwards) outdent(blocks, item);
      else if (!indent(blocks, item)) return tr("The first item of a list cannot be indented: it needs one above it.");
    }
  })(state);
};

/**
 * Is shiftItems for the table or figure that the cursor is in.
 * @type {(isInwards: boolean) => Action}
 */
const shiftWhole = (isInwards) => (state) => {
  const { main } = state.selection;
  const excerpt = excerptAround(state, main);
  const block = blockAt(excerpt, main.head, 1);
  const why = (isInwards ? nestBlocks : unnestBlocks)(excerpt.blocks, [block]);
  if (why) return refuse(why);
  const done = commit(excerpt, startOf(block));
  return block.kind === "figure" && done.changes ? { ...done, selection: { anchor: state.changes(done.changes).mapPos(main.head, 1) } } : done;
};

/**
 * @param {Container | null} container
 * @returns {ListKind | null}
 */
export const listKindOf = (container) => !isItem(container) ? null : container.box ? "task" : container.kind;

/** @type {(kind: ListKind) => Reshape} */
export const toggleList = (kind) => (blocks, chosen) => {
  const isText = (/** @type {Block} */ block) => block.kind === "paragraph" || block.kind === "heading";
  const texts = chosen.filter((block) => isText(block) && (chosen.length === 1 || !isItem(block.parent) || itemBegunBy(blocks, block)));
  if (texts.length === 0) return tr("Only paragraphs and headings can become items of a list.");
  if (texts.every((block) => listKindOf(block.parent) === kind)) {
    for (const block of texts) leaveLists(blocks, block);
    return;
  }
  for (const block of texts.filter((block) => listKindOf(block.parent) !== kind)) {
    const old = itemBegunBy(blocks, block);
    const like = kind === "number" ? { kind, marker: "1. " } : { kind: /** @type {const} */ ("bullet"), marker: "- " };
    let item = old?.kind === like.kind ? { ...old } : nest(old ? old.parent : block.parent, { ...like, isFirst: true });
    if (old) move(blocks, old, item);
    else block.parent = item;
    const placed = item;
    const before = itemBefore(blocks, item);
    if (before?.kind === item.kind && old?.kind !== item.kind) item = nextItem(before);
    move(blocks, placed, { ...item, box: kind === "task" ? "[ ] " : "" });
    if (block.kind === "heading") setLevel(block, 0);
  }
};

/**
 * @param {Block[]} blocks
 * @param {Block} block
 */
function leaveLists(blocks, block) {
  while (isItem(block.parent)) {
    if (itemBegunBy(blocks, block)) outdent(blocks, block.parent);
    else move(onwards(blocks, block), block.parent, block.parent.parent);
  }
}

/** @type {(level: number) => Reshape} */
export const setHeading = (level) => (blocks, chosen) => {
  const texts = chosen.filter((block) => !isOpaque(block) && block.kind !== "title" && (block.kind !== "code" || chosen.length === 1));
  if (texts.length === 0) return tr("Only paragraphs and code can become headings or text.");
  for (const block of texts) {
    if (level > 0 && chosen.length === 1) continueItem(blocks, block);
    if (level > 0 && itemBegunBy(blocks, block)) leaveLists(blocks, block);
    if (block.level !== level || block.kind === "code") setLevel(block, level);
  }
};

/** @param {Block} block */
export const quoteOf = (block) => chainOf(block.parent).findLast((container) => container.kind === "quote") ?? null;

/**
 * Puts blocks into a new quotation, with the whole items that they begin. It returns the quotation.
 * @param {Block[]} blocks
 * @param {Block[]} chosen
 */
function wrapInQuote(blocks, chosen) {
  if (chosen.length === 1) continueItem(blocks, chosen[0]);
  const item = chosen[0].parent;
  const staysInItem = isItem(item) && !itemBegunBy(blocks, chosen[0]) && chosen.every((block) => chainOf(block.parent).includes(item));
  const quote = nest(staysInItem ? item : null, { kind: "quote", marker: "> " });
  move(wholeWithin(blocks, chosen, quote.parent), quote.parent, quote);
  return quote;
}

/**
 * Takes blocks out of the quotation that they stand in. A callout loses its title only as a whole.
 * @param {Block[]} blocks
 * @param {Block[]} chosen
 * @param {Container} quote
 */
export function leaveQuote(blocks, chosen, quote) {
  const inside = new Set(chosen.map((block) => chainOf(block.parent).find((inner) => inner.parent === quote)).filter(Boolean));
  const takesAll = chosen.some((block) => block.kind === "title" && block.parent === quote);
  move(blocks.filter((block) => takesAll || chosen.includes(block) || chainOf(block.parent).some((inner) => inside.has(inner))), quote, quote.parent);
}

/** @type {Reshape} */
export function toggleQuote(blocks, chosen) {
  const quote = quoteOf(chosen[0]);
  if (quote && chosen.every((block) => chainOf(block.parent).includes(quote))) leaveQuote(blocks, chosen, quote);
  else wrapInQuote(blocks, chosen);
}

/**
 * Makes a callout of some blocks, or gives theirs another kind.
 * @type {(kind: string) => Reshape}
 */
export const setCallout = (kind) => (blocks, chosen) => {
  const quote = quoteOf(chosen[0]) ?? wrapInQuote(blocks, chosen);
  const [first] = blocks.filter((block) => chainOf(block.parent).includes(quote));
  const head = `[!${kind}]`;
  if (first.kind !== "title") {
    blocks.splice(blocks.indexOf(first), 0, newBlock("title", quote, { head }));
    return;
  }
  splice(first, 0, 0, []);
  first.head = first.head.replace(/^\[![^\]|]*(.*?\])|^\*\*\w+\*\*/, (_, rest) => `[!${kind}${rest ?? "]"}`);
};

/**
 * Makes a callout that readers unfold. A first paragraph becomes its title.
 * @type {Reshape}
 */
export function makeToggle(blocks, chosen) {
  const quote = quoteOf(chosen[0]) ?? wrapInQuote(blocks, chosen);
  const [first] = blocks.filter((block) => chainOf(block.parent).includes(quote));
  const head = `[!${/^\[!(.*?)\]/.exec(first.head)?.[1] ?? "note"}]- `;
  if (first.parent === quote && (first.kind === "paragraph" || first.kind === "title")) {
    splice(first, 0, 0, []);
    Object.assign(first, { kind: "title", head });
  } else {
    blocks.splice(blocks.indexOf(first), 0, newBlock("title", quote, { head }));
  }
}

/**
 * Makes one block of code of the selected ones, or text of code.
 * @type {Action}
 */
export function toggleCode(state) {
  const selection = selectionIn(state);
  const chosen = blocksIn(selection);
  const { blocks } = selection.excerpt;
  if (chosen.length === 1 && chosen[0].kind === "code") return reshaping(setHeading(0))(state);
  if (chosen.some((block) => isOpaque(block) || block.kind === "cell" || block.kind === "title")) return refuse(tr("Only paragraphs and headings can become a block of code."));
  const tokens = typed(chosen.map((block) => wordsOf(tokensOf(block))).join("\n"), "code");
  if (chosen.length === 1) continueItem(blocks, chosen[0]);
  const code = newBlock("code", chosen[0].parent, { head: "```", tokens });
  blocks.splice(blocks.indexOf(chosen[0]), chosen.length, code);
  return commit(selection.excerpt, endOf(code));
}

/**
 * Names the language of the code at a place.
 * @param {number} place
 * @param {string} language
 * @returns {Action}
 */
export const setLanguage = (place, language) => (state) => {
  const excerpt = excerptAround(state, { from: place, to: place });
  const block = blockAt(excerpt, place, 1);
  if (block.kind !== "code") return null;
  if (!/^[\w+#.-]{0,40}$/.test(language)) return refuse(tr("The name of a language has only letters, digits and + # . - _"));
  splice(block, 0, 0, []);
  block.head = block.head.replace(/^(\s*(?:`+|~+) *)\S*/, (_, fence) => fence + language);
  if (/^(mermaid|math|pages)$/i.test(language)) block.body = `${block.head}\n${wordsOf(tokensOf(block))}${block.tail}`;
  if (block.body) Object.assign(block, { kind: "figure", origin: null });
  return commit(excerpt, startOf(block));
};

/**
 * Ticks the task in the line with a place, or clears its box.
 * @param {number} place
 * @returns {Action}
 */
export const tick = (place) => (state) => {
  const excerpt = excerptAround(state, { from: place, to: place });
  const { origin } = blockAt(excerpt, place, 1);
  if (!origin.opens.at(-1)?.box) return null;
  const from = excerpt.at + origin.source.lastIndexOf("[", origin.start - 1) + 1;
  return { changes: { from, to: from + 1, insert: state.sliceDoc(from, from + 1) === " " ? "x" : " " }, userEvent: "tick" };
};

/**
 * Returns what the block at the cursor is.
 * @param {ReturnType<typeof selectionIn>} selection
 */
export function structureAt({ start: { block } }) {
  return { kind: block.kind, level: block.level, list: listKindOf(block.parent), isQuoted: quoteOf(block) !== null };
}
