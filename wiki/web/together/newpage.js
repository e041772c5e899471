// A session needs a saved page. This names and creates one while its writer types on, so it loads no other document.
/* global editedPage, fieldOf, isSaving, pagePath, partOf, readAnswer, say, whyFailed */
import { changesBetween, selectionAfter, sleep, wordEnded } from "./carry.js";
import { textOf } from "./changes.js";

/** @typedef {{heads: string[], text: string}} SavedPage */

/** In milliseconds: for an answer, and for the same page to arrive from somebody who has created it at another node. */
const answerTime = 60000, crossingTime = 1000;

/**
 * Posts the form with other values, and returns the node's answer.
 * @param {HTMLFormElement} form
 * @param {Record<string, string>} values
 */
async function submit(form, values) {
  const fields = Object.fromEntries(Array.from(new FormData(form), ([name, value]) => [name, String(value)]));
  const request = { method: "POST", body: new URLSearchParams({ ...fields, ...values }), signal: AbortSignal.timeout(answerTime) };
  try {
    const response = await fetch(form.getAttribute("action") ?? "", request);
    return { response, shown: new DOMParser().parseFromString(await readAnswer(response), "text/html") };
  } catch {
    return { response: null };
  }
}

/** @param {HTMLFormElement} form @param {{response: Response | null, shown?: Document}} answer */
function showRefusal(form, { response, shown }) {
  const notices = shown?.querySelector("[data-notices]");
  if (notices) partOf(form, "notices").replaceWith(notices);
  else say(form, tr("Not saved: %s", whyFailed(response)));
}

/**
 * Replaces the editor of a page without a name by that of the page which its title names, and returns the new form.
 * @param {HTMLFormElement} form
 * @param {Writing} writing
 * @param {Reopen} reopen
 */
export async function namePage(form, { editor, ready }, reopen) {
  const sent = editor.text();
  const answer = await submit(form, { action: "name", text: sent });
  const { response, shown } = answer, main = shown?.querySelector("main"), next = main?.querySelector("form");
  if (!response?.ok || !shown || !main || !next?.matches("[data-editor]")) return void showRefusal(form, answer);
  await ready();
  await wordEnded(editor);
  if (isSaving(form) || !form.isConnected) return undefined; // the writer has pressed Save meanwhile
  const titling = changesBetween(sent, fieldOf(next, "text").value).map(changesBetween(sent, editor.text()), true);
  const text = titling.apply(textOf(editor.text())).toString(), selection = selectionAfter(editor, titling, 1);

  document.body.dataset.page = shown.body.dataset.page;
  document.title = shown.title;
  history.replaceState(null, "", pagePath(editedPage()) + "?edit");
  partOf(document, "cancel").setAttribute("href", pagePath(editedPage()));
  fieldOf(next, "text").value = ""; // so that all of the text counts as the writer's draft
  partOf(next, "together").dataset.missing = "";
  form.closest("main")?.after(...shown.querySelectorAll("aside.threads"));
  const named = reopen(main);
  named.editor.load(text.replace(/[^\n]$/, "$&\n"));
  named.editor.select(selection);
  named.editor.focus();
  await named.draft.keep();
  return next;
}

/** @returns {Promise<SavedPage | undefined>} */
export function savedPage() {
  return fetch("/-/api/v1/pages" + pagePath(editedPage()), { cache: "no-store", signal: AbortSignal.timeout(answerTime) })
    .then((response) => response.ok ? response.json() : undefined).catch(() => undefined);
}

/**
 * Creates the page unless it exists. It is empty, so that two who create it at once have no conflict. The one with the
 * lowest commit counts as its creator.
 * @param {HTMLFormElement} form
 * @returns {Promise<SavedPage & {isOwn: boolean} | undefined>} is nothing after a failure, which the form then shows.
 */
export async function createPage(form) {
  const existing = await savedPage();
  if (existing) return { ...existing, isOwn: false };
  const answer = await submit(form, { action: "save", text: "", summary: "" });
  const query = new URL(answer.response?.url ?? location.href).searchParams;
  const commit = query.has("unchanged") ? null : query.get("saved");
  if (commit) {
    fieldOf(form, "base").value = commit;
    await sleep(crossingTime);
  }
  const page = await savedPage();
  if (!page) return void showRefusal(form, commit ? { response: null } : answer);
  return { ...page, isOwn: page.heads.toSorted()[0] === commit };
}
