// Shows the comments of a page, and marks their passages. The node writes their HTML.
/* global completeIn, completePeople, element, keepBeside, keepComments, pageOrder, pagePath, sendChange, whyFailed */
"use strict";

(function start() {
  const section = document.querySelector("[data-comments]");
  if (!section) return document.addEventListener("editor", start, { once: true }); // a new page may get its name
  const page = document.body.dataset.page, address = "/-/comments" + pagePath(page) + "?part=1";
  const context = 32, longest = 500; // characters around and in a quote
  const widest = 200; // bytes on a side of it, as a form sends them
  const wide = matchMedia("(min-width: 75rem)"); // as in comments.css
  const offer = element("button", { className: "btn offer", hidden: true, onpointerdown: (e) => e.preventDefault(), onclick: quote }, tr("Comment (verb)"));
  const texts = () => Array.from(document.querySelectorAll("article > .text, .side > .text")); // a conflict has several
  const formOf = (thread) => section.querySelector(`[name=thread][value="${CSS.escape(thread)}"]`)?.form;
  const unsent = keepComments(section, formOf);
  const scripts = {}, completed = new WeakSet();
  let putBeside = null, isShown = false;

  // need loads a script that the section names.
  function need(name) {
    return scripts[name] ??= new Promise((onload) => {
      document.head.append(element("script", { src: section.dataset[name], onload, onerror: () => delete scripts[name] }));
    });
  }

  // show replaces the threads, and keeps the fields that the reader is using, and the last report on notifications.
  function show(html) {
    const busy = Array.from(section.querySelectorAll(".say, .redo"))
      .filter(({ elements: { text, quote } }) =>
        text === document.activeElement || text.value !== text.defaultValue || quote?.value || text.closest(".change[open]"));
    const focused = document.activeElement, report = section.querySelector("[data-notified]"), about = report?.closest(".said").id;
    const problem = section.querySelector("[data-problem]"), failed = problem?.nextElementSibling;
    const unfolded = section.querySelectorAll(".thread[open]:has(> summary .badge)"); // resolved, and the reader is looking at them
    section.innerHTML = html; // escaped by the node
    for (const { dataset } of unfolded) section.querySelector(`[data-thread="${dataset.thread}"]`)?.setAttribute("open", "");
    for (const form of busy) {
      const fresh = formOf(form.elements.thread.value);
      if (fresh) fresh.replaceWith(form); else section.append(form);
      if (form === failed) form.insertAdjacentElement("beforebegin", problem);
      unsent.reveal(form);
    }
    if (report && !section.querySelector("[data-notified]")) document.getElementById(about)?.append(report);
    document.dispatchEvent(new Event("wiki:times"));
    mark(); // beside the editor, this shows the threads; a hidden field takes no focus
    focused.focus({ preventScroll: true });
  }

  async function load() {
    const response = await fetch(address, { redirect: "manual" }).catch(() => null);
    const html = await response?.text().catch(() => null);
    if (!response?.ok || html === null) return;
    show(html);
    if (isShown) return;
    isShown = true;
    await unsent.restore();
    await mark();
    showNamed();
  }

  // showNamed scrolls to the comment that the address names, also in a resolved thread.
  function showNamed() {
    const named = location.hash.startsWith("#ui:") && document.getElementById(location.hash.slice(1));
    if (!named) return;
    named.closest(".thread")?.setAttribute("open", "");
    named.scrollIntoView();
  }

  // keepRest takes a posted text out of its form. The form stays if the writer has typed on.
  function keepRest(form, posted, html) {
    const { text, edit, version } = form.elements;
    unsent.forget(form);
    if (text.value === posted) return form.remove();
    if (edit) {
      const fresh = new DOMParser().parseFromString(html ?? "", "text/html").querySelector(`[name=edit][value="${edit.value}"]`);
      version.value = fresh?.form.elements.version.value ?? version.value;
    } else if (text.value.startsWith(posted)) {
      text.setRangeText("", 0, posted.length);
    }
    unsent.keep(form);
    unsent.note(form, tr("Sent. What you have typed since is not sent yet."));
  }

  async function send(form, button) {
    const posted = form.elements.text?.value;
    if (posted) unsent.keep(form, posted);
    const body = new URLSearchParams(new FormData(form, button));
    body.set("key", form.dataset.key ?? ""); // by which the node knows a comment that is sent again
    unsent.note(form, tr("Saving …"));
    const response = await sendChange(address, { method: "POST", body });
    const html = await response?.text().catch(() => null);
    unsent.note(form, "");
    section.querySelector("[data-problem]")?.remove();
    section.querySelector("[data-notified]")?.remove();
    if (response?.ok) {
      if (posted) keepRest(form, posted, html);
      if (html === null) load(); else show(html);
      return;
    }
    if (posted && response) unsent.keep(form, "");
    const answer = new DOMParser().parseFromString(html ?? "", "text/html");
    const gone = response?.status === 404 && tr("this page has been renamed or deleted. Reload it; this browser keeps your text");
    const problem = answer.querySelector("[data-problem]") ??
      element("p", { className: "callout bad", role: "alert" }, tr("Not saved: %s", whyFailed(response, gone)));
    problem.dataset.problem = "";
    const edited = form.elements.edit && answer.querySelector(`[name=edit][value="${CSS.escape(form.elements.edit.value)}"]`)?.form;
    if (edited) { // the writer now sees the other edit, and may replace it
      problem.remove();
      form.elements.version.value = edited.elements.version.value;
      show(answer.body.innerHTML);
    }
    const place = form.isConnected ? form : section.lastElementChild; // the threads may have been replaced
    place.insertAdjacentElement(place.matches(".beside") ? "afterbegin" : "beforebegin", problem); // form.before is the field of that name
  }

  // reportSave says whom the mentions of the edit that has led here have notified.
  async function reportSave() {
    const asked = new URL(performance.getEntriesByType("navigation")[0]?.name || location).searchParams; // wiki.js has changed the address
    if (!asked.get("saved") || asked.has("unchanged") || !texts()[0]?.textContent.includes("@")) return;
    const response = await fetch("/-/notified" + pagePath(page) + "?" + new URLSearchParams({ commit: asked.get("saved") })).catch(() => null);
    if (response?.ok) document.querySelector("[data-news], .sides").insertAdjacentHTML("beforebegin", await response.text().catch(() => ""));
  }

  // only returns where a text has a part, or -1 unless it has it exactly once.
  function only(all, part) {
    const at = all.indexOf(part);
    return at === all.lastIndexOf(part) ? at : -1;
  }

  // find returns where a passage is: by its words, and if those were edited, between what stood around it. In doubt it
  // returns null. fewer: the page has lost these words somewhere, so it takes both sides to show that it was not here.
  function find(all, words, { before, after, fewer }) {
    const sides = fewer ? [] : [[before, ""], ["", after]].filter((side) => side.join("").trim());
    if (!fewer || (before + after).trim()) sides.unshift([before, after]);
    for (const [left, right] of sides) {
      const at = only(all, left + words + right);
      if (at >= 0) return [at + left.length, at + left.length + words.length];
    }
    const left = before ? only(all, before) : 0, from = left + before.length;
    const to = after.trim() ? all.indexOf(after, from) : all.trimEnd().length;
    return (before + after).trim() && left >= 0 && to > from && to - from < 2 * words.length + 80 ? [from, to] : null;
  }

  // passageOf returns a part of a text, with enough on each side to tell it from its repeats.
  function passageOf(all, from, to) {
    const quote = all.slice(from, to), fits = (side) => new TextEncoder().encode(side.replaceAll("\n", "\r\n")).length <= widest;
    const shortest = (side, withQuote) => {
      let length = context;
      while (length < widest && only(all, withQuote(side(length))) < 0 && fits(side(length + 1))) length++;
      return side(length);
    };
    return {
      quote,
      before: shortest((length) => all.slice(Math.max(0, from - length), from), (side) => side + quote),
      after: shortest((length) => all.slice(to, to + length), (side) => quote + side),
    };
  }

  // Passages refer to the order of the page, also where the reader has sorted a table.
  const nodesOf = (node) => node instanceof Text ? [node] : [...pageOrder.get(node) ?? node.childNodes].flatMap(nodesOf);
  const wordsOf = (nodes) => nodes.map((node) => node.data).join("");
  const sortedRowOf = (node) => node && (node.parentElement?.matches("[data-sorted]") ? node : sortedRowOf(node.parentElement));

  // rangesIn returns a passage as one range, or as one for each sorted row.
  function rangesIn(nodes, from, to) {
    const ranges = [];
    let at = 0, row;
    for (const node of nodes) {
      if (at < to && at + node.length > from) {
        if (row !== sortedRowOf(node)) {
          row = sortedRowOf(node);
          ranges.push(new Range());
          ranges.at(-1).setStart(node, Math.max(0, from - at));
        }
        ranges.at(-1).setEnd(node, Math.min(to - at, node.length));
      }
      at += node.length;
    }
    return ranges;
  }

  function mark() {
    if (document.querySelector("[data-editor]")) return document.dispatchEvent(new Event("wiki:threads")); // for threads.js
    const versions = texts().map(nodesOf).map((nodes) => [nodes, wordsOf(nodes)]), marked = [], passages = new Map();
    const placesOf = (words, around) => versions.flatMap(([nodes, all]) => {
      const place = find(all, words, around);
      return place ? [rangesIn(nodes, ...place)] : [];
    });
    const note = (box, ranges) => {
      marked.push(...ranges);
      if (ranges.length > 0 && document.querySelector("main > article")) passages.set(box, ranges[0]);
    };
    for (const q of section.querySelectorAll("summary q")) {
      const places = placesOf(q.textContent, q.dataset), ranges = places.flat();
      const same = places.find((parts) => parts.join("") === q.textContent), [range] = same ?? ranges;
      const thread = q.closest("details"), state = same ? "" : range ? tr("Edited since.") : tr("No longer on the page.");
      const go = () => range.startContainer.parentElement.scrollIntoView({ block: "center" });
      q.nextElementSibling?.remove();
      q.after(element("small", {}, " " + state));
      thread.querySelector(".to-passage")?.remove();
      if (range) q.parentElement.after(element("button", { className: "link to-passage", onclick: go }, tr("Show")));
      if (thread.open && !q.previousElementSibling) note(thread, ranges); // a badge says that it is resolved
    }
    const begun = formOf(""), { quote, before, after } = begun?.elements ?? {};
    if (quote?.value) note(begun, placesOf(quote.value, { before: before.value, after: after.value }).flat());
    CSS.highlights?.set("commented", new Highlight(...marked));
    if (putBeside) return putBeside(passages);
    if (!wide.matches || passages.size === 0) return;
    return need("margin").then(() => {
      putBeside ??= keepBeside(section.closest("main"), wide);
      mark();
    });
  }

  function selected() {
    const selection = getSelection(), range = selection.isCollapsed ? null : selection.getRangeAt(0);
    const text = range && formOf("") && range.toString().trim() && texts().find((text) => text.contains(range.startContainer));
    return text ? { range, text } : null;
  }

  // quote begins a comment on the selected passage.
  async function quote() {
    const { range, text } = selected(), start = new Range(), form = formOf("");
    const nodes = nodesOf(text), row = sortedRowOf(range.startContainer), part = row ?? text; // a passage ends with its sorted row
    const above = wordsOf(nodes.slice(0, nodes.findIndex((node) => part.contains(node)))).length;
    start.setStart(part, 0);
    start.setEnd(range.startContainer, range.startOffset);
    const from = above + start.toString().length, to = from + Math.min(range.toString().trimEnd().length, longest);
    const passage = passageOf(wordsOf(nodes), from, Math.min(to, above + part.textContent.length));
    for (const [name, value] of Object.entries(passage)) form.elements[name].value = value;
    Object.assign(form.querySelector("q"), { hidden: false, textContent: passage.quote });
    unsent.keep(form);
    form.elements.text.focus({ preventScroll: true });
    await mark();
    form.scrollIntoView({ block: "nearest" });
  }

  section.addEventListener("focusin", async ({ target }) => {
    if (!target.matches("textarea") || !document.body.dataset.user) return;
    if (typeof completeIn === "undefined") await need("complete"); // the editor has it
    if (!completed.has(target)) completeIn(target, completePeople);
    completed.add(target);
  });
  section.addEventListener("click", ({ target }) => {
    // The field is looked up at once, because show may move it into a new thread before the next frame.
    const field = target.closest(".change:not([open]) > summary")?.parentElement.querySelector("textarea");
    if (field) requestAnimationFrame(() => field.focus());
  });
  section.addEventListener("keydown", (e) => {
    if (e.key === "Enter" && (e.ctrlKey || e.metaKey) && !e.isComposing && e.target.matches("textarea")) e.target.form.requestSubmit();
  });
  section.addEventListener("reset", ({ target }) => {
    target.closest(".change")?.removeAttribute("open");
    unsent.forget(target);
  });
  section.addEventListener("submit", (e) => {
    e.preventDefault();
    const form = e.target;
    if (form.ariaBusy || e.submitter?.name === "delete" && !confirm(tr("Delete this comment?"))) return;
    form.ariaBusy = "true";
    send(form, e.submitter).finally(() => { form.ariaBusy = null; });
  });
  document.addEventListener("selectionchange", () => {
    const box = selected()?.range.getBoundingClientRect();
    offer.hidden = !box;
    if (box) Object.assign(offer.style, { top: scrollY + box.bottom + 8 + "px", left: Math.min(box.left, innerWidth - 120) + "px" });
  });
  document.addEventListener("wiki:comments", ({ detail }) => { if (!detail || detail.page === page) load(); });
  document.addEventListener("wiki:missed", load);
  if (texts().length > 0) for (const name of ["figures", "text", "mentions", "sorted"]) document.addEventListener("wiki:" + name, mark);
  wide.addEventListener("change", mark);
  section.before(offer);
  reportSave();
  addEventListener("hashchange", showNamed);
  load();
})();
