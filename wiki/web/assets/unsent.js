// Keeps the comments that the reader has begun to write.
/* global drafts, element, fieldOf */
"use strict";

/**
 * keepComments keeps what is typed below a page.
 * @param {HTMLElement} section
 * @param {(thread: string) => HTMLFormElement | undefined} formOf
 */
function keepComments(section, formOf) {
  const { page: name = "", user } = document.body.dataset, page = drafts.commentsOf(name);
  const described = ["thread", "quote", "before", "after"];
  /** @type {Map<string, Draft>} those that the disk does not have yet */
  const unwritten = new Map();
  let hasFailed = false;

  /** @param {HTMLFormElement} form @param {string} [sent] is the text that has been sent without an answer, or "". */
  async function keep(form, sent = form.dataset.sent ?? "") {
    form.dataset.sent = sent;
    const text = fieldOf(form, "text").value;
    if (text === "") return forget(form);
    const key = form.dataset.key ??= drafts.newKey();
    const about = Object.fromEntries(described.map((name) => [name, fieldOf(form, name)?.value ?? ""]));
    const draft = { key, page, user, text, about, at: Date.now(), sent: sent ? { text: sent } : undefined };
    unwritten.set(key, draft);
    hasFailed = await drafts.put(draft).then(() => false, () => true);
    if (!hasFailed && unwritten.get(key) === draft) unwritten.delete(key);
  }

  /** @param {HTMLFormElement} form */
  async function forget({ dataset }) {
    const { key = "" } = dataset;
    delete dataset.key;
    delete dataset.sent;
    document.getElementById("ui:waits-" + key)?.remove(); // the reminder above the page
    unwritten.delete(key);
    await drafts.remove(key).catch(() => {});
  }

  /** note shows a state beside the buttons of a form. @param {HTMLFormElement} form @param {string} words */
  function note(form, words) {
    form.querySelector("[role=status]")?.remove();
    if (words) form.append(element("small", { role: "status" }, words));
  }

  /** reveal opens what a form is folded into. @param {HTMLFormElement} form */
  function reveal(form) {
    for (const part of [".change", ".thread"]) form.closest(part)?.setAttribute("open", "");
  }

  // restore fills the untouched forms. A reply or an edit whose thread is gone becomes a new comment.
  async function restore() {
    for (const { key, text, about = {}, sent } of await drafts.of(page).catch(() => [])) {
      const form = formOf(about.thread) ?? formOf("");
      if (!form || fieldOf(form, "text").value !== fieldOf(form, "text").defaultValue) continue;
      Object.assign(form.dataset, { key, sent: sent?.text ?? "" });
      form.id = "ui:" + key;
      fieldOf(form, "text").value = text;
      reveal(form);
      const quote = form.querySelector("q");
      if (!quote || !about.quote) continue;
      for (const name of described) fieldOf(form, name).value = about[name];
      Object.assign(quote, { hidden: false, textContent: about.quote });
    }
  }

  section.addEventListener("input", ({ target }) => { if (target instanceof HTMLTextAreaElement && target.form) keep(target.form); });
  addEventListener("pagehide", () => unwritten.forEach(drafts.leave));
  addEventListener("beforeunload", (event) => { if (hasFailed && unwritten.size > 0) event.preventDefault(); });
  return { keep, forget, note, restore, reveal };
}
