// The button "Write together". It loads the script for that once there is a reason: whoever edits alone never gets it.
/* global drafts, editedPage, element, isSaving, namingOf, partOf, say */
"use strict";

/** @typedef {{refresh: () => Promise<void>, share: () => Promise<void>, joinUnless: (hasTyped: () => boolean) => Promise<void>}} TogetherOffer */
/** @typedef {{Offer: new (form: HTMLFormElement, writing: Writing, reopen: Reopen) => TogetherOffer}} TogetherModule */

/**
 * @param {HTMLFormElement} form
 * @param {Writing} writing
 * @param {Reopen} reopen
 * @param {AbortSignal} closed
 */
function offerTogether(form, writing, reopen, closed) {
  const { script, sheet, running } = partOf(form, "together").dataset;
  if (!script) return; // this build lacks it
  const shareButton = partOf(form, "write-together");
  /** @type {Promise<TogetherOffer | undefined> | undefined} */
  let loading;
  let failedLoads = 0, hasTyped = false;

  /** loadStyle also resolves after a failure, since a session works without it. */
  function loadStyle() {
    return new Promise((done) => document.head.append(element("link", { rel: "stylesheet", href: sheet, onload: done, onerror: done })));
  }

  async function load() {
    const styled = loadStyle();
    try { // a browser remembers that an address has failed
      const library = /** @type {TogetherModule} */ (await import(script + (failedLoads ? "?try=" + failedLoads : "")));
      await styled;
      return new library.Offer(form, writing, reopen);
    } catch {
      failedLoads++;
      loading = undefined;
    }
  }

  async function loaded() {
    const offer = await (loading ??= load());
    return closed.aborted ? undefined : offer;
  }

  async function refresh() {
    (await loaded())?.refresh();
  }

  async function share() {
    const offer = await loaded();
    if (offer) offer.share();
    else say(form, tr("The connection is lost."));
  }

  /**
   * isPlainEdit reports whether the writer has asked for the page as it is, not for an old version, a conflict or to be
   * alone. A form that starts after the page has loaded is that of a refused save.
   */
  function isPlainEdit() {
    return location.search === "?edit" && document.readyState !== "complete" && !writing.editor.hasMarkers();
  }

  shareButton.hidden = false;
  shareButton.addEventListener("click", () => {
    if (isSaving(form) || !form.reportValidity()) return;
    writing.editor.focus();
    share();
  });
  if (namingOf(form)) return;

  form.addEventListener("beforeinput", () => { hasTyped = true; }, { capture: true });
  document.addEventListener("wiki:others", refresh, { signal: closed });
  document.addEventListener("wiki:missed", () => loading && refresh(), { signal: closed });
  document.addEventListener("wiki:together", (event) => {
    if (/** @type {CustomEvent<{page: string}>} */ (event).detail.page === editedPage()) refresh();
  }, { signal: closed });
  if (running !== undefined && isPlainEdit()) loaded().then((offer) => offer?.joinUnless(() => hasTyped));
  else if (running !== undefined || !partOf(form, "editors").hidden) refresh();
  drafts.of(drafts.sharedOf(editedPage())).then((kept) => { if (kept.length > 0) refresh(); }, () => {});
}
