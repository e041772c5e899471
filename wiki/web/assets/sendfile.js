// Sends a file of the editor to the node, and asks the writer what that needs. The offline editor, which every reader
// fetches, does without.
/* global button, checkUpload, editedPage, fieldOf, isLongUpload, isSaving, namingOf, pagePath, partOf, post, reasonOf, say */
/* global sendChange, sendLong, showBar, whyFailed */
"use strict";

/**
 * @typedef {object} UploadHost
 * @property {() => string} now
 * @property {() => Promise<string | undefined>} presentFolder is "" while a new page has no name, and nothing without an answer.
 * @property {(file: File, why: string) => null} refuse
 * @property {() => void} countFailure stops a save that has been waiting for the file.
 */

/**
 * fileSender returns the function that uploads a file.
 * @param {HTMLFormElement} form
 * @param {PageEditor} editor
 * @param {UploadHost} host
 */
function fileSender(form, editor, { now, presentFolder, refuse, countFailure }) {
  const mostTries = 6;
  const patience = 10000, retryAfter = 3000; // ms
  const hideBar = () => { partOf(form, "transfer").hidden = true; };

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
      if (folder === undefined || folder === "" && namingOf(form)) {
        if (await (folder === undefined ? awaitNode(file) : awaitTitle(file))) continue;
        return cancelled(file);
      }
      hideBar();
      const suffix = tries === 1 ? "" : tries < 4 ? "-" + tries : "-" + now() + "-" + tries;
      const isShown = base === "current", path = isShown ? shown : folder + name + suffix + ending;
      const query = new URLSearchParams({ author: fieldOf(form, "author").value, gps, base, follow: "true" });
      say(form, tr("Uploading %s …", path));
      const { response, isCancelled } = await put(file, path, query);
      if (isCancelled) return cancelled(file);
      if (!response || response.status > 501 && response.status < 505) {
        if (await awaitNode(file)) continue;
        return cancelled(file);
      }
      const about = await response.json().catch(() => null);
      if (response.status === 409 && tries < mostTries && !isShown) {
        const choice = tries === 1 && !isPasted && about?.heads ? await askToReplace(path) : "both";
        if (!choice) return null;
        base = choice === "replace" ? about.heads.join() : "";
        if (choice === "both") tries++;
      } else if (about?.code === "gps_stays") {
        gps = await askToKeepPosition(file);
        if (!gps) return null;
      } else if (response.ok && about) {
        sayUploaded(about, response.headers.get("Erwik-Warning"));
        return { ...about, replaces: base !== "", isShown };
      } else {
        return refuse(file, whyFailed(response.ok ? null : response, reasonOf(about)));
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
    if (!isLongUpload(file)) return { response: await sendChange(address, options) };
    const checked = await checkUpload(address, new URLSearchParams(query), file);
    if (checked?.status !== 204) return { response: checked };
    return sendLong(address, options, partOf(form, "transfer"), file.name);
  }

  /**
   * hold keeps a file, which only this tab has, until it is worth another try. It reports whether the writer still wants it.
   * @param {string} words
   * @param {(again: () => void, ended: AbortSignal) => void} whenDue
   */
  async function hold(words, whenDue) {
    const holding = new AbortController();
    addEventListener("beforeunload", (event) => event.preventDefault(), { signal: holding.signal });
    say(form, "");
    const isWanted = await new Promise((decided) => {
      showBar(form, "transfer", words, button(tr("Cancel"), () => decided(false)));
      whenDue(() => decided(true), holding.signal);
    });
    holding.abort();
    return isWanted;
  }

  /** awaitTitle waits until the writer leaves the title or saves, since the upload fixes the page's name. @param {File} file */
  function awaitTitle(file) {
    return hold(tr("%s is uploaded once the page has a title of its own.", file.name), (again, signal) => {
      const title = fieldOf(form, "title");
      title.addEventListener("blur", again, { signal });
      form.addEventListener("submit", again, { signal });
      if (isSaving(form)) setTimeout(() => title.matches(":focus") || again(), retryAfter); // that save may have taken the name
    });
  }

  /** @param {File} file */
  function awaitNode(file) {
    return hold(tr("%s is uploaded once the node answers. Keep this tab open.", file.name), (again) => setTimeout(again, retryAfter));
  }

  /** @param {File} file */
  function cancelled(file) {
    countFailure();
    say(form, tr("The upload of %s was cancelled.", file.name));
    return null;
  }

  return (/** @type {File} */ file, /** @type {boolean} */ isPasted) => upload(file, isPasted).finally(hideBar);
}
