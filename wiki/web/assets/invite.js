// Loads the script for writing together, once there is a reason. Whoever edits alone never gets it.
/* global drafts, editedPage, partOf */
"use strict";

/** @typedef {{Offer: new (form: HTMLFormElement, writing: Writing) => {refresh: () => Promise<void>}}} TogetherModule */

/**
 * @param {HTMLFormElement} form
 * @param {Writing} writing
 * @param {AbortSignal} closed
 */
function offerTogether(form, writing, closed) {
  const { script } = partOf(form, "together").dataset;
  if (!script) return; // this build lacks it
  /** @type {Promise<{refresh: () => Promise<void>} | undefined> | undefined} */
  let loading;
  let failedLoads = 0;

  async function load() {
    try { // a browser remembers that an address has failed
      const library = /** @type {TogetherModule} */ (await import(script + (failedLoads ? "?try=" + failedLoads : "")));
      return new library.Offer(form, writing);
    } catch {
      failedLoads++;
      loading = undefined;
    }
  }

  async function refresh() {
    const offer = await (loading ??= load());
    if (!closed.aborted) offer?.refresh();
  }

  document.addEventListener("wiki:others", refresh, { signal: closed });
  document.addEventListener("wiki:together", (event) => {
    if (/** @type {CustomEvent<{page: string}>} */ (event).detail.page === editedPage()) refresh();
  }, { signal: closed });
  if (!partOf(form, "editors").hidden) refresh();
  drafts.of(drafts.sharedOf(editedPage())).then((kept) => { if (kept.length > 0) refresh(); }, () => {});
}
