// The page /-/offline, which the service worker also shows in place of editors, searches and pages that it lacks.
/* global askWorker, button, drafts, element, fieldOf, pagePath, partOf, persistStorage, showBar, showError, startWriting, unsentShared */
"use strict";

(async function () {
  const state = await askWorker("state"), query = new URLSearchParams(location.search);
  const name = decodeURIComponent(location.pathname.slice(1)) || "Home";
  const { user = "", me = "" } = document.body.dataset;
  const filter = /** @type {HTMLInputElement} */ (partOf(document, "filter")), note = partOf(document, "none");

  /** @type {Map<string, string>} */
  const texts = new Map(); // of the copies, in lower case

  /** copyOf returns what the API said about a page when it was kept. @param {string} page */
  const copyOf = async (page) => (await caches.match("/-/api/v1/pages" + pagePath(page), { ignoreVary: true }))?.json();

  // list shows the copies that have all words of the filter, first those with all in their names.
  function list() {
    const words = filter.value.toLowerCase().split(/\s+/), hasAll = (/** @type {string} */ text) => words.every((word) => text.includes(word));
    const named = state.pages.filter((p) => hasAll((p.title + " " + p.name).toLowerCase()));
    const found = [...new Set([...named, ...state.pages.filter((p) => hasAll(p.name.toLowerCase() + " " + (texts.get(p.name) ?? "")))])];
    partOf(document, "copies").replaceChildren(...found.slice(0, 200).map((p) =>
      element("li", {}, element("a", { className: "t", href: pagePath(p.name) }, p.title), element("small", {}, p.name))));
    note.textContent = state.problem || (found.length ? "" : tr("This browser has no such copy."));
  }

  /** unnamedDraft returns the draft of a new page that the writer comes back to. */
  async function unnamedDraft() {
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
    const kept = navigation?.type === "navigate" && !query.has("edit") ? [] : await drafts.of(name).catch(() => []);
    return kept.find((draft) => draft.key === query.get("draft")) ?? kept.at(0);
  }

  /** @param {Draft} [draft] goes on under the name. */
  function askName(draft) {
    const form = /** @type {HTMLFormElement} */ (partOf(document, "new-page")), field = fieldOf(form, "name");
    partOf(document, "title").textContent = document.title = tr("New page");
    field.value = query.get("name") ?? (query.has("in") ? query.get("in") + "/" : (query.get("beside") ?? "").replace(/[^/]*$/, ""));
    if (draft?.naming) field.value = (draft.naming.in && draft.naming.in + "/") + (draft.naming.fixed || draft.naming.title).replaceAll("/", "-");
    form.hidden = false;
    note.textContent = draft ? tr("Your text is safe in this browser.") : "";
    field.focus();
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      const wanted = field.value.normalize().split("/").map((part) => part.trim()).filter(Boolean).join("/");
      if (!wanted || /(^|\/)\.|^-(\/|$)/.test(wanted)) {
        note.textContent = tr("A name cannot be empty, and no part of it can begin with a dot.");
        return;
      }
      if (draft) await drafts.put({ ...draft, page: wanted, naming: undefined, sent: undefined });
      location.assign(pagePath(wanted) + "?edit&new");
    });
  }

  /** @param {OfflineEdit} edit */
  function unsent({ id, page, text, problem }) {
    const discard = () => confirm(tr("Discard your edit of %s?", page)) && askWorker("queue", { replaces: id }).then(() => location.reload());
    return element("details", { className: "callout warn", open: page === name },
      element("summary", {}, tr("Unsent edit of %s", page) + (problem ? ": " + tr(problem) : "")),
      element("pre", { className: "raw" }, text), element("a", { className: "btn", href: pagePath(page) + "?edit" }, tr("Edit")), " ", button(tr("Discard"), discard));
  }

  /**
   * textToEdit returns the edit that waits, else the copy, else nothing for a new page or a draft.
   * @returns {Promise<{id?: string, text: string, base: string[]} | null>}
   */
  async function textToEdit() {
    const waiting = state.edits.findLast((edit) => edit.page === name);
    if (waiting) return waiting;
    /** @type {{text: string, heads: string[], conflict: boolean, versions: {deleted: boolean, heads: string[]}[]} | undefined} */
    const copy = await copyOf(name);
    if (copy) { // a page in conflict shows one version, and the edit must not replace the others
      const shown = copy.conflict ? copy.versions.find((version) => !version.deleted) : copy;
      return { text: copy.text, base: shown?.heads ?? [] };
    }
    const kept = await drafts.of(name).catch(() => []);
    return query.has("new") || kept.some((draft) => draft.text.trim()) ? { text: "", base: [] } : null;
  }

  /** save gives the edit to the service worker, and reports whether that has it. @param {HTMLFormElement} form @param {Writing} writing */
  async function save(form, { editor, draft, textToSave }) {
    if (editor.hasMarkers()) {
      showBar(form, "unsaved", tr("Not saved yet: the text still has lines that begin with <<<, === or >>>. Keep what you want, and delete these lines."));
      return false;
    }
    persistStorage();
    await draft.followSent();
    const { base = "", continues, summary } = draft.current(), language = document.documentElement.lang;
    const edit = { user, author: me, page: name, base: base.split(" ").filter(Boolean), text: textToSave(), summary, language };
    const { problem } = await askWorker("queue", { replaces: continues, edit });
    showBar(form, "unsaved", problem && tr("Not kept: %s Copy your text before you leave.", problem));
    return !problem;
  }

  /** @param {KeptDraft} draft */
  async function leave(draft) {
    await draft.forget();
    location.assign(pagePath(name));
  }

  /** @param {{id?: string, text: string, base: string[], summary?: string}} opened */
  async function edit({ id, text, base, summary = "" }) {
    const form = /** @type {HTMLFormElement} */ (partOf(document, "offline-editor"));
    document.body.dataset.page = name;
    partOf(document, "title").textContent = document.title = tr("Edit %s", name);
    const field = fieldOf(form, "text");
    field.value = text;
    field.defaultValue = field.value; // the text from which a draft differs
    fieldOf(form, "base").value = base.join(" ");
    fieldOf(form, "summary").value = summary;
    for (const link of partOf(form, "elsewhere").querySelectorAll("a")) link.href = link.origin + pagePath(name) + "?edit";
    form.hidden = false;
    note.textContent = "";
    const writing = startWriting(form, { continues: id }, new AbortController().signal), { editor, draft } = writing;
    if (!id) writing.offerElsewhere(); // an edit that waits here would arrive twice
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      try {
        await writing.ready();
        if (editor.isLocked()) return;
        editor.lock(true);
        if (await save(form, writing)) return await leave(draft);
      } catch (error) {
        showError(form, error);
      }
      editor.lock(false);
    });
    partOf(form, "discard").addEventListener("click", () => {
      if (!draft.isChanged() || confirm(tr("Discard your changes?"))) leave(draft);
    });
    addEventListener("pageshow", (event) => { if (event.persisted) location.reload(); });
    await draft.restore();
  }

  /**
   * showShared shows the draft of a session, which only the node's editor can go on with.
   * @param {Draft} draft
   */
  function showShared({ text }) {
    const summary = element("summary", {}, tr("Some of what you wrote together waits in this browser."));
    const advice = element("p", {}, tr("It is sent when you open the editor with a connection. The offline copy does not have it."));
    const shown = element("pre", { className: "raw" }, text);
    partOf(document, "title").after(element("details", { className: "callout warn", open: true }, summary, advice, shown));
  }

  if (name === "-/new") return askName(await unnamedDraft());
  (await unsentShared(name)).forEach(showShared);
  const opened = query.has("edit") && await textToEdit();
  if (opened) return edit(opened);
  const created = state.edits.findLast((edit) => edit.page === name);
  if (created) { // a page that only this browser has
    partOf(document, "title").textContent = document.title = name;
    note.replaceWith(unsent(created));
    return;
  }
  for (const { page, text } of state.edits) {
    if (!state.pages.some((copy) => copy.name === page)) state.pages.push({ name: page, title: page, kept: 0 });
    texts.set(page, text.toLowerCase());
  }
  filter.value = query.get("q") ?? (name.startsWith("-/") ? "" : name);
  filter.addEventListener("input", list);
  partOf(document, "list").before(...state.edits.map(unsent));
  partOf(document, "list").hidden = false;
  list();
  for (const page of state.pages.filter((copy) => !texts.has(copy.name))) texts.set(page.name, (await copyOf(page.name))?.text?.toLowerCase() ?? "");
  if (filter.value) list();
})();
