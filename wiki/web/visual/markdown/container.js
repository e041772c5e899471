// Quotations and list items, and the marks that they put before each line.

/**
 * A Container never changes: moving one makes a new one.
 * @typedef {object} Container
 * @property {"quote" | "bullet" | "number"} kind
 * @property {Container | null} parent
 * @property {string} lead stands before the marker, in the first line.
 * @property {string} marker such as "> " or "1. ".
 * @property {string} box is "[ ] " or "[x] " in a task, else "".
 * @property {number} number is the one that the page shows.
 * @property {boolean} isFirst of its list.
 * @property {boolean} isLoose means that blank lines part the items of its list.
 * @property {boolean} isBare means that it began with another container, as in "- - a".
 */

/**
 * Returns a container and those around it, the outermost first.
 * @param {Container | null} container
 * @returns {Container[]}
 */
export function chainOf(container) {
  const chain = [];
  for (let outer = container; outer; outer = outer.parent) chain.unshift(outer);
  return chain;
}

/**
 * Returns the containers that begin between two blocks.
 * @param {Container | null} before is the parent of the first.
 * @param {Container | null} after
 */
export function openedBetween(before, after) {
  const open = chainOf(before);
  return chainOf(after).filter((container) => !open.includes(container));
}

/**
 * @param {Container | null | undefined} container
 * @returns {container is Container & {kind: "bullet" | "number"}}
 */
export const isItem = (container) => container?.kind === "bullet" || container?.kind === "number";

/**
 * Returns what stands before each later line of a container.
 * @param {Container | null} container
 */
export function marginOf(container) {
  if (!container) return "";
  return container.lead + (isItem(container) ? container.marker.replace(/\S/g, " ") : container.marker);
}

/** @param {string} text */
function widthOf(text) {
  let width = 0;
  for (const char of text) width += char === "\t" ? 4 - width % 4 : 1;
  return width;
}

/**
 * Returns how many characters of a later line belong to a container, and the innermost one whose marks are all there.
 * @param {string} line
 * @param {Container | null} container
 */
export function matchMargin(line, container) {
  /** @type {Container | null} */
  let reached = null;
  let length = 0;
  for (const outer of chainOf(container)) {
    if (outer.kind === "quote") {
      const mark = /^[ \t]*> ?/.exec(line.slice(length));
      if (!mark) break;
      length += mark[0].length;
    } else {
      const width = widthOf(marginOf(outer));
      while (widthOf(line.slice(0, length)) < width && /[ \t]/.test(line[length] ?? "")) length++;
      if (widthOf(line.slice(0, length)) < width) break;
    }
    reached = outer;
  }
  return { length, reached };
}

/**
 * Returns a new container within another.
 * @param {Container | null} parent
 * @param {Pick<Container, "kind" | "marker"> & Partial<Container>} like
 * @returns {Container}
 */
export function nest(parent, like) {
  return { box: "", number: 1, isFirst: false, isLoose: false, isBare: false, ...like, parent, lead: marginOf(parent) };
}

/**
 * Returns an item with another number in its marker.
 * @param {Container} item
 * @param {number} number
 * @returns {Container}
 */
export const numbered = (item, number) => ({ ...item, number, marker: item.marker.replace(/\d+/, String(number)) });

/**
 * Returns the item that follows one, written in the same way.
 * @param {Container} item
 * @returns {Container}
 */
export function nextItem(item) {
  const next = numbered(item, (parseInt(item.marker) || 0) + 1);
  return { ...next, box: item.box && "[ ] ", isFirst: false, isBare: false };
}

/**
 * Moves what these blocks have in one container into another, with the containers between.
 * @param {{parent: Container | null}[]} blocks
 * @param {Container | null} from is null for the page.
 * @param {Container | null} to
 */
export function move(blocks, from, to) {
  const moved = new Map([[from, to]]);
  /** @type {(container: Container | null) => Container | null} */
  function movedOf(container) {
    if (container && !moved.has(container)) moved.set(container, nest(movedOf(container.parent), container));
    return moved.get(container) ?? null;
  }
  for (const block of blocks) {
    if (from === null || chainOf(block.parent).includes(from)) block.parent = movedOf(block.parent);
  }
}
