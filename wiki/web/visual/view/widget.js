// A part of the view that stands in place of some source.
import { WidgetType } from "@codemirror/view";

/** @import { EditorView } from "@codemirror/view" */

export class Widget extends WidgetType {
  /**
   * @param {string} key is equal for widgets that look and act alike.
   * @param {(view: EditorView) => HTMLElement} make
   * @param {{breaks?: number, height?: number, ownsEvents?: boolean}} [options]
   */
  constructor(key, make, options = {}) {
    super();
    this.key = key;
    this.make = make;
    this.options = options;
  }

  /** @param {Widget} other */
  eq(other) {
    return other.key === this.key;
  }

  /** @param {EditorView} view */
  toDOM(view) {
    return this.make(view);
  }

  ignoreEvent() {
    return Boolean(this.options.ownsEvents);
  }

  get lineBreaks() {
    return this.options.breaks ?? 0;
  }

  get estimatedHeight() {
    return this.options.height ?? -1;
  }
}
