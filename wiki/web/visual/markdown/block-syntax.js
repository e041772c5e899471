// The parser of blocks. It follows wiki/markdown, and leaves the text within a block to inline-syntax.js.
import { parser as commonmark, Table } from "@lezer/markdown";
import { cluesOf, environmentEnd } from "./formula.js";

/** @import { BlockContext, BlockParser, Line } from "@lezer/markdown" */

/**
 * The Extent of a block that only the node can render: up to a line that matches, as long as lines are indented by
 * four, or only its first line.
 * @typedef {{test: (line: string) => boolean} | "indented" | "line"} Extent
 */

const kinds = "note|abstract|summary|info|todo|tip|hint|important|success|question|warning|caution|attention|failure|danger|error|bug|example|quote";
const indentedBox = new RegExp(String.raw`^(?:(?:!!!|\?\?\?\+?) ?(?:[\w-]{1,40}(?: inline(?: end)?)?(?: +".*")?|(?:${kinds}) +.+)|(?:===[!+]{0,2}|!!!|\?\?\?\+?) ".+")$`, "i");
const fencedBox = new RegExp(String.raw`^(:{3,10}) ?(?:[a-z][\w-]{0,39}\[.*\](?:\{[^{}]*\})?|(?:${kinds}|details)(?: +.+)?)$`, "i");
const logseqBox = new RegExp(String.raw`^#\+BEGIN_(${kinds}|PINNED)$`, "i");

/**
 * Returns the extent of an HTML element, whose parts make no sense alone. It is null if its first line closes it.
 * @param {string} name
 * @param {string} first
 */
function extentOfElement(name, first) {
  let depth = 0;
  /** @param {string} line */
  function test(line) {
    for (const [, closes] of line.matchAll(new RegExp(`<(/?)${name}\\b`, "gi"))) depth += closes ? -1 : 1;
    return depth <= 0;
  }
  return test(first) ? null : { test };
}

/**
 * @param {string} text is a line, without the marks of its containers.
 * @returns {Extent | null}
 */
function extentOf(text) {
  if (!/^[$\\%!?=:#[<]/.test(text)) return null;
  const element = /^<(table|details)[\s>]/i.exec(text)?.[1];
  if (element) return extentOfElement(element, text);
  const end = environmentEnd(text);
  if (end && !text.includes(end)) return { test: (line) => line.includes(end) };
  const rest = text.slice(2);
  const opensFormula = () => rest === "" || cluesOf(rest).isTeX;
  if (text.startsWith("$$") && !rest.includes("$$") && opensFormula()) return /\$\$/;
  if (text.startsWith("\\[") && !rest.includes("]") && (rest === "" || cluesOf(rest).command)) return /\\\]/;
  if (text.startsWith("%%") && !rest.includes("%%")) return /%%/;
  if (text.startsWith("%%") && rest.indexOf("%%") === rest.length - 2) return "line";
  if (indentedBox.test(text) || /^\[\^[^\]]+\]:/.test(text)) return "indented";
  const colons = fencedBox.exec(text)?.[1];
  if (colons) return new RegExp(`^${colons}$`);
  return logseqBox.test(text) ? /^#\+END_/ : null;
}

/** @param {Line} line */
const contentOf = (line) => line.text.slice(line.pos).trimEnd();

/**
 * Reads a Figure, which ends at the latest with its container.
 * @param {BlockContext} cx
 * @param {Line} line
 * @param {Extent} extent
 */
function readFigure(cx, line, extent) {
  const from = cx.lineStart + line.pos;
  const isInContainer = () => /** @type {Line & {depth: number}} */ (line).depth >= cx.depth;
  let to = cx.lineStart + line.text.length;
  while (cx.nextLine() && isInContainer() && extent !== "line") {
    const content = contentOf(line);
    if (content === "") continue;
    if (extent === "indented" && line.indent < line.baseIndent + 4) break;
    to = cx.lineStart + line.text.length;
    if (extent !== "indented" && extent.test(content)) {
      cx.nextLine();
      break;
    }
  }
  cx.addElement(cx.elt("Figure", from, to));
  return true;
}

/** @type {BlockParser} */
const figure = {
  name: "Figure",
  before: "LinkReference",
  parse(cx, line) {
    const extent = line.indent < line.baseIndent + 4 ? extentOf(contentOf(line)) : null;
    return extent !== null && readFigure(cx, line, extent);
  },
  endLeaf: (_, line) => extentOf(contentOf(line)) !== null,
};

/** @type {BlockParser} */
const frontMatter = {
  name: "FrontMatter",
  before: "Figure",
  parse(cx, line) {
    return cx.lineStart === 0 && readFigure(cx, line, line.text[0] === "-" ? /^(---|\.\.\.)$/ : /^\+\+\+$/);
  },
};

/** The parser for a part of a page. */
export const blockParser = commonmark.configure([Table, {
  remove: ["Escape", "Entity", "InlineCode", "HTMLTag", "Emphasis", "HardBreak", "Link", "Image", "LinkEnd"],
  defineNodes: [{ name: "Figure", block: true }],
  parseBlock: [figure],
}]);

/** The parser for the start of a page that has properties. */
export const firstBlockParser = blockParser.configure({ parseBlock: [frontMatter] });
