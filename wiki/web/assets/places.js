// Places in a text that follow its changes, for what arrives later than the writer asked for it.
"use strict";

/**
 * A Place stays before what is typed at it. It shrinks to its start once the writer changes the words in it.
 * @typedef {object} Place
 * @property {(markdown: string) => void} put writes there. The place goes behind that.
 * @property {() => void} release
 */

/**
 * mapPosition returns where a position is after changes. It stays before what is inserted at it.
 * @param {number} position
 * @param {Change[]} changes
 */
function mapPosition(position, changes) {
  let shift = 0;
  for (const { from, to, insert } of changes) {
    if (position <= from) break;
    if (position < to) return from + shift + insert.length;
    shift += insert.length - (to - from);
  }
  return position + shift;
}

/**
 * followPlaces returns a function that marks a range of an editor's text.
 * @param {PageEditor} editor
 * @returns {(range: TextRange) => Place}
 */
function followPlaces(editor) {
  /** @type {Set<TextRange>} in the order of their marking */
  const ranges = new Set();
  let endOfChange = 0;

  editor.onChange((changes) => {
    endOfChange = changes.reduce((sum, { from, to, insert }) => sum + insert.length - (to - from), changes.at(-1)?.to ?? 0);
    for (const range of ranges) {
      const isTouched = changes.some(({ from, to }) => from < range.to && to > range.from);
      const to = mapPosition(range.to, changes);
      if (isTouched || range.from === range.to) range.from = range.to = mapPosition(range.from, changes);
      else Object.assign(range, { from: to - (range.to - range.from), to });
    }
  });

  /** @param {TextRange} range @param {string} markdown */
  function put(range, markdown) {
    const all = [...ranges];
    const waiting = all.slice(all.indexOf(range)).filter((other) => other.to === range.to);
    endOfChange = range.to;
    editor.replace({ ...range }, markdown);
    for (const other of waiting) other.from = other.to = endOfChange;
  }

  return ({ from, to }) => {
    const range = { from, to };
    ranges.add(range);
    return { put: (markdown) => put(range, markdown), release: () => ranges.delete(range) };
  };
}
