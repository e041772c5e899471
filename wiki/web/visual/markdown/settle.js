// Finds the Markdown that reads back as the blocks that an edit meant, with as few repairs as it needs.
import { addressesIn } from "./address.js";
import { bodyOf, isOpaque } from "./blocks.js";
import { chainOf, openedBetween } from "./container.js";
import { isLiteral } from "./inline.js";
import { isDelimited, liveTokens, tidy, trimMarks, unwrap } from "./tidy.js";
import { tokensOf, wordsOf } from "./tokens.js";
import { write } from "./write.js";

/** @import { Block, ReadBlock } from "./blocks.js" */
/** @import { Mark } from "./inline.js" */
/** @import { Token } from "./tokens.js" */
/** @import { Draft } from "./write.js" */

/** @typedef {() => void} Undo takes one repair back. */

/** Of up to so many repairs, each is checked for whether it was needed. */
const mostChecked = 40;

/**
 * Returns a string that is equal for two texts if they look alike, apart from spaces.
 * @param {Block} block
 */
function lookOf(block) {
  if (block.kind === "code") return wordsOf(tokensOf(block));
  let look = "";
  let format = "";
  for (const token of liveTokens(block)) {
    const shows = token.kind === "char" || token.kind === "soft" ? token.shows.trim() : `\0${token.kind}${token.shows || token.source.replace(/\s/g, "")}\0`;
    if (shows === "") continue;
    const now = token.kind === "break" ? format : [...new Set(token.marks.map((mark) => mark.tag + (mark.target ?? "")))].sort().join();
    look += now === format ? shows : `\0${now}\0${shows}`;
    format = now;
  }
  return look;
}

/** @type {(blocks: Block[], i: number) => string} */
function shapeOf(blocks, i) {
  const { kind, level, parent } = blocks[i];
  const opens = openedBetween(blocks[i - 1]?.parent ?? null, parent);
  return [kind, level, opens.length, ...chainOf(parent).map((container) => container.kind + container.box)].join();
}

/** @type {(meant: Block, read: ReadBlock) => boolean} */
function hasSameText(meant, read) {
  /** @param {Block} block */
  const sourceOf = ({ origin }) => origin?.source.slice(origin.textFrom, origin.textTo);
  if (isOpaque(meant)) return bodyOf(meant).replace(/\s/g, "") === bodyOf(read).replace(/\s/g, "");
  return !meant.isEdited && sourceOf(meant) === sourceOf(read) || lookOf(meant) === lookOf(read);
}

/** @type {(meant: Block[], read: ReadBlock[]) => boolean} */
function agree(meant, read) {
  return meant.length === read.length && meant.every((block, i) => shapeOf(meant, i) === shapeOf(read, i) && hasSameText(block, read[i]));
}

/**
 * @template {object} T
 * @param {T} target
 * @param {Partial<T>} values
 * @returns {Undo}
 */
function change(target, values) {
  const old = Object.fromEntries(Object.entries(target).filter(([key]) => key in values));
  Object.assign(target, values);
  return () => Object.assign(target, old);
}

/**
 * Reports whether a character could be taken for markup where it stands.
 * @param {Token[]} tokens
 * @param {number} i
 */
function isRisky(tokens, i) {
  const char = tokens[i].source;
  const near = tokens.slice(Math.max(0, i - 12), i);
  const before = (i > 12 ? "x" : "\n") + near.map((token) => token.source).join("");
  const after = wordsOf(tokens.slice(i + 1, i + 40));
  if (/\n *$/.test(before) && /[-+>#=!?:%|]/.test(char)) return true;
  if (char === "." || char === ")") return /\n *\d+$/.test(before) && /^(\s|$)/.test(after);
  if (char === "_") return !/[\p{L}\p{N}]$/u.test(before) || !/^[\p{L}\p{N}]/u.test(after) || tokens[i].marks !== near.at(-1)?.marks;
  if (char === "=" || char === "%") return before.endsWith(char) || after.startsWith(char);
  if (char === ":") return /^([\w+-]+:|:(\s|$))/.test(after) || /(:[\w+-]*|\])$/.test(before);
  if (char === "&") return /^#?\w+;/.test(after);
  if (char === "#") return /^#*\s*$/.test(after);
  if (char === "!") return tokens[i + 1]?.kind !== "char" || tokens[i + 1].marks.some((mark) => mark.tag === "a") || after[0] === "[";
  return /[\\*`~$[<{^]/.test(char) || char === "]" && tokens[i].marks.some((mark) => mark.tag === "a");
}

/**
 * Escapes the punctuation that a test picks. In an address, a backslash would be a part of it.
 * @param {Token[]} tokens
 * @param {(token: Token, i: number) => boolean | undefined} isPicked
 */
function escape(tokens, isPicked) {
  const canEscape = (/** @type {Token} */ token) => token.kind === "char" && /^[!-/:-@[-`{-~]$/.test(token.source) && !token.marks.some(isLiteral);
  const inAddress = new Set(addressesIn(tokens).flat());
  return tokens.filter((token, i) => canEscape(token) && !inAddress.has(token) && isPicked(token, i)).map((token) => change(token, { source: "\\" + token.source }));
}

/** @type {(undos: Undo[]) => Undo[]} */
const asOne = (undos) => [() => undos.forEach((undo) => undo())];

/**
 * Writes an address so that it ends where it is meant to: as <…>, or as a link if it has no scheme.
 * @param {Token[]} run
 * @returns {Undo[]}
 */
function enclose(run) {
  const shows = wordsOf(run);
  /** @type {Undo[]} */
  let undos;
  if (/^\w+:\/\/[\p{L}\d]/u.test(shows)) {
    undos = run.map((token, i) => change(token, i === 0 ? { kind: "link", source: `<${shows}>`, shows } : { source: "", shows: "" }));
  } else if (/^www\.[\p{L}\d]/u.test(shows)) {
    const target = "http://" + shows.replaceAll("(", "%28").replaceAll(")", "%29"); // the scheme with which the node links it
    const mark = { tag: "a", target, open: "[", close: `](${target})` };
    undos = run.map((token) => change(token, { marks: [...token.marks, mark] }));
  } else {
    return [];
  }
  return asOne(undos);
}

/** @param {Token[]} tokens */
const marksNear = (tokens) => [...new Set(tokens.flatMap((token) => token.isNear ? token.marks : []))];

/**
 * Writes a mark in a way that holds in more places.
 * @param {Mark} mark
 * @param {Token[]} tokens
 * @returns {Undo[]}
 */
function respell(mark, tokens) {
  if (mark.open[0] === "_") return [change(mark, { open: "*".repeat(mark.open.length), close: "*".repeat(mark.open.length) })];
  if (mark.open === "~") return [change(mark, { open: "~~", close: "~~" })];
  if (mark.target?.[0] === "[" && mark.open === "[") return [change(mark, { close: "]" + mark.target })];
  if (mark.open[0] !== "`") return [];
  const code = wordsOf(tokens.filter((token) => token.marks.includes(mark)));
  const fence = "`".repeat((code.match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length), 0) + 1);
  const padding = /^`|`$|^ .*\S.* $/.test(code) ? " " : "";
  return [change(mark, { open: fence + padding, close: padding + fence })];
}

/**
 * Writes the marks near an edit as HTML elements. Around an address with a *, all of them stay so: the node would pair
 * that * with a marker outside of its element, which the editor's parser does not see.
 * @param {Token[]} tokens
 */
function asElements(tokens) {
  const undos = marksNear(tokens).filter(isDelimited).map((mark) => change(mark, { open: `<${mark.tag}>`, close: `</${mark.tag}>` }));
  const hasStar = addressesIn(tokens).flat().some((token) => token.shows === "*");
  return hasStar ? asOne(undos) : undos;
}

/**
 * The repairs of one edited text, the mildest first. Each adds to those before it.
 * @type {((tokens: Token[]) => Undo[])[]}
 */
const repairs = [
  (tokens) => escape(tokens, (token, i) => token.isTyped && isRisky(tokens, i)),
  (tokens) => addressesIn(tokens).flat().filter((token) => token.source !== token.shows).map((token) => change(token, { source: token.shows })),
  (tokens) => marksNear(tokens).flatMap((mark) => respell(mark, tokens)),
  (tokens) => escape(tokens, (token, i) => token.isNear && isRisky(tokens, i)),
  (tokens) => tokens.filter((token) => token.isNear && token.source.includes("\n")).map((token) => {
    const undo = change(token, { kind: token.kind, source: token.source });
    unwrap(token);
    return undo;
  }),
  (tokens) => {
    const old = tokens.map((token) => token.marks);
    const inAddress = new Set(addressesIn(tokens).flat());
    trimMarks(tokens, (token) => Boolean(token.isNear) && !inAddress.has(token) && token.kind === "char" && /^[\s\p{P}]$/u.test(token.shows));
    const trimmed = tokens.flatMap((token, i) => token.marks.length === old[i].length ? [] : [{ token, marks: old[i] }]);
    return [() => trimmed.forEach(({ token, marks }) => Object.assign(token, { marks }))];
  },
  (tokens) => escape(tokens, (_, i) => isRisky(tokens, i)),
  asElements,
  (tokens) => addressesIn(tokens).flatMap(enclose),
  (tokens) => escape(tokens, (token) => token.isNear),
  // An escaped bracket may begin a formula, and what stands beside a formula or an address may undo or extend it.
  (tokens) => tokens.filter((token) => token.isNear && token.kind === "char" && !token.marks.some(isLiteral) && token.shows.length === 1)
    .map((token) => change(token, { source: `&#${token.shows.charCodeAt(0)};` })),
];

/**
 * Writes a draft so that it reads back as it is meant. It returns null if no repair is enough.
 * @param {Draft} draft is changed.
 * @param {(source: string) => ReadBlock[]} read
 */
export function settle(draft, read) {
  function attempt() {
    const output = write(draft);
    const blocks = read(output.text);
    return agree(draft.blocks, blocks) ? { output, blocks } : null;
  }
  tidy(draft.blocks);
  const texts = draft.blocks.filter((block) => block.isEdited && block.kind !== "code").map(liveTokens);
  const steps = repairs.map((repair) => () => texts.flatMap(repair));
  steps.splice(4, 0, () => [change(draft, { hasNewGaps: true, before: "", after: draft.after.replace(/^\n[\s>]*?(\n?)$/, "\n$1") })]);
  draft.hasNewGaps = false;
  /** @type {Undo[]} */
  let made = [];
  let result = attempt();
  for (const step of steps) {
    if (result) break;
    const more = step();
    made = made.concat(more);
    result = more.length > 0 ? attempt() : null;
  }
  if (!result || made.length < 2 || made.length > mostChecked) return result;
  for (const undo of made.reverse()) {
    const redo = snapshot(draft, texts.flat());
    undo();
    const milder = attempt();
    if (milder) result = milder;
    else redo();
  }
  return result;
}

/**
 * Returns a function that restores all that repairs change.
 * @param {Draft} draft
 * @param {Token[]} tokens
 */
function snapshot(draft, tokens) {
  const saved = [draft, ...tokens, ...new Set(tokens.flatMap((token) => token.marks))].map((part) => change(part, part));
  return () => saved.forEach((restore) => restore());
}
