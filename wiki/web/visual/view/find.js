// The bar that finds and replaces. The browser's own search sees only the lines on the screen.
import { Decoration, EditorView } from "@codemirror/view";
import { blockAt, excerptAround, notice } from "../edit/excerpt.js";
import { copySelection } from "../edit/insert.js";
import { findWords, mostMatches, replaceMatches, shownText } from "../edit/search.js";
import { isInSource, openSource, replaceSource } from "../edit/source.js";
import { element, icon, isMac } from "./dom.js";
import { highlights } from "./highlight.js";

/** @import { Match, Shown } from "../edit/search.js" */
/** @import { Surface } from "./surface.js" */

export const matchMarks = highlights();
export const currentMatch = Decoration.mark({ class: "v-match v-current" });
const otherMatch = Decoration.mark({ class: "v-match" });
/** The text is searched again so many milliseconds after its last change. */
const pause = 300;

export class FindBar {
  /** @param {Surface} surface */
  constructor(surface) {
    /** @param {string} label */
    const field = (label) => element("input", { className: "in", placeholder: label, ariaLabel: label, autocomplete: "off", maxLength: 1000 });
    /** @type {(label: string, onclick: () => void, face?: Node | string) => HTMLElement} */
    const button = (label, onclick, face) => element("button", { type: "button", className: "btn", onclick, ...face && { ariaLabel: label, title: label } }, face ?? label);
    const { icons } = surface.options;
    this.surface = surface;
    this.view = surface.view;
    /** @type {Shown | null} */
    this.shown = null;
    this.timer = 0;
    this.words = field(tr("Find"));
    this.replacement = field(tr("Replace with"));
    this.matchesCase = element("input", { type: "checkbox", onchange: () => this.go(0) });
    this.count = element("span", { className: "v-count", role: "status" });
    this.dom = element("div", { className: "v-find", role: "search", ariaLabel: tr("Find and replace"), hidden: true },
      this.words, this.replacement,
      button(tr("Replace"), () => this.replace()), button(tr("Replace all"), () => this.replaceAll()),
      element("label", {}, this.matchesCase, tr("Match case")), this.count,
      button(tr("Previous match"), () => this.go(-1), icon(icons, "up")), button(tr("Next match"), () => this.go(1), icon(icons, "down")),
      button(tr("Close"), () => this.close(), icon(icons, "x")));
    this.words.addEventListener("input", () => this.go(0));
    this.dom.addEventListener("keydown", (event) => this.takeKey(event));
    document.addEventListener("keydown", (event) => this.openByKey(event), { signal: surface.ended.signal });
    document.addEventListener("wiki:mentions", () => this.onChange(), { signal: surface.ended.signal });
    surface.ended.signal.addEventListener("abort", () => clearTimeout(this.timer));
    surface.text.before(this.dom);
  }

  /** @param {KeyboardEvent} event */
  openByKey(event) {
    if (!(isMac ? event.metaKey : event.ctrlKey) || event.altKey || event.shiftKey || event.key.toLowerCase() !== "f") return;
    event.preventDefault();
    this.open();
  }

  /** @param {KeyboardEvent} event */
  takeKey(event) {
    if (event.isComposing) return;
    if (event.key === "Escape") this.close();
    if (event.key !== "Enter" || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault(); // it would save the page
    if (event.target === this.replacement) this.replace();
    else this.go(event.shiftKey ? -1 : 1);
  }

  open() {
    const selected = this.view.state.selection.main.empty ? "" : copySelection(this.view.state).words;
    if (/^.{1,200}$/.test(selected)) this.words.value = selected;
    this.dom.hidden = false;
    this.words.focus();
    this.words.select();
    this.mark();
  }

  close() {
    this.dom.hidden = true;
    this.shown = null;
    this.surface.focus();
    this.mark();
  }

  onChange() {
    this.shown = null;
    clearTimeout(this.timer);
    if (!this.dom.hidden) this.timer = setTimeout(() => this.mark(), pause);
  }

  matches() {
    if (this.dom.hidden || this.words.value === "") return [];
    this.shown ??= shownText(this.view.state, this.surface.options.mentions);
    return findWords(this.shown, this.words.value, this.matchesCase.checked);
  }

  /** @type {(match: Match) => boolean} */
  isSelected = ({ from, to }) => from === this.view.state.selection.main.from && to === this.view.state.selection.main.to;

  mark() {
    const matches = this.matches();
    const current = matches.findIndex(this.isSelected);
    const marks = matches.map(({ from, to }, i) => (i === current ? currentMatch : otherMatch).range(from, to));
    const count = `${current + 1 || "–"} / ${matches.length}${matches.length === mostMatches ? "+" : ""}`;
    this.count.textContent = matches.length > 0 ? count : this.words.value && tr("No match");
    this.view.dispatch({ effects: matchMarks.set.of(Decoration.set(marks)) });
  }

  /** @param {-1 | 0 | 1} step is 0 to stay at a match that begins at the selection. */
  go(step) {
    const matches = this.matches();
    const { from, to } = this.view.state.selection.main;
    const match = step < 0 ? matches.findLast((match) => match.from < from) ?? matches.at(-1)
      : matches.find((match) => match.from >= (step > 0 ? to : from)) ?? matches.at(0);
    if (match) this.select(match);
    this.mark();
  }

  /** @param {Match} match opens the source of the figure that it is in. */
  select(match) {
    const excerpt = excerptAround(this.view.state, match);
    const { kind, origin } = blockAt(excerpt, match.from, 1);
    const source = kind === "figure" ? { from: excerpt.at + origin.start, to: excerpt.at + origin.to, isBlock: true } : null;
    const effects = [openSource.of(source), EditorView.scrollIntoView(match.from, { yMargin: 80 })];
    this.view.dispatch({ selection: { anchor: match.from, head: match.to }, effects, filter: false });
  }

  replace() {
    const { state } = this.view;
    const match = this.matches().find(this.isSelected);
    const words = this.replacement.value;
    if (match) this.view.dispatch(isInSource(state) ? replaceSource(state, match, words) : replaceMatches(state, [match], words).spec);
    this.go(1);
    if (match && !match.isText && !isInSource(state)) this.report(0, 1);
  }

  replaceAll() {
    const matches = this.matches();
    const { spec, count } = replaceMatches(this.view.state, matches, this.replacement.value);
    this.view.dispatch(spec);
    this.mark();
    if (!this.view.state.readOnly) this.report(count, matches.length - count);
  }

  /** @type {(replaced: number, left: number) => void} */
  report = (replaced, left) => {
    const rest = left > 0 ? " " + tr("Left as they are, in links and figures: %s.", String(left)) : "";
    this.view.dispatch({ effects: notice.of(tr("Replaced: %s.", String(replaced)) + rest) });
  };
}
