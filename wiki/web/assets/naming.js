// The title field of a page that has no name yet. The node says what a title leads to: name, readers and templates.
/* global askForName, fieldOf, partOf */
"use strict";

/** @param {HTMLFormElement} form @param {Writing} writing @param {() => void} onNamed */
function followTitle(form, { editor, draft }, onNamed) {
  const pause = 400; // ms
  const field = fieldOf(form, "title");
  let timer = 0;

  async function showName() {
    const title = field.value, named = await askForName(form);
    if (!named || !form.isConnected || title !== field.value) return;
    if (draft.current().sent && !named.dataset.uploads) return; // the page that has the name may be the writer's own
    for (const name of ["where", "notices"]) partOf(form, name).replaceWith(partOf(named, name));
    document.body.dataset.page = named.ownerDocument.body.dataset.page;
    onNamed();
  }

  field.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(showName, pause);
  });
  field.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault(); // a title has no line breaks
    editor.focus();
  });
  field.setSelectionRange(field.value.length, field.value.length);
  if (!form.dataset.uploads) field.focus();
}
