// The handle beside the block under the pointer. Dragging it moves the block, and a click opens a menu.
import { blockAt, excerptAround } from "../edit/excerpt.js";
import { moveBlocks, siblingsOf } from "../edit/reorder.js";
import { isOpaque } from "../markdown/blocks.js";
import { placing } from "./choices.js";
import { element, run } from "./dom.js";

/** @import { Surface } from "./surface.js" */

/** In pixels: how far a click may slip, how near to an edge a drag scrolls, and by how much in each frame. */
const [slip, edge, scrollStep] = [4, 40, 12];

export class Handle {
  /** @param {Surface} surface */
  constructor(surface) {
    const { scrollDOM, contentDOM } = surface.view;
    const label = tr("Move this block");
    this.surface = surface;
    this.view = surface.view;
    /** The start of the line that the handle was placed for, or -1. */
    this.at = -1;
    this.button = element("button", { type: "button", className: "v-handle", ariaLabel: label, title: label + " (Alt ↑ ↓)", tabIndex: -1, hidden: true });
    this.line = element("div", { className: "v-drop", hidden: true });
    scrollDOM.append(this.button, this.line);
    contentDOM.addEventListener("mousemove", (event) => event.buttons === 0 && this.showAt(event.clientY));
    this.button.addEventListener("mousedown", (event) => event.preventDefault());
    this.button.addEventListener("pointerdown", (event) => event.button === 0 && this.drag(event));
  }

  hide() {
    this.at = -1;
    this.button.hidden = true;
  }

  /**
   * @param {HTMLElement} part
   * @param {number} y is in the window.
   */
  place(part, y) {
    const { scrollDOM } = this.view;
    part.style.top = y - scrollDOM.getBoundingClientRect().top + scrollDOM.scrollTop + "px";
    part.hidden = false;
  }

  /** Returns where the handle's block begins, and a selection in it. */
  block() {
    const excerpt = excerptAround(this.view.state, { from: this.at, to: this.at });
    const block = blockAt(excerpt, this.at, 1);
    const anchor = excerpt.at + block.origin.textFrom;
    return { from: excerpt.at + block.origin.from, selection: { anchor, head: isOpaque(block) ? excerpt.at + block.origin.to : anchor } };
  }

  /** @param {number} y */
  showAt(y) {
    const { view } = this;
    const line = view.lineBlockAtHeight(y - view.documentTop);
    if (line.from === this.at) return;
    this.at = line.from;
    const { from } = this.block();
    const { node } = view.domAtPos(from);
    const host = (node instanceof Element ? node : node.parentElement)?.closest(".cm-line");
    this.place(this.button, view.documentTop + view.lineBlockAt(from).top + (host ? parseFloat(getComputedStyle(host).paddingTop) : 0));
  }

  /**
   * Shows where the block would land, and returns how many steps away that is.
   * @param {ReturnType<typeof siblingsOf>} siblings
   * @param {number} y
   */
  aim({ pieces, first, fixed }, y) {
    const { view } = this;
    const height = y - view.documentTop;
    const topOf = (/** @type {number} */ i) => view.lineBlockAt(pieces[i].from).top;
    const bottomOf = (/** @type {number} */ i) => view.lineBlockAt(pieces[i].to).bottom;
    const gap = Math.max(fixed, pieces.findLastIndex((_, i) => topOf(i) + bottomOf(i) < 2 * height) + 1);
    this.place(this.line, view.documentTop + (gap < pieces.length ? topOf(gap) : bottomOf(gap - 1)));
    return gap > first ? gap - first - 1 : gap - first;
  }

  /** @param {PointerEvent} down */
  drag(down) {
    const { view, button, surface } = this;
    view.dispatch({ selection: this.block().selection });
    surface.focus();
    const { doc } = view.state;
    const siblings = siblingsOf(view.state);
    const dragging = new AbortController();
    const { signal } = dragging;
    let y = down.clientY;
    let hasMoved = false;
    const follow = () => {
      if (view.state.doc !== doc) dragging.abort();
      if (signal.aborted) return;
      requestAnimationFrame(follow);
      if (!hasMoved) return;
      const { top, bottom } = view.scrollDOM.getBoundingClientRect();
      view.scrollDOM.scrollTop += scrollStep * (Number(y > bottom - edge) - Number(y < top + edge));
      this.aim(siblings, y);
    };
    signal.addEventListener("abort", () => { this.line.hidden = true; });
    document.addEventListener("keydown", () => dragging.abort(), { signal });
    button.setPointerCapture(down.pointerId);
    button.addEventListener("lostpointercapture", () => dragging.abort(), { signal });
    button.addEventListener("pointermove", (move) => {
      y = move.clientY;
      hasMoved ||= Math.abs(y - down.clientY) > slip;
    }, { signal });
    button.addEventListener("pointerup", () => {
      const steps = this.aim(siblings, y);
      dragging.abort();
      if (!hasMoved) surface.offer(placing, button);
      else if (steps !== 0) run(view, moveBlocks(steps));
    }, { signal });
    follow();
  }
}
