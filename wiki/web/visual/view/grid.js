// A table as a grid. The cell with the cursor holds the editor of cell.js; the others only show their text.
import { WidgetType } from "@codemirror/view";
import { layout } from "../edit/layout.js";
import { readCell } from "../markdown/blocks.js";
import { alignmentOf, readTable, textOfCell } from "../markdown/table.js";
import { element } from "./dom.js";
import { rendering } from "./figures.js";
import { bulletElement, framed } from "./frame.js";
import { paintInline } from "./inline.js";

/** @import { EditorView } from "@codemirror/view" */
/** @import { Origin } from "../markdown/blocks.js" */
/** @import { Frame } from "./frame.js" */

/**
 * Shows the text that a cell was last given.
 * @param {HTMLElement} cell
 * @param {EditorView} view
 */
export function paintCell(cell, { state }) {
  const block = readCell(cell.dataset.source ?? "", state.field(layout).parser);
  cell.replaceChildren(paintInline(block, state.facet(rendering).figures));
  if (cell.dataset.source?.includes("@")) state.facet(rendering).mentions?.showIn(cell);
}

export class Grid extends WidgetType {
  /**
   * @param {Origin} origin
   * @param {Frame} frame
   * @param {string} bullet
   */
  constructor(origin, frame, bullet) {
    super();
    this.table = readTable(origin);
    this.frame = frame;
    this.bullet = bullet;
    this.key = frame.class + frame.style + bullet + origin.source.slice(origin.start, origin.to);
  }

  /** @param {Grid} other */
  eq(other) {
    return other.key === this.key;
  }

  get estimatedHeight() {
    return 42 * this.table.rows.length;
  }

  /** @param {EditorView} view */
  toDOM(view) {
    const host = element("div", {}, element("span", {}), element("table", {}, element("tbody", {})));
    this.updateDOM(host, view);
    return host;
  }

  /**
   * Changes only the cells that differ.
   * @param {HTMLElement} host
   * @param {EditorView} view
   */
  updateDOM(host, view) {
    const { source, rows, width } = this.table;
    const body = /** @type {HTMLTableSectionElement} */ (host.querySelector("tbody"));
    framed(host, "v-grid", this.frame).firstElementChild?.replaceChildren(this.bullet && bulletElement(this.bullet, view));
    while (body.rows.length > rows.length) body.deleteRow(-1);
    rows.forEach(({ cells }, row) => {
      const line = body.rows[row] ?? body.insertRow();
      while (line.cells.length > width) line.deleteCell(-1);
      for (let column = 0; column < width; column++) {
        const cell = line.cells[column] ?? line.appendChild(element(row === 0 ? "th" : "td", {}));
        const range = cells[column] && textOfCell(source, cells[column]);
        const text = range ? source.slice(range.from, range.to) : "";
        const align = alignmentOf(this.table, column);
        if (cell.style.textAlign !== align) cell.style.textAlign = align;
        if (cell.dataset.source === text) continue;
        cell.dataset.source = text;
        if (!cell.querySelector(".cm-editor")) paintCell(cell, view);
      }
    });
    return true;
  }

  /**
   * The view scrolls to the cell with the cursor, not to the whole table.
   * @param {HTMLElement} host
   */
  coordsAt(host) {
    return host.querySelector(".cm-editor")?.getBoundingClientRect() ?? null;
  }
}
