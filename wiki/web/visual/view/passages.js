// Marks the passages that have comments, and reports where they are.
import { Decoration } from "@codemirror/view";
import { findPassages, shownText } from "../edit/search.js";
import { highlights } from "./highlight.js";

/** @import { EditorView, ViewUpdate } from "@codemirror/view" */
/** @import { Passage, PassagePlaces } from "../interface.js" */

export const passageMarks = highlights();

export class Passages {
  /** @param {EditorView} view */
  constructor(view) {
    this.view = view;
    /** @type {Passage[]} */
    this.passages = [];
    /** @type {(places: PassagePlaces) => void} */
    this.onMove = () => {};
    view.scrollDOM.addEventListener("scroll", () => this.report());
  }

  /** @type {(passages: Passage[], onMove: (places: PassagePlaces) => void) => void} */
  follow = (passages, onMove) => {
    if (passages.length === 0 && this.passages.length === 0) return;
    Object.assign(this, { passages, onMove });
    const ranges = findPassages(shownText(this.view.state), passages);
    const marks = ranges.flatMap((range, index) => range ? Decoration.mark({ class: "v-commented", index }).range(range.from, range.to) : []);
    this.view.dispatch({ effects: passageMarks.set.of(Decoration.set(marks, true)) });
    this.report();
  };

  /** @param {ViewUpdate} update */
  update({ transactions, geometryChanged }) {
    const mayHaveMoved = transactions.some((tr) => ["move", "undo", "redo", "input.paste"].some((event) => tr.isUserEvent(event)));
    if (mayHaveMoved) queueMicrotask(() => this.follow(this.passages, this.onMove));
    else if (geometryChanged) this.report();
  }

  report() {
    if (this.passages.length > 0) this.view.requestMeasure({ key: this, read: () => this.measure(), write: this.onMove });
  }

  /** @returns {PassagePlaces} */
  measure() {
    const { view } = this;
    const scrolled = view.scrollDOM.scrollTop;
    /** @type {PassagePlaces["tops"]} */
    const tops = [];
    view.state.field(passageMarks.field).between(0, view.state.doc.length, (from, _, { spec }) => {
      tops[spec.index] = view.documentTop + scrolled + view.lineBlockAt(from).top;
    });
    return { tops, scrolled };
  }
}
