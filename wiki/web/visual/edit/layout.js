// Knows where the units of a page begin, so that a key costs the same in a long page as in a short one.
import { StateField } from "@codemirror/state";
import { readBlocks } from "../markdown/blocks.js";
import { inlineParser, labelsOf } from "../markdown/inline-syntax.js";

/** @import { Text, Transaction } from "@codemirror/state" */
/** @import { MarkdownParser } from "@lezer/markdown" */
/** @import { Range } from "../interface.js" */
/** @import { Context, Unit } from "../markdown/blocks.js" */

/**
 * @typedef {object} Layout
 * @property {Unit[]} units
 * @property {Set<string>} labels of the links and footnotes that the page defines.
 * @property {MarkdownParser} parser
 * @property {Range} changed holds all that the last change made look different.
 */

/**
 * Returns the index of the unit with a place. Blank lines belong to the unit before them, or else to the first.
 * @param {Unit[]} units
 * @param {number} at
 */
function unitAt(units, at) {
  let low = 0;
  let high = units.length;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (units[middle].from <= at) low = middle;
    else high = middle;
  }
  return low;
}

/**
 * Reads from the start of a unit up to a place.
 * @param {Text} doc
 * @param {Layout} known
 * @param {number} first is the index of the unit.
 * @param {number | undefined} to is the start of a line, or undefined for the end of the page.
 */
function readFrom(doc, { units, parser }, first, to) {
  const at = first > 0 ? units[first].from : 0;
  const source = doc.sliceString(at, to ?? doc.length);
  /** @type {Context} */
  const context = { parser, isStart: at === 0, isEnd: to === undefined, number: first > 0 ? units[first].number : 0 };
  return { at, source, context, ...readBlocks(source, context) };
}

/**
 * Reads the units that have a range, and some more on each side.
 * @param {Text} doc
 * @param {Layout} known
 * @param {Range} range
 * @param {number} more
 */
export function readAround(doc, known, { from, to }, more) {
  const first = Math.max(0, unitAt(known.units, from) - more);
  return readFrom(doc, known, first, known.units[unitAt(known.units, to) + more + 1]?.from);
}

/**
 * @param {Text} doc
 * @returns {Layout}
 */
function readAll(doc) {
  const labels = labelsOf(doc.toString());
  const known = { units: [], labels, parser: inlineParser(labels), changed: { from: 0, to: doc.length } };
  return { ...known, units: readFrom(doc, known, 0, undefined).units };
}

/**
 * Reports whether a change has defined a label or removed its definition.
 * @param {Transaction} tr
 * @param {Range} old is what changed, in the old text.
 */
function changesLabels({ startState: { doc }, newDoc }, { from, to }) {
  const start = doc.lineAt(from).from;
  const end = doc.lineAt(to).to;
  const before = labelsOf(doc.sliceString(start, end));
  const after = labelsOf(newDoc.sliceString(start, end + newDoc.length - doc.length));
  return [...before].join("\n") !== [...after].join("\n");
}

/**
 * Reads from the unit before a change, until a unit begins where it did before.
 * @param {Layout} known
 * @param {Transaction} tr
 * @returns {Layout}
 */
function readChanged(known, tr) {
  const old = { from: Infinity, to: 0 };
  tr.changes.iterChangedRanges((from, to) => Object.assign(old, { from: Math.min(old.from, from), to }));
  if (changesLabels(tr, old)) return readAll(tr.newDoc);
  const growth = tr.newDoc.length - tr.startState.doc.length;
  const shifted = (/** @type {Unit} */ unit) => ({ from: unit.from + growth, number: unit.number });
  const first = Math.max(0, unitAt(known.units, old.from) - 1);
  for (let more = 1; ; more *= 8) {
    const next = unitAt(known.units, old.to) + more;
    const beyond = known.units[next + 1];
    const { at, units } = readFrom(tr.newDoc, known, first, beyond && beyond.from + growth);
    const fresh = units.map((unit) => ({ from: at + unit.from, number: unit.number }));
    const kept = known.units.slice(0, first);
    if (!beyond) return { ...known, units: kept.concat(fresh), changed: { from: at, to: tr.newDoc.length } };
    const expected = shifted(known.units[next]);
    const same = fresh.findIndex((unit) => unit.from === expected.from && unit.number === expected.number);
    if (same < 0) continue;
    const all = kept.concat(fresh.slice(0, same), known.units.slice(next).map(shifted));
    return { ...known, units: all, changed: { from: at, to: expected.from } };
  }
}

/** @type {StateField<Layout>} */
export const layout = StateField.define({
  create: (state) => readAll(state.doc),
  update: (known, tr) => tr.docChanged ? readChanged(known, tr) : known,
});
