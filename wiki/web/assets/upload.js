// Files that people drop on a text, paste or choose. They are uploaded below the name of the
// page, so that its rule covers them, and the text names them.
/* global askForName, drawings, editedPage, element, fieldOf, fileSender, namingOf, pagePath, say, showError */
"use strict";

/** @typedef {{path: string, link: string, commit: string, replaces: boolean, isShown: boolean}} Uploaded */

/**
 * @typedef {object} Uploads
 * @property {(files: File[], at: number, isPasted?: boolean) => boolean} insert reports whether there were any files.
 * @property {() => void} choose asks for files, and inserts them at the cursor.
 * @property {() => void} draw opens a new drawing, and inserts it at the cursor once it is saved.
 * @property {(file: File, isPasted: boolean) => Promise<Uploaded | null>} send uploads a file after those before it.
 * @property {() => Promise<boolean>} done waits for the running uploads, and reports whether they succeeded.
 */

/**
 * @param {HTMLFormElement} form
 * @param {PageEditor} editor
 * @param {(range: TextRange) => Place} mark
 * @param {(problem: string) => void} fail
 * @returns {Uploads}
 */
function acceptFiles(form, editor, mark, fail) {
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();
  let failures = 0;
  /** @type {Uploads["send"]} */
  const upload = typeof fileSender === "function" ?
    fileSender(form, editor, { now, presentFolder, refuse, countFailure: () => { failures++; } }) :
    async (file) => refuse(file, tr("files cannot be added offline."));

  function now() {
    const time = new Date();
    return new Date(time.getTime() - time.getTimezoneOffset() * 60000).toISOString().slice(0, 19).replace(/\D/g, "");
  }

  /** fixName resolves to the folder for the files of a new page, whose name then stays. It is "" while the title gives none. */
  async function fixName() {
    const title = fieldOf(form, "title").value, folder = (await askForName(form))?.dataset.uploads;
    if (folder) fieldOf(form, "fixed").value ||= title;
    return folder;
  }

  /** isNamed reports whether the text has a link to a file or embeds it, also by its short name. @param {Uploaded} file */
  function isNamed({ link }) {
    return [link, link.slice(link.lastIndexOf("/") + 1)].some((name) => editor.text().includes("[[" + name));
  }

  /** @param {File} file @param {string} why */
  function refuse(file, why) {
    failures++;
    say(form, "");
    fail(tr("%s was not uploaded: %s", file.name, why));
    return null;
  }

  /** inTurn runs a step after all earlier ones. @template T @param {() => T | Promise<T>} step */
  function inTurn(step) {
    const result = last.then(step);
    last = result.catch((error) => {
      failures++;
      showError(form, error);
    });
    return result;
  }

  /** @type {Uploads["insert"]} */
  function insert(all, at, isPasted = false) {
    const files = all.filter((file) => file.size > 0 || file.name);
    if (files.length === 0) return false;
    if (editor.isLocked()) {
      fail(tr("The page is being saved. Add the file again after that."));
      return true;
    }
    const place = mark({ from: at, to: at });
    let space = ""; // the textarea gives each file a line
    for (const file of files) {
      inTurn(async () => {
        const uploaded = await upload(file, isPasted);
        if (!uploaded) return;
        if (uploaded.replaces) document.dispatchEvent(new CustomEvent("wiki:replaced", { detail: uploaded }));
        if (uploaded.isShown || uploaded.replaces && isNamed(uploaded)) return;
        place.put(space + "![[" + uploaded.link + "]]");
        space = editor.isVisual() ? " " : "";
      });
    }
    inTurn(place.release);
    return true;
  }

  function choose() {
    const input = element("input", { type: "file", multiple: true });
    input.addEventListener("change", () => insert(Array.from(input.files ?? []), editor.selection().to));
    input.click();
  }

  /** folderAfterRename resolves to the folder for files if the page was renamed since the editor opened. Its rule may differ. */
  async function folderAfterRename() {
    if (!fieldOf(form, "base").value) return undefined; // a new page may be taking the old name of another
    const page = await fetch(pagePath(editedPage()), { method: "HEAD" }).catch(() => null);
    if (!page?.redirected) return undefined;
    const html = await (await fetch(new URL("?edit", page.url))).text();
    return new DOMParser().parseFromString(html, "text/html").querySelector("[data-uploads]")?.getAttribute("data-uploads");
  }

  async function presentFolder() {
    return namingOf(form) ? fixName() : await folderAfterRename() ?? form.dataset.uploads;
  }

  async function draw() {
    const folder = namingOf(form) ? await fixName() : form.dataset.uploads;
    if (folder === "" && namingOf(form)) return fail(tr("Give the page a title before you draw."));
    if (folder === undefined) return fail(tr("Not loaded: %s", tr("files cannot be added offline.")));
    const { to } = editor.selection(), place = mark({ from: to, to });
    const saved = await drawings.open({});
    if (saved) place.put(`![[${saved.link}]]`);
    place.release();
    editor.focus();
  }

  async function done() {
    const before = failures;
    for (let seen = null; seen !== last; await seen) seen = last; // there may be more by now
    return failures === before;
  }

  drawings.useEditor({ editor, now, warn: fail, folder: presentFolder, page: () => namingOf(form) ? "-/new" : editedPage() });
  if (location.hash.startsWith("#copy=/-/files/")) { // the writer has chosen that in the page
    drawings.open({ address: location.hash.slice("#copy=".length), isCopy: true });
    history.replaceState(history.state, "", location.search);
  }

  return { insert, choose, draw, done, send: (file, isPasted) => inTurn(() => upload(file, isPasted)) };
}
