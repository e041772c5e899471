// Shows who else is editing the page, whether the user watches it, and the unread items of the inbox.
/* global element, onText, pagePath, sendChange, whyFailed */
"use strict";

(function () {
  if (!document.currentScript.hasAttribute("data-team")) return;
  const { user, me } = document.body.dataset;
  const namedPage = () => document.querySelector("[data-unnamed]") ? "" : document.body.dataset.page;
  const mostFaces = 5;
  let page = namedPage();
  const read = (path) => fetch("/-/api/v1/" + path).then((r) => r.ok ? r.json() : null).catch(() => null);
  const send = (method, path) => fetch("/-/api/v1/" + path, { method, keepalive: true }).catch(() => null);
  const editing = Boolean(document.querySelector("[data-editor]"));
  let tab = Math.random().toString(36).slice(2, 12);
  try {
    tab = sessionStorage["erwik tab"] ??= tab; // so that the next page does not take this editor for another
    // A browser may drop the request that a page sends as it closes, so the next page repeats it.
    const left = sessionStorage["erwik editing"], entered = editing ? page : "";
    if (left && left !== entered) send("DELETE", "editors" + pagePath(left) + "?" + new URLSearchParams({ tab }));
    sessionStorage["erwik editing"] = entered;
  } catch { /* storage is switched off */ }

  async function showEditors() {
    const list = await read("editors" + pagePath(page) + (editing ? "?" + new URLSearchParams({ tab }) : ""));
    const others = list?.items.filter((e) => e.tab !== tab && (e.user ? e.user !== user : e.name !== me)) ?? [];
    const names = [...new Set(others.map(nameOf))], who = new Intl.ListFormat(document.documentElement.lang).format(names);
    const place = document.querySelector("[data-editors]"), words = sayEditing(who, names.length > 1);
    place.replaceChildren(...names.slice(0, mostFaces).map(faceOf), element("span", {}, words));
    place.hidden = names.length === 0;
    if (editing && names.length > 0) document.dispatchEvent(new Event("wiki:others"));
  }

  function faceOf([initial = "?"]) { return element("b", { className: "me", ariaHidden: "true" }, initial.toUpperCase()); }

  function nameOf({ name, display_name: called }) {
    return called || (name === "Somebody" ? tr("Somebody") : name);
  }

  function sayEditing(who, several) {
    if (!editing) return several ? tr("%s are editing", who) : tr("%s is editing", who);
    if (several) return tr("%s are editing this page too. Your edits will be merged.", who);
    return tr("%s is editing this page too. Your edits will be merged.", who);
  }

  function announce(method) {
    const name = document.querySelector("[data-editor]").elements.author.value;
    send(method, "editors" + pagePath(page) + "?" + new URLSearchParams({ tab, name }));
  }

  async function showWatches() {
    const watches = await read("watches"), place = document.querySelector("[data-watch]");
    if (!watches) return;
    for (const count of document.querySelectorAll("[data-unread]")) count.textContent = watches.unread || "";
    if (!place) return;
    const name = place.dataset.watch, watching = watches.items.includes(name);
    const button = place.querySelector("button") ?? element("button", { className: "link" });
    button.textContent = watching ? tr("Stop watching") : tr("Watch");
    button.onclick = () => setWatch(place, watching ? "DELETE" : "PUT");
    if (!button.isConnected) place.replaceChildren(button);
  }

  async function setWatch(place, method) {
    const response = await sendChange("/-/api/v1/watches?page=" + encodeURIComponent(place.dataset.watch), { method });
    place.querySelector("[role=alert]")?.remove();
    if (response?.ok) return showWatches();
    const problem = await response?.json().catch(() => null);
    place.append(element("b", { role: "alert" }, " " + tr("Not saved: %s", whyFailed(response, problem?.detail))));
  }

  function followEditors() {
    if (page && editing) {
      addEventListener("pageshow", () => announce("PUT"));
      addEventListener("pagehide", () => announce("DELETE"));
      setInterval(announce, 30000, "PUT");
    }
    if (page && document.querySelector("[data-editors]")) {
      // The page of an open editor may have another name by now.
      document.addEventListener("wiki:editors", ({ detail }) => { if (editing || detail.page === page) showEditors(); });
      document.addEventListener("wiki:open", showEditors);
      document.addEventListener(editing ? "editor" : "wiki:text", showEditors);
    }
  }

  followEditors();
  document.addEventListener("editor", () => { // a new page may have got its name
    if (page || !namedPage()) return;
    page = namedPage();
    followEditors();
    announce("PUT");
  });
  if (user && !editing) onText(showWatches);
})();
