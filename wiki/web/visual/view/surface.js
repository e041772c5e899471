// Puts the parts of the visual editor together.
import { Compartment, EditorState, Transaction } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { notice } from "../edit/excerpt.js";
import { editing, settleComposition } from "../edit/guard.js";
import { history } from "../edit/history.js";
import { insertBlock, refuseBlock } from "../edit/insert.js";
import { blocksAtCursor, firstTextPlace, leaveBlock } from "../edit/motion.js";
import { isInSource } from "../edit/source.js";
import { bodyOf } from "../markdown/blocks.js";
import { CellEditor } from "./cell.js";
import { Completion } from "./complete.js";
import { otherCursors } from "./cursors.js";
import { decorations } from "./decorate.js";
import { element, run } from "./dom.js";
import { Figures, isTableOfPages, rendering } from "./figures.js";
import { FindBar, matchMarks } from "./find.js";
import { Handle } from "./handle.js";
import { inputOf } from "./input.js";
import { followKeyboard } from "./keyboard.js";
import { keysOf } from "./keymap.js";
import { editLink, embedPage } from "./link-dialog.js";
import { mentionNames } from "./mentions.js";
import { Menu } from "./menu.js";
import { passageMarks, Passages } from "./passages.js";
import { PictureBar } from "./picture-bar.js";
import { fitTitle } from "./title.js";
import { Toolbar } from "./toolbar.js";

/** @import { Change, VisualOptions } from "../interface.js" */
/** @import { Offer } from "./choices.js" */
/** @import { OpenForm } from "./figures.js" */
/** @import { Choice } from "./menu.js" */

/** The editor gives up after so many keys in a row have each taken so many milliseconds. */
const lag = { keys: 8, time: 400 };

const overrulesTitle = tr("A Heading 1 in the text overrules the title. Use Heading 2 for sections.");

export class Surface {
  /**
   * @param {VisualOptions & {openForm: OpenForm}} options
   * @param {HTMLTextAreaElement} title
   */
  constructor(options, title) {
    const { parent, text, page, lineBreaks, mentions, openForm } = options;
    const input = [keysOf(this), inputOf(this, options.onPaste)];
    const label = EditorView.contentAttributes.of({ "aria-label": tr("Text of the page"), "tabindex": "0" });
    this.options = options;
    this.lock = new Compartment();
    this.ended = new AbortController();
    this.slowKeys = 0;
    const how = rendering.of({ figures: new Figures(page), lineBreaks, mentions, openForm });
    const marks = [mentionNames, otherCursors, matchMarks.field, passageMarks.field, EditorView.updateListener.of((update) => this.passages.update(update))];
    const state = EditorState.create({ doc: text, extensions: [how, editing, decorations, marks, history, input, label, this.lock.of([])] });
    this.text = element("div", { className: "text v-text" });
    this.text.style.setProperty("--v-placeholder", JSON.stringify(tr("Write here, or type / for headings, lists and tables.")));
    this.notice = element("p", { className: "v-notice", role: "status" });
    this.toolbar = new Toolbar(this, options.icons);
    this.dom = parent.appendChild(element("div", { className: "v-editor" }, this.toolbar.dom, this.text, this.notice));
    this.menu = new Menu(this.dom, "ui:choices");
    this.completion = new Completion(this);
    this.view = new EditorView({ parent: this.text, state, dispatchTransactions: (all) => this.update(all) });
    this.cell = new CellEditor(this.view, input);
    this.passages = new Passages(this.view);
    this.find = new FindBar(this);
    this.picture = new PictureBar(this);
    this.handle = new Handle(this);
    this.showTitle(title);
    this.listen();
    followKeyboard(this);
    this.view.dispatch({ selection: { anchor: firstTextPlace(state) } });
  }

  /** @param {HTMLTextAreaElement} field scrolls with the text. */
  showTitle(field) {
    const { signal } = this.ended;
    const hasFocus = document.activeElement === field;
    this.view.scrollDOM.prepend(field);
    if (hasFocus) field.focus();
    const resizes = new ResizeObserver(() => fitTitle(field));
    resizes.observe(this.text);
    signal.addEventListener("abort", () => resizes.disconnect());
    field.addEventListener("input", () => fitTitle(field), { signal });
    field.addEventListener("beforeinput", (event) => this.view.state.readOnly && event.preventDefault(), { signal });
    field.addEventListener("keydown", (event) => {
      const goesBelow = event.key === "ArrowDown" && (field.rows === 1 || field.selectionEnd === field.value.length);
      if (event.isComposing || event.key !== "Enter" && !goesBelow) return;
      event.preventDefault(); // a title has no line breaks
      this.focus();
    }, { signal });
  }

  listen() {
    const { view, text } = this;
    const { signal } = this.ended;
    const measure = () => view.requestMeasure();
    document.addEventListener("wiki:figures", measure, { signal });
    document.addEventListener("wiki:text", measure, { signal });
    document.addEventListener("wiki:mentions", () => view.dispatch({}), { signal });
    document.addEventListener("wiki:replaced", (event) => {
      view.state.facet(rendering).figures.showReplaced(text, /** @type {CustomEvent} */ (event).detail);
    }, { signal });
    text.addEventListener("load", measure, true);
    text.addEventListener("mousedown", (event) => this.clickBelow(event), true);
    text.addEventListener("dragover", (event) => event.dataTransfer?.types.includes("Files") && event.preventDefault());
    text.addEventListener("drop", (event) => {
      const inCell = event.target instanceof Node && this.cell.view?.dom.contains(event.target);
      const at = inCell ? view.state.selection.main.head : view.posAtCoords({ x: event.clientX, y: event.clientY }, false);
      if (!this.options.onDrop(event, at)) return;
      event.preventDefault();
      event.stopPropagation();
    }, true);
  }

  /**
   * A click below the text goes to its end, and begins a paragraph if that is a table or the like.
   * @param {MouseEvent} event
   */
  clickBelow(event) {
    const { view } = this;
    const isBelow = event.clientY > view.documentTop + view.lineBlockAt(view.state.doc.length).bottom;
    if (!isBelow || event.button !== 0 || event.target !== view.contentDOM) return;
    const end = view.state.update({ selection: { anchor: view.state.doc.length } }).state;
    if (!/table|figure|code/.test(blocksAtCursor(end, true).block.kind)) return;
    event.preventDefault();
    event.stopPropagation();
    view.dispatch(leaveBlock(true)(end) ?? {});
    this.focus();
  }

  /** @param {readonly Transaction[]} all */
  update(all) {
    const began = performance.now();
    const hasFocus = this.view.hasFocus || Boolean(this.cell.view?.hasFocus);
    this.view.update(all);
    this.cell.follow(hasFocus);
    this.cell.shade();
    this.picture.update();
    const { level } = this.toolbar.update(this.view.state);
    this.outlineSelected();
    for (const tr of all) {
      if (tr.annotation(Transaction.remote)) { // another writer's key leaves menus and notices as they are
        this.handle.hide();
        this.find.onChange();
        continue;
      }
      const words = tr.effects.find((effect) => effect.is(notice))?.value ?? (level === 1 && tr.docChanged ? overrulesTitle : undefined);
      if (words || tr.docChanged || tr.selection) this.notice.textContent = words ?? "";
      if (tr.docChanged || !tr.newSelection.eq(tr.startState.selection)) this.completion.follow(tr);
      if (tr.docChanged) this.report(tr);
    }
    if (!all.some((tr) => tr.isUserEvent("input.type"))) return;
    this.slowKeys = performance.now() - began > lag.time ? this.slowKeys + 1 : 0;
    if (this.slowKeys === lag.keys) queueMicrotask(() => this.options.onTooSlow(tr("The visual editor cannot keep up with typing in this part of the page.")));
  }

  /** Outlines the selected tables and figures, which browsers do not show as selected. */
  outlineSelected() {
    const { from, to } = this.view.state.selection.main;
    for (const host of this.view.contentDOM.querySelectorAll(":scope > :is(.v-grid, .v-drawn)")) {
      const block = from < to ? this.view.lineBlockAt(this.view.posAtDOM(host)) : null;
      host.classList.toggle("v-selected", block !== null && to >= block.to && from < block.to && !this.cell.view);
    }
  }

  /** @param {Transaction} tr */
  report(tr) {
    /** @type {Change[]} */
    const changes = [];
    tr.changes.iterChanges((from, to, _, __, text) => changes.push({ from, to, insert: text.toString() }));
    this.handle.hide();
    this.find.onChange();
    this.options.onChange(changes);
  }

  /** Returns the view that takes the keys. */
  get active() {
    return this.cell.view ?? this.view;
  }

  focus() {
    this.active.focus();
  }

  /**
   * Ends the word that an input method is composing, as a phone's keyboard does for every word. Otherwise it would go on to
   * replace that word after a button has moved it. Only a loss of the focus makes a browser end it.
   */
  finishComposition() {
    if (!this.active.compositionStarted) return;
    this.active.contentDOM.blur();
    this.focus();
    run(this.view, settleComposition);
  }

  /** @param {Pick<Offer, "does">} offer */
  perform({ does }) {
    if (does === "link") editLink(this.view, () => this.focus());
    else if (does === "embed") embedPage(this.view, () => this.focus());
    else if (does === "file") this.options.chooseFile();
    else if (does === "drawing") this.options.draw();
    else if (does === "emoji") this.completion.offerEmoji();
    else if (does === "pages") this.editTableOfPages();
    else run(this.view, does);
  }

  /** Opens the form for the pages block at the cursor, or for a new one. Without forms, the writer gets the source. */
  editTableOfPages() {
    const { view } = this, { state } = view;
    const isInBlock = isInSource(state) && isTableOfPages(bodyOf(blocksAtCursor(state, true).block));
    if (!isInBlock && run(view, refuseBlock)) return;
    if (!this.options.openForm("pages")) run(view, insertBlock("```pages\nshow: [owner, review]\n```", "owner, review"));
  }

  /**
   * @param {Choice[]} choices
   * @param {HTMLElement | null} button is what the menu stands below, or null for the cursor.
   */
  openMenu(choices, button) {
    const { active } = this;
    const anchor = button?.getBoundingClientRect() ?? active.coordsAtPos(active.state.selection.main.head);
    if (anchor) this.menu.open(choices, active.contentDOM, anchor);
  }

  /**
   * @param {Offer[]} offers
   * @param {HTMLElement | null} button
   * @param {() => void} [prepare] is called before the one that is picked.
   */
  offer(offers, button, prepare) {
    /** @param {Offer} offer */
    const pick = (offer) => () => {
      prepare?.();
      this.perform(offer);
    };
    const hasKeys = !matchMedia("(pointer: coarse)").matches; // a phone's keyboard has no Ctrl
    this.openMenu(offers.map((offer) => ({ label: offer.label, hint: hasKeys ? offer.keys : "", pick: pick(offer) })), button);
  }

  destroy() {
    this.ended.abort();
    this.completion.cancel();
    this.cell.close();
    this.view.destroy();
    this.dom.remove();
  }
}
