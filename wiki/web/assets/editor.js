// Starts the editor of a page from its parts. Without scripts the form works too.
/* global askChoices, dueDateOffers, followNews, followThreads, followTitle, followWithPreview, namingOf, newSaver, offerForms,
  offerTogether, offerWhileTyping, partOf, startWriting */
"use strict";

/** @typedef {(main: HTMLElement) => Writing} Reopen replaces the editor by one with which the node has answered. */

(function () {
  const first = /** @type {HTMLFormElement} */ (partOf(document, "editor"));
  if (tellZone(first)) return;
  const { editor, draft } = start(first, {});
  showPart(editor);
  draft.restore();

  /** tellZone has the node fill in templates with the writer's date. It reports whether the page loads again for that. @param {HTMLFormElement} form */
  function tellZone(form) {
    const zone = "&zone=" + -new Date().getTimezoneOffset(), query = new URLSearchParams(location.search);
    for (const link of form.querySelectorAll("a")) {
      if (link.search.includes("&template=") && !link.search.includes("zone=")) link.href += zone;
    }
    if (!query.has("template") || query.has("zone")) return false;
    location.replace(location.pathname + location.search + zone + location.hash);
    return true;
  }

  /** showPart puts the cursor at the heading that the reader came from. @param {Editor} editor */
  function showPart(editor) {
    const plain = (/** @type {string} */ words) => words.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, "");
    const wanted = plain([...new URLSearchParams(location.hash).keys()].join("")); // this decodes any address
    const heading = wanted && Array.from(editor.text().matchAll(/^#+ .*$/gm)).find(([line]) => plain(line) === wanted);
    if (heading) editor.select({ from: heading.index, to: heading.index });
  }

  /** cancel discards the draft. The next page offers to bring it back. @param {MouseEvent} click @param {KeptDraft} draft */
  async function cancel(click, draft) {
    const { href } = /** @type {HTMLAnchorElement} */ (click.currentTarget);
    click.preventDefault(); // leaving at once could abort the deletion
    try {
      if (draft.isChanged() || draft.current().sent) sessionStorage.setItem("erwik cancelled", JSON.stringify(draft.current()));
    } catch { /* it is too long */ }
    await draft.forget();
    location.assign(href);
  }

  /**
   * askBeforeTemplate guards the text of a page without a name. A template opens under the title, where that draft is not offered.
   * @param {MouseEvent} click
   * @param {KeptDraft} draft
   */
  function askBeforeTemplate(click, draft) {
    const link = /** @type {Element} */ (click.target).closest("[data-notices] a[href*='template=']");
    if (link && draft.isChanged() && !confirm(tr("Discard your changes?"))) click.preventDefault();
  }

  /**
   * start runs one form. The node answers a save that it refuses with another.
   * @param {HTMLFormElement} form
   * @param {Partial<Pick<Draft, "key" | "continues">>} before
   */
  function start(form, before) {
    const closing = new AbortController(), closed = closing.signal;
    for (const field of form.querySelectorAll("textarea")) field.hidden = false; // they are whole, and may be moved from now on
    const writing = startWriting(form, before, closed);
    const showPreview = followWithPreview(form, writing.editor);
    /** @type {Reopen} */
    const reopen = (main) => {
      const next = /** @type {HTMLFormElement} */ (partOf(main, "editor"));
      closing.abort();
      form.closest("main")?.replaceWith(main);
      const reopened = start(next, writing.draft.current());
      next.dispatchEvent(new Event("editor", { bubbles: true })); // for the other scripts
      main.querySelector(".callout")?.scrollIntoView({ block: "start" });
      return reopened;
    };
    const save = newSaver(form, writing, reopen);
    if (namingOf(form)) {
      followTitle(form, writing, () => tellZone(form));
      form.addEventListener("click", (click) => askBeforeTemplate(click, writing.draft));
    } else {
      followNews(form, writing, closed);
    }
    offerTogether(form, writing, reopen, closed);
    followThreads(writing.editor, closed);
    askChoices(form, writing.editor);
    offerWhileTyping(form, writing.editor);
    writing.editor.forms.open = offerForms(form, writing.editor);
    writing.editor.forms.offerDates = (words) => dueDateOffers(writing.editor, words);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      if (event.submitter?.getAttribute("value") === "preview") showPreview();
      else save();
    });
    partOf(document, "cancel").addEventListener("click", (click) => cancel(click, writing.draft), { signal: closed });
    return writing;
  }
})();
