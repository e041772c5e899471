// The search field of the header, or on phones that of the page, shows pages and documents while the reader types. Without this script
// the form leads to a page with the results.
"use strict";

(function () {
  const forms = Array.from(document.querySelectorAll("[data-find]"));
  const form = forms.find((f) => f.offsetParent) || forms[0];
  const field = form.querySelector("input");
  const list = document.createElement("ul");
  let asked = null, timer = 0, chosen = -1, shown = "";

  list.className = "found";
  list.id = "ui:found";
  list.hidden = true;
  list.setAttribute("role", "listbox");
  list.setAttribute("aria-label", tr("Pages and files"));
  form.append(list);
  for (const [name, value] of Object.entries({ role: "combobox", "aria-expanded": "false", "aria-controls": list.id, "aria-autocomplete": "list" })) {
    field.setAttribute(name, value);
  }

  function address(path) { return "/" + path.split("/").map(encodeURIComponent).join("/"); }

  // entry returns a line of the list. The note is HTML that the server has escaped.
  function entry(url, title, note) {
    const item = document.createElement("li"), link = document.createElement("a");
    item.setAttribute("role", "presentation");
    link.href = url;
    link.id = "ui:found" + list.childElementCount;
    link.tabIndex = -1;
    link.setAttribute("role", "option");
    link.textContent = title;
    if (note) {
      const small = document.createElement("small");
      small.innerHTML = note;
      link.append(small);
    }
    item.append(link);
    list.append(item);
  }

  function options() { return Array.from(list.querySelectorAll("a")); }

  function choose(i) {
    const all = options();
    chosen = i < 0 && chosen < 0 || all.length === 0 ? -1 : (i + all.length) % all.length;
    all.forEach((link, k) => link.setAttribute("aria-selected", k === chosen));
    if (chosen < 0) { field.removeAttribute("aria-activedescendant"); return; }
    field.setAttribute("aria-activedescendant", all[chosen].id);
    all[chosen].scrollIntoView({ block: "nearest" });
  }

  function close() {
    if (asked) asked.abort();
    clearTimeout(timer);
    list.hidden = true;
    field.setAttribute("aria-expanded", "false");
  }

  // ranked returns the pages of a search, with a few documents that have all words before the first guess.
  function ranked({ items, files }) {
    const documents = (files?.items ?? []).filter((file) => !file.lacks).slice(0, 3);
    const firstGuess = items.findIndex((hit) => hit.lacks);
    const at = firstGuess < 0 ? items.length : firstGuess;
    return [...items.slice(0, at), ...documents, ...items.slice(at)];
  }

  // show asks for page names and for words in the texts, and lists the names first, and archived pages last.
  async function show() {
    const words = field.value.trim();
    if (asked) asked.abort();
    if (!words || form.elements.in?.value || form.elements.by?.value) { close(); return; } // the list knows no filters
    const mine = asked = new AbortController();
    let loggedOut = false;
    const get = async (what) => {
      const response = await fetch("/-/api/v1/" + what + encodeURIComponent(words), { signal: mine.signal });
      loggedOut ||= response.status === 401;
      return response.ok ? response.json() : { items: [] };
    };
    let names, texts;
    try {
      [names, texts] = await Promise.all([get("suggest?archived=last&limit=5&q="), get("search?archived=last&limit=8&q=")]);
    } catch (_) { return; } // a newer question, or no answer
    const snippets = new Map(texts.items.map((t) => [t.path, t.snippet]));
    const named = new Set(names.items.map((n) => n.path));
    const hits = ranked(texts), escape = document.createElement("p");
    const label = (text) => { escape.textContent = text && text + " · "; return escape.innerHTML; };
    const folder = (path) => label(path.split("/").slice(0, -1).join("/"));
    list.replaceChildren();
    const all = [...names.items, ...hits.filter(({ path }) => !named.has(path))];
    for (const hit of all.sort((a, b) => !b.archived - !a.archived)) {
      const guess = hit.lacks ? label(tr("A guess, without “%s”", hit.lacks.join(" "))) : "";
      const note = label(hit.archived ? tr("Archived") : "") + guess + folder(hit.path) + (hit.snippet ?? snippets.get(hit.path) ?? "");
      entry(hit.url ?? address(hit.path), hit.title ?? hit.path.split("/").at(-1), note);
    }
    if (texts.total > texts.items.length && !texts.guesses) entry("/-/search?q=" + encodeURIComponent(words), tr("All %d results", texts.total));
    else if (!loggedOut) entry("/-/search?q=" + encodeURIComponent(words), tr("Search pages and files"));
    if (loggedOut) entry("/-/search?q=" + encodeURIComponent(words), tr("Your login has ended. Log in to search"));
    else if (!/[:"]/.test(words) && !names.items.some((n) => [n.path, n.title].some((name) => name.toLowerCase() === words.toLowerCase()))) entry("/-/new?name=" + encodeURIComponent(words), tr("Create “%s”", words));
    list.hidden = false;
    shown = words;
    field.setAttribute("aria-expanded", "true");
    choose(names.items.length + hits.length > 0 ? 0 : -1); // a page is never created by a slip
  }

  field.addEventListener("input", () => { clearTimeout(timer); timer = setTimeout(show, 100); });
  field.addEventListener("focus", () => { if (field.value) show(); });
  field.addEventListener("keydown", (e) => {
    if (e.key === "Escape") { close(); field.blur(); return; }
    if (list.hidden || e.isComposing || e.key === "Enter" && field.value.trim() !== shown) return;
    if (e.key === "ArrowDown") choose(chosen + 1);
    else if (e.key === "ArrowUp") choose(chosen - 1);
    else if (e.key === "Enter" && chosen >= 0) options()[chosen].click();
    else return;
    e.preventDefault();
  });
  form.addEventListener("submit", (e) => { if (!list.hidden && chosen >= 0 && field.value.trim() === shown) e.preventDefault(); }); // the chosen page opens
  list.addEventListener("click", (e) => {
    if (e.target.closest("a")?.pathname !== location.pathname) return;
    // This page stays, and the browser looks for the passage in it. It would find it in the list first.
    close();
    field.blur();
  });
  document.addEventListener("click", (e) => { if (!form.contains(e.target)) close(); });
  document.addEventListener("keydown", (e) => {
    if (e.ctrlKey || e.metaKey || e.altKey || e.target.closest("input:not([type=checkbox], [type=radio]), textarea, select, [contenteditable]")) return;
    if (e.key === "/") { e.preventDefault(); field.focus(); field.select(); }
    const edit = document.querySelector("[data-edit]");
    if (e.key === "e" && edit) edit.click();
    if (e.key === "n" && !document.querySelector(".write:not([hidden])")) document.querySelector("[data-new]")?.click();
    if (e.key === "?") document.getElementById("ui:keys").showPopover();
  });
})();
