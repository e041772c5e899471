// The parser of the text within one block. It follows wiki/markdown.
import { parser as commonmark } from "@lezer/markdown";
import { address } from "./address.js";
import { formulaEnd } from "./formula.js";

/** @import { DelimiterType, InlineContext, InlineParser, MarkdownParser } from "@lezer/markdown" */

/** The HTML elements whose text can be edited. */
const elements = "a b big cite code del em font i ins kbd mark q s samp small span strike strong sub sup tt u var".split(" ");
const elementTag = new RegExp(String.raw`<(/?)(${elements.join("|")})(?:\s+[\w-]+(?:=(?:"[^"\n]*"|'[^'\n]*'|[^\s"'=<>]+))?)*\s*>`, "iy");
const attribute = String.raw`(?:[.#][\p{L}_+][\p{L}\p{N}_.:+-]*|[A-Za-z][\w-]*=(?:"[^"]*"|'[^']*'|[^\s{}"',]+)|data-[\w-]+|download)`;
const attributes = String.raw` *${attribute}(?: +${attribute})* *\}`;
const punctuation = /[\p{P}\p{S}]/u;
/** Scripts without spaces between words, beside which a mark may always begin or end. */
const spaceless = /[\p{sc=Han}\p{sc=Hangul}\p{sc=Hiragana}\p{sc=Katakana}]/u;
const wordPart = /[\p{L}\p{N}]/u;
/** The most characters between the brackets of a link. */
const longestLabel = 3000;

/**
 * Returns a parser for a node without children.
 * @param {string} name
 * @param {string} first is the character with which the node begins.
 * @param {RegExp} pattern is sticky.
 * @returns {InlineParser}
 */
function leaf(name, first, pattern) {
  return {
    name: name + first,
    before: "Escape",
    parse(cx, next, at) {
      if (next !== first.charCodeAt(0)) return -1;
      pattern.lastIndex = at - cx.offset;
      const found = pattern.exec(cx.text);
      return found ? cx.addElement(cx.elt(name, at, at + found[0].length)) : -1;
    },
  };
}

/** @type {InlineParser} */
const formula = {
  name: "Formula",
  before: "Escape",
  parse(cx, next, at) {
    if (next !== 36 && next !== 92) return -1;
    const end = formulaEnd(cx.text, at - cx.offset);
    if (end >= 0) return cx.addElement(cx.elt("Formula", at, cx.offset + end));
    return next === 36 ? runEnd(cx, at) : -1;
  },
};

/**
 * @param {InlineContext} cx
 * @param {number} at
 */
function runEnd(cx, at) {
  let end = at;
  while (cx.char(end) === cx.char(at)) end++;
  return end;
}

/**
 * Returns the delimiter that Lezer uses for emphasis by a character, which it does not export.
 * @param {string} char
 */
function emphasisBy(char) {
  /** @type {DelimiterType} */
  let type = {};
  /** @param {InlineContext} cx */
  function parse(cx) {
    type = cx.getDelimiterAt(0)?.type ?? type;
    return -1;
  }
  commonmark.configure({ parseInline: [{ name: "Probe", parse }] }).parse(char + "a");
  return type;
}

const tildes = { resolve: "Strikethrough", mark: "Mark" };

/** @type {Record<string, DelimiterType>} */
const delimiters = {
  "*": emphasisBy("*"),
  "_": emphasisBy("_"),
  "~": tildes,
  "~~": tildes,
  "==": { resolve: "Highlight", mark: "Mark" },
  ...Object.fromEntries(elements.map((name) => [name, { resolve: "Element", mark: "Mark" }])),
};

/** @type {InlineParser} */
const delimiter = {
  name: "Delimiter",
  before: "Emphasis",
  parse(cx, next, at) {
    const char = String.fromCharCode(next);
    if (!"*_~=".includes(char)) return -1;
    const end = runEnd(cx, at);
    const isEmphasis = char === "*" || char === "_";
    const type = delimiters[isEmphasis ? char : cx.slice(at, end)];
    const before = Array.from(cx.slice(Math.max(cx.offset, at - 2), at)).at(-1) ?? " ";
    const after = Array.from(cx.slice(end, end + 2))[0] ?? " ";
    const isInWord = char === "~" && end === at + 1 && wordPart.test(before) && wordPart.test(after);
    if (!type || isInWord || !isEmphasis && before === char) return end;
    /** @type {(inner: string, outer: string) => boolean} */
    const flanks = (inner, outer) => /\S/.test(inner) && (!punctuation.test(inner) || /\s/.test(outer) || punctuation.test(outer));
    const [left, right] = [flanks(after, before), flanks(before, after)];
    const opens = left && (char !== "_" || !right || punctuation.test(before)) || spaceless.test(before) && /\S/.test(after);
    const closes = right && (char !== "_" || !left || punctuation.test(after)) || spaceless.test(after) && /\S/.test(before);
    return cx.addDelimiter(type, at, end, opens, closes);
  },
};

/** @type {InlineParser} */
const element = {
  name: "Element",
  before: "HTMLTag",
  parse(cx, next, at) {
    if (next !== 60) return -1;
    elementTag.lastIndex = at - cx.offset;
    const found = elementTag.exec(cx.text);
    if (!found) return -1;
    const [tag, closes, name] = found;
    const type = delimiters[name.toLowerCase()];
    const isPaired = closes ? cx.findOpeningDelimiter(type) !== null : cx.text.includes(`</${name}>`, elementTag.lastIndex);
    return isPaired ? cx.addDelimiter(type, at, at + tag.length, !closes, Boolean(closes)) : -1;
  },
};

/**
 * Returns the place of the bracket that pairs with the one at a place, or -1.
 * @param {string} text
 * @param {number} at
 */
function pairOf(text, at) {
  const step = text[at] === "[" ? 1 : -1;
  let depth = 0;
  for (let i = at; i >= 0 && i < text.length && Math.abs(i - at) < longestLabel; i += step) {
    if (text[i - 1] === "\\" && text[i - 2] !== "\\") continue;
    if (text[i] === "[") depth++;
    if (text[i] === "]") depth--;
    if (depth === 0) return i;
  }
  return -1;
}

/**
 * Returns the form in which labels are compared.
 * @param {string} label
 */
export const labelKey = (label) => label.trim().replace(/\s+/g, " ").toLowerCase();

/**
 * Returns a parser that passes over the brackets of what is no link. Lezer takes every [text] for one.
 * @param {Set<string>} labels
 * @returns {InlineParser}
 */
function brackets(labels) {
  /** @type {(text: string, open: number, close: number) => boolean} */
  function isLink(text, open, close) {
    if (open < 0 || close < 0 || /(?<!!)\[\[[^[\]\n]+\]\]/.test(text.slice(open + 1, close))) return false; // no link holds another
    const reference = /^\[([^[\]]*)\]/.exec(text.slice(close + 1, close + 1000))?.[1];
    return text[close + 1] === "(" || labels.has(labelKey(reference || text.slice(open + 1, close)));
  }
  return {
    name: "Brackets",
    before: "Link",
    parse(cx, next, at) {
      const isImage = next === 33 && cx.char(at + 1) === 91;
      if (next !== 91 && next !== 93 && !isImage) return -1;
      const here = at - cx.offset + Number(isImage);
      const pair = pairOf(cx.text, here);
      if (next === 93) return cx.char(at + 1) === 40 || isLink(cx.text, pair, here) ? -1 : at + 1;
      const label = cx.text.slice(here + 1, Math.max(here, pair));
      if (label[0] === "^" && labels.has(labelKey(label))) return isImage ? at + 1 : cx.addElement(cx.elt("Footnote", at, cx.offset + pair + 1));
      const mayHideBracket = cx.text.slice(here, pair < 0 ? undefined : pair).includes("`") && cx.text.includes("](", here);
      return mayHideBracket || isLink(cx.text, here, pair) ? -1 : at + 1;
    },
  };
}

const base = commonmark.configure([{
  remove: ["LinkReference", "IndentedCode", "FencedCode", "Blockquote", "HorizontalRule", "BulletList", "OrderedList", "ATXHeading", "HTMLBlock", "SetextHeading"],
  defineNodes: ["Wikilink", "Embed", "Emoji", "Formula", "Footnote", "Hidden", "Tag", "Strikethrough", "Highlight", "Element", "Mark"],
  parseInline: [
    leaf("Wikilink", "[", /\[\[(?!\s*[|\]]|[^|\]]*\|\s*\])[^[\]\n]+\]\]/y),
    leaf("Embed", "!", /!\[\[[^[\]\n]+\]\]/y),
    leaf("Emoji", ":", /(?<![a-zA-Z\d]):[a-z\d_+-]{1,58}:(?![a-zA-Z\d])/y),
    leaf("Hidden", "%", /%%[^]*?%%/y),
    leaf("Hidden", "^", /(?<=^|\s|\]\])\^[A-Za-z\d-]{1,60}(?=\s*$)/y),
    leaf("Hidden", "{", new RegExp(String.raw`(?<=[)\]])\{:?${attributes}|\{(?::|(?= *[.#]))${attributes}`, "uy")),
    leaf("Tag", "#", /(?<=^|[\s(])#(?=[\p{M}\p{N}_/-]{0,99}\p{L})[\p{L}\p{M}\p{N}_/-]{1,100}(?<![/-])/uy),
    formula,
    delimiter,
    element,
    address,
  ],
}]);

/**
 * Returns the parser for a page that defines these labels, each as [label]: or [^label]:.
 * @param {Set<string>} labels
 * @returns {MarkdownParser}
 */
export function inlineParser(labels) {
  return base.configure({ parseInline: [brackets(labels)] });
}

/**
 * Returns the labels that a page defines.
 * @param {string} text
 */
export function labelsOf(text) {
  return new Set(Array.from(text.matchAll(/^[ >]{0,8}\[([^[\]\n]{1,999})\]:/gm), (found) => labelKey(found[1])));
}
