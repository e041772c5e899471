// Where a bare address ends. It follows wiki/markdown/address.go, because Lezer's own rule differs.
import { Autolink } from "@lezer/markdown";
import { isLiteral } from "./inline.js";

/** @import { InlineContext, InlineParser } from "@lezer/markdown" */
/** @import { Token } from "./tokens.js" */

const beginning = /(?<![a-z\d])(?:https?|ssh|sftp|smb|ftps?):\/\/|(?<=^|[\s*_~(])www\./iy;
const domain = /^(?:[\w.-]|[^\p{ASCII}\s\p{P}])*/u;
const [lezer] = /** @type {InlineParser[]} */ (Autolink.parseInline);
/** How many of the last marks the node looks at. */
const lookBack = 8;

/**
 * Returns the characters of the emphasis that is probably open.
 * @param {InlineContext} cx
 */
function openMarks(cx) {
  const { parts } = /** @type {InlineContext & {parts: ({from: number, side?: number} | null)[]}} */ (cx);
  const marks = parts.flatMap((part) => part?.side === undefined ? [] : [{ char: cx.slice(part.from, part.from + 1), side: part.side }]);
  let open = "";
  let closed = "";
  for (const { char, side } of marks.filter(({ char }) => "*_~=".includes(char)).slice(-lookBack).reverse()) {
    const canOpen = side % 2 === 1;
    if (canOpen && closed.includes(char)) closed = closed.replace(char, "");
    else if (canOpen) open += char;
    else if (side > 0) closed += char;
  }
  return open;
}

/**
 * Returns a word up to the mark that closes the emphasis around it.
 * @param {string} word
 * @param {string} open
 */
function beforeClosing(word, open) {
  const marks = Array.from(word.matchAll(/\*|([_~=])(?=\1)|[_~](?![:/=.#?%(+-]{0,3}[a-z\d])/gi));
  return word.slice(0, marks.find(([char]) => open.includes(char))?.index);
}

/**
 * Returns a path without the punctuation that belongs to the sentence.
 * @param {string} path
 */
function withoutPunctuation(path) {
  let surplus = path.split(")").length - path.split("(").length;
  for (;;) {
    const last = /(?:&[a-z\d]+;|[?!.,:*_~'";)])$/i.exec(path.slice(-40))?.[0];
    if (!last || last === ")" && surplus-- <= 0) return path;
    path = path.slice(0, -last.length);
  }
}

/** @param {string} before is the text of the block so far. */
const hasOpenBracket = (before) => /\[[^\]]*$/.test(before.replace(/\\.|`[^`]*`/g, ""));

/** Matches within a mention, whose login may look like an e-mail address. */
const inMention = /(?<=@[\w.+-]{0,64})/y;

/** @type {InlineParser} */
export const address = {
  name: "Autolink",
  parse(cx, next, at) {
    beginning.lastIndex = inMention.lastIndex = at - cx.offset;
    const scheme = beginning.exec(cx.text)?.[0];
    if (!scheme) return /^(www\.|https?:)/.test(cx.slice(at, at + 6)) || inMention.test(cx.text) ? -1 : lezer.parse(cx, next, at); // for e-mail
    if (cx.hasOpenLink || hasOpenBracket(cx.slice(cx.offset, at))) return -1;
    const rest = cx.slice(at + scheme.length, cx.end);
    const word = beforeClosing(rest.slice(0, rest.search(/[\s<`]|\*\*|\[\^|$/)), openMarks(cx));
    const host = domain.exec(word)?.[0] ?? "";
    const { length } = host.replace(/\.+$/, "");
    if (length === 0 || host.split(".").slice(-2).join().includes("_")) return -1;
    return cx.addElement(cx.elt("URL", at, at + scheme.length + length + withoutPunctuation(word.slice(length)).length));
  },
};

/**
 * Returns the runs of tokens that look like an address or its beginning, with the punctuation behind it.
 * @param {Token[]} tokens
 */
export function addressesIn(tokens) {
  const isPlain = (/** @type {Token} */ token) => token.kind === "char" && !token.marks.some((mark) => mark.tag === "a" || isLiteral(mark));
  const text = tokens.map((token) => isPlain(token) && token.shows[0] || " ").join("");
  const found = text.matchAll(/(?<![a-z\d])(?:(?:https?|ssh|sftp|smb|ftps?):(?:\/\/[\p{L}\d][^\s<>|]*|\/{0,2})|www\.[^\s<>|]*)/giu);
  return Array.from(found, ({ 0: { length }, index }) => {
    const run = tokens.slice(index, index + length);
    const end = run.findIndex(({ marks }) => marks.length !== run[0].marks.length || marks.some((mark) => !run[0].marks.includes(mark)));
    return end < 0 ? run : run.slice(0, end);
  });
}
