// The text of a block as tokens: what the cursor steps over, each with its own source and the marks around it.
import { codeMargin, isOpaque, withoutMargins } from "./blocks.js";
import { matchMargin } from "./container.js";
import { isLiteral, scanInline } from "./inline.js";

/** @import { Block, BlockKind, Origin } from "./blocks.js" */
/** @import { Atom, AtomKind, Inline, Mark } from "./inline.js" */

/**
 * @typedef {object} Token
 * @property {AtomKind} kind
 * @property {string} source lacks the margins of later lines. It is empty if the token has been dropped.
 * @property {string} shows
 * @property {Mark[]} marks the outermost first.
 * @property {number} from is its place in the source that it was read from, or -1.
 * @property {number} to
 * @property {Origin} [home] is the block that it was read in.
 * @property {boolean} [isTyped]
 * @property {boolean} [isNear] an edit, so that its source may be changed first.
 */

const grapheme = /\p{RI}{2}|[^](?:[\p{M}\p{Emoji_Modifier}\u{e0020}-\u{e007f}]|\u200d\p{Extended_Pictographic})*/uy;

/**
 * Returns the formats and atoms of a block as it was read. Places count from its text.
 * @param {Origin} origin
 * @returns {Inline}
 */
export function inlineOf({ source, kind, parent, start, textFrom, textTo, parser }) {
  const text = source.slice(textFrom, textTo);
  if (kind !== "code") {
    const blanked = text.replace(/(?<=\n).*/g, (line) => line.slice(matchMargin(line, parent).length).padStart(line.length));
    return scanInline(blanked, parser, kind === "cell");
  }
  const indent = source.slice(start, textFrom).search(/\S/);
  /** @type {Atom[]} */
  const atoms = Array.from(text.matchAll(/\n([^\n]*)/g), ({ 1: line, index }) => (
    { kind: "break", from: index, to: index + 1 + codeMargin(line, parent, indent), shows: "\n" }
  ));
  return { spans: [], atoms, addresses: [] };
}

/** @param {Origin} home */
function readTokens(home) {
  const { spans, atoms } = inlineOf(home);
  const text = home.source.slice(home.textFrom, home.textTo);
  const atomAt = new Map(atoms.map((atom) => [atom.from, atom]));
  const opening = new Map(spans.map((span) => [span.from - span.mark.open.length, span]));
  const closing = new Map(spans.map((span) => [span.to, span]));
  const stops = new Set([...atomAt.keys(), ...opening.keys(), ...closing.keys()]);
  /** @type {Token[]} */
  const tokens = [];
  /** @type {Mark[]} */
  let marks = [];
  for (let at = 0; at < text.length;) {
    const [opens, closes, atom] = [opening.get(at), closing.get(at), atomAt.get(at)];
    if (closes) {
      marks = marks.slice(0, -1);
      at += closes.mark.close.length;
    } else if (opens) {
      marks = [...marks, opens.mark];
      at = opens.from;
    } else {
      grapheme.lastIndex = at;
      let end = atom?.to ?? at + (grapheme.exec(text)?.[0].length ?? 1);
      for (let inside = end - 1; !atom && inside > at; inside--) end = stops.has(inside) ? inside : end;
      const written = text.slice(at, end);
      const source = atom && home.kind === "code" ? "\n" : atom ? withoutMargins(written, home.parent) : written;
      tokens.push({ kind: atom?.kind ?? "char", source, shows: atom?.shows ?? written, marks, home, from: home.textFrom + at, to: home.textFrom + end });
      at = end;
    }
  }
  return tokens;
}

/**
 * @param {Block} block
 * @returns {Token[]}
 */
export function tokensOf(block) {
  if (isOpaque(block) || !block.origin) return block.tokens ?? [];
  return block.tokens ??= readTokens(block.origin);
}

/**
 * Returns a token that the writer has made.
 * @param {AtomKind} kind
 * @param {string} source
 * @param {string} shows
 * @param {Mark[]} [marks]
 * @returns {Token}
 */
export const newToken = (kind, source, shows, marks = []) => ({ kind, source, shows, marks, from: -1, to: -1, isTyped: true });

/**
 * Returns tokens that show a text as it is, in a block of some kind.
 * @param {string} text
 * @param {BlockKind} kind
 * @param {Mark[]} [marks]
 */
export function typed(text, kind, marks = []) {
  return Array.from(text, (char) => {
    if (char !== "\n") return newToken("char", char, char, marks);
    return newToken("break", kind === "code" ? "\n" : "<br>", "\n", marks.filter((mark) => !isLiteral(mark)));
  });
}

/**
 * Returns the words of tokens, with the source of those that have none.
 * @param {Token[]} tokens
 */
export const wordsOf = (tokens) => tokens.map((token) => token.shows || token.source).join("");

/** @param {Token | undefined} token */
export const isSpace = (token) => token?.kind === "soft" || token?.kind === "char" && /^[ \t]$/.test(token.shows);

/**
 * Replaces some tokens of a block, and notes where it was edited.
 * @param {Block} block
 * @param {number} from
 * @param {number} to
 * @param {Token[]} tokens
 */
export function splice(block, from, to, tokens) {
  const old = tokensOf(block);
  block.tokens = [...old.slice(0, from), ...tokens, ...old.slice(to)];
  block.isEdited = true;
  for (const token of block.tokens.slice(Math.max(0, from - 3), from + tokens.length + 3)) token.isNear = true;
}
