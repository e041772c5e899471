// The menus that open while typing: blocks behind a slash, pages behind [[, dates, people and pages behind @, and emoji behind a colon.
/* global labelOf, newPageLabel */
import { commit, selectionIn } from "../edit/excerpt.js";
import { labelledLink, wikilink } from "../edit/link.js";
import { isInSource } from "../edit/source.js";
import { decodeTarget, isLiteral } from "../markdown/inline.js";
import { splice, tokensOf, typed } from "../markdown/tokens.js";
import { blocks, inCell, matching } from "./choices.js";
import { run } from "./dom.js";
import { findEmoji } from "./emoji.js";
import { choiceOf, PageFinder } from "./pages.js";
import { PeopleFinder, typedMention } from "./people.js";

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
 * Replaces all from the last trigger up to the cursor, by a link to a page or else by words.
 * @param {string} trigger
 * @param {string} page
 * @param {string} [words]
 * @returns {Action}
 */
const replaceTrigger = (trigger, page, words = "") => (state) => {
  const { excerpt, start: { block, index } } = selectionIn(state);
  const tokens = tokensOf(block);
  const from = tokens.slice(0, index).findLastIndex((_, i) => Array.from(trigger).every((char, k) => tokens[i + k]?.shows === char));
  if (from < 0) return null;
  const { marks } = tokens[from];
  let link = typed(words, block.kind, marks);
  if (page) link = words ? labelledLink(page, words, marks) : [wikilink(page, marks)];
  splice(block, from, index, link);
  return commit(excerpt, { block, index: from + link.length });
};

/**
 * Replaces all between the last "@" and the cursor by a name, and goes on behind a space.
 * @param {string} name
 * @returns {Action}
 */
const completeName = (name) => (state) => {
  const { excerpt, start: { block, index } } = selectionIn(state);
  const tokens = tokensOf(block);
  const at = tokens.slice(0, index).findLastIndex((token) => token.shows === "@");
  if (at < 0) return null;
  const words = typed(name + " ", block.kind, tokens[at].marks);
  splice(block, at + 1, tokens[index]?.shows === " " ? index + 1 : index, words);
  return commit(excerpt, { block, index: at + 1 + words.length });
};

export class Completion {
  /** @param {Surface} surface */
  constructor(surface) {
    this.surface = surface;
    this.finder = new PageFinder();
    this.people = new PeopleFinder();
    this.isAfterSlash = false;
    /** An input method is composing behind the slash. Its letters so far need not match anything. */
    this.isComposing = false;
    this.wantsEmoji = false;
    /** Counts the calls of cancel, for an answer that has waited for another. */
    this.turn = 0;
  }

  /** Types a colon, behind which the writer can narrow the choice. */
  offerEmoji() {
    const { view } = this.surface;
    view.dispatch({ ...view.state.replaceSelection(":"), userEvent: "input.type" });
    this.wantsEmoji = true;
    this.showEmoji("");
  }

  /**
   * @param {string} typed
   * @param {string} [trigger] begins what the emoji replaces.
   */
  showEmoji(typed, trigger = ":") {
    const { surface } = this;
    const pick = (/** @type {string} */ emoji) => () => run(surface.view, replaceTrigger(trigger, "", emoji));
    surface.openMenu(findEmoji(typed).map(({ name, emoji }) => ({ label: `${emoji} ${name.replaceAll("_", " ")}`, pick: pick(emoji) })), null);
  }

  /**
   * Opens, narrows or closes the menu after a change of the text or the selection.
   * @param {Transaction} change
   */
  async follow(change) {
    const { surface } = this;
    if (!change.docChanged && surface.active.composing) return;
    const isTyping = change.isUserEvent("input.type") || change.isUserEvent("delete.backward");
    const { words, isCell } = isTyping ? typedBefore(change.state) : { words: "", isCell: false };
    const slash = /(?:^|\s)\/((?:[\p{L}\d][\p{L}\d ]{0,30})?)$/u.exec(words);
    const page = /\[\[([^[\]|\n]+)$/.exec(words)?.[1].trim();
    const mention = typedMention(words);
    const goesOn = this.isComposing || this.isAfterSlash && surface.menu.isOpen;
    this.isComposing = goesOn && change.isUserEvent("input.type.compose");
    this.wantsEmoji &&= surface.menu.isOpen;
    const emoji = (this.wantsEmoji ? /:([\w+-]*)$/ : /(?:^|\s):([a-z][\w+-]+)$/).exec(words)?.[1];
    this.isAfterSlash = slash !== null && (goesOn || slash[1] === "" && change.isUserEvent("input.type"));
    this.cancel();
    surface.menu.close();
    const emojiName = /^emoji (.*)/i.exec(slash?.[1] ?? "")?.[1];
    if (emojiName !== undefined && this.isAfterSlash) {
      this.showEmoji(emojiName.trim().replaceAll(" ", "_"), "/");
    } else if (slash && this.isAfterSlash) {
      surface.offer(matching(isCell ? inCell : blocks, slash[1]), null, () => run(surface.view, replaceTrigger("/", "")));
      if (slash[0] !== words && slash[1] !== "") surface.menu.choose(-1); // in a sentence, it may be a path, and Enter may only end that
    } else if (page) {
      await this.showLinks(page);
    } else if (emoji !== undefined) {
      this.showEmoji(emoji);
      if (!this.wantsEmoji) surface.menu.choose(-1); // it may be a word such as :root
    } else if (mention !== undefined) {
      await this.showMentions(mention);
    }
  }

  /**
   * @param {import("./pages.js").Suggestion} page
   * @param {string} trigger begins what the link replaces.
   */
  choiceToLink(page, trigger) {
    return choiceOf(page, () => run(this.surface.view, replaceTrigger(trigger, decodeTarget(page.link), labelOf(page))));
  }

  /** @param {string} words are typed behind "[[". */
  async showLinks(words) {
    const { surface } = this;
    const pages = await this.finder.find(words);
    if (!pages) return;
    const choices = pages.map((found) => this.choiceToLink(found, "[["));
    const label = newPageLabel(words, pages);
    if (label) choices.push({ label, hint: "", pick: () => run(surface.view, replaceTrigger("[[", words)) });
    surface.openMenu(choices, null);
  }

  /** @param {string} words are typed behind "@". */
  async showMentions(words) {
    const { surface, turn } = this;
    const [people, pages] = await Promise.all([this.people.find(words), words ? this.finder.find(words) : []]);
    if (turn !== this.turn || !pages) return;
    const names = (people ?? []).map(({ name, display_name: called, group }) => ({
      label: called ?? name, hint: group ? tr("Group") : called && "@" + name, pick: () => run(surface.view, completeName(name)),
    }));
    const dates = (surface.options.forms.offerDates?.(words) ?? []).map((date) => ({
      ...date,
      pick() {
        surface.finishComposition();
        date.pick();
      },
    }));
    surface.openMenu([...dates, ...names, ...pages.map((found) => this.choiceToLink(found, "@"))], null);
    // Enter takes a person, or a day that is spelt out. It must not turn an unknown name into a date or a link.
    if (surface.menu.isOpen) surface.menu.choose(names.length > 0 ? dates.length : dates.findIndex((date) => date.isNamed));
  }

  /** Drops the answers that are still to come. */
  cancel() {
    this.turn++;
    this.finder.cancel();
    this.people.cancel();
  }
}
