// Reads and writes the property "title", by the rules of wiki/markdown/titleproperty.go.
import { difference } from "./write.js";

/** @import { Change, Range } from "../interface.js" */

/** @typedef {Range & {words: string, write: (words: string) => string}} TitleProperty The range is that of its value. */

// The first group of each pattern is all that stands before the value.
/** @param {string} margin is the indentation of all properties. */
const inYAML = (margin) => new RegExp(String.raw`^(-[^]*?\n${margin}["']?title["']?[ \t]*:(?:[ \t\xa0]+|(?=\n)|\b))(.*(?:\n${margin}[ \t]+\S.*)*)`, "i");
const inTOML = /^(\+(?:.*\n(?![ \t]*\[))+?[ \t]*["']?title["']?[ \t]*=[ \t]*)("""[^]*?"""|'''[^]*?'''|.*)/i;
const inLogseq = /^((?:- )?(?:\p{L}[\p{L}\d_.-]*::.*\n[ \t]*)*?title::[ \t]+)(.*)/iu;

const quotedValue = /^\s*("""[^]*"""|'''[^]*'''|"(?:[^"\\]|\\[^])*"|'(?:[^']|'')*')(?=\s*(#|$))/;
const blockValue = /^[>|][-+\d]*[ \t]*(#.*)?\n/;
const noWords = /^(~|null|\[.*\]|\{.*\}|\n\s*(-|[\w-]+:)\s.*)$/is;
const plainWords = /^(?!(true|false|yes|no|on|off|null|y|n)$)\p{L}[^:#]*$/iu;

/** @param {string} words */
const oneLine = (words) => words.trim().replace(/\s+/g, " ");

/**
 * @param {string} value
 * @returns {string}
 */
function unquote(value) {
  const inner = oneLine(value).replace(/^("""|'''|.)(.*)\1$/, "$2");
  try {
    return value[0] === "'" ? inner.replaceAll("''", "'") : JSON.parse(`"${inner}"`);
  } catch {
    return inner;
  }
}

/**
 * @param {string} text is the page, or its start.
 * @param {number} end is that of its front matter, or 0.
 * @returns {TitleProperty | null}
 */
export function titleProperty(text, end) {
  const isYAML = text[0] === "-";
  const [, margin = ""] = /\n([ \t]*)[^\s#]/.exec(text.slice(0, end)) ?? [];
  const found = end > 0 ? (isYAML ? inYAML(margin) : inTOML).exec(text.slice(0, end)) : inLogseq.exec(text);
  if (!found) return null;
  const [, before, rest] = found;
  const from = before.length;
  if (end === 0) return { from, to: from + rest.length, words: oneLine(rest), write: oneLine };
  const quoted = quotedValue.exec(rest);
  const value = quoted?.[0] ?? (blockValue.test(rest) ? rest : rest.replace(/(^|\s)#[^]*/, "")).trimEnd();
  const isComment = !value && rest;
  if (isComment || noWords.test(value)) return null; // a heading takes nothing away
  const space = before.endsWith(":") ? " " : "";
  const old = oneLine(quoted ? unquote(quoted[1]) : value.replace(blockValue, ""));
  const touchesComment = rest[value.length] === "#"; // which would join words without quotes
  const wantsQuotes = !isYAML || quoted && (touchesComment || plainWords.test(old)); // quotes that only "No" needed go at "Not"
  return {
    from,
    to: from + value.length,
    words: old,
    write: (words) => space + (!wantsQuotes && plainWords.test(words) ? words : JSON.stringify(words)),
  };
}

/**
 * Returns the changes that give the property other words. Quotes come and go as changes of their own, and replace the
 * characters around the value. So what another writer types at either end meanwhile stays between them.
 * @param {string} text
 * @param {TitleProperty} property
 * @param {string} words
 * @returns {Change[]}
 */
export function changesOfTitle(text, { from, to, write }, words) {
  const [old, value] = [text.slice(from, to), write(oneLine(words))];
  const [had, has] = [old, value].map((written) => Number(/^".*"$/.test(written)));
  if (had === has || to === text.length) return [difference(old, value, from)];
  const quote = has ? '"' : "";
  return [
    { from: from - 1, to: from + had, insert: text[from - 1] + quote },
    difference(old.slice(had, old.length - had), value.slice(has, value.length - has), from + had),
    { from: to - had, to: to + 1, insert: quote + text[to] },
  ];
}
