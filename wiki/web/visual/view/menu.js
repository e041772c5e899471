// A list to pick from. The focus stays in the field that opened it, which hands it the keys.
import { element } from "./dom.js";
import { seenPart } from "./keyboard.js";

/** @typedef {{label: string, hint?: string, pick: () => void}} Choice */

export class Menu {
  /**
   * @param {HTMLElement} parent
   * @param {string} id
   * @param {Element | null} floor is what the list must not cover.
   */
  constructor(parent, id, floor = null) {
    this.floor = floor;
    this.list = parent.appendChild(element("ul", { id, className: "v-menu", role: "listbox", ariaLabel: tr("Choices"), tabIndex: 0, hidden: true }));
    this.list.addEventListener("mousedown", (event) => event.preventDefault());
    /** @type {Choice[]} */
    this.choices = [];
    this.chosen = -1;
    /** @type {HTMLElement | null} */
    this.field = null;
  }

  get isOpen() {
    return !this.list.hidden;
  }

  /**
   * @param {Choice[]} choices
   * @param {HTMLElement} field has the focus.
   * @param {{left: number, top: number, bottom: number}} anchor is what the list stands below, or else above.
   * @param {number} chosen is -1 if Enter is to pick nothing until the writer has chosen.
   */
  open(choices, field, anchor, chosen = 0) {
    this.close();
    if (choices.length === 0) return;
    Object.assign(this, { choices, field });
    this.list.replaceChildren(...choices.map(({ label, hint }, i) => (
      element("li", { id: `${this.list.id}-${i}`, role: "option", onclick: () => this.pick(i) }, label, hint ? element("small", {}, hint) : "")
    )));
    this.list.hidden = false;
    const seen = seenPart();
    const bottom = Math.min(seen.bottom, this.floor?.getBoundingClientRect().top ?? Infinity);
    const [below, above] = [bottom - anchor.bottom - 12, anchor.top - seen.top - 12];
    const isAbove = below < Math.min(this.list.scrollHeight, 240) && above > below;
    this.list.style.maxHeight = Math.min(isAbove ? above : below, 420) + "px";
    this.list.style.left = Math.max(8, Math.min(anchor.left, innerWidth - this.list.offsetWidth - 8)) + "px";
    this.list.style.top = (isAbove ? anchor.top - 4 - this.list.offsetHeight : anchor.bottom + 4) + "px";
    field.setAttribute("aria-controls", this.list.id);
    if (field.role === "combobox") field.ariaExpanded = "true";
    this.choose(chosen);
  }

  close() {
    this.list.hidden = true;
    this.field?.removeAttribute("aria-controls");
    this.field?.removeAttribute("aria-activedescendant");
    if (this.field?.role === "combobox") this.field.ariaExpanded = "false";
    this.field = null;
  }

  /** @param {number} index */
  choose(index) {
    const options = Array.from(this.list.children);
    this.chosen = index;
    options.forEach((option, i) => option.setAttribute("aria-selected", String(i === index)));
    this.field?.removeAttribute("aria-activedescendant");
    if (index < 0) return;
    this.field?.setAttribute("aria-activedescendant", options[index].id);
    options[index].scrollIntoView({ block: "nearest" });
  }

  /** @param {number} index */
  pick(index) {
    this.close();
    this.choices[index].pick();
  }

  /**
   * Reports whether the key was for the menu.
   * @param {KeyboardEvent} event
   */
  takeKey(event) {
    const count = this.choices.length;
    if (!this.isOpen || event.isComposing || event.ctrlKey || event.altKey || event.metaKey) return false;
    if (event.key === "ArrowDown") this.choose((this.chosen + 1) % count);
    else if (event.key === "ArrowUp") this.choose((Math.max(this.chosen, 0) + count - 1) % count);
    else if ((event.key === "Enter" || event.key === "Tab") && this.chosen >= 0) this.pick(this.chosen);
    else if (event.key === "Escape") this.close();
    else return false;
    event.preventDefault();
    return true;
  }
}
