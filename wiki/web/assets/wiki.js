// What the pages can do beyond plain HTML. Everything works without it.
"use strict";

(function () {
  const page = document.body.dataset.page;
  if (document.body.dataset.from) drafts.move(document.body.dataset.from, page).catch(() => {}); // storage may be switched off
  if (page && !document.querySelector("[data-editor]")) reader(page);
  document.querySelectorAll("[data-live]").forEach(live);
  document.addEventListener("wiki:nodes", (e) => {
    const state = document.querySelector("[data-nodes]");
    state.className = "sync pill " + e.detail.class;
    state.ariaLabel = state.firstElementChild.textContent = e.detail.text;
  });
  if (document.currentScript.async) tabStream.update(); // later.js has started it, and no script follows
  else document.addEventListener("DOMContentLoaded", tabStream.update); // once all scripts listen
  enrich();
  cancelled();
  const toast = document.querySelector("[data-toast]");
  if (toast) {
    history.replaceState(null, "", location.pathname + location.hash); // a reload does not show it again
    document.body.prepend(toast); // the first stop of the Tab key
    let timer = 0;
    const stay = () => { clearTimeout(timer); timer = setTimeout(() => { if (!toast.matches(":hover, :focus-within")) toast.remove(); }, 8000); };
    document.addEventListener("keydown", stay);
    stay();
  }

  window.addEventListener("beforeprint", () => document.querySelectorAll(".text details").forEach((d) => { d.open = true; }));
  const edit = document.querySelector("a[data-edit]");
  if (edit && page) edit.addEventListener("click", () => { edit.hash = partInView(); });

  // partInView returns the address of the heading that the reader has scrolled to.
  function partInView() {
    const above = Array.from(document.querySelectorAll(".text :is(h1, h2, h3, h4, h5, h6)[id]")).filter((h) => h.getBoundingClientRect().top < innerHeight / 3);
    return scrollY > 0 && above.length > 0 ? above.at(-1).id : "";
  }

  // enrich adds to the text what needs scripts.
  function enrich() {
    tasks.enable();
    copyButtons();
    headingLinks();
    wholeWords();
    for (const cell of document.querySelectorAll(".text td")) cell.classList.toggle("long", cell.textContent.length > 50);
    for (const box of document.querySelectorAll("main pre, .text table")) {
      if (box.scrollWidth > box.clientWidth + 1) box.tabIndex = 0; // so that keys can scroll it
    }
  }

  // wholeWords keeps names such as db-prod-01 on one line in tables. CSS cannot forbid a break at a hyphen.
  function wholeWords() {
    for (const table of document.querySelectorAll(".text table")) {
      const walker = document.createTreeWalker(table, NodeFilter.SHOW_TEXT), texts = [];
      while (walker.nextNode()) if (/\S-\S/.test(walker.currentNode.data)) texts.push(walker.currentNode);
      for (const text of texts) {
        const parts = new DocumentFragment();
        for (const word of text.data.split(/(\s+)/)) {
          parts.append(word.length <= 40 && word.includes("-") ? Object.assign(document.createElement("span"), { className: "word", textContent: word }) : word);
        }
        text.replaceWith(parts);
      }
    }
  }

  // copyText reports whether it has copied an element as plain text. navigator.clipboard would be missing on plain HTTP.
  function copyText(code) {
    getSelection().selectAllChildren(code);
    code.oncopy = (event) => {
      event.clipboardData.setData("text/plain", code.innerText);
      event.preventDefault();
    };
    const isCopied = document.execCommand("copy");
    code.oncopy = null;
    getSelection().empty();
    return isCopied;
  }

  // copyButtons puts a button on each block of code.
  function copyButtons() {
    for (const code of document.querySelectorAll(".text pre")) {
      const box = document.createElement("div"), copy = document.createElement("button");
      box.className = "code";
      copy.className = "btn quiet copy";
      copy.type = "button";
      copy.textContent = tr("Copy");
      copy.addEventListener("click", () => {
        if (!copyText(code)) return;
        copy.textContent = tr("Copied");
        setTimeout(() => { copy.textContent = tr("Copy"); }, 2000);
      });
      code.replaceWith(box);
      box.append(code, copy);
    }
  }

  // headingLinks puts a link to each heading behind it.
  function headingLinks() {
    for (const heading of document.querySelectorAll(".text :is(h1, h2, h3, h4, h5, h6)[id]")) {
      const link = document.createElement("a");
      link.className = "anchor";
      link.href = "#" + encodeURIComponent(heading.id);
      link.textContent = "#";
      link.ariaLabel = tr("Link to this part");
      heading.append(link);
    }
  }

  // cancelled offers to continue an edit that the reader has just cancelled.
  function cancelled() {
    let last = null;
    try {
      last = JSON.parse(sessionStorage.getItem("erwik cancelled"));
      sessionStorage.removeItem("erwik cancelled");
    } catch (_) { /* storage is switched off */ }
    if (!last || last.page !== page && !last.naming) return;
    const toast = document.createElement("div"), undo = document.createElement("button");
    toast.className = "toast";
    toast.dataset.toast = "";
    toast.role = "status";
    undo.className = "btn";
    undo.textContent = tr("Undo");
    undo.addEventListener("click", () => {
      drafts.put(last).finally(() => location.assign((last.naming ? "/-/new" : location.pathname) + "?edit"));
    });
    toast.append(last.sent ? tr("Your draft is discarded, but the node may have received your save.") : tr("Your changes are discarded."), undo);
    document.body.append(toast);
  }

  // live reloads a list after an event that it names, and at its interval. It does nothing while the reader looks at
  // older entries, or has the focus in it, unless it shows states of nodes: those must not grow old. at is its place among such lists.
  function live(list, at) {
    if (new URLSearchParams(location.search).has("cursor")) return;
    const pause = 300, outdatedAfter = 15000; // ms
    const showsStates = list.dataset.live.split(" ").includes("nodes");
    let timer = 0, running = false, again = false, last = "";

    function show() {
      timer = 0;
      list = document.querySelectorAll("[data-live]")[at] || list; // the page may have a new text
      if (running) { again = true; return; }
      if (document.hidden || !showsStates && list.contains(document.activeElement)) return;
      running = true;
      const late = setTimeout(markOutdated, outdatedAfter); // a frozen node never answers
      fetch(location.pathname + location.search).then((r) => r.ok ? r.text() : "").then((text) => {
        const fresh = text && new DOMParser().parseFromString(text, "text/html").querySelectorAll("[data-live]")[at];
        if (!fresh) markOutdated();
        else if (fresh.innerHTML !== last) replaceWith(fresh);
      }).catch(markOutdated).finally(() => {
        clearTimeout(late);
        running = false;
        if (again) { again = false; soon(); }
      });
    }

    /** replaceWith keeps what the reader has unfolded, and the focus. @param {Element} fresh */
    function replaceWith(fresh) {
      const unfolded = Array.from(list.querySelectorAll("details"), (d) => d.open);
      const focused = list.contains(document.activeElement) && document.activeElement;
      last = fresh.innerHTML;
      list.replaceChildren(...fresh.childNodes);
      list.querySelectorAll("details").forEach((d, i) => { d.open = unfolded[i] ?? d.open; });
      tellTimes(list);
      if (!focused) return;
      Array.from(list.querySelectorAll(focused.localName)).find((e) => e.textContent === focused.textContent)?.focus({ preventScroll: true });
    }

    /** markOutdated takes the verdict away, and says that the other states are old. */
    function markOutdated() {
      if (!showsStates || list.querySelector("[data-outdated]")) return;
      const note = document.createElement("div");
      note.className = "callout warn";
      note.role = "status";
      note.dataset.outdated = "";
      note.textContent = tr("This could not be updated, and may be out of date.");
      list.querySelector(".well")?.remove();
      for (const state of list.querySelectorAll(".pill")) state.classList.add("off");
      list.prepend(note);
      last = "";
    }
    function soon() { if (!timer) timer = setTimeout(show, pause); }
    for (const name of list.dataset.live.split(" ")) document.addEventListener("wiki:" + name, soon);
    document.addEventListener("wiki:missed", soon);
    const every = Number(list.dataset.every);
    if (every) setInterval(soon, every * 1000);
  }

  // reader shows new revisions of the page, and how many nodes hold its newest.
  function reader(page) {
    let commit = document.body.dataset.commit || "";
    const lookUp = () => fetch("/-/api/v1/pages/" + encodeURIComponent(page) + "?fields=nodes").then((r) => r.json());

    function refresh(tries) {
      const spread = document.querySelector("[data-spread]");
      if (!spread || tries === 0) return;
      lookUp().then((p) => {
        if (!p.nodes || (p.commit || "") !== commit) return;
        const { have, of, unknown = 0 } = p.nodes;
        const all = have + unknown >= of; // as far as this node can know
        let words = tr("on %d of %d nodes", have, of);
        if (have >= of) words = tr("on all %d nodes", of);
        else if (unknown > 0) words = tr("on at least %d of %d nodes", have, of);
        spread.textContent = words;
        spread.dataset.spread = all ? "whole" : "partial";
        const note = document.querySelector("[data-spread-note]");
        if (note && have > 1) note.textContent = all ? "" : " " + tr("It is %s.", words);
        if (!all) setTimeout(() => refresh(tries - 1), tries > 28 ? 150 : 1000);
      }).catch(() => {});
    }
    document.addEventListener("wiki:change", ({ detail }) => {
      if (detail.page !== page || detail.commit === commit) return;
      if (document.querySelector("[data-tasks]")) catchUp(); // the reader's own ticks are no news
      else showChange();
    });
    document.addEventListener("wiki:ticked", catchUp);
    document.addEventListener("wiki:open", catchUp, { once: true }); // the page is older than its first stream
    document.addEventListener("wiki:missed", catchUp);

    // catchUp compares the heads of the page, unless the reader has chosen a revision, or has an offline copy.
    async function catchUp() {
      const text = document.querySelector("[data-heads]");
      if (!text || location.search && !text.dataset.tasks || "offline" in document.body.dataset) return;
      const now = await lookUp().catch(() => ({}));
      const shown = text.dataset.tasks ?? text.dataset.heads; // the first follows the reader's ticks
      const hasChanged = now.heads ? now.heads.join(" ") !== shown : now.status === 404 || now.code === "moved";
      if (hasChanged && text.isConnected) showChange();
    }

    // showChange waits for the reader's ticks, after which the heads are compared again.
    async function showChange() {
      const article = document.querySelector("article"), ticked = article?.querySelector("[data-tasks]"), shown = ticked?.dataset.tasks;
      if (!article || tasks.areSaving()) return;
      const isInUse = () => location.search || scrollY > 200 || document.activeElement.closest("article") ||
        document.querySelector("article [aria-sort]") || !getSelection().isCollapsed;
      if (isInUse() && !ticked) return offer();
      const html = await fetch(location.pathname).then((answer) => answer.ok ? answer.text() : "").catch(() => "");
      if (tasks.areSaving()) return;
      if (ticked?.dataset.tasks !== shown) return catchUp(); // this answer may be older than the shown ticks
      const fresh = new DOMParser().parseFromString(html, "text/html");
      if (!isInUse() && fresh.querySelector("article")) renew(fresh);
      else if (!tasks.takeFrom(fresh)) offer();
    }

    // offer leaves the text as it is, because the reader is busy with it.
    function offer() {
      const news = document.querySelector("[data-news]"), link = document.createElement("a");
      link.href = location.pathname;
      link.textContent = tr("Show it");
      news.replaceChildren(tr("This page was changed just now."), " ", link);
      news.hidden = false;
    }

    // renew shows the new text in place.
    function renew(fresh) {
      const article = document.querySelector("article"), text = fresh.querySelector("article");
      const folded = Array.from(article.querySelectorAll("details"), (d) => d.open);
      article.replaceWith(text);
      text.querySelectorAll("details").forEach((d, i) => { d.open = folded[i] ?? d.open; });
      const side = document.querySelector(".side-r"), other = fresh.querySelector(".side-r");
      if (side && other) side.replaceWith(other);
      commit = document.body.dataset.commit = fresh.body.dataset.commit || "";
      tellTimes(document);
      enrich();
      document.dispatchEvent(new Event("wiki:text"));
    }
    document.addEventListener("wiki:nodes", () => refresh(1));
    const spread = document.querySelector("[data-spread]");
    if (spread && spread.dataset.spread === "partial") refresh(30);
  }
})();
