// Connects a page to the service worker: keeps it, shows the banner and unsent edits, and clears all at logout.
/* global button, drafts, element, localeOfPage, pagePath, whenLoaded */
"use strict";

/** @typedef {{id: string, page: string, text: string, base: string[], problem?: string}} OfflineEdit */

/**
 * @typedef {object} OfflineState
 * @property {string} problem is "" after a success.
 * @property {{name: string, title: string, kept: number}[]} pages
 * @property {string[]} folders
 * @property {OfflineEdit[]} edits are not sent yet.
 * @property {number} [needLogin] counts the edits that wait for a login, also those of a user whose login has ended.
 * @property {{id: string, base?: string[], conflict: boolean}[]} [sent] were acknowledged. base has exactly their text.
 * @property {{page: string, warning: string, conflict?: boolean}[]} [notes] say why a sent edit needs another look.
 */

const workerReady = navigator.serviceWorker?.register(document.currentScript?.dataset.worker ?? "", { scope: "/" })
  .then(() => navigator.serviceWorker.ready, () => navigator.serviceWorker.getRegistration())
  .catch(() => {}); // storage is switched off

/**
 * askWorker resolves to the reader's offline state after a request.
 * @param {string} type
 * @param {object} [fields]
 * @returns {Promise<OfflineState>}
 */
async function askWorker(type, fields) {
  const worker = navigator.serviceWorker?.controller ?? (await workerReady)?.active, channel = new MessageChannel();
  if (!worker) {
    const problem = isSecureContext ? tr("This browser keeps no offline copies.") : tr("Offline copies need HTTPS: browsers forbid them on plain HTTP.");
    return { pages: [], folders: [], edits: [], problem };
  }
  worker.postMessage({ type, ...fields }, [channel.port2]);
  return new Promise((done) => { channel.port1.onmessage = ({ data }) => done({ ...data, problem: tr(data.problem) }); });
}

/** persistStorage asks the browser not to evict copies and edits. Not every browser can be asked. */
function persistStorage() {
  navigator.storage?.persist?.().catch(() => {});
}

/** unsentShared resolves to the drafts of a page that have changes which their session lacks. @param {string} page */
async function unsentShared(page) {
  const shared = /** @type {(Draft & {client: {queue: unknown[]}})[]} */ (await drafts.of(drafts.sharedOf(page)).catch(() => []));
  return shared.filter(({ client }) => client.queue.length > 0);
}

(function () {
  const { page, user = "" } = document.body.dataset, retryEvery = 3000;
  const banner = element("div", { className: "bar warn", role: "status", hidden: true });
  const link = (/** @type {string} */ href, /** @type {string} */ text) => element("a", { href }, text);

  const mergeNote = "it was merged; please check it, since ";
  const noteInWords = (/** @type {string} */ note) =>
    note.startsWith(mergeNote) ? tr("it was merged; please check it, since %s", note.slice(mergeNote.length)) : note;

  /** @param {...(Node | string)} parts */
  function say(...parts) {
    banner.replaceChildren(element("span", {}, ...parts));
    banner.hidden = parts.length === 0;
  }

  async function otherNodes() {
    const shell = await caches.match("/-/offline", { ignoreVary: true });
    const links = new DOMParser().parseFromString(await shell?.text() ?? "", "text/html").querySelector("[data-elsewhere]")?.querySelectorAll("a");
    return Array.from(links ?? []).flatMap((a) => [" · ", link(a.origin + location.pathname, tr("Open on %s", a.dataset.node ?? ""))]);
  }

  /** whatWaits says which edits the node does not have, and why. @param {OfflineState} state */
  function whatWaits({ edits, needLogin = 0 }) {
    const login = "/-/login?next=" + encodeURIComponent(location.pathname);
    if (needLogin) return [...trParts("%s, kept in this browser.", link(login, tr("Log in to send %d edits", needLogin))), " "];
    if (edits.length === 0) return [];
    const words = edits.some((edit) => edit.problem) ?
      tr("%d edits wait in this browser, because the node has refused it.", edits.length) :
      tr("%d edits wait in this browser, because the node has not answered.", edits.length);
    return [words, " ", link("/-/offline", tr("Show why")), " "];
  }

  /** showUnsent puts the reader's own version above the copy of a page. @param {OfflineEdit | undefined} edit */
  function showUnsent(edit) {
    if (!edit) return;
    const summary = element("summary", {}, tr("Your version, which is not sent yet"));
    const version = element("details", { className: "callout", open: true }, summary, element("pre", { className: "raw" }, edit.text));
    document.querySelector("article > .text")?.before(version);
  }

  /**
   * report says what has become of the edits. They are saved only if the node has acknowledged each.
   * @param {OfflineEdit[]} edits were waiting before.
   * @param {OfflineState} state
   * @param {(...parts: (Node | string)[]) => void} show
   */
  function report(edits, state, show) {
    const { sent = [], notes = [] } = state, waits = whatWaits(state);
    const isSaved = (/** @type {OfflineEdit} */ { id }) => sent.some((edit) => edit.id === id && !edit.conflict);
    const saved = edits.length > 0 && edits.every(isSaved) && waits.length === 0 ? [tr("Your edits are saved."), " "] : [];
    show(...saved, ...waits, ...notes.flatMap(({ page, warning, conflict }) => conflict ?
      [tr("Your edit of %s conflicts with another one.", page), " ", link(pagePath(page), tr("Resolve the conflict")), ". "] :
      [...trParts("Your edit of %s: %s.", link(pagePath(page), page), noteInWords(warning)), " "]));
    if (notes.length > 0) banner.append(button(tr("Dismiss"), async () => report([], await askWorker("told", { notes }), show)));
  }

  async function whileOffline() {
    const { pages, edits } = await askWorker("state"), copy = pages.find((p) => p.name === page);
    document.dispatchEvent(new CustomEvent("wiki:nodes", { detail: { class: "warn", text: tr("Offline") } }));
    showUnsent(edits.findLast((edit) => edit.page === page));
    const kept = copy && new Date(copy.kept).toLocaleString(localeOfPage(), { dateStyle: "medium", timeStyle: "short" });
    say(tr("This node does not respond."), " ", kept ? tr("This is a copy from %s.", kept) + " " : "",
      edits.length ? tr("%d edits wait in this browser, and will show once it is back.", edits.length) + " " : "", link("/-/offline", tr("Offline pages")), ...await otherNodes());
    let state;
    do {
      await new Promise((again) => setTimeout(again, retryEvery));
      state = await askWorker("reconnect");
    } while (state.problem);
    report(edits, state, (...parts) => say(tr("The node is back."), " ", ...parts, link(location.pathname, tr("Show the present page"))));
  }

  async function whileOnline() {
    const isPage = document.querySelector("article, .sides") && !location.search;
    const { edits } = await askWorker("state");
    const inSight = [...document.images].filter((picture) => picture.offsetParent && picture.getBoundingClientRect().top < innerHeight);
    if (edits.length === 0) await whenLoaded(inSight, 20000); // the first screen gets the line before the worker does
    const state = await askWorker("sync", { page: isPage && page });
    if (banner.hidden || edits.length > 0 || state.notes?.length) report(edits, state, say); // else its news stay
  }

  /** remind says what waits, and links to the place that can send it. @param {string} words @param {string} address */
  function remind(words, address, label = tr("Open the editor to send it")) {
    const bar = element("div", { className: "bar warn", role: "status" }, element("span", {}, words, " ", link(address, label)));
    banner.after(bar);
    return bar;
  }

  /** remindOfDrafts names what the reader has sent without getting an answer, and what this page's session lacks. */
  async function remindOfDrafts() {
    for (const { key, page: name, naming, sent, went } of await drafts.of().catch(() => [])) {
      if (!sent || went) continue;
      const commented = name.startsWith(drafts.commentsOf("")) && name.slice(drafts.commentsOf("").length);
      if (commented) {
        const words = tr("Your comment on %s waits in this browser, because the node has not answered.", commented);
        remind(words, pagePath(commented) + "#ui:" + key, tr("Show")).id = "ui:waits-" + key;
      } else {
        const words = tr("Your edit of %s waits in this browser, because the node has not answered.", naming?.title || name);
        remind(words, pagePath(name) + "?edit&draft=" + encodeURIComponent(key));
      }
    }
    if (page && (await unsentShared(page)).length > 0) remind(tr("Some of what you wrote together waits in this browser."), pagePath(page) + "?edit");
  }

  /** @param {Element} label */
  async function offerFolder(label) {
    const folder = label.getAttribute("data-keep") ?? "", [box] = label.querySelectorAll("input"), [note] = label.querySelectorAll("small");
    const show = (/** @type {OfflineState} */ { folders, problem }) => {
      box.checked = folders.includes(folder);
      note.textContent = problem || (box.checked ? tr("Kept in this browser.") : "");
      label.removeAttribute("hidden");
      return problem;
    };
    box.disabled = Boolean(show(await askWorker("state")));
    box.addEventListener("change", async () => {
      note.textContent = tr("Copying …");
      persistStorage();
      show(await askWorker("mark", { folder, on: box.checked }));
    });
  }

  /** @param {Event} event */
  async function logOut(event) {
    event.preventDefault();
    const { edits } = await askWorker("reconnect"), unsaved = await drafts.by(user).catch(() => []);
    const pages = [...new Set([...edits, ...unsaved].map((edit) => "naming" in edit && edit.naming ? edit.naming.title || tr("New page") : edit.page))].map((name) =>
      name.startsWith(drafts.commentsOf("")) ? tr("a comment on %s", name.slice(drafts.commentsOf("").length)) : name.replace(drafts.sharedOf(""), ""));
    if (pages.length && !confirm(tr("Logging out discards your unsent edits of: %s", pages.join(", ")))) return;
    await Promise.all([askWorker("clear"), ...unsaved.map((draft) => drafts.remove(draft.key))]);
    /** @type {HTMLFormElement} */ (event.target).submit();
  }

  document.querySelectorAll("[data-logout]").forEach((form) => form.addEventListener("submit", logOut));
  document.querySelector(".top")?.after(banner);
  document.querySelectorAll("[data-keep]").forEach(offerFolder);
  if (!document.querySelector("[data-editor]") && !new URLSearchParams(location.search).has("edit")) remindOfDrafts();
  if ("offline" in document.body.dataset) {
    whileOffline();
  } else if (!document.querySelector("[data-editor]")) {
    document.addEventListener("wiki:text", whileOnline);
    whileOnline();
  }
})();
