// The dialogs that pick a page: one makes, changes and removes a link, and the other embeds the page.
/* global labelOf */
import { refuse } from "../edit/excerpt.js";
import { insertEmbed, refuseBlock } from "../edit/insert.js";
import { addressOf, isAddress, linkAt, setLink } from "../edit/link.js";
import { decodeTarget } from "../markdown/inline.js";
import { element, run } from "./dom.js";
import { Menu } from "./menu.js";
import { choiceOf, PageFinder } from "./pages.js";

/** @import { EditorView } from "@codemirror/view" */

/**
 * Offers the pages that match what is typed into a field.
 * @param {HTMLInputElement} field
 * @param {HTMLElement} dialog
 * @param {HTMLInputElement} [label] of a link gets the title of the page that is picked, unless it has words.
 */
function completePages(field, dialog, label) {
  const menu = new Menu(dialog, "ui:pages", dialog.querySelector(".v-embed footer"));
  const finder = new PageFinder();
  function close() {
    finder.cancel();
    menu.close();
  }
  field.addEventListener("keydown", (event) => {
    if (menu.takeKey(event) && event.key === "Enter") field.form?.requestSubmit(); // Tab only fills the name in
  });
  field.addEventListener("blur", close);
  field.addEventListener("input", async () => {
    const words = field.value.trim();
    close();
    const pages = words && !isAddress(words) && await finder.find(words);
    if (!pages) return;
    const choices = pages.map((page) => choiceOf(page, () => {
      field.value = decodeTarget(page.link);
      if (label) label.value ||= labelOf(page);
    }));
    const exact = pages.findIndex(({ path, link }) => [path, link].some((name) => name.toLowerCase() === words.toLowerCase()));
    if (label && exact < 0 && pages.length > 0) choices.push({ label: tr("Link to the new page “%s”", words), hint: "", pick: () => {} });
    menu.open(choices, field, field.getBoundingClientRect(), exact >= 0 || words.includes("#") ? -1 : 0);
  });
}

/** @type {(label: string, field: HTMLElement) => HTMLElement} */
const labelled = (label, field) => element("label", { className: "field" }, element("span", {}, label), field);

/** @type {(label: string, onclick: () => void) => HTMLElement} */
const button = (label, onclick) => element("button", { type: "button", className: "btn", onclick }, label);

/** @param {string} value */
const pageField = (value) => element("input", { className: "in", value, required: true, autocomplete: "off", role: "combobox", ariaExpanded: "false" });

/**
 * Shows a form with Cancel and a button that submits it. It returns the dialog, and the function that closes it.
 * @param {{title: string, fields: HTMLElement[], actions?: (Node | string)[], go: string, submit: () => void}} content
 * @param {() => void} focus gives the focus back to the editor.
 */
function showDialog({ title, fields, actions = [], go, submit }, focus) {
  const form = element("form", {},
    element("header", {}, element("h2", {}, title)),
    element("div", { className: "body" }, ...fields),
    element("footer", {}, ...actions, button(tr("Cancel"), close), element("button", { className: "btn go" }, go)));
  const dialog = element("dialog", { className: "v-dialog", ariaLabel: title }, form);
  function close() {
    dialog.close();
    dialog.remove();
    focus();
  }
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    close();
    submit();
  });
  dialog.addEventListener("cancel", close);
  document.body.append(dialog);
  dialog.showModal();
  return { dialog, close };
}

/**
 * @param {EditorView} view
 * @param {() => void} focus gives the focus back to the editor.
 */
export function editLink(view, focus) {
  const link = linkAt(view.state);
  if (!link) {
    view.dispatch(refuse(tr("A link needs words within one paragraph or cell.")));
    return;
  }
  const target = pageField(link.target);
  const words = element("input", { className: "in", value: link.words === link.target ? "" : link.words, autocomplete: "off" });
  const visit = element("a", { className: "btn quiet", target: "_blank", rel: "noopener noreferrer" }, tr("Open"));
  const remove = button(tr("Remove link"), () => {
    close();
    run(view, setLink({ words: link.words, target: "" }));
  });
  const { dialog, close } = showDialog({
    title: tr("Link"),
    fields: [labelled(tr("Page or address"), target), labelled(tr("Words to show"), words)],
    actions: [isAddress(link.target) ? Object.assign(visit, { href: addressOf(link.target) }) : "", link.target ? remove : ""],
    go: link.target ? tr("Change link") : tr("Add link"),
    submit: () => run(view, setLink({ words: words.value, target: target.value.trim() })),
  }, focus);
  completePages(target, dialog, words);
  target.select();
}

/**
 * @param {EditorView} view
 * @param {() => void} focus gives the focus back to the editor.
 */
export function embedPage(view, focus) {
  if (run(view, refuseBlock)) return;
  const target = Object.assign(pageField(""), { pattern: ".*\\S.*" });
  const { dialog } = showDialog({
    title: tr("Another page, embedded"),
    fields: [labelled(tr("Page"), target)],
    go: tr("Insert"),
    submit: () => run(view, insertEmbed(target.value.trim())),
  }, focus);
  dialog.classList.add("v-embed");
  completePages(target, dialog);
}
