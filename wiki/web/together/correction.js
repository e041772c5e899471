// Two people who correct 16 to 23 key by key would get 233 or 2323, since keys are merged by characters. So a tab
// neither sends nor hears changes during a correction. It goes out as one replacement, which counts once if another is
// equal, and is merged as a save otherwise. This file needs no browser.
import { listOf, setOf } from "./changes.js";

/** @import { ChangeSet, Text } from "@codemirror/state" */
/** @import { Change, Range } from "../visual/interface.js" */

/** In milliseconds. */
const time = {
  afterKey: 700,
  afterDeletion: 2000, // the writer is looking for the right key
  longest: 3000,
  fresh: 2000, // without a key, until what the writer has typed is text like any other
};
/** How far a figure is followed to each side, in UTF-16 units. */
const reach = 40;
const digit = /[\p{N}零一二两兩三四五六七八九十百千万萬亿億]/u;
const figure = new RegExp(`${digit.source}+(?:[.,:]\\p{N}+)*`, "gu");

/** @type {(outer: Range, inner: Range) => boolean} */
const covers = (outer, inner) => outer.from <= inner.from && inner.to <= outer.to;

/** @type {(a: Range, b: Range) => boolean} */
const meet = (a, b) => a.from <= b.to && b.from <= a.to;

/** @type {(a: Range, b: Range) => Range} */
const union = (a, b) => ({ from: Math.min(a.from, b.from), to: Math.max(a.to, b.to) });

/** @param {string} text */
const blanksIn = (text) => text.split(/\s/).length - 1;

/**
 * Returns the range of a change, with the whole of each figure that it deletes in or adds to.
 * @param {Change} change
 * @param {Text} doc is the text before it.
 */
function withFigures({ from, to, insert }, doc) {
  const start = Math.max(0, from - reach);
  const altered = { from: digit.test(insert.slice(0, 1)) ? from - 1 : from, to: digit.test(insert.slice(-1)) ? to + 1 : to };
  return [...doc.sliceString(start, to + reach).matchAll(figure)]
    .map(({ 0: text, index }) => ({ from: start + index, to: start + index + text.length }))
    .filter((range) => range.from < altered.to && altered.from < range.to)
    .reduce(union, { from, to });
}

/** Tells the keys that correct words of one line or cell from those that write new text. */
export class Correction {
  constructor() {
    /** @type {Range | null} What the writer's last keys in one place have written. */
    this.run = null;
    /** Whether that is a correction, for which the tab waits. */
    this.isOpen = false;
    /** How many more blanks it has removed than written. Below zero, the writer has gone on to new words. */
    this.blanks = 0;
    this.openedAt = this.keyAt = -Infinity;
    this.pause = 0;
  }

  /**
   * Takes a change of the writer. It returns one with the same result, which replaces a corrected figure whole.
   * @param {ChangeSet} changes
   * @param {Text} doc is the text before them.
   * @param {number} now
   */
  edit(changes, doc, now) {
    const [change, ...others] = listOf(changes);
    if (!change || others.length > 0 || /[\n|]/.test(doc.sliceString(change.from, change.to) + change.insert)) {
      this.close();
      return changes;
    }
    const run = this.runAt(change, now);
    const range = withFigures(change, doc), old = doc.sliceString(range.from, range.to);
    const corrects = /[\p{L}\p{N}]/u.test(old) && !(run && covers(run, range));
    if (corrects && !this.isOpen) this.openedAt = now;
    this.blanks = (this.isOpen && run ? this.blanks : 0) + blanksIn(old) - blanksIn(change.insert);
    this.isOpen = corrects || this.isOpen && run !== null;
    this.keyAt = now;
    this.pause = change.insert ? time.afterKey : time.afterDeletion;
    const { from, to } = union(run ?? range, range);
    this.run = { from, to: to + changes.newLength - changes.length };
    if (!corrects) return changes;
    const insert = doc.sliceString(range.from, change.from) + change.insert + doc.sliceString(change.to, range.to);
    return setOf([{ ...range, insert }], doc.length);
  }

  /**
   * Returns what the writer has just typed at a place, or null if they are not typing there.
   * @param {Range} place
   * @param {number} now
   */
  runAt(place, now) {
    return this.run && meet(this.run, place) && now - this.keyAt < time.fresh ? this.run : null;
  }

  /** @param {ChangeSet} changes are not the writer's keys. */
  map(changes) {
    const { run } = this;
    if (!run) return;
    if (listOf(changes).some(({ from, to }) => from < run.to && run.from < to)) return this.close();
    const to = changes.mapPos(run.to, -1);
    this.run = { from: to - (run.to - run.from), to };
  }

  /**
   * Ends the correction if the writer has left it, or pauses.
   * @param {Range} selection
   * @param {number} now
   */
  closeIfDone(selection, now) {
    if (!this.isOpen || !this.run) return;
    const hasLeft = this.blanks < 0 || !meet(this.run, selection);
    if (hasLeft || now - this.keyAt >= this.pause || now - this.openedAt >= time.longest) this.close();
  }

  close() {
    this.isOpen = false;
    this.run = null;
  }
}

/**
 * Returns the selection in a word or figure that another writer has replaced. If it had all of the old one, it has all
 * of the new one. Otherwise it keeps its distance from the end, so that the units stay the units.
 * @param {ChangeSet} changes
 * @param {Text} doc is the text before them.
 * @param {Range} selection
 * @returns {Range | undefined}
 */
export function selectionInReplacement(changes, doc, selection) {
  const change = listOf(changes).find((range) => covers(range, selection));
  if (!change || !/^[\p{L}\p{N}.,:]+$/u.test(doc.sliceString(change.from, change.to))) return undefined;
  const word = /^[^\s\u{10000}-\u{10ffff}]+/u.exec(change.insert)?.[0]; // no place may lie within a surrogate pair
  if (!word) return undefined;
  const start = changes.mapPos(change.from, -1);
  const follow = (/** @type {number} */ place) => place === change.from ? start : start + Math.max(0, word.length - (change.to - place));
  return { from: follow(selection.from), to: follow(selection.to) };
}
