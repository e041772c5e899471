// Finds words in what a page shows, whatever markers stand between them in its source.
import { isolateHistory } from "@codemirror/commands";
import { EditorState } from "@codemirror/state";
import { isOpaque, readCell } from "../markdown/blocks.js";
import { readTable, textOfCell } from "../markdown/table.js";
import { inlineOf, tokensOf } from "../markdown/tokens.js";
import { checked, excerptAround } from "./excerpt.js";
import { editing } from "./guard.js";
import { canMention } from "./mention.js";
import { replaceText } from "./text.js";

/** @import { Mentions, Passage, Range } from "../interface.js" */
/** @import { Block } from "../markdown/blocks.js" */

/**
 * A Match is text that can be replaced, or else lies in an address, the name of a page or person, or the source of a figure.
 * @typedef {Range & {isText: boolean}} Match
 */

/** @typedef {{text: string, places: Match[]}} Shown has a line for each block and cell, and a place for each UTF-16 unit. */

export const mostMatches = 1000;

/**
 * Returns where each bare address ends, by its start.
 * @param {Block} block
 * @returns {Map<number, number>}
 */
function bareAddresses(block) {
  const { origin } = block;
  if (!origin || isOpaque(block)) return new Map();
  const addresses = inlineOf(origin).addresses.filter(({ isTag }) => !isTag);
  return new Map(addresses.map(({ from, to }) => [origin.textFrom + from, origin.textFrom + to]));
}

/**
 * @param {EditorState} state
 * @param {Mentions} [mentions] puts names in place of logins.
 * @returns {Shown}
 */
export function shownText(state, mentions) {
  const { blocks, source } = excerptAround(state, { from: 0, to: state.doc.length });
  const mentionAt = new Map(mentions?.find(source).map((mention) => [mention.from, mention]));
  /** @type {Shown} */
  const shown = { text: "", places: [] };
  /** @type {(words: string, from: number, to: number, isText: boolean) => void} */
  function add(words, from, to, isText) {
    shown.text += words;
    for (let i = 0; i < words.length; i++) shown.places.push({ from, to, isText });
  }
  /** @type {(block: Block, at: number) => void} */
  function addBlock(block, at) {
    const addresses = bareAddresses(block);
    let endOfAddress = 0;
    let endOfMention = 0;
    for (const token of tokensOf(block)) {
      const { kind, shows, from, to } = token;
      const mention = mentionAt.get(at + from);
      endOfAddress = addresses.get(from) ?? endOfAddress;
      if (mention && from >= endOfAddress && canMention(block, token)) {
        add(mention.name, mention.from, mention.to, false);
        endOfMention = mention.to - at;
      }
      if (from >= endOfMention) add(shows || "\n", at + from, at + to, kind !== "link" && from >= endOfAddress);
    }
    add("\n", -1, -1, false);
  }
  for (const block of blocks) {
    const { kind, origin } = block;
    const cells = kind === "table" ? readTable(origin).rows.flatMap((row) => row.cells) : [];
    for (const { from, to } of cells.map((cell) => textOfCell(source, cell))) addBlock(readCell(source.slice(from, to), origin.parser), from);
    if (kind === "figure") for (let at = origin.start; at < origin.to; at++) add(source[at], at, at + 1, false);
    addBlock(block, 0);
  }
  return shown;
}

/** @param {string} words */
const patternOf = (words) => words.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/**
 * Returns the first mostMatches places with some words.
 * @param {Shown} shown
 * @param {string} words
 * @param {boolean} matchesCase
 */
export function findWords({ text, places }, words, matchesCase) {
  /** @type {Match[]} */
  const matches = [];
  if (words === "") return matches;
  for (const { 0: { length }, index } of text.matchAll(new RegExp(patternOf(words).replaceAll(" ", "[ \u00a0]"), matchesCase ? "gu" : "giu"))) {
    const parts = places.slice(index, index + length);
    const [{ from }, { to }] = [parts[0], parts[length - 1]];
    const isWhole = places[index - 1]?.from !== from && places[index + length]?.to !== to; // not a letter without its accent
    if (from < (matches.at(-1)?.to ?? 0)) continue;
    if (matches.push({ from, to, isText: isWhole && parts.every((part) => part.isText) }) === mostMatches) break;
  }
  return matches;
}

/**
 * Replaces matches as typing over each would, in one step of Undo. It also returns how many it has replaced.
 * @param {EditorState} state
 * @param {Match[]} matches
 * @param {string} words
 */
export function replaceMatches(state, matches, words) {
  let scratch = EditorState.create({ doc: state.doc, extensions: editing });
  let changes = state.changes();
  let count = 0;
  for (const { from, to } of matches.filter((match) => match.isText)) {
    const done = replaceText(scratch, { from: changes.mapPos(from, 1), to: changes.mapPos(to, -1) }, words, "input.replace");
    if (!done.changes) continue;
    const step = scratch.update(done);
    changes = changes.compose(step.changes);
    scratch = step.state;
    count++;
  }
  const annotations = [checked.of(true), isolateHistory.of("full")];
  return { count, spec: count > 0 ? { changes, selection: scratch.selection, annotations, userEvent: "input.replace" } : {} };
}

/**
 * Returns where each commented passage is, or null in doubt. Spaces do not count, nor does the "#" that the page shows
 * behind a heading.
 * @param {Shown} shown
 * @param {Passage[]} passages
 * @returns {(Range | null)[]}
 */
export function findPassages(shown, passages) {
  const dense = (/** @type {string} */ words) => words.replace(/[\s#]/g, "");
  const text = dense(shown.text);
  const places = shown.places.filter((_, i) => dense(shown.text[i]) !== "");
  /** @param {string} words */
  const onlyPlace = (words) => words && text.indexOf(words) === text.lastIndexOf(words) ? text.indexOf(words) : -1;
  return passages.map((passage) => {
    const [before, quote, after] = [passage.before, passage.quote, passage.after].map(dense);
    if (quote === "") return null;
    for (const [left, right] of [[before, after], [before, ""], ["", after], ["", ""]]) {
      const at = onlyPlace(left + quote + right);
      if (at >= 0) return { from: places[at + left.length].from, to: places[at + left.length + quote.length - 1].to };
    }
    const [from, to] = [onlyPlace(before) + before.length, onlyPlace(after)];
    const isEdited = from >= before.length && to > from && to - from < 2 * quote.length + 80;
    return isEdited ? { from: places[from].from, to: places[to - 1].to } : null;
  });
}
