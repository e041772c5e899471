// Keeps the draft of an open editor, and brings it back by itself.
/* global askWorker, button, drafts, editedPage, fieldOf, isSaving, localeOfPage, namingOf, say, showBar */
"use strict";

/**
 * @typedef {object} KeptDraft
 * @property {() => Draft} current
 * @property {() => boolean} isChanged reports whether the text differs from the one that the editor opened with.
 * @property {(went?: string) => Promise<boolean>} keep stores it now, and reports whether the browser has it.
 *   went is the node to which the writer takes it.
 * @property {() => Promise<void>} forget
 * @property {(present: SentText) => SentText} noteSending returns what to send: an earlier text that has got no answer, or else this.
 * @property {() => void} noteAnswer
 * @property {() => void} handOver leaves the stored draft as it is, because the editor is about to show a shared text.
 * @property {() => Promise<boolean>} keepAsNew goes on after that, with another draft.
 * @property {() => Promise<void>} restore continues the newest draft of the page.
 * @property {() => Promise<void>} followSent moves the base to the offline edit that the text includes, if the node has that by now.
 */

/**
 * @param {HTMLFormElement} form
 * @param {PageEditor} editor
 * @param {Partial<Pick<Draft, "key" | "continues">>} before is what the editor's text continues.
 * @param {AbortSignal} closed
 * @returns {KeptDraft}
 */
function keepDraft(form, editor, before, closed) {
  const naming = namingOf(form), page = naming ? "-/new" : editedPage(), base = fieldOf(form, "base"), marker = fieldOf(form, "marker");
  const summary = fieldOf(form, "summary");
  // The writer may have typed before this script arrived, so the field's value is not always the text that the node has sent.
  const opened = { text: fieldOf(form, "text").defaultValue, base: base.value, marker: marker.value, continues: before.continues, naming };
  const query = new URLSearchParams(location.search), start = query.get("template") ?? query.get("rev") ?? "";
  const tabs = new BroadcastChannel("erwik drafts"); // asks which drafts are open
  let key = before.key ?? drafts.newKey(), { continues } = before;
  let restored = "", went = "";
  /** @type {SentText | undefined} */
  let sent;
  let isDirty = false, isKept = true, isHandedOver = false, writing = 0;

  const isChanged = () => editor.text() !== opened.text;
  const timeOf = (/** @type {Draft} */ { at }) => new Date(at).toLocaleString(localeOfPage(), { dateStyle: "medium", timeStyle: "short" });
  const remove = (/** @type {string} */ key) => drafts.remove(key).catch(() => {});

  /** @returns {Draft} */
  function current() {
    const { user } = document.body.dataset;
    return {
      key, page, user, text: editor.text(), base: base.value, marker: marker.value, summary: summary.value, at: Date.now(),
      went, start, continues, sent, naming: namingOf(form),
    };
  }

  async function keep(node = went) {
    went = node;
    isDirty = false;
    writing++;
    isKept = await drafts.put(current()).then(() => true, () => false);
    writing--;
    return isKept;
  }

  function forget() {
    isDirty = false;
    isKept = true;
    return remove(key);
  }

  /** @param {SentText} present */
  function noteSending(present) {
    if (!sent || sent.base !== present.base) sent = present; // a merge has replaced the earlier text
    return sent;
  }

  function noteAnswer() {
    sent = undefined;
    keep();
  }

  function handOver() {
    sent = undefined;
    isHandedOver = true;
    isDirty = false;
    key = drafts.newKey();
  }

  function keepAsNew() {
    isHandedOver = false;
    return keep();
  }

  /** show replaces the text and its base together, so that Undo cannot part them. @param {Partial<Draft> & {text: string}} draft */
  function show(draft) {
    base.value = draft.base ?? "";
    marker.value = draft.marker ?? "";
    summary.value = draft.summary ?? summary.defaultValue;
    ({ continues, sent } = draft);
    editor.load(draft.text);
    if (naming) {
      for (const name of Object.keys(naming)) fieldOf(form, name).value = draft.naming?.[name] ?? "";
      fieldOf(form, "title").dispatchEvent(new Event("input"));
    }
    isDirty = false;
  }

  /** startAgain shows the text of the page instead of a draft. @param {string} why */
  function startAgain(why) {
    key = drafts.newKey();
    show(opened);
    showBar(form, "restored", why);
  }

  /** resume continues a draft. If another tab has it open, its answer undoes this. @param {Draft} old */
  function resume(old) {
    key = old.key;
    restored = old.text;
    tabs.postMessage({ ask: key });
    show(old);
    const changed = old.base === opened.base ? "" : " " + tr("The page has changed since then. Saving merges both.");
    showBar(form, "restored", tr("Your unsaved draft of %s is back.", timeOf(old)) + changed, button(tr("Discard draft"), () => {
      forget();
      startAgain("");
      say(form, tr("The draft is discarded."));
    }));
  }

  /** offer leaves the text as it is. @param {Draft} old @param {string} words */
  function offer(old, words) {
    const back = button(tr("Bring it back"), () => {
      if (isChanged()) keep();
      resume(old);
    });
    showBar(form, "restored", words, back, button(tr("Discard draft"), () => {
      remove(old.key);
      showBar(form, "restored", "");
    }));
  }

  /** isOverruled reports whether the writer has just asked for a template, an old version or another new page instead. @param {Draft} old */
  function isOverruled(old) {
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
    if (naming) return navigation?.type === "navigate" && !query.has("edit");
    return start !== "" && (old.start !== start || navigation?.type === "navigate");
  }

  async function restore() {
    await drafts.adopt(document.body.dataset.from ?? page, page).catch(() => {});
    const all = (await drafts.of(page).catch(() => [])).filter((draft) => draft.key !== key);
    const isNew = (/** @type {Draft} */ draft) => draft.text.trimEnd() !== opened.text.trimEnd();
    all.filter((draft) => !isNew(draft)).forEach((draft) => remove(draft.key));
    const old = all.find((draft) => draft.key === query.get("draft")) ?? all.find((draft) => isNew(draft) && !draft.went) ?? all.find(isNew);
    if (!old || isHandedOver) return;
    if (old.went) offer(old, tr("Your draft of %s went to %s. This is the page as it is saved here.", timeOf(old), old.went));
    else if (isChanged() || isOverruled(old)) offer(old, tr("Your draft of %s is kept, too.", timeOf(old)));
    else resume(old);
  }

  // giveBack leaves the draft to another tab that has it open.
  function giveBack() {
    if (editor.text() === restored) {
      startAgain(tr("You are editing this page in another tab, too. Save there first, or both edits will be merged."));
    } else { // the writer has gone on here
      key = drafts.newKey();
      keep();
    }
  }

  async function followSent() {
    if (!continues) return;
    const arrived = (await askWorker("state")).sent?.find(({ id }) => id === continues);
    if (!arrived) return;
    // If no commit has its text, the old base would merge it a second time. Without a base, the node asks what to keep.
    base.value = arrived.base?.join(" ") ?? "";
    continues = undefined;
  }

  editor.onChange(() => {
    isDirty = !isHandedOver;
    went = "";
  });
  if (naming) fieldOf(form, "title").addEventListener("input", (event) => event.isTrusted && editor.text() !== "" && keep());
  summary.addEventListener("input", () => !isHandedOver && isChanged() && keep());
  editor.onPause(async () => {
    if (!isDirty) return;
    if (!await keep()) say(form, tr("The draft is NOT kept: the storage of this browser is full. Copy your text before you leave."));
    else if (!editor.isLocked() && !isSaving(form)) say(form, tr("Draft kept in this browser, %s.", new Date().toLocaleTimeString(localeOfPage())));
  });
  tabs.addEventListener("message", ({ data }) => {
    if (data.ask === key) tabs.postMessage({ open: key });
    if (data.open === key) giveBack();
  }, { signal: closed });
  addEventListener("pagehide", () => { if (isDirty || writing > 0) drafts.leave(current()); }, { signal: closed });
  addEventListener("beforeunload", (event) => { if (!isKept) event.preventDefault(); }, { signal: closed });
  if (isChanged()) keep();

  return { current, isChanged, keep, forget, noteSending, noteAnswer, handOver, keepAsNew, restore, followSent };
}
