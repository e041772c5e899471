// The editor in the table's cell that has the cursor. It only shows the cell and takes input: the page's view keeps
// the text, the selection and the history.
import { EditorSelection, EditorState, Transaction } from "@codemirror/state";
import { Decoration, EditorView } from "@codemirror/view";
import { selectedCells } from "../edit/cells.js";
import { corner, setCorner } from "../edit/corner.js";
import { cellWith, excerptAround } from "../edit/excerpt.js";
import { layout } from "../edit/layout.js";
import { openedSource, openSource } from "../edit/source.js";
import { goToCell } from "../edit/table.js";
import { readCell } from "../markdown/blocks.js";
import { difference } from "../markdown/write.js";
import { openedMark } from "./decorate.js";
import { run } from "./dom.js";
import { rendering } from "./figures.js";
import { currentMatch } from "./find.js";
import { paintCell } from "./grid.js";
import { highlights } from "./highlight.js";
import { decorateInline } from "./inline.js";

/** @import { Extension } from "@codemirror/state" */
/** @import { Change } from "../interface.js" */

const { set: show, field: shown } = highlights();

/**
 * Returns the cell that is nearest to the pointer.
 * @param {HTMLTableElement} table
 * @param {MouseEvent} event
 */
function cellNear(table, { clientX, clientY }) {
  const row = Math.max(0, Array.from(table.rows).findLastIndex((line) => line.getBoundingClientRect().top <= clientY));
  const distances = Array.from(table.rows[row].cells, (cell) => cell.getBoundingClientRect()).map(({ left, right }) => Math.max(left - clientX, clientX - right));
  return { row, column: distances.indexOf(Math.min(...distances)) };
}

export class CellEditor {
  /**
   * @param {EditorView} page
   * @param {Extension} input is how both views take keys and the clipboard.
   */
  constructor(page, input) {
    this.page = page;
    this.input = input;
    /** @type {EditorView | null} */
    this.view = null;
    /** Where the text of the cell begins in the page. */
    this.at = 0;
    /** @type {Element[]} */
    this.shaded = [];
    page.contentDOM.addEventListener("mousedown", (event) => this.enterByClick(event), true);
    page.contentDOM.addEventListener("focus", () => this.view?.focus());
  }

  /** @param {MouseEvent} event */
  enterByClick(event) {
    const target = /** @type {Element} */ (event.target);
    const isBeside = (/** @type {DOMRect} */ { top, bottom }) => target === this.page.contentDOM && event.clientY >= top && event.clientY < bottom;
    const grids = Array.from(this.page.contentDOM.querySelectorAll(":scope > .v-grid"));
    const grid = grids.find((grid) => grid.contains(target) || isBeside(grid.getBoundingClientRect()));
    const table = grid?.querySelector("table");
    const isOnScrollbar = target === table && event.offsetY > table.clientHeight;
    if (isOnScrollbar || target.closest(".v-bullet input")) return;
    const hasRange = this.page.state.field(corner) !== null;
    if (hasRange && event.button === 0) this.page.dispatch({ effects: setCorner.of(null) });
    if (!grid || !table) {
      this.close(); // or it would take the focus back from the page
      return;
    }
    const { row, column } = cellNear(table, event);
    if (event.shiftKey && this.view && table.contains(this.view.dom) && !this.view.dom.contains(target)) {
      event.preventDefault();
      this.page.dispatch({ effects: setCorner.of({ row, column }) });
      return;
    }
    const isEntering = !this.view?.dom.contains(target);
    if (isEntering) {
      event.preventDefault();
      run(this.page, goToCell(this.page.posAtDOM(grid), row, column));
      this.view?.focus();
      this.selectTo(event, false);
    }
    const dragging = new AbortController();
    document.addEventListener("mouseup", () => dragging.abort(), { signal: dragging.signal });
    document.addEventListener("mousemove", (move) => {
      const now = move.buttons === 1 && table.isConnected ? cellNear(table, move) : null;
      const isInFirst = now?.row === row && now.column === column;
      if (now) this.page.dispatch({ effects: setCorner.of(isInFirst ? null : now) });
      else dragging.abort();
      if (isInFirst && isEntering) this.selectTo(move, true);
    }, { signal: dragging.signal });
  }

  /**
   * @param {MouseEvent} event
   * @param {boolean} extend
   */
  selectTo({ clientX, clientY }, extend) {
    if (!this.view) return;
    const { pos, assoc } = this.view.posAndSideAtCoords({ x: clientX, y: clientY }, false);
    const { anchor } = this.view.state.selection.main;
    this.view.dispatch({ selection: extend ? { anchor, head: pos } : EditorSelection.cursor(pos, assoc) });
  }

  /**
   * Hands what the writer has done in the cell to the page, which may make something else of it.
   * @param {Transaction} tr
   */
  forward(tr) {
    const { at } = this;
    /** @type {Change[]} */
    const changes = [];
    tr.changes.iterChanges((from, to, _, __, text) => changes.push({ from: at + from, to: at + to, insert: text.toString() }));
    const { anchor, head } = tr.newSelection.main;
    const opened = tr.effects.find((effect) => effect.is(openSource))?.value;
    const effects = opened ? openSource.of({ ...opened, from: at + opened.from, to: at + opened.to }) : [];
    this.page.dispatch({ changes, effects, selection: { anchor: at + anchor, head: at + head }, userEvent: tr.annotation(Transaction.userEvent) });
  }

  /**
   * @param {HTMLElement} cell
   * @param {string} label
   */
  open(cell, label) {
    cell.replaceChildren();
    this.view = new EditorView({
      parent: cell,
      state: EditorState.create({ extensions: [shown, this.input, EditorView.contentAttributes.of({ "aria-label": label })] }),
      dispatchTransactions: (all, view) => {
        view.update(all);
        for (const tr of all.filter((tr) => tr.docChanged || tr.selection)) this.forward(tr);
      },
    });
    return this.view;
  }

  close() {
    const cell = this.view?.dom.parentElement;
    this.view?.destroy();
    this.view = null;
    if (cell) paintCell(cell, this.page);
  }

  /** Shades the selected range of cells. */
  shade() {
    for (const cell of this.shaded) cell.classList.remove("v-chosen");
    const range = selectedCells(this.page.state);
    const rows = range ? Array.from(this.view?.dom.closest("table")?.rows ?? []).slice(range.top, range.bottom + 1) : [];
    this.shaded = range ? rows.flatMap((row) => Array.from(row.cells).slice(range.left, range.right + 1)) : [];
    for (const cell of this.shaded) cell.classList.add("v-chosen");
  }

  /**
   * Follows the page's selection and text.
   * @param {boolean} hasFocus tells whether the editor had the focus before the page changed.
   */
  follow(hasFocus) {
    const { state, contentDOM } = this.page;
    const { main } = state.selection;
    const excerpt = excerptAround(state, { from: main.head, to: main.head });
    const found = state.field(openedSource)?.isBlock ? null : cellWith(excerpt, main);
    const grids = found ? Array.from(contentDOM.querySelectorAll(":scope > .v-grid")) : [];
    const table = grids.find((grid) => this.page.posAtDOM(grid) === excerpt.at + (found?.block.origin.from ?? 0))?.querySelector("table");
    const cell = found && table?.rows[found.row].cells[found.column];
    const moves = (this.view?.dom.parentElement ?? null) !== (cell ?? null);
    if (moves) this.close();
    if (!found || !cell) {
      if (moves && hasFocus) this.page.focus();
      return;
    }
    const heading = found.row > 0 && table?.rows[0].cells[found.column].textContent;
    const view = this.view ?? this.open(cell, tr("Row %d, %s", found.row + 1, heading || tr("column %d", found.column + 1)));
    const text = state.sliceDoc(found.from, found.to);
    const source = state.field(openedSource);
    const opened = source && { from: Math.max(0, source.from - found.from), to: Math.min(text.length, source.to - found.from) };
    const ranges = decorateInline(readCell(text, state.field(layout).parser).origin, 0, { ...state.facet(rendering), opened });
    if (opened && opened.from < opened.to) ranges.push(openedMark.range(opened.from, opened.to));
    if (!hasFocus && !main.empty && main.from >= found.from) ranges.push(currentMatch.range(main.from - found.from, main.to - found.from));
    const within = (/** @type {number} */ place) => Math.max(0, place - found.from);
    const selection = { anchor: within(main.anchor), head: within(main.head) };
    this.at = found.from;
    view.update([view.state.update({ changes: difference(view.state.doc.toString(), text, 0), selection, effects: show.of(Decoration.set(ranges, true)) })]);
    if (hasFocus && !view.hasFocus) view.focus();
  }
}
