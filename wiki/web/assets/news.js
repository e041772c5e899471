// Tells the writer that somebody else has saved the page, and offers to merge that into the text.
/* global button, editedPage, fieldOf, isSaving, post, showBar, whyFailed */
"use strict";

/** @typedef {{path: string, text: string, base: string[], changes: Change[]}} Merged */

/**
 * @param {HTMLFormElement} form
 * @param {Writing} writing
 * @param {AbortSignal} closed
 */
function followNews(form, { editor, draft }, closed) {
  const page = editedPage(), base = fieldOf(form, "base"), mostTries = 3;
  const renamed = (/** @type {string} */ to) => tr("This page is now called “%s”. Your edit will be merged there when you save.", to);

  /** @param {string} words @param {...HTMLElement} buttons */
  const tell = (words, ...buttons) => showBar(form, "news", words, ...buttons);

  /** @param {string} words */
  function offer(words) {
    if (editor.hasMarkers()) tell(words);
    else tell(words, button(tr("Merge it in now"), mergeIn));
  }

  /** check compares the page with the base. @param {boolean} isFresh is whether a change has just been announced. */
  async function check(isFresh) {
    /** @type {{heads?: string[], author?: string, display_name?: string, code?: string, to?: string[] | string, status?: number}} */
    const now = await fetch("/-/api/v1/pages/" + encodeURIComponent(page) + "?fields=nodes").then((response) => response.json()).catch(() => ({}));
    if (isSaving(form) || form.matches("[data-shared], [data-joining]") || now.heads?.join(" ") === base.value) return;
    const author = !now.author || now.author === "anonymous" ? tr("Anonymous") : now.author;
    const who = now.display_name ?? author;
    if (now.heads && isFresh) offer(tr("%s has just saved this page. Your edit will be merged.", who));
    else if (now.heads) offer(tr("%s has saved this page meanwhile. Your edit will be merged.", who));
    else if (isFresh && now.code === "moved") tell(renamed(String(now.to)));
    else if (isFresh && now.status === 404) tell(tr("This page has just been deleted or moved. Your text is safe here."));
  }

  /** take moves the text and its base together: the new base alone would undo the other edit. @param {Merged} merged */
  function take(merged) {
    if (merged.changes.length > 0) editor.apply(merged.changes);
    if (editor.text() !== merged.text) editor.load(merged.text);
    base.value = merged.base.join(" ");
    draft.keep();
    tell(tr("Their edit is merged into your text. Yours is not saved yet."), button(tr("Close"), () => tell("")));
  }

  async function mergeIn() {
    tell(tr("Merging …"));
    editor.focus();
    await draft.followSent();
    for (let tries = 0; tries < mostTries; tries++) {
      const text = editor.text(), heads = base.value;
      /** @type {{response: Response | null, body?: Merged, detail?: string}} */
      const { response, body, detail } = await post("merge", { path: page, text, base: heads.split(" ").filter(Boolean) }, closed);
      if (isSaving(form)) return tell("");
      if (response?.status === 409) return tell(tr("Their edit cannot be merged by itself, so your text stays as it is. Saving will ask you what to keep."));
      if (!body) return offer(tr("Not merged: %s", whyFailed(response, detail)));
      if (body.path !== page) return tell(renamed(body.path));
      if (editor.text() === text && base.value === heads) return take(body);
    }
    offer(tr("Not merged, because your text kept changing. Stop typing for a moment, and try again."));
  }

  document.addEventListener("wiki:change", (event) => {
    const change = /** @type {CustomEvent<{page: string, commit: string}>} */ (event).detail;
    if (change.page === page && !base.value.includes(change.commit)) check(true);
  }, { signal: closed });
  document.addEventListener("wiki:missed", () => check(false), { signal: closed });
}
