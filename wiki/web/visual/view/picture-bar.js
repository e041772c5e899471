// The bar at a selected picture, with its widths, its caption and its description.
import { canDescribe, editCaption, selectedPicture, setPicture } from "../edit/picture.js";
import { element, run } from "./dom.js";

/** @import { Surface } from "./surface.js" */

const widths = [{ label: tr("Narrow"), size: "240" }, { label: tr("Medium"), size: "480" }, { label: tr("Full size"), size: "" }];
/** In pixels. */
const margin = 8;

export class PictureBar {
  /** @param {Surface} surface */
  constructor(surface) {
    this.surface = surface;
    this.buttons = widths.map(({ label, size }) => (
      element("button", { type: "button", className: "btn", onclick: () => run(surface.view, setPicture({ size })) }, label)
    ));
    this.description = element("input", { className: "in", placeholder: tr("Description"), ariaLabel: tr("Description"), maxLength: 300, autocomplete: "off" });
    /** For a drawing, whose own button the Tab key does not reach. */
    this.edit = element("button", { type: "button", className: "btn" }, tr("Edit"));
    const caption = element("button", { type: "button", className: "btn quiet", onclick: () => this.editCaption() }, tr("Caption"));
    this.dom = element("div", { className: "v-picture", role: "group", ariaLabel: tr("Picture"), hidden: true }, ...this.buttons, this.edit, caption, this.description);
    /** The description when its field got the focus. */
    this.before = "";
    this.description.addEventListener("focus", () => { this.before = selectedPicture(surface.view.state)?.description ?? ""; });
    this.description.addEventListener("input", () => this.describe());
    this.dom.addEventListener("keydown", (event) => this.takeKey(event));
    surface.view.scrollDOM.addEventListener("scroll", () => this.place());
    surface.text.addEventListener("load", () => this.place(), true);
    addEventListener("resize", () => this.place(), { signal: surface.ended.signal });
    surface.dom.append(this.dom);
  }

  editCaption() {
    run(this.surface.view, editCaption);
    this.surface.focus();
  }

  /** Writes the typed description, and reports whether it could. If not, the old one returns, so that no half stays. */
  describe() {
    const { view } = this.surface;
    const description = this.description.value.trim();
    const fits = canDescribe(description);
    if (!fits) run(view, setPicture({ description: this.before }));
    run(view, setPicture({ description }));
    return fits;
  }

  /** @param {KeyboardEvent} event */
  takeKey(event) {
    const isDone = event.target === this.description && (event.key === "Enter" || event.key === "Tab" && !event.shiftKey);
    if (event.isComposing || !isDone && event.key !== "Escape") return;
    event.preventDefault();
    if (isDone && this.description.value !== this.before && !this.describe()) return;
    const { view } = this.surface;
    this.surface.focus();
    view.dispatch({ selection: { anchor: view.state.selection.main.to } }); // the next key must not replace the picture
  }

  /** Reports whether the bar is there to take the focus. */
  focus() {
    if (!this.dom.hidden) this.buttons[0].focus();
    return !this.dom.hidden;
  }

  /** Outlines the picture, and puts the bar above it as far as the window has room. */
  place() {
    const { active, text, dom } = this.surface;
    if (this.dom.hidden) return;
    const { from } = active.state.selection.main;
    const host = Array.from(active.contentDOM.querySelectorAll("span.v-figure")).find((figure) => active.posAtDOM(figure) === from);
    host?.querySelector("img")?.classList.add("v-selected");
    const opener = host?.querySelector(".drawing")?.querySelector("button");
    this.edit.hidden = !opener;
    this.edit.onclick = () => opener?.click();
    const [picture, room, origin] = [host?.querySelector("img") ?? host ?? text, text, dom].map((part) => part.getBoundingClientRect());
    const top = Math.min(picture.top, room.bottom) - this.dom.offsetHeight - margin;
    const left = Math.min(picture.left, room.right - this.dom.offsetWidth - margin);
    this.dom.style.top = Math.max(top, room.top + margin) - origin.top + "px";
    this.dom.style.left = Math.max(left - origin.left, margin) + "px";
  }

  update() {
    const picture = selectedPicture(this.surface.view.state);
    if (!this.dom.hidden) this.surface.text.querySelector("img.v-selected")?.classList.remove("v-selected");
    this.dom.hidden = !picture;
    if (!picture) return;
    this.buttons.forEach((button, i) => { button.ariaPressed = String(widths[i].size === picture.size); });
    if (document.activeElement !== this.description) this.description.value = picture.description;
    this.place();
  }
}
