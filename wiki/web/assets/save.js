// Saves the page. It never leaves the editor without an answer, and the text takes keys until the page is saved.
//
// A request without an answer may have arrived, or may still arrive. So it is repeated as it was, which changes nothing
// the second time. What the writer has typed since follows as an edit of its result.
/* global askWorker, button, editedPage, fieldOf, isSaving, namingOf, post, readAnswer, say, showBar, showError */
"use strict";

/** @typedef {{response: Response, html: string}} Answer */

/**
 * changesAround moves the changes of others from an earlier text to the writer's present one. It returns null if one
 * touches the part that the writer has changed.
 * @param {Change[]} changes
 * @param {string} earlier
 * @param {string} present
 */
function changesAround(changes, earlier, present) {
  const shorter = Math.min(earlier.length, present.length), growth = present.length - earlier.length;
  let head = 0, tail = 0;
  while (head < shorter && earlier[head] === present[head]) head++;
  while (head + tail < shorter && earlier.at(-1 - tail) === present.at(-1 - tail)) tail++;
  if (changes.some(({ from, to }) => to >= head && from <= earlier.length - tail)) return null;
  return changes.map(({ from, to, insert }) => to < head ? { from, to, insert } : { from: from + growth, to: to + growth, insert });
}

/**
 * newSaver returns the function that saves.
 * @param {HTMLFormElement} form
 * @param {Writing} writing
 * @param {(main: HTMLElement) => void} onRefused gets the editor with which the node has answered.
 */
function newSaver(form, { editor, draft, textToSave, ready, offerElsewhere }, onRefused) {
  const firstPause = 2, longestPause = 30; // seconds
  const typingPause = 2000; // ms
  const base = fieldOf(form, "base");
  let changedAt = -Infinity;
  const noteChange = () => { changedAt = performance.now(); };
  editor.onChange(noteChange);
  form.addEventListener("input", noteChange);

  /** endOfTyping waits for a pause, because the answer to the next request may take the editor away. */
  async function endOfTyping() {
    for (let left; (left = changedAt + typingPause - performance.now()) > 0;) await new Promise((done) => setTimeout(done, left));
  }

  /** @returns {SentText} */
  const present = () => ({ text: textToSave(), base: base.value, naming: namingOf(form) });

  /** deadlineFor takes 200 bytes a second as the slowest link that counts as one. @param {string} body */
  const deadlineFor = (body) => AbortSignal.timeout(20000 + 5 * body.length);

  /** @param {SentText} sent @returns {Promise<Answer | null>} */
  async function send({ text, naming }) {
    const fields = Object.fromEntries(Array.from(new FormData(form), ([name, value]) => [name, String(value)]));
    const body = new URLSearchParams({ ...fields, ...naming, text, action: "save" }), signal = deadlineFor(body.toString());
    try {
      const response = await fetch(form.getAttribute("action") ?? "", { method: "POST", body, signal });
      return { response, html: await readAnswer(response) };
    } catch {
      return null;
    }
  }

  /** @param {Answer} answer */
  const isSuccess = ({ response }) => response.redirected && new URL(response.url).searchParams.has("saved");

  /**
   * takeName makes the editor of a new page that of the saved one, whose text may have a title that the editor's lacks.
   * @param {SentText} sent
   * @param {Answer} answer
   */
  function takeName({ naming }, { response }) {
    const outcome = new URL(response.url).searchParams;
    if (naming) fieldOf(form, "fixed").value = naming.fixed || naming.title;
    if (!outcome.has("merged")) base.value = outcome.get("saved") ?? "";
  }

  /**
   * buildOn makes the editor's text an edit of what has been saved, with the changes that others have made. Where that
   * fails, the old base stays, and the node merges or asks. It reports whether the node has answered.
   * @param {SentText} sent
   */
  async function buildOn({ text }) {
    /** @type {{response: Response | null, body?: Merged}} */
    const { response, body } = await post("merge", { path: editedPage(), text, base: base.value.split(" ").filter(Boolean) }, deadlineFor(text));
    const changes = body?.path === editedPage() && changesAround(body.changes, text, textToSave());
    if (changes && changes.every(({ to }) => to <= editor.text().length)) { // the editor may lack the last line break
      if (changes.length > 0) editor.apply(changes);
      base.value = body.base.join(" ");
    }
    return response !== null && response.status < 500;
  }

  /** @param {string} address */
  async function leave(address) {
    editor.lock(true);
    const { continues } = draft.current();
    if (continues) await askWorker("queue", { replaces: continues });
    await draft.forget();
    location.assign(address);
  }

  /** @param {Answer} answer */
  function showRefusal({ response, html }) {
    const main = new DOMParser().parseFromString(html, "text/html").querySelector("main");
    if (main?.querySelector("[data-editor]")) onRefused(main);
    else say(form, tr("Not saved: the answer came from %s. Perhaps you have to log in: open that address in another tab, then save again.", response.url));
  }

  /** @param {boolean} hasAnswered @param {boolean} isKept @param {number} seconds */
  async function waitToRetry(hasAnswered, isKept, seconds) {
    const why = hasAnswered ? tr("This node can't save now.") : tr("Not saved yet: no answer from this node.");
    const where = isKept ? tr("Your text is safe in this browser.") : tr("This browser cannot keep your text: copy it before you leave.");
    if (!hasAnswered) document.dispatchEvent(new CustomEvent("wiki:nodes", { detail: { class: "warn", text: tr("This node does not answer") } }));
    offerElsewhere();
    say(form, "");
    await new Promise((again) => {
      setTimeout(again, seconds * 1000);
      showBar(form, "unsaved", [why, where, tr("Trying again in %d seconds.", seconds), ""].join(" "), button(tr("Try now"), () => {
        editor.focus();
        again(null);
      }));
    });
    showBar(form, "unsaved", [why, where, tr("Trying again …")].join(" "));
  }

  /** @param {Answer} answer */
  function isBusy({ response: { status }, html }) {
    return status > 501 && status < 505 || status === 429 && !html.includes("data-editor");
  }

  /** @param {SentText} sent @returns {Promise<{answer: Answer, isWhole: boolean, isCurrent: boolean}>} */
  async function sendUntilAnswered(sent) {
    for (let pause = firstPause; ; pause = Math.min(2 * pause, longestPause)) {
      say(form, tr("Saving …"));
      const [isKept, answer] = await Promise.all([draft.keep(), send(sent)]);
      if (!answer || isBusy(answer)) {
        await waitToRetry(Boolean(answer), isKept, pause);
        continue;
      }
      showBar(form, "unsaved", "");
      const isNew = Boolean(sent.naming) || sent.base === "";
      if (isNew && isSuccess(answer)) takeName(sent, answer);
      const isWhole = await ready(); // the writer may have added a file meanwhile
      const isCurrent = isWhole && sent.text === textToSave() && sent.naming?.title === namingOf(form)?.title;
      if (isCurrent || isNew || !isSuccess(answer) || await buildOn(sent)) return { answer, isWhole, isCurrent };
      await waitToRetry(false, isKept, pause);
    }
  }

  /** saveAll reports whether the page is saved with the writer's last key. */
  async function saveAll() {
    for (let isReady = await ready(); isReady;) {
      await draft.followSent();
      const { answer, isWhole, isCurrent } = await sendUntilAnswered(draft.noteSending(present()));
      const isSaved = isSuccess(answer);
      if (isSaved && isCurrent) {
        await leave(answer.response.url + location.hash);
        return true;
      }
      draft.noteAnswer();
      if (isCurrent) {
        showRefusal(answer);
        return false;
      }
      say(form, isSaved ? tr("Saved. What you have typed since follows when you pause.") : tr("Not saved yet. Trying again when you pause."));
      await endOfTyping();
      isReady = isWhole && await ready();
    }
    say(form, tr("Not saved yet, because a file is missing. To save without it, save again."));
    return false;
  }

  // A page that Back shows from memory would have the old base, and be locked.
  addEventListener("pageshow", (event) => { if (event.persisted && editor.isLocked()) location.reload(); });

  return async function save() {
    if (isSaving(form)) return;
    form.dataset.saving = "";
    try {
      if (await saveAll()) return;
    } catch (error) {
      showError(form, error);
      editor.lock(false);
    }
    delete form.dataset.saving;
  };
}
