// The dialog of the editor's forms.
/* global button, element */
"use strict";

/**
 * @typedef {object} FormDialog
 * @property {HTMLDialogElement} dialog
 * @property {() => void} close gives the focus back to the text, which takes no changes while the dialog covers it.
 * @property {(problem: string) => void} fail says why the form stays open.
 */

/** labelledField returns a field below its label. @param {string} label @param {...(Node | string)} parts */
function labelledField(label, ...parts) {
  return element("label", { className: "field" }, element("span", {}, label), ...parts);
}

/** dateField returns a field for a day as in ISO 8601. @param {string} value */
function dateField(value) {
  return element("input", { className: "in", type: "date", max: "9999-12-31", value });
}

/**
 * showFormDialog shows a form with Cancel and a button that submits it.
 * @param {Editor} editor
 * @param {{title: string, fields: HTMLElement[], actions?: HTMLElement[], go: string, submit: () => unknown}} content
 * @returns {FormDialog}
 */
function showFormDialog(editor, { title, fields, actions = [], go, submit }) {
  const failure = element("p", { className: "callout bad", role: "alert", hidden: true });
  const submitter = element("button", { className: "btn go" }, go);
  const form = element("form", {},
    element("header", {}, element("h2", {}, title), failure),
    element("div", { className: "body" }, ...fields),
    element("footer", {}, ...actions, button(tr("Cancel"), close), submitter));
  const dialog = element("dialog", { className: "form-dialog", ariaLabel: title, tabIndex: -1 }, form);
  let isBusy = false;

  function close() {
    dialog.remove(); // its own close would have Chromium put the textarea's cursor at the start
    editor.focus();
  }

  /** @param {string} problem */
  function fail(problem) {
    failure.textContent = problem;
    failure.hidden = false;
  }

  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    failure.hidden = true;
    try {
      await submit();
    } finally {
      isBusy = false;
    }
  });
  dialog.addEventListener("keydown", (event) => {
    if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== "s") return;
    event.preventDefault();
    event.stopPropagation(); // the page would be saved without what is typed here
    form.requestSubmit();
  });
  dialog.addEventListener("cancel", close);
  document.body.append(dialog);
  dialog.showModal();
  const hasKeys = !matchMedia("(pointer: coarse)").matches; // a keyboard on the screen would cover the form
  (hasKeys && form.querySelector("input") || dialog).focus();
  return { dialog, close, fail };
}
