// Reads a part of a page as the flat list of blocks that the writer sees.
import { blockParser, firstBlockParser } from "./block-syntax.js";
import { beginsWithProperties } from "./front-matter.js";
import { isItem, marginOf, matchMargin, openedBetween } from "./container.js";
import { withPlainHeaders } from "./row.js";

/** @import { SyntaxNode } from "@lezer/common" */
/** @import { MarkdownParser } from "@lezer/markdown" */
/** @import { Container } from "./container.js" */
/** @import { Token } from "./tokens.js" */

/**
 * A title begins a callout. A figure is what only the node can render. Tables and figures have no tokens.
 * @typedef {"paragraph" | "heading" | "title" | "code" | "cell" | "table" | "figure"} BlockKind
 */

/**
 * The Origin of a block is where it stands in the source, and what it was when it was read.
 * @typedef {object} Origin
 * @property {string} source
 * @property {MarkdownParser} parser for its text.
 * @property {BlockKind} kind
 * @property {Container | null} parent
 * @property {Container[]} opens are the containers that begin in its first line.
 * @property {number} from is the start of its first line.
 * @property {number} start is behind the marks of its containers.
 * @property {number} textFrom
 * @property {number} textTo
 * @property {number} to is the end of its last line.
 * @property {Origin | null} previous
 */

/**
 * @typedef {object} Block
 * @property {BlockKind} kind
 * @property {Container | null} parent
 * @property {string} head stands before the text: "## ", "[!note] ", the filler, or a fence with its language.
 * @property {string} tail stands behind it: a closing fence or an underline, with its line break.
 * @property {number} level of a heading, else 0.
 * @property {Origin | null} origin
 * @property {Token[] | null} tokens are null until tokensOf is called.
 * @property {string} [body] is the source of a new table or figure.
 * @property {boolean} [isEdited]
 */

/** @typedef {Block & {origin: Origin}} ReadBlock */

/**
 * A Unit is a block at the top, or an item of a list there. A parser can begin at each.
 * @typedef {{from: number, number: number}} Unit
 */

/**
 * The Context of a part of a page.
 * @typedef {object} Context
 * @property {MarkdownParser} parser for the text of blocks.
 * @property {boolean} isStart of the page.
 * @property {boolean} isEnd of the page. If not, the part ends with a line break.
 * @property {number} number is that of its first unit.
 */

/** Stands as the head of an empty paragraph that is to take room on the page. */
export const filler = "&nbsp;";

const calloutStart = /^(?:\[![^[\]|\n]{1,40}(?:\|[^[\]\n]{0,100})?\][+-]?[ \t]*|\*\*(?:note|info|tip|success|warning|danger|error)\*\*[ \t]+|\*\*(?:Note|Important|Warning)\*\*[ \t]*(?=\n|$))/;
const property = /^[ \t>]*\p{L}[\p{L}\p{N}_.-]{0,60}::(\s|$)/mu;
const drawn = /^(`{3,}|~{3,}) ?((mermaid|math|pages)\s*$|ad-)/i;

/** @type {(source: string, at: number) => number} */
export const lineStart = (source, at) => at === 0 ? 0 : source.lastIndexOf("\n", at - 1) + 1;

/** @type {(source: string, at: number) => number} */
export function lineEnd(source, at) {
  const end = source.indexOf("\n", at);
  return end < 0 ? source.length : end;
}

/** @param {Pick<Block, "kind">} block */
export const isOpaque = (block) => block.kind === "table" || block.kind === "figure";

/**
 * Reports whether a block is a horizontal rule, which has no source worth editing.
 * @param {Block} block
 */
export const isDivider = (block) => block.kind === "figure" && /^\s*([-*_][ \t]*){3,}$/.test(bodyOf(block));

/** @param {SyntaxNode} parent */
function childrenOf(parent) {
  const children = [];
  for (let node = parent.firstChild; node; node = node.nextSibling) {
    if (!node.name.endsWith("Mark")) children.push(node);
  }
  return children;
}

/**
 * Returns a block without an origin.
 * @param {BlockKind} kind
 * @param {Container | null} parent
 * @param {Partial<Block>} [more]
 * @returns {Block}
 */
export function newBlock(kind, parent, more) {
  return { kind, parent, head: "", tail: "", level: 0, origin: null, tokens: [], isEdited: true, ...more };
}

class Reader {
  /**
   * @param {string} source
   * @param {Context} context
   */
  constructor(source, context) {
    this.source = source;
    this.context = context;
    /** @type {ReadBlock[]} */
    this.blocks = [];
    /** @type {Unit[]} */
    this.units = [];
    /** Where the content of the newest container begins. */
    this.contentAt = 0;
  }

  /**
   * Adds the empty paragraphs before a line. Of blank lines in a row, every second is one, but not the last.
   * @param {number} next is the start of the line, or Infinity at the end of the page.
   */
  addEmpty(next) {
    const last = this.blocks.at(-1);
    let isGap = Boolean(last);
    for (let from = last ? last.origin.to + 1 : 0; from < next && from <= this.source.length; isGap = !isGap) {
      const to = lineEnd(this.source, from);
      if (!isGap && to + 1 !== next) {
        const { reached } = matchMargin(this.source.slice(from, to), last?.parent ?? null);
        this.push("paragraph", reached, to, to, to, to);
      }
      from = to + 1;
    }
  }

  /** @type {(kind: BlockKind, parent: Container | null, start: number, textFrom: number, textTo: number, to: number) => ReadBlock} */
  push = (kind, parent, start, textFrom, textTo, to) => {
    const { source, context: { parser } } = this;
    const previous = this.blocks.at(-1)?.origin ?? null;
    const opens = openedBetween(previous?.parent ?? null, parent);
    const origin = { source, parser, kind, parent, opens, from: lineStart(source, start), start, textFrom, textTo, to, previous };
    const head = source.slice(start, Math.min(textFrom, lineEnd(source, start)));
    const tail = withoutMargins(source.slice(textTo, to), parent);
    const block = { kind, parent, head, tail, level: 0, origin, tokens: null };
    this.blocks.push(block);
    return block;
  };

  /** @type {Reader["push"]} */
  add = (kind, parent, start, textFrom, textTo, to) => {
    this.addEmpty(lineStart(this.source, start));
    return this.push(kind, parent, start, textFrom, textTo, to);
  };

  /**
   * Returns where the marks of the containers end in the line of a place.
   * @type {(at: number, parent: Container | null) => number}
   */
  marginEnd = (at, parent) => {
    const from = lineStart(this.source, at);
    if (this.contentAt > from) return this.contentAt;
    return from + matchMargin(this.source.slice(from, lineEnd(this.source, at)), parent).length;
  };

  /** @type {(kind: BlockKind, node: SyntaxNode, parent: Container | null) => void} */
  opaque = (kind, node, parent) => {
    const start = this.marginEnd(node.from, parent);
    const to = lineEnd(this.source, node.from + this.source.slice(node.from, node.to).replace(/\n[\s>]*$/, "").length);
    this.add(kind, parent, start, start, to, to);
  };

  /** @type {(node: SyntaxNode, parent: Container | null) => void} */
  paragraph = (node, parent) => {
    const to = lineEnd(this.source, node.to);
    let from = Math.max(node.from, this.contentAt);
    const text = this.source.slice(from, to);
    const opensQuote = parent?.kind === "quote" && this.contentAt > lineStart(this.source, from);
    const title = opensQuote && calloutStart.exec(text);
    if (title) {
      const end = lineEnd(this.source, from);
      this.add("title", parent, from, from + title[0].length, end, end);
      if (end === to) return;
      from = this.marginEnd(end + 1, parent);
      from += this.source.slice(from, to).search(/\S|$/);
    }
    if (!title && (property.test(text) || /^!\[\[[^\].]+\]\]\s*$/.test(text))) this.opaque("figure", node, parent);
    else this.add("paragraph", parent, from, from + (!title && /^&nbsp;(<br>\s*)?$/.test(text) ? filler.length : 0), to, to);
  };

  /** @type {(node: SyntaxNode, parent: Container | null) => void} */
  heading = (node, parent) => {
    const from = Math.max(node.from, this.contentAt);
    const to = lineEnd(this.source, node.to);
    const line = this.source.slice(from, to);
    const isUnderlined = node.name.startsWith("Setext");
    const head = isUnderlined ? 0 : line.search(/[^#]|$/) + line.replace(/^#+/, "").search(/[^ \t]|$/);
    const tail = line.slice(head).search(isUnderlined ? /\n.*$/ : /(^|[ \t])#+[ \t]*$|$/);
    this.add("heading", parent, from, from + head, from + head + tail, to).level = Number(node.name.at(-1));
  };

  /** @type {(node: SyntaxNode, parent: Container | null) => void} */
  code = (node, parent) => {
    const firstEnd = lineEnd(this.source, node.from);
    const close = node.getChildren("CodeMark")[1];
    const isOutermost = !parent && !close;
    const textTo = close ? lineStart(this.source, close.from) - 1 : lineEnd(this.source, node.to - (isOutermost ? 1 : 0));
    if (textTo <= firstEnd || !close && parent || drawn.test(this.source.slice(node.from, firstEnd))) {
      this.opaque("figure", node, parent);
      return;
    }
    const start = this.marginEnd(node.from, parent);
    const margin = codeMargin(this.source.slice(firstEnd + 1, lineEnd(this.source, firstEnd + 1)), parent, node.from - start);
    this.add("code", parent, start, firstEnd + 1 + margin, textTo, close ? lineEnd(this.source, close.to) : textTo);
  };

  /** @type {(node: SyntaxNode, parent: Container | null, like: Pick<Container, "kind"> & Partial<Container>) => void} */
  container = (node, parent, like) => {
    const mark = node.getChild("ListMark") ?? { from: node.from, to: node.from + 1 };
    const from = lineStart(this.source, mark.from);
    const to = lineEnd(this.source, mark.from);
    const rest = this.source.slice(mark.to, to);
    const space = (like.kind === "quote" ? /^ ?/ : /^[ \t]{1,4}(?=\S)|^[ \t]?/).exec(rest)?.[0] ?? "";
    const children = childrenOf(node);
    const hasText = /^(Paragraph|Setext)/.test(children[0]?.name ?? "");
    const box = like.kind !== "quote" && hasText && /^(\[[ xX]\])[ \t]*/.exec(rest.slice(space.length));
    /** @type {Container} */
    const container = {
      number: 0, isFirst: false, isLoose: false, ...like, parent,
      lead: this.source.slice(from, mark.from).replace(/[^\s>]/g, " "),
      marker: this.source.slice(mark.from, mark.to) + (space || " "),
      box: box ? box[1] + " " : "",
      isBare: /^(Blockquote|\w+List)$/.test(children[0]?.name ?? "") && children[0].from < to,
    };
    this.contentAt = mark.to + space.length + (box ? box[0].length : 0);
    if (children.length === 0 || children[0].from > to) this.add("paragraph", container, to, to, to, to);
    for (const child of children) this.node(child, container);
  };

  /** @type {(node: SyntaxNode, parent: Container | null) => void} */
  list = (node, parent) => {
    const kind = node.name === "OrderedList" ? "number" : "bullet";
    const items = childrenOf(node);
    const isLoose = items.length > 1 && /\n[ \t>]*\n/.test(this.source.slice(items[0].to, items[1].from));
    const continues = !parent && this.units.length === 0 && this.context.number > 0;
    const first = continues ? this.context.number : parseInt(this.source.slice(node.from, node.from + 20));
    items.forEach((item, i) => {
      const number = kind === "number" ? first + i : 0;
      if (!parent) this.units.push({ from: lineStart(this.source, item.from), number });
      this.container(item, parent, { kind, number, isLoose, isFirst: i === 0 });
    });
  };

  /** @type {(node: SyntaxNode, parent: Container | null) => void} */
  node = (node, parent) => {
    const { name } = node;
    if (name.endsWith("List")) {
      this.list(node, parent);
      return;
    }
    if (!parent) this.units.push({ from: lineStart(this.source, node.from), number: 0 });
    const isBreak = name === "HTMLBlock" && /^<br ?\/?>[\s>]*$/.test(this.source.slice(node.from, node.to));
    if (name === "Blockquote") this.container(node, parent, { kind: "quote" });
    else if (name === "Paragraph" || isBreak) this.paragraph(node, parent);
    else if (name.includes("Heading")) this.heading(node, parent);
    else if (name === "FencedCode") this.code(node, parent);
    else this.opaque(name === "Table" ? "table" : "figure", node, parent);
  };
}

/**
 * Returns how many characters at the start of a line of code are not code.
 * @param {string} line
 * @param {Container | null} parent
 * @param {number} indent is that of the opening fence.
 */
export function codeMargin(line, parent, indent) {
  const { length } = matchMargin(line, parent);
  return length + Math.min(indent, line.slice(length).search(/[^ ]|$/));
}

/**
 * Returns a text without the marks of its containers in its later lines.
 * @param {string} text
 * @param {Container | null} parent
 */
export function withoutMargins(text, parent) {
  return parent ? text.replace(/\n(.*)/g, (_, line) => "\n" + line.slice(matchMargin(line, parent).length)) : text;
}

/**
 * Is the inverse of withoutMargins.
 * @param {string} text
 * @param {Container | null} parent
 */
export function withMargins(text, parent) {
  const margin = marginOf(parent);
  return text.replace(/\n(?=(\n)?)/g, (_, blank) => "\n" + (blank ? margin.trimEnd() : margin));
}

/**
 * Returns the source of a table or figure, without the marks of its containers.
 * @param {Block} block
 */
export function bodyOf({ body, origin }) {
  return body ?? (origin ? withoutMargins(origin.source.slice(origin.start, origin.to), origin.parent) : "");
}

/**
 * Returns the item that a block begins, if it stands directly in it.
 * @param {Block[]} blocks
 * @param {Block} block
 */
export function itemBegunBy(blocks, block) {
  const previous = blocks[blocks.indexOf(block) - 1];
  const innermost = openedBetween(previous?.parent ?? null, block.parent).at(-1);
  return isItem(innermost) ? innermost : null;
}

/**
 * Returns at least one block.
 * @param {string} source
 * @param {Context} context
 */
export function readBlocks(source, context) {
  const reader = new Reader(source, context);
  const tree = (context.isStart && beginsWithProperties(source) ? firstBlockParser : blockParser).parse(withPlainHeaders(source));
  for (const node of childrenOf(tree.topNode)) reader.node(node, null);
  reader.addEmpty(context.isEnd || reader.blocks.length === 0 ? Infinity : source.length);
  return { blocks: reader.blocks, units: reader.units };
}

/**
 * Reads the text of a table's cell as a block.
 * @param {string} source
 * @param {MarkdownParser} parser
 */
export function readCell(source, parser) {
  const reader = new Reader(source, { parser, isStart: false, isEnd: true, number: 0 });
  return reader.push("cell", null, 0, 0, source.length, source.length);
}
