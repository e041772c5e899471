// Opens the forms for properties and for tables of pages. Each is loaded when it is first wanted.
/* global button, partOf, showBar, whyFailed */
"use strict";

/** @typedef {import("../visual/interface.js").FormName} FormName */
/**
 * A FormModule shows its form, and resolves to why it cannot, or to "". `at` is a place in what the form is to change.
 * @typedef {{showForm: (editor: PageEditor, at: number) => Promise<string>}} FormModule
 */

/**
 * offerForms makes the buttons of the forms work, and returns the function that opens one.
 * @param {HTMLFormElement} form
 * @param {PageEditor} editor
 */
function offerForms(form, editor) {
  const openerOf = (/** @type {FormName} */ name) => partOf(form, "form=" + name);
  let isOpening = false, failedLoads = 0;

  /** @param {FormName} name @param {number} at */
  async function show(name, at) {
    const retry = failedLoads ? "?" + failedLoads : ""; // a browser remembers that an address has failed
    /** @type {FormModule | null} */
    const module = await import(openerOf(name).dataset.script + retry).catch(() => null);
    if (module) return module.showForm(editor, at);
    failedLoads++;
    return whyFailed(null);
  }

  /** @param {FormName} name @param {number} [figure] is a place in the figure that was clicked. */
  async function open(name, figure) {
    if (isOpening) return;
    isOpening = true;
    const problem = await show(name, figure ?? editor.selection().to).finally(() => { isOpening = false; });
    const close = button(tr("Close"), () => showBar(form, "form-failed", ""));
    showBar(form, "form-failed", problem && tr("Not loaded: %s", problem), close);
    if (!problem || figure === undefined) return;
    editor.select({ from: figure, to: figure }); // which shows its source
    editor.focus();
  }

  for (const name of /** @type {FormName[]} */ (["properties", "pages"])) {
    openerOf(name).hidden = false;
    openerOf(name).addEventListener("click", () => open(name));
  }
  return open;
}
