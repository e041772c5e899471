// The page /-/offline, which the service worker also shows in place of editors, searches and pages that it lacks.
/* global askWorker, element, pagePath */
"use strict";

(async function () {
  const state = await askWorker("state"), query = new URLSearchParams(location.search);
  const part = (name) => document.querySelector(`[data-${name}]`);
  const { user = "", me = "" } = document.body.dataset;

  function list() {
    const field = part("filter"), words = field.value.toLowerCase().split(/\s+/);
    const found = state.pages.filter((p) => words.every((word) => (p.title + " " + p.name).toLowerCase().includes(word)));
    part("copies").replaceChildren(...found.slice(0, 200).map((p) =>
      element("li", {}, element("a", { className: "t", href: pagePath(p.name) }, p.title), element("small", {}, p.name))));
    part("none").textContent = state.problem || (found.length ? "" : "This browser has no such copy.");
  }

  function unsent({ id, page, text, problem }) {
    const discard = () => confirm("Discard your edit of " + page + "?") && askWorker("queue", { replaces: id }).then(() => location.reload());
    return element("details", { className: "callout warn" }, element("summary", {}, "Unsent edit of " + page + (problem ? ": " + problem : "")),
      element("pre", { className: "raw" }, text), element("button", { className: "btn", onclick: discard }, "Discard"));
  }

  function edit(page, { id, text, base }) {
    const form = part("offline-editor"), field = form.elements.text, leaving = (e) => { if (field.value !== text) e.preventDefault(); };
    document.querySelector("h1").textContent = document.title = "Edit " + page;
    form.querySelector("a").href = pagePath(page);
    field.value = text;
    form.hidden = false;
    part("none").textContent = "";
    addEventListener("beforeunload", leaving);
    form.addEventListener("submit", async (e) => {
      e.preventDefault();
      navigator.storage.persist();
      const { problem } = await askWorker("queue", { replaces: id, edit: { user, author: me, page, base, text: field.value } });
      part("none").textContent = problem && "Not kept: " + problem + " Copy your text before you leave.";
      if (problem) return;
      removeEventListener("beforeunload", leaving);
      location.assign(pagePath(page));
    });
  }

  const name = decodeURIComponent(location.pathname.slice(1)) || "Home";
  const copy = query.has("edit") && await (await caches.match("/-/api/v1/pages" + pagePath(name), { ignoreVary: true }))?.json();
  if (copy) { // a page in conflict shows one version, and the edit must not replace the others
    const base = copy.conflict ? copy.versions.find((version) => !version.deleted).heads : copy.heads;
    edit(name, state.edits.findLast((e) => e.page === name) ?? { text: copy.text, base });
    return;
  }
  part("filter").value = query.get("q") ?? (name.startsWith("-/") ? "" : name);
  part("filter").addEventListener("input", list);
  part("list").before(...state.edits.map(unsent));
  part("list").hidden = false;
  list();
})();
