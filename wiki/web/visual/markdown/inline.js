// Finds what the text of one block shows: its formats, and the parts that are not plain characters.

/** @import { SyntaxNode } from "@lezer/common" */
/** @import { MarkdownParser } from "@lezer/markdown" */
/** @import { Range } from "../interface.js" */

/**
 * A Mark formats text, by the source that stands before and behind it.
 * @typedef {object} Mark
 * @property {string} tag is the HTML element that shows it.
 * @property {string} open
 * @property {string} close
 * @property {string} [target] is where a link leads.
 */

/** @typedef {Range & {mark: Mark}} Span is the text within a mark. */

/**
 * An Atom is a part that the cursor steps over at once. A soft break is a line end of the source.
 * @typedef {"char" | "soft" | "break" | "link" | "formula" | "footnote" | "figure" | "hidden"} AtomKind
 * @typedef {Range & {kind: AtomKind, shows: string}} Atom
 */

/**
 * @typedef {object} Inline
 * @property {Span[]} spans the outer ones first.
 * @property {Atom[]} atoms
 * @property {(Range & {isTag: boolean})[]} addresses are tags and bare addresses, which stay plain characters.
 */

/** @type {Record<string, string>} */
const tags = { StrongEmphasis: "strong", Emphasis: "em", Strikethrough: "del", Highlight: "mark" };
/** @type {Record<string, string>} */
const synonyms = { b: "strong", i: "em", s: "del", strike: "del", tt: "code", font: "span", big: "span" };
/** @type {Record<string, AtomKind>} */
const atomKinds = {
  Formula: "formula", Footnote: "footnote", Hidden: "hidden", Comment: "hidden", ProcessingInstruction: "figure",
  Embed: "figure", Emoji: "figure", Image: "figure", HTMLTag: "figure", Entity: "figure",
};
/** @type {Record<string, string>} */
const entities = { amp: "&", lt: "<", gt: ">", quot: '"', nbsp: "\u00a0" };

/**
 * Returns the character for which an entity stands, or "" if the node must tell.
 * @param {string} entity
 */
function decode(entity) {
  const name = entity.slice(1, -1);
  if (name[0] !== "#") return Object.hasOwn(entities, name) ? entities[name] : "";
  const code = Number("0" + name.slice(1).toLowerCase());
  return code >= 32 && code < 0xd800 ? String.fromCharCode(code) : "";
}

/** @param {string} target is that of a wikilink. */
export const decodeTarget = (target) => target.trim().replace(/%(5B|5D|7C|25)/gi, decodeURIComponent);

/**
 * Reports whether the text within a mark stands as it is written, without escapes or further marks.
 * @param {Mark} mark
 */
export const isLiteral = (mark) => mark.open[0] === "`" || mark.open.startsWith("[[");

class Scanner {
  /**
   * @param {string} text
   * @param {boolean} isCell
   */
  constructor(text, isCell) {
    this.text = text;
    this.isCell = isCell;
    /** @type {Inline} */
    this.found = { spans: [], atoms: [], addresses: [] };
  }

  /** @type {(kind: AtomKind, from: number, to: number, shows?: string) => void} */
  atom = (kind, from, to, shows = "") => {
    this.found.atoms.push({ kind, from, to, shows });
  };

  /** @type {(node: Range, from: number, to: number, tag: string, target?: string) => void} */
  span = (node, from, to, tag, target) => {
    const mark = { tag, target, open: this.text.slice(node.from, from), close: this.text.slice(to, node.to) };
    if (from < to) this.found.spans.push({ from, to, mark });
    else this.atom("hidden", node.from, node.to);
  };

  /** @type {(from: number, to: number) => void} */
  plain = (from, to) => {
    for (const { 0: part, index } of this.text.slice(from, to).matchAll(this.isCell ? /\\\|/g : /\n[ \t]*/g)) {
      this.atom(this.isCell ? "char" : "soft", from + index, from + index + part.length, this.isCell ? "|" : " ");
    }
  };

  /** @type {(parent: SyntaxNode, from: number, to: number) => void} */
  children = (parent, from, to) => {
    for (let node = parent.firstChild; node; node = node.nextSibling) {
      if (node.from < from || node.to > to || node.name === "LinkMark") continue;
      this.plain(from, node.from);
      from = this.node(node);
    }
    this.plain(from, to);
  };

  /** @param {SyntaxNode} node */
  link(node) {
    const [open, close, ...more] = node.getChildren("LinkMark");
    const address = more.length > 0 && node.getChildren("URL").find((url) => url.from > close.from);
    if (more.length === 0 && this.text[node.to] === "(") { // its address is none
      this.children(node, node.from, node.to);
      return;
    }
    const label = this.text.slice(close.to + 1, node.to - 1) || this.text.slice(open.to, close.from);
    const target = address ? this.text.slice(address.from, address.to).replace(/^<|>$/g, "") : "";
    if (/^(?!(https?|mailto|tel|ssh|sftp|smb|ftps?):)[a-z][a-z\d+.-]+:/i.test(target)) { // the node shows its address
      this.atom("figure", node.from, node.to);
      return;
    }
    this.span(node, open.to, close.from, "a", more.length > 0 ? target : `[${label}]`);
    this.children(node, open.to, close.from);
  }

  /** @param {Range} node */
  wikilink(node) {
    const inside = this.text.slice(node.from + 2, node.to - 2);
    const bar = inside.indexOf("|");
    if (bar < 0) {
      this.atom("link", node.from, node.to, decodeTarget(inside));
    } else if (/^\s*https?:\/\//.test(inside.slice(bar + 1))) { // the label comes first
      this.atom("figure", node.from, node.to);
    } else {
      this.span(node, node.from + 3 + bar, node.to - 2, "a", decodeTarget(inside.slice(0, bar).replace(/\\$/, "")));
      this.plain(node.from + 3 + bar, node.to - 2);
    }
  }

  /**
   * Returns where the node ends.
   * @param {SyntaxNode} node
   */
  node(node) {
    const { name, from, to } = node;
    const source = this.text.slice(from, to);
    const inner = { from: node.firstChild?.to ?? from, to: node.lastChild?.from ?? to };
    if (name === "HardBreak") {
      const end = to + this.text.slice(to).search(/[^ \t]|$/);
      this.atom("break", from, end, "\n");
      return end;
    }
    if (name in tags || name === "Element") {
      const element = /^<(\w*)/.exec(source)?.[1].toLowerCase() ?? "";
      this.span(node, inner.from, inner.to, tags[name] ?? synonyms[element] ?? element, /^<a [^>]*href="([^"]*)/.exec(source)?.[1]);
      this.children(node, inner.from, inner.to);
    } else if (name === "InlineCode") {
      const padding = /^ .*\S.* $/s.test(this.text.slice(inner.from, inner.to)) ? 1 : 0;
      this.span(node, inner.from + padding, inner.to - padding, "code");
      this.plain(inner.from + padding, inner.to - padding);
    } else if (name === "Link") this.link(node);
    else if (name === "Wikilink") this.wikilink(node);
    else if (name === "Autolink") this.atom("link", from, to, source.slice(1, -1));
    else if (name === "Escape") this.atom("char", from, to, source[1]);
    else if (name === "Entity" && decode(source)) this.atom("char", from, to, decode(source));
    else if (/^<br ?\/?>$/i.test(source)) this.atom("break", from, to, "\n");
    else if (name in atomKinds) this.atom(atomKinds[name], from, to);
    else this.found.addresses.push({ from, to, isTag: name === "Tag" });
    return to;
  }
}

/**
 * @param {string} text has spaces in place of the margins of its later lines.
 * @param {MarkdownParser} parser
 * @param {boolean} isCell
 * @returns {Inline}
 */
export function scanInline(text, parser, isCell) {
  const scanner = new Scanner(text, isCell);
  const paragraph = parser.parse(text).topNode.firstChild;
  if (paragraph) scanner.children(paragraph, 0, text.length);
  return scanner.found;
}
