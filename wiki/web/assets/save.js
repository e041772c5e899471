// Saves the page. It never leaves the editor without an answer, and the text can be changed while the node is down.
/* global askWorker, button, editedPage, fieldOf, readAnswer, say, showBar, showError */
"use strict";

/** @typedef {{save: () => Promise<void>, isSaving: () => boolean}} Saver */

/**
 * @param {HTMLFormElement} form
 * @param {Writing} writing
 * @param {(main: HTMLElement) => void} onRefused gets the editor with which the node has answered.
 * @returns {Saver}
 */
function newSaver(form, { editor, draft, textToSave, ready, offerElsewhere }, onRefused) {
  const longestPause = 30; // seconds
  const typingPause = 2000; // ms
  let isSaving = false;
  let changedAt = -Infinity;
  editor.onChange(() => { changedAt = performance.now(); });

  /** afterTyping waits for a pause in typing, because a try locks the editor and would drop keys. @param {() => void} retry */
  function afterTyping(retry) {
    const left = changedAt + typingPause - performance.now();
    if (left > 0) setTimeout(() => afterTyping(retry), left);
    else retry();
  }

  /** @returns {Promise<{response: Response, html: string} | null>} */
  async function send() {
    const body = new URLSearchParams(Array.from(new FormData(form), ([name, value]) => [name, String(value)]));
    body.set("action", "save");
    const signal = AbortSignal.timeout(20000 + 5 * body.toString().length); // 200 bytes a second is the slowest link that counts as one
    try {
      const response = await fetch(form.getAttribute("action") ?? "", { method: "POST", body, signal });
      return { response, html: await readAnswer(response) };
    } catch {
      return null;
    }
  }

  /** noticeArrival checks whether a text was saved although its answer was lost. Then the editor holds an edit of it. @param {string} sent */
  async function noticeArrival(sent) {
    try {
      const now = await fetch("/-/api/v1/pages/" + encodeURIComponent(editedPage())).then((response) => response.json());
      if (now.text.trimEnd() === sent.trimEnd()) fieldOf(form, "base").value = now.heads.join(" ");
    } catch { /* the node is still down */ }
  }

  /** @param {string} address */
  async function leave(address) {
    const { continues } = draft.current();
    if (continues) await askWorker("queue", { replaces: continues });
    await draft.forget();
    location.assign(address);
  }

  /** @param {{response: Response, html: string}} answer */
  function showRefusal({ response, html }) {
    const main = new DOMParser().parseFromString(html, "text/html").querySelector("main");
    showBar(form, "unsaved", "");
    if (main?.querySelector("[data-editor]")) onRefused(main);
    else say(form, tr("Not saved: the answer came from %s. Perhaps you have to log in: open that address in another tab, then save again.", response.url));
  }

  /** @param {boolean} hasAnswered @param {boolean} isKept @param {number} seconds */
  function waitToRetry(hasAnswered, isKept, seconds) {
    const why = hasAnswered ? tr("This node can't save now.") : tr("Not saved yet: no answer from this node.");
    const where = isKept ? tr("Your text is safe in this browser.") : tr("This browser cannot keep your text: copy it before you leave.");
    if (!hasAnswered) document.dispatchEvent(new CustomEvent("wiki:nodes", { detail: { class: "warn", text: tr("This node does not answer") } }));
    offerElsewhere();
    say(form, "");
    return new Promise((again) => {
      setTimeout(() => afterTyping(() => again(null)), seconds * 1000);
      showBar(form, "unsaved", [why, where, tr("Trying again in %d seconds.", seconds), ""].join(" "), button(tr("Try now"), () => again(null)));
    });
  }

  /** @param {{response: Response, html: string}} answer */
  function isBusy({ response: { status }, html }) {
    return status > 501 && status < 505 || status === 429 && !html.includes("data-editor");
  }

  /** sendUntilAnswered reports whether the page is saved. */
  async function sendUntilAnswered() {
    for (let pause = 2, sent = null; ; pause = Math.min(2 * pause, longestPause)) {
      if (!await ready()) {
        say(form, tr("Not saved yet, because a file is missing. To save without it, save again."));
        return false;
      }
      editor.lock(true);
      say(form, tr("Saving …"));
      await draft.followSent();
      if (sent !== null && textToSave() !== sent) await noticeArrival(sent);
      sent = textToSave();
      const [isKept, answer] = await Promise.all([draft.keep(), send()]);
      if (answer?.response.redirected && new URL(answer.response.url).searchParams.has("saved")) {
        await leave(answer.response.url + location.hash);
        return true;
      }
      editor.lock(false);
      if (answer && !isBusy(answer)) {
        showRefusal(answer);
        return false;
      }
      await waitToRetry(Boolean(answer), isKept, pause);
    }
  }

  async function save() {
    if (isSaving) return;
    isSaving = true;
    try {
      isSaving = await sendUntilAnswered();
    } catch (error) {
      isSaving = false;
      showError(form, error);
      editor.lock(false);
    }
  }

  // A page that Back shows from memory would have the old base, and be locked.
  addEventListener("pageshow", (event) => { if (event.persisted && editor.isLocked()) location.reload(); });
  return { save, isSaving: () => isSaving };
}
