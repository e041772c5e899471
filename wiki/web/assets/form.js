// What the scripts of the editor share: its bars, its status line and its requests.
/* global button, element, fieldOf, partOf, sendChange */
"use strict";

/** @typedef {import("../visual/interface.js").Editor} Editor */
/** @typedef {import("../visual/interface.js").Change} Change */
/** @typedef {import("../visual/interface.js").Range} TextRange */
/** @typedef {import("../visual/interface.js").VisualOptions} VisualOptions */
/** @typedef {import("../visual/interface.js").VisualEditor} VisualEditor */
/** @typedef {Pick<VisualOptions, "onPaste" | "onDrop" | "chooseFile" | "draw">} Receiver takes what the writer brings from elsewhere. */

/** editedPage returns the name of the page that is being edited. */
function editedPage() { return document.body.dataset.page ?? ""; }

/**
 * labelOf returns the words for a link to a page in both editors: its title, or "" if the link as written shows that anyway.
 * Signs that would end a wikilink give way to similar ones.
 * @param {{title: string, link: string}} page
 */
function labelOf({ title, link }) {
  return title === link ? "" : title.replaceAll("[", "(").replaceAll("]", ")").replaceAll("|", "/");
}

/** offerOf returns what a list of choices shows of a page. Its name tells it from others of the same title. @param {{title: string, path: string}} page */
function offerOf({ title, path }) {
  const hint = ("/" + path).endsWith("/" + title) ? path.slice(0, -title.length - 1) : path;
  return { label: title, hint };
}

/** namingOf returns the fields that will name a new page, or nothing if the page has a name. @param {HTMLFormElement} form */
function namingOf(form) {
  if (!("unnamed" in form.dataset)) return undefined;
  return Object.fromEntries(["in", "title", "fixed"].map((name) => [name, fieldOf(form, name).value]));
}

/** isSaving reports whether the writer has pressed Save, and the node has not taken or refused the text yet. @param {HTMLFormElement} form */
function isSaving(form) { return "saving" in form.dataset; }

/** askForName resolves to the node's editor for the title of a new page, or to null. @param {HTMLFormElement} form */
async function askForName(form) {
  const query = new URLSearchParams({ ...namingOf(form), base: fieldOf(form, "base").value });
  const html = await fetch("/-/new?" + query).then((response) => response.text()).catch(() => "");
  return /** @type {HTMLElement | null} */ (new DOMParser().parseFromString(html, "text/html").querySelector("[data-unnamed]"));
}

/**
 * readAnswer returns the HTML with which the node has answered the form. It fails for an editor that is cut off, whose
 * text must not replace the writer's. A proxy may end such an answer as if it were complete.
 * @param {Response} response
 */
async function readAnswer(response) {
  const html = await response.text();
  if (html.includes("data-editor") && !html.includes("</html>")) throw new Error("the answer is cut off");
  return html;
}

/** say puts words into the status line below the text. @param {HTMLFormElement} form @param {string} words */
function say(form, words) { partOf(form, "draft").textContent = words; }

/**
 * showBar fills the bar with data-NAME above the text. Without words, it hides the bar.
 * @param {HTMLFormElement} form
 * @param {string} name
 * @param {string} words
 * @param {...HTMLElement} buttons
 */
function showBar(form, name, words, ...buttons) {
  const bar = partOf(form, name);
  bar.replaceChildren(element("span", {}, words), ...buttons);
  bar.hidden = !words;
}

/** showError tells the writer, and the console, of an exception that has ended a step. @param {HTMLFormElement} form @param {unknown} error */
function showError(form, error) {
  reportError(error);
  say(form, "");
  const close = button(tr("Close"), () => showBar(form, "unsaved", ""));
  showBar(form, "unsaved", tr("This did not work in your browser (%s). Try again, or copy your text before you leave.", String(error)), close);
}

/**
 * post calls the API. It resolves to no response if the node gave none, or half of one.
 * @template Body
 * @param {string} route
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<{response: Response | null, body?: Body, detail?: string}>} has a body after a success.
 */
async function post(route, request, signal) {
  const headers = { "Content-Type": "application/json" };
  const response = await sendChange("/-/api/v1/" + route, { method: "POST", signal, headers, body: JSON.stringify(request) });
  const json = await response?.json().catch(() => null);
  if (response?.ok) return json ? { response, body: json } : { response: null };
  return { response, detail: json?.detail };
}
