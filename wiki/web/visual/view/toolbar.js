// The buttons above the text. They show what the text at the cursor is, and take one stop of the Tab key.
import { selectionIn } from "../edit/excerpt.js";
import { formatsAt, toggleFormat } from "../edit/format.js";
import { redo, undo } from "../edit/history.js";
import { reshaping, shiftItems, structureAt, toggleList, toggleQuote } from "../edit/structure.js";
import * as choices from "./choices.js";
import { element, icon, isMac } from "./dom.js";

/** @import { EditorState } from "@codemirror/state" */
/** @import { Offer } from "./choices.js" */
/** @import { Surface } from "./surface.js" */

/**
 * A Tool is pressed while the text at the cursor has its format or kind of list.
 * @typedef {Offer & {icon: string, shows?: string}} Tool
 */

const mod = isMac ? "⌘" : tr("Ctrl");

/** @type {Tool[][]} */
export const groups = [
  [
    { label: tr("Bold"), icon: "bold", shows: "strong", does: toggleFormat("strong"), keys: mod + " B" },
    { label: tr("Italic"), icon: "ital", shows: "em", does: toggleFormat("em"), keys: mod + " I" },
    { label: tr("Strikethrough"), icon: "strike", shows: "del", does: toggleFormat("del"), keys: mod + " Shift X" },
    { label: tr("Code"), icon: "code", shows: "code", does: toggleFormat("code"), keys: mod + " E" },
    { label: tr("Link"), icon: "link", does: "link", keys: mod + " K" },
  ],
  [
    { label: tr("List"), icon: "list", shows: "bullet", does: reshaping(toggleList("bullet")), keys: mod + " Shift 8" },
    { label: tr("Numbered list"), icon: "numbers", shows: "number", does: reshaping(toggleList("number")), keys: mod + " Shift 7" },
    { label: tr("Tasks"), icon: "task", shows: "task", does: reshaping(toggleList("task")), keys: mod + " Shift 9" },
    { label: tr("Quote"), icon: "quote", shows: "quote", does: reshaping(toggleQuote) },
    { label: tr("Insert a table"), icon: "table", does: choices.newTable },
  ],
  [{ label: tr("Insert a picture or file"), icon: "image", does: "file" }],
];

/**
 * A keyboard on a screen has no Tab key.
 * @type {Tool[]}
 */
const shifting = [
  { label: tr("Outdent"), icon: "outdent", does: shiftItems(false) },
  { label: tr("Indent"), icon: "indent", does: shiftItems(true) },
];

export class Toolbar {
  /**
   * @param {Surface} surface
   * @param {string} icons
   */
  constructor(surface, icons) {
    this.surface = surface;
    this.icons = icons;
    /** @type {Map<string, HTMLElement>} */
    this.toggles = new Map();
    const [formats, lists, files] = groups.map((tools) => tools.map((tool) => this.toolButton(tool)));
    const separator = () => element("span", { className: "sep" });
    this.style = this.menuButton(tr("Text"), () => choices.styles);
    this.style.classList.add("v-style");
    const shifts = shifting.map((tool) => this.toolButton(tool));
    this.forBlocks = [...lists, ...shifts];
    this.forTables = [this.menuButton(tr("Row"), () => choices.rows), this.menuButton(tr("Column"), () => choices.columns), this.menuButton(tr("Table"), () => choices.wholeTable)];
    const insert = this.menuButton(tr("Insert"), () => this.style.disabled ? choices.inCell : choices.blocks);
    const back = this.button({ ariaLabel: tr("Undo"), title: `${tr("Undo")} (${mod} Z)` }, () => undo(surface.view), icon(icons, "undo"));
    const forth = this.button({ ariaLabel: tr("Redo"), title: `${tr("Redo")} (${mod} Y)`, className: "btn v-redo" }, () => redo(surface.view), icon(icons, "undo"));
    const find = this.button({ ariaLabel: tr("Find and replace"), title: `${tr("Find and replace")} (${mod} F)` }, () => surface.find.open(), icon(icons, "search"));
    const help = element("a", { className: "end", href: "/-/help/editor", target: "_blank", rel: "noopener", tabIndex: -1 }, tr("Help"));
    this.dom = element("div", { className: "tools", role: "toolbar", ariaLabel: tr("Formatting") });
    if (matchMedia("(pointer: coarse)").matches) { // a phone shows about nine buttons, so the rare ones come last
      const [bold, italic, ...rareFormats] = formats, [bullets, numbers, tasks, ...rareBlocks] = lists;
      this.dom.append(this.style, bold, italic, bullets, numbers, tasks, ...shifts, ...this.forTables, ...files, insert, back, forth);
      this.dom.append(separator(), ...rareFormats, ...rareBlocks, find, help);
    } else {
      this.dom.append(this.style, separator(), ...formats, separator(), ...lists, ...this.forTables, ...files, insert);
      this.dom.append(separator(), back, forth, find, help);
    }
    this.dom.addEventListener("keydown", (event) => this.moveFocus(event));
    formats[0].tabIndex = 0;
  }

  /**
   * @param {Partial<HTMLButtonElement>} properties
   * @param {(button: HTMLButtonElement) => void} press
   * @param {(Node | string)[]} children
   */
  button(properties, press, ...children) {
    const button = element("button", { type: "button", className: "btn", tabIndex: -1, ...properties }, ...children);
    button.addEventListener("mousedown", (event) => event.preventDefault());
    button.addEventListener("click", () => {
      this.surface.finishComposition();
      this.surface.focus();
      press(button);
    });
    return button;
  }

  /** @param {Tool} tool */
  toolButton(tool) {
    const title = tool.keys ? `${tool.label} (${tool.keys})` : tool.label;
    const button = this.button({ ariaLabel: tool.label, title }, () => this.surface.perform(tool), icon(this.icons, tool.icon));
    if (tool.shows) this.toggles.set(tool.shows, button);
    return button;
  }

  /**
   * @param {string} label
   * @param {() => Offer[]} offers
   */
  menuButton(label, offers) {
    /** @param {HTMLElement} button */
    const press = (button) => this.surface.offer(offers(), button);
    return this.button({ ariaHasPopup: "listbox" }, press, element("span", {}, label), icon(this.icons, "down"));
  }

  /** @param {KeyboardEvent} event */
  moveFocus(event) {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    const stops = /** @type {HTMLElement[]} */ (Array.from(this.dom.querySelectorAll("a, button:not([hidden], :disabled)")));
    if (step) stops.at((stops.findIndex((stop) => stop === event.target) + step) % stops.length)?.focus();
    if (event.key === "Escape") this.surface.focus();
  }

  /**
   * Shows what is at the cursor, and returns the level of the heading there.
   * @param {EditorState} state
   */
  update(state) {
    const { from, to } = state.selection.main;
    const selection = selectionIn(state, { from, to: Math.min(to, from + 5000) }); // a long selection is judged by its start
    const { kind, level, list, isQuoted } = structureAt(selection);
    const active = [...formatsAt(state, selection), list, isQuoted && "quote"];
    const isCell = kind === "cell";
    for (const [shows, button] of this.toggles) button.ariaPressed = String(active.includes(shows));
    for (const button of this.forTables) button.hidden = !isCell;
    for (const button of this.forBlocks) button.hidden = isCell;
    this.style.disabled = isCell;
    const name = kind === "heading" ? tr("Heading %d", level) : kind === "code" ? tr("Code") : tr("Text");
    if (this.style.children[0].textContent !== name) this.style.children[0].textContent = name;
    return { level };
  }
}
