// The title field above the text. The view has only the body, so this also translates between its places and the page's.
import { titlePlace } from "../markdown/front-matter.js";
import { changesOfTitle, titleProperty } from "../markdown/title-property.js";
import { cutTitle, retitle, titleOf } from "../markdown/title.js";
import { difference } from "../markdown/write.js";
import { element } from "./dom.js";

/** @import { Change, VisualOptions } from "../interface.js" */

const mostRows = 8;
/** How many characters of a page without front matter are searched for "title::". */
const fieldsLength = 4000;

/**
 * Makes the field as high as its wrapped words. Not every browser has field-sizing.
 * @param {HTMLTextAreaElement} field
 */
export function fitTitle(field) {
  const overhang = 8; // pixels by which tall letters may exceed their line
  field.rows = 1;
  while (field.rows < mostRows && field.scrollHeight > field.clientHeight + overhang) field.rows++;
}

export class Title {
  /**
   * @param {VisualOptions} options
   * @param {(changes: Change[]) => void} changeBody is for a title in the properties, which are a part of the body.
   */
  constructor({ titleField, page, onChange }, changeBody) {
    this.changeBody = changeBody;
    /** The start of the body, with all its properties. */
    this.properties = "";
    this.onChange = onChange;
    this.name = page.slice(page.lastIndexOf("/") + 1);
    /** A new page brings its own field, and gets its heading from the node. */
    this.isInText = !titleField;
    this.field = titleField ?? element("textarea", { className: "page-title", ariaLabel: tr("Title"), placeholder: this.name, dir: "auto", autocomplete: "off" });
    /** Where the heading stands in the body. */
    this.at = 0;
    this.heading = "";
    /** The heading as it was read. Each edit starts from it, so that typing back restores its bytes. */
    this.original = "";
    /** Below properties, the blank line behind the heading is part of the body. */
    this.sharesBlank = false;
    this.isComposing = false;
    if (this.isInText) this.field.addEventListener("input", () => this.edit());
    this.field.addEventListener("compositionstart", () => { this.isComposing = true; });
    this.field.addEventListener("compositionend", () => { this.isComposing = false; });
  }

  /**
   * Shows the title of a text, and returns its body.
   * @param {string} text
   */
  take(text) {
    if (!this.isInText) return text;
    const { heading, body } = cutTitle(text);
    this.at = titlePlace(body);
    const before = this.heading;
    const shown = this.wordsOf(before);
    this.properties = body.slice(0, this.at || fieldsLength);
    const isOverruled = heading === null && !this.property;
    const isBeingTyped = document.activeElement === this.field;
    if (!isBeingTyped || heading !== before) this.heading = this.original = heading ?? "";
    if (isBeingTyped && !isOverruled) this.follow(shown, this.wordsOf(this.heading));
    else this.field.value = this.wordsOf(this.heading);
    this.sharesBlank = Boolean(heading) && this.at > 0 && body[this.at] === "\n";
    fitTitle(this.field);
    this.field.readOnly = isOverruled;
    this.field.title = isOverruled ? tr("A Heading 1 in the text overrules the title. Use Heading 2 for sections.") : "";
    return body;
  }

  /** Returns where the field's cursor is in the page, or null if the writer is not typing in a heading there. */
  cursorInPage() {
    const { field, heading } = this;
    if (document.activeElement !== field || heading === "") return null;
    const start = heading.indexOf(field.value.trim(), heading.indexOf("#") + 1);
    const end = heading.trimEnd().length; // for a title with formats
    return this.at + (start < 0 ? end : Math.min(end, start + field.selectionEnd));
  }

  get property() {
    return titleProperty(this.properties, this.at);
  }

  /** @param {string} heading */
  wordsOf(heading) {
    return heading ? titleOf(heading) : this.property?.words || this.name;
  }

  /**
   * Shows another writer's change of the title. The cursor stays, and so does a space that was just typed at the end.
   * @param {string} before
   * @param {string} words
   */
  follow(before, words) {
    const { field } = this;
    if (before === words) return;
    if (!field.value.startsWith(before)) {
      field.value = words;
      return;
    }
    const { from, to, insert } = difference(before, words, 0);
    const moved = (/** @type {number} */ at) => at <= from ? at : Math.max(at, to) + insert.length - (to - from);
    const [start, end] = [moved(field.selectionStart), moved(field.selectionEnd)];
    field.setRangeText(insert, from, to);
    field.setSelectionRange(start, end);
  }

  edit() {
    const words = this.field.value.replaceAll("\n", " ");
    const { property } = this;
    if (property && !this.original && !this.heading) {
      this.changeBody(changesOfTitle(this.properties, property, words));
      return;
    }
    const needsNone = words.trim() === "" || words === this.name && this.original === "";
    const heading = needsNone ? "" : retitle(this.original || (this.at > 0 ? "\n# \n" : "# \n\n"), words);
    if (heading === null) this.field.value = titleOf(this.heading);
    else this.setHeading(heading);
  }

  /** @param {string} heading */
  setHeading(heading) {
    const change = difference(this.heading, heading, this.at);
    this.heading = heading;
    this.onChange([change]);
  }

  /** @param {string} breaks */
  endHeading(breaks) {
    this.original = this.original.replace(/\n{0,2}$/, breaks);
    if (this.heading) this.setHeading(this.heading.replace(/\n{0,2}$/, breaks));
  }

  /**
   * Reports changes of the body as those of the page.
   * @param {Change[]} changes
   * @param {import("@codemirror/state").Text} body is the result.
   */
  report(changes, body) {
    const growth = changes.reduce((sum, { from, to, insert }) => sum + insert.length - (to - from), 0);
    const at = changes[0].from <= this.at ? titlePlace(body.toString()) : this.at;
    const getsFirstText = body.length - growth === this.at && changes[0].from === this.at && body.length > at;
    if (getsFirstText && this.original) this.endHeading("\n\n"); // it has ended the page so far
    const outer = this.changesOfPage(changes, at);
    const hadProperties = this.at > 0;
    this.at = at;
    this.properties = body.sliceString(0, this.at || fieldsLength);
    if (this.isInText && !this.heading && document.activeElement !== this.field) this.field.value = this.wordsOf("");
    this.onChange(outer);
    if (this.sharesBlank && hadProperties !== this.at > 0) { // the blank line goes with them, and Undo brings it back
      this.endHeading(body.sliceString(this.at, this.at + 1) === "\n" ? "\n" : "\n\n");
    }
  }

  /**
   * Returns changes of the body in the places of the page. One that reaches the heading is cut in two there, as when
   * properties come or go.
   * @param {Change[]} changes
   * @param {number} at is where the heading stands after them.
   */
  changesOfPage(changes, at) {
    let growth = 0;
    return changes.flatMap(({ from, to, insert }) => {
      const cut = Math.max(0, at - from - growth);
      growth += insert.length - (to - from);
      if (!this.heading || from > this.at || to < this.at) return [{ from: this.inPage(from), to: this.inPage(to), insert }];
      const above = { from, to: this.at, insert: insert.slice(0, cut) };
      const below = { from: this.inPage(this.at), to: this.inPage(to), insert: insert.slice(cut) };
      return [above, below].filter((part) => part.from < part.to || part.insert);
    });
  }

  /** @param {string} body */
  join(body) {
    return body.slice(0, this.at) + this.heading + body.slice(this.at);
  }

  /** @param {number} place in the body. */
  inPage(place) {
    return place < this.at ? place : place + this.heading.length;
  }

  /** @param {number} place in the page. */
  inBody(place) {
    return place < this.at ? place : Math.max(this.at, place - this.heading.length);
  }
}
