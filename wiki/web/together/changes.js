// Sets of changes as the node reads them. Package changeset transforms them there, with the same results.
import { ChangeSet, Text } from "@codemirror/state";

/** @import { Change } from "../visual/interface.js" */
/** @typedef {[from: number, to: number, insert: string][]} Packed */

/** @param {string} text */
export function textOf(text) {
  return Text.of(text.split("\n"));
}

/**
 * Lists the changes of a set. Those that touch are one.
 * @param {ChangeSet} set
 */
export function listOf(set) {
  /** @type {Change[]} */
  const changes = [];
  set.iterChanges((from, to, _, __, text) => changes.push({ from, to, insert: text.toString() }));
  return changes;
}

/**
 * @param {Change[]} changes
 * @param {number} length is that of the text before them.
 */
export function setOf(changes, length) {
  return ChangeSet.of(changes.map(({ from, to, insert }) => ({ from, to, insert: textOf(insert) })), length);
}

/** @param {ChangeSet} set @returns {Packed} */
export function pack(set) {
  return listOf(set).map(({ from, to, insert }) => [from, to, insert]);
}

/** @param {Packed} packed @param {number} length */
export function unpack(packed, length) {
  return setOf(packed.map(([from, to, insert]) => ({ from, to, insert })), length);
}

/**
 * Joins the changes that touch. CodeMirror orders insertions by the parts of a set, and the node sees only joined ones.
 * @param {ChangeSet} set
 */
export function joined(set) {
  return setOf(listOf(set), set.length);
}

/**
 * Transforms two sets of one text, so that each can follow the other. The host has taken theirs first.
 * @param {ChangeSet} own
 * @param {ChangeSet} theirs
 */
export function cross(own, theirs) {
  return { own: joined(own.map(theirs)), theirs: joined(theirs.map(own, true)) };
}

/**
 * Returns the changes that remove from a set's result what no page can hold: it would be saved differently.
 * @param {ChangeSet} set
 */
export function corrections(set) {
  /** @type {Change[]} */
  const found = [];
  set.iterChanges((_, __, start, ___, text) => {
    for (const { 0: sign, index } of text.toString().matchAll(/\p{Surrogate}|[\r\0]|^\ufeff+/gu)) {
      const from = start + index;
      if (sign[0] !== "\ufeff" || from === 0) found.push({ from, to: from + sign.length, insert: "" });
    }
  });
  return found;
}
