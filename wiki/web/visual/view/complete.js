// The menus that open while typing: blocks behind a slash, and pages behind [[.
import { commit, selectionIn } from "../edit/excerpt.js";
import { wikilink } from "../edit/link.js";
import { isInSource } from "../edit/source.js";
import { decodeTarget, isLiteral } from "../markdown/inline.js";
import { splice, tokensOf } from "../markdown/tokens.js";
import { blocks, inCell, matching } from "./choices.js";
import { run } from "./dom.js";
import { PageFinder } from "./pages.js";

/** @import { EditorState, Transaction } from "@codemirror/state" */
/** @import { Action } from "../edit/excerpt.js" */
/** @import { Surface } from "./surface.js" */

/**
 * Returns the plain characters before the cursor, and whether they stand in a cell.
 * @param {EditorState} state
 */
function typedBefore(state) {
  const { start: { block, index }, isEmpty } = selectionIn(state);
  if (!isEmpty || block.kind === "code" || isInSource(state)) return { words: "", isCell: false };
  const tokens = tokensOf(block).slice(Math.max(0, index - 200), index);
  const words = tokens.map((token) => token.kind === "char" && !token.marks.some(isLiteral) ? token.shows : "\n").join("");
  return { words, isCell: block.kind === "cell" };
}

/**
 * Replaces all from the last trigger up to the cursor, by a link to a page or by nothing.
 * @param {string} trigger
 * @param {string} page
 * @returns {Action}
 */
const replaceTrigger = (trigger, page) => (state) => {
  const { excerpt, start: { block, index } } = selectionIn(state);
  const tokens = tokensOf(block);
  const from = tokens.slice(0, index).findLastIndex((_, i) => Array.from(trigger).every((char, k) => tokens[i + k]?.shows === char));
  if (from < 0) return null;
  const link = page ? [wikilink(page, tokens[from].marks)] : [];
  splice(block, from, index, link);
  return commit(excerpt, { block, index: from + link.length });
};

export class Completion {
  /** @param {Surface} surface */
  constructor(surface) {
    this.surface = surface;
    this.finder = new PageFinder();
    this.isAfterSlash = false;
  }

  /**
   * Opens, narrows or closes the menu after a change of the text or the selection.
   * @param {Transaction} tr
   */
  async follow(tr) {
    const { surface } = this;
    const isTyping = tr.isUserEvent("input.type") || tr.isUserEvent("delete.backward");
    const { words, isCell } = isTyping ? typedBefore(tr.state) : { words: "", isCell: false };
    const slash = /(?:^|\s)\/((?:[\p{L}\d][\p{L}\d ]{0,30})?)$/u.exec(words);
    const page = /\[\[([^[\]|\n]+)$/.exec(words)?.[1].trim();
    this.isAfterSlash = slash !== null && (this.isAfterSlash && surface.menu.isOpen || slash[1] === "" && tr.isUserEvent("input.type"));
    this.finder.cancel();
    surface.menu.close();
    if (slash && this.isAfterSlash) {
      surface.offer(matching(isCell ? inCell : blocks, slash[1]), null, () => run(surface.view, replaceTrigger("/", "")));
      if (slash[0] !== words && slash[1] !== "") surface.menu.choose(-1); // in a sentence, it may be a path, and Enter may only end that
    } else if (page) {
      const pages = await this.finder.find(page);
      const pick = (/** @type {string} */ link) => () => run(surface.view, replaceTrigger("[[", decodeTarget(link)));
      if (pages) surface.openMenu(pages.map(({ path, link }) => ({ label: path, pick: pick(link) })), null);
    }
  }
}
