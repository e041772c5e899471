// Files that people drop on a text, paste or choose. They are uploaded below the name of the
// page, so that its rule covers them, and the text names them.
/* global askForName, button, checkUpload, drawings, editedPage, element, fieldOf, isLongUpload, namingOf, pagePath, partOf, reasonOf, say */
/* global post, sendChange, sendLong, showBar, showError, whyFailed */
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
  const mostTries = 6, patience = 10000;
  const hasTransfers = typeof sendLong === "function"; // the offline editor, which every reader fetches, does without
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();
  let failures = 0;

  function now() {
    const time = new Date();
    return new Date(time.getTime() - time.getTimezoneOffset() * 60000).toISOString().slice(0, 19).replace(/\D/g, "");
  }

  /** nameOf returns the name and the ending of a file. Browsers call all pasted pictures image.png. @param {File} file @param {boolean} isPasted */
  function nameOf({ name }, isPasted) {
    const dot = name.lastIndexOf("."), end = dot > 0 ? dot : name.length;
    if (isPasted && /^image(-\d+)?\.\w+$/.test(name)) return ["Pasted image " + now() + name.slice("image".length, end), name.slice(end)];
    return [name.slice(0, end).replace(/^\.+/, ""), name.slice(end)];
  }

  /**
   * ask resolves to the value of the button that the writer presses, or to "" if the file is not to be uploaded.
   * @param {string} words
   * @param {string[][]} choices are values with their labels.
   * @returns {Promise<string>}
   */
  async function ask(words, choices) {
    say(form, "");
    const choice = await new Promise((chosen) => {
      const buttons = [...choices, ["", tr("Cancel")]].map(([value, label]) => button(label, () => chosen(value)));
      showBar(form, "file-question", words, ...buttons);
      partOf(form, "file-question").scrollIntoView({ block: "nearest" });
    });
    showBar(form, "file-question", "");
    return choice;
  }

  /** @param {File} file */
  function askToKeepPosition(file) {
    return ask(tr("%s has a GPS position, which erwik cannot remove from this file.", file.name), [["keep", tr("Keep the position")]]);
  }

  /** @param {string} path */
  function askToReplace(path) {
    const words = tr("%s exists already. If you replace it, all who may read that file get the new version at once, on every page that shows it. Its history keeps the old one.", path);
    return ask(words, [["replace", tr("Replace")], ["both", tr("Keep both")]]);
  }

  /**
   * shownElsewhere resolves to the one file of a name that the text shows, if that is not below the page. Imported pages have such files.
   * @param {string} name
   */
  async function shownElsewhere(name) {
    const text = editor.text(), files = "/-/files/";
    if (![name, encodeURI(name)].some((spelling) => text.includes(spelling))) return "";
    const { body } = await post("preview", { path: editedPage(), text }, AbortSignal.timeout(patience));
    const preview = new DOMParser().parseFromString(body?.html ?? "", "text/html"), paths = new Set();
    for (const shown of preview.querySelectorAll(`img[src^="${files}"], .attached > [href^="${files}"]`)) {
      const [address] = (shown.getAttribute("src") ?? shown.getAttribute("href") ?? "").split(/[?#]/);
      const path = decodeURIComponent(address.slice(files.length));
      if (path.split("/").at(-1) === name) paths.add(path);
    }
    return paths.size === 1 && !paths.has(form.dataset.uploads + name) ? String([...paths][0]) : "";
  }

  /** fixName resolves to the folder for the files of a new page, whose name then stays. It is "" while the title gives none. */
  async function fixName() {
    const title = fieldOf(form, "title").value, folder = (await askForName(form))?.dataset.uploads;
    if (folder) fieldOf(form, "fixed").value ||= title;
    return folder;
  }

  /**
   * upload sends a file. If there is another one of its name, it gets a new name, unless the writer has it replace that.
   * @param {File} file
   * @param {boolean} isPasted means that nobody has chosen its name, so it replaces nothing.
   * @returns {Promise<Uploaded | null>}
   */
  async function upload(file, isPasted) {
    const [name, ending] = nameOf(file, isPasted);
    const shown = isPasted ? "" : await shownElsewhere(name + ending);
    const aboutShown = shown ? await askToReplace(shown) : "both";
    if (!aboutShown) return null;
    let gps = "", base = aboutShown === "replace" ? "current" : "", tries = 1;
    for (;;) {
      const folder = await presentFolder();
      if (folder === "" && namingOf(form)) return refuse(file, tr("the page needs a title of its own first."));
      if (folder === undefined) return refuse(file, tr("files cannot be added offline."));
      const suffix = tries === 1 ? "" : tries < 4 ? "-" + tries : "-" + now() + "-" + tries;
      const isShown = base === "current", path = isShown ? shown : folder + name + suffix + ending;
      const query = new URLSearchParams({ author: fieldOf(form, "author").value, gps, base, follow: "true" });
      say(form, tr("Uploading %s …", path));
      const { response, isCancelled } = await put(file, path, query);
      if (isCancelled) return cancelled(file);
      const about = await response?.json().catch(() => null);
      if (response?.status === 409 && tries < mostTries && !isShown) {
        const choice = tries === 1 && !isPasted && about?.heads ? await askToReplace(path) : "both";
        if (!choice) return null;
        base = choice === "replace" ? about.heads.join() : "";
        if (choice === "both") tries++;
      } else if (about?.code === "gps_stays") {
        gps = await askToKeepPosition(file);
        if (!gps) return null;
      } else if (response?.ok && about) {
        sayUploaded(about, response.headers.get("Erwik-Warning"));
        return { ...about, replaces: base !== "", isShown };
      } else {
        return refuse(file, whyFailed(response?.ok ? null : response, hasTransfers ? reasonOf(about) : about?.detail));
      }
    }
  }

  /** @param {{path: string, gps_removed?: boolean, redirects?: {pages?: string[]}}} saved @param {string | null} warning */
  function sayUploaded({ path, gps_removed: lostPosition, redirects }, warning) {
    const redirected = redirects?.pages?.join(", ");
    if (warning) say(form, tr("Uploaded %s.", path) + " (" + decodeURIComponent(warning) + ")");
    else if (redirected) say(form, tr("Uploaded %s. It takes the place of another file in: %s", path, redirected));
    else if (lostPosition) say(form, tr("Uploaded %s without its GPS position.", path));
    else say(form, tr("Uploaded %s.", path));
  }

  /** isNamed reports whether the text has a link to a file or embeds it, also by its short name. @param {Uploaded} file */
  function isNamed({ link }) {
    return [link, link.slice(link.lastIndexOf("/") + 1)].some((name) => editor.text().includes("[[" + name));
  }

  /**
   * put sends a file under one name.
   * @param {File} file
   * @param {string} path
   * @param {URLSearchParams} query
   * @returns {Promise<{response: Response | null, isCancelled?: boolean}>}
   */
  async function put(file, path, query) {
    const address = "/-/files" + pagePath(path) + "?" + query;
    const options = { method: "PUT", body: file };
    if (!hasTransfers || !isLongUpload(file)) return { response: await sendChange(address, options) };
    const checked = await checkUpload(address, new URLSearchParams(query), file);
    if (checked?.status !== 204) return { response: checked };
    return sendLong(address, options, partOf(form, "transfer"), file.name);
  }

  /** cancelled also stops a save that has been waiting for the file. @param {File} file */
  function cancelled(file) {
    failures++;
    say(form, tr("The upload of %s was cancelled.", file.name));
    return null;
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
