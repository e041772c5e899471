// The title of a page is the heading that begins it, if that is its only one of level 1. The editor keeps that heading
// apart from the body, and the two join to the very bytes that they were cut from.
import { readBlocks } from "./blocks.js";
import { beginsWithProperties, titlePlace } from "./front-matter.js";
import { inlineParser } from "./inline-syntax.js";
import { settle } from "./settle.js";
import { splice, tokensOf, typed } from "./tokens.js";
import { difference } from "./write.js";

/** @import { Token } from "./tokens.js" */

const parser = inlineParser(new Set());

/** @param {string} text */
const read = (text) => readBlocks(text, { parser, isStart: false, isEnd: true, number: 0 }).blocks;

/**
 * Returns the title's heading with its blank lines, and the text without it. The heading is "" if the page has no
 * title, and null if it cannot get one.
 * @param {string} text
 * @returns {{heading: string | null, body: string}}
 */
export function cutTitle(text) {
  const at = titlePlace(text);
  const rest = text.slice(at);
  const headings = /(?<!#)#(\s|$)|=[ \t]*$/m.test(rest) ? read(rest).filter((block) => block.level === 1) : [];
  if (headings.length === 0) return { heading: "", body: text };
  const { origin } = headings[0];
  const end = origin.to + ((at > 0 ? /^\n/ : /^\n(?:[ \t]*\n)*/).exec(rest.slice(origin.to))?.[0].length ?? 0);
  const body = text.slice(0, at) + rest.slice(end);
  const looksLikeProperties = at === 0 && beginsWithProperties(body);
  const isTitle = headings.length === 1 && rest.slice(0, origin.start).trim() === "" && !looksLikeProperties;
  return isTitle ? { heading: rest.slice(0, end), body } : { heading: null, body: text };
}

/** @param {Token} token */
const wordOf = (token) => token.kind === "hidden" ? "" : (token.shows || token.source).replaceAll("\n", " ");

/** @param {string} heading */
const shownBy = (heading) => read(heading).flatMap(tokensOf).map(wordOf).join("");

/** @param {string} heading */
export const titleOf = (heading) => shownBy(heading).trimEnd();

/**
 * Returns a heading that shows other words, and keeps the formats of those that stay. It is null if there is none.
 * @param {string} heading
 * @param {string} title
 */
export function retitle(heading, title) {
  const old = shownBy(heading);
  const words = title.trimEnd() + old.slice(old.trimEnd().length); // the space before an anchor stays
  if (old === words) return heading;
  const blocks = read(heading);
  const [block] = blocks.filter(({ level }) => level === 1);
  const tokens = tokensOf(block);
  const starts = [0];
  for (const token of tokens) starts.push(starts[starts.length - 1] + wordOf(token).length);
  const change = difference(old, words, 0);
  const from = starts.indexOf(starts.findLast((start) => start <= change.from) ?? 0);
  const to = starts.findIndex((start) => start >= change.to);
  const marks = from < to ? tokens[from].marks : tokens[from - 1]?.marks.filter((mark) => tokens[to]?.marks.includes(mark));
  splice(block, from, to, typed(words.slice(starts[from], starts[to] + words.length - old.length), "heading", marks));
  const [before, after] = [heading.slice(0, blocks[0].origin.from), heading.slice(blocks[blocks.length - 1].origin.to)];
  return settle({ source: heading, blocks, before, after }, read)?.output.text ?? null;
}
