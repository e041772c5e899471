// Makes the source look like the page. After a change, only the units that it touched are decorated again.
import { StateField } from "@codemirror/state";
import { Decoration, EditorView } from "@codemirror/view";
import { layout, readAround } from "../edit/layout.js";
import { hasProperties } from "../edit/motion.js";
import { openedSource } from "../edit/source.js";
import { setLanguage } from "../edit/structure.js";
import { bodyOf, lineEnd } from "../markdown/blocks.js";
import { chainOf, isItem } from "../markdown/container.js";
import { inlineOf } from "../markdown/tokens.js";
import { element, isForFile, run } from "./dom.js";
import { isTableOfPages, rendering } from "./figures.js";
import { bulletElement, bulletOf, calloutKind, calloutsOf, framed, frameOf } from "./frame.js";
import { Grid } from "./grid.js";
import { decorateInline, hidden } from "./inline.js";
import { Widget } from "./widget.js";

/** @import { EditorState, Range as Ranged } from "@codemirror/state" */
/** @import { DecorationSet, WidgetType } from "@codemirror/view" */
/** @import { Range } from "../interface.js" */
/** @import { ReadBlock } from "../markdown/blocks.js" */
/** @import { Container } from "../markdown/container.js" */
/** @import { Frame } from "./frame.js" */

/**
 * Returns the field in which the language of code is named.
 * @param {string} language
 * @param {EditorView} view
 */
function languageField(language, view) {
  const field = element("input", { value: language, placeholder: tr("language"), ariaLabel: tr("Language of the code"), spellcheck: false, tabIndex: -1 });
  field.addEventListener("change", () => {
    const action = setLanguage(view.posAtDOM(field), field.value.trim());
    field.value = language;
    queueMicrotask(() => run(view, action)); // the view may just be taking the focus
  });
  field.addEventListener("keydown", (event) => {
    if (event.key !== "Enter") return;
    event.preventDefault(); // it would save the page
    view.focus();
  });
  return field;
}

/**
 * Returns the form that edits a figure, or null. A table of pages with a mistake has only its source.
 * @param {HTMLElement} host
 * @param {string} source
 * @param {boolean} isFrontMatter
 */
function formOf(host, source, isFrontMatter) {
  if (isFrontMatter) return "properties";
  return isTableOfPages(source) && host.querySelector("[data-filter]") ? "pages" : null;
}

/** A Painter collects the decorations of the units around a range. */
class Painter {
  /**
   * @param {EditorState} state
   * @param {Range} range
   */
  constructor(state, range) {
    this.part = readAround(state.doc, state.field(layout), range, 0);
    this.how = { ...state.facet(rendering), opened: state.field(openedSource) };
    this.callouts = calloutsOf(this.part.blocks);
    /** @type {Ranged<Decoration>[]} */
    this.found = [];
  }

  /** @type {(from: number, to: number, decoration: Decoration) => void} */
  add = (from, to, decoration) => {
    this.found.push(decoration.range(this.part.at + from, this.part.at + to));
  };

  /** @type {(from: number, to: number, widget: WidgetType) => void} */
  replaceLines = (from, to, widget) => this.add(from, to, Decoration.replace({ widget, block: true }));

  /** @type {(from: number, name: string, frame: Frame, attributes?: Record<string, string>) => void} */
  line = (from, name, frame, attributes) => {
    this.add(from, from, Decoration.line({ class: `v-block ${name} ${frame.class}`, attributes: { ...frame.style && { style: frame.style }, ...attributes } }));
  };

  /** @type {(parent: Container | null) => Frame} */
  innerFrame = (parent) => frameOf(parent, this.callouts, { before: parent, after: parent });

  /** @type {(from: number, to: number) => boolean} */
  isOpened = (from, to) => {
    const { opened } = this.how;
    return opened !== null && opened.isBlock && this.part.at + from <= opened.to && this.part.at + to >= opened.from;
  };

  /**
   * Shows lines as the source that they are.
   * @type {(from: number, to: number, parent: Container | null) => void}
   */
  source = (from, to, parent) => {
    for (let at = from; at <= to; at = lineEnd(this.part.source, at) + 1) this.line(at, "v-source", this.innerFrame(parent), { spellcheck: "false" });
  };

  /**
   * Turns the blank lines between two blocks into a space that the cursor skips.
   * @type {(from: number, to: number, before: Container | null, after: Container | null) => void}
   */
  gap = (from, to, before, after) => {
    if (from > to) return;
    const common = chainOf(before).findLast((container) => chainOf(after).includes(container)) ?? null;
    const frame = this.innerFrame(common);
    if (this.isOpened(from, to)) this.source(from, to, common);
    else this.replaceLines(from, to, new Widget("gap" + frame.class + frame.style, () => framed(element("div", {}), "v-gap", frame), { height: 14 }));
  };

  /** @type {(block: ReadBlock, frame: Frame) => void} */
  figure = (block, frame) => {
    const { origin } = block;
    const [body, bullet, length] = [bodyOf(block), bulletOf(block), origin.to - origin.from];
    const { figures, openForm } = this.how;
    /** @param {EditorView} view */
    function make(view) {
      const host = framed(element("div", {}, bullet && bulletElement(bullet, view), figures.block(body)), "v-drawn", frame);
      host.addEventListener("click", (event) => event.preventDefault());
      host.addEventListener("mousedown", (event) => {
        if (isForFile(event)) return;
        event.preventDefault();
        const from = view.posAtDOM(host);
        const form = event.button === 0 ? formOf(host, body, from === 0 && hasProperties(view.state)) : null;
        if (form && openForm(form, view.state.doc.lineAt(from).to + 1)) return;
        const words = event.target instanceof HTMLElement && event.target.childElementCount === 0 ? event.target.textContent.trim() : "";
        const found = words ? view.state.sliceDoc(from, from + length).lastIndexOf(words) : -1;
        view.dispatch({ selection: { anchor: from + (found < 0 ? length : found + words.length) } });
        view.focus();
      });
      return host;
    }
    const height = 28 * body.split("\n").length;
    this.replaceLines(origin.from, origin.to, new Widget("figure" + frame.class + frame.style + bullet + body, make, { height, ownsEvents: true }));
  };

  /** @type {(block: ReadBlock, frame: Frame) => void} */
  code = (block, frame) => {
    const { origin } = block;
    const inner = this.innerFrame(block.parent);
    const language = /^[\s`~]*(\S*)/.exec(block.head)?.[1] ?? "";
    const bullet = bulletOf(block);
    const firstEnd = lineEnd(origin.source, origin.from);
    const top = { ...frame, class: frame.class.replace("v-bottom", "") };
    /** @param {EditorView} view */
    const head = (view) => framed(element("div", {}, bullet && bulletElement(bullet, view), languageField(language, view)), "v-code v-code-head", top);
    this.replaceLines(origin.from, firstEnd, new Widget("head" + top.class + top.style + bullet + language, head, { height: 32, ownsEvents: true }));
    const margins = inlineOf(origin).atoms.map(({ from, to }) => ({ from: origin.textFrom + from + 1, to: origin.textFrom + to }));
    for (const { from, to } of [{ from: firstEnd + 1, to: origin.textFrom }, ...margins]) {
      this.line(from, "v-code", inner, { spellcheck: "false" });
      if (from < to) this.add(from, to, hidden);
    }
    const bottom = { ...frame, class: frame.class.replace("v-top", "") };
    const foot = new Widget("foot" + bottom.class + bottom.style, () => framed(element("div", {}), "v-code v-code-foot", bottom), { height: 14 });
    if (origin.textTo < origin.to) this.replaceLines(origin.textTo + 1, origin.to, foot);
  };

  /** @type {(block: ReadBlock, frame: Frame) => void} */
  text = (block, frame) => {
    const { origin, kind, level } = block;
    const bullet = bulletOf(block);
    const isDone = /x/i.test(chainOf(block.parent).findLast((container) => container.box)?.box ?? "");
    const isEmpty = origin.textFrom === origin.textTo;
    const names = [kind === "heading" ? "v-h" + level : "v-" + kind, isItem(block.parent) && "v-item", isDone && "v-done", isEmpty && "v-empty"];
    if (kind === "title" && /\][+-]/.test(block.head)) names.push("v-toggle");
    /** @type {Record<string, string>} */
    const attributes = kind === "heading" && !isEmpty ? { "role": "heading", "aria-level": String(level) } : {};
    if (kind === "title" && isEmpty) attributes["data-kind"] = calloutKind(block.head).replaceAll("-", " ");
    if (/^\P{L}*[\p{sc=Arabic}\p{sc=Hebrew}]/u.test(origin.source.slice(origin.textFrom, origin.textTo))) attributes.dir = "rtl";
    this.line(origin.from, names.filter(Boolean).join(" "), frame, attributes);
    const widget = new Widget("bullet" + bullet, (view) => bulletElement(bullet, view), { ownsEvents: bullet[0] === "[" });
    if (origin.from < origin.textFrom) this.add(origin.from, origin.textFrom, bullet ? Decoration.replace({ widget }) : hidden);
    if (origin.textTo < origin.to) this.add(origin.textTo, origin.to, hidden);
    for (const range of decorateInline(origin, this.part.at, this.how)) this.found.push(range);
  };

  paint() {
    const { at, blocks, source, context } = this.part;
    const { opened } = this.how;
    blocks.forEach((block, i) => {
      const { origin, parent } = block;
      const before = blocks[i - 1]?.parent ?? null;
      const frame = frameOf(parent, this.callouts, { before, after: blocks[i + 1]?.parent ?? null });
      this.gap(i > 0 ? blocks[i - 1].origin.to + 1 : 0, origin.from - 1, before, parent);
      if (this.isOpened(origin.from, origin.to)) this.source(origin.from, origin.to, parent);
      else if (block.kind === "table") this.replaceLines(origin.from, origin.to, new Grid(origin, frame, bulletOf(block)));
      else if (block.kind === "figure") this.figure(block, frame);
      else if (block.kind === "code") this.code(block, frame);
      else this.text(block, frame);
    });
    this.gap(blocks[blocks.length - 1].origin.to + 1, source.length - (context.isEnd ? 0 : 1), null, null);
    if (opened && !opened.isBlock && opened.from >= at && opened.to <= at + source.length) this.found.push(openedMark.range(opened.from, opened.to));
    return { found: this.found, from: at, to: context.isEnd ? Infinity : at + source.length };
  }
}

export const openedMark = Decoration.mark({ class: "v-opened", attributes: { spellcheck: "false" } });

/**
 * @param {DecorationSet} old
 * @param {EditorState} state
 * @param {Range} range
 */
function repaint(old, state, range) {
  const { found, from, to } = new Painter(state, range).paint();
  return old.update({ add: found, sort: true, filterFrom: from, filterTo: Math.min(to, state.doc.length), filter: (start) => start < from || start >= to });
}

/** @type {StateField<DecorationSet>} */
export const decorations = StateField.define({
  create: (state) => repaint(Decoration.none, state, { from: 0, to: state.doc.length }),
  update(old, tr) {
    const [wasOpen, isOpen] = [tr.startState.field(openedSource), tr.state.field(openedSource)];
    const { changed } = tr.state.field(layout);
    /** @type {Range[]} */
    const ranges = tr.docChanged ? [{ from: changed.from, to: Math.max(changed.from, changed.to - 1) }] : [];
    if (wasOpen && wasOpen !== isOpen) ranges.push({ from: tr.changes.mapPos(wasOpen.from, -1), to: tr.changes.mapPos(wasOpen.to, 1) });
    if (isOpen && wasOpen !== isOpen) ranges.push(isOpen);
    return ranges.reduce((set, range) => repaint(set, tr.state, range), old.map(tr.changes));
  },
  provide: (field) => EditorView.decorations.from(field),
});
