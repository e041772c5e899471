// Shows the comments below a page, and marks their passages. The node writes their HTML.
/* global element, keepComments, pagePath, sendChange, whyFailed */
"use strict";

(function () {
  const section = document.querySelector("[data-comments]");
  if (!section) return;
  const page = document.body.dataset.page, address = "/-/comments" + pagePath(page) + "?part=1";
  const context = 32, longest = 500; // characters around and in a quote
  const widest = 200; // bytes on a side of it, as a form sends them
  const gone = "this page has been renamed or deleted. Reload it; this browser keeps your text";
  const offer = element("button", { className: "btn offer", hidden: true, onpointerdown: (e) => e.preventDefault(), onclick: quote }, "Comment");
  const text = () => document.querySelector("article .text");
  const formOf = (thread) => section.querySelector(`[name=thread][value="${CSS.escape(thread)}"]`)?.form;
  const unsent = keepComments(section, formOf);
  let sending = false;

  // show replaces the threads, and keeps what the reader is typing.
  function show(html) {
    const busy = Array.from(section.querySelectorAll(".say")).filter((f) => f.elements.text.value || f.elements.quote?.value);
    const focused = document.activeElement;
    section.innerHTML = html; // escaped by the node
    for (const form of busy) {
      const fresh = formOf(form.elements.thread.value);
      fresh?.closest("details")?.setAttribute("open", "");
      if (fresh) fresh.replaceWith(form); else section.append(form);
    }
    focused.focus({ preventScroll: true });
    document.dispatchEvent(new Event("wiki:times"));
    mark();
  }

  async function load() {
    const response = await fetch(address, { redirect: "manual" }).catch(() => null);
    if (response?.ok) show(await response.text());
  }

  async function send(form, button) {
    const response = await sendChange(address, { method: "POST", body: new URLSearchParams(new FormData(form, button)) });
    const html = await response?.text().catch(() => null);
    if (response?.ok) {
      if (!button?.name) {
        form.remove();
        unsent.forget(form);
      }
      if (html === null) load(); else show(html);
      return;
    }
    section.querySelector("[data-problem]")?.remove();
    const problem = new DOMParser().parseFromString(html ?? "", "text/html").querySelector("[data-problem]") ??
      element("p", { className: "callout bad", role: "alert" }, "Not saved: " + whyFailed(response, response?.status === 404 && gone));
    problem.dataset.problem = "";
    const place = form.isConnected ? form : section.lastElementChild; // the threads may have been replaced
    place.insertAdjacentElement("beforebegin", problem); // form.before is the field of that name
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

  function rangeOf(from, to) {
    const range = new Range(), walker = document.createTreeWalker(text(), NodeFilter.SHOW_TEXT);
    for (let at = 0; at < to && walker.nextNode(); at += walker.currentNode.length) {
      if (at <= from) range.setStart(walker.currentNode, Math.min(from - at, walker.currentNode.length));
      range.setEnd(walker.currentNode, Math.min(to - at, walker.currentNode.length));
    }
    return range;
  }

  function mark() {
    const all = text().textContent, ranges = [];
    for (const q of section.querySelectorAll("summary q")) {
      const place = find(all, q.textContent, q.dataset), range = place && rangeOf(...place);
      q.nextElementSibling?.remove();
      q.after(element("small", {}, !range ? " No longer on the page." : range.toString() !== q.textContent ? " Edited since. " : " ", range ?
        element("button", { className: "link", onclick: () => range.startContainer.parentElement.scrollIntoView({ block: "center" }) }, "Show") : ""));
      if (range && q.closest("details").open) ranges.push(range);
    }
    CSS.highlights?.set("commented", new Highlight(...ranges));
  }

  function selected() {
    const selection = getSelection(), range = selection.isCollapsed ? null : selection.getRangeAt(0);
    return range && formOf("") && text().contains(range.startContainer) && range.toString().trim() ? range : null;
  }

  // quote begins a comment on the selected passage.
  function quote() {
    const range = selected(), start = new Range(), all = text().textContent, form = formOf("");
    start.setStart(text(), 0);
    start.setEnd(range.startContainer, range.startOffset);
    const from = start.toString().length, to = from + Math.min(range.toString().trimEnd().length, longest);
    const passage = passageOf(all, from, to);
    for (const [name, value] of Object.entries(passage)) form.elements[name].value = value;
    Object.assign(form.querySelector("q"), { hidden: false, textContent: passage.quote });
    unsent.keep(form);
    form.elements.text.focus();
  }

  section.addEventListener("submit", (e) => {
    e.preventDefault();
    if (sending || e.submitter?.name === "delete" && !confirm("Delete this comment?")) return;
    sending = true;
    send(e.target, e.submitter).finally(() => { sending = false; });
  });
  document.addEventListener("selectionchange", () => {
    const box = selected()?.getBoundingClientRect();
    offer.hidden = !box;
    if (box) Object.assign(offer.style, { top: scrollY + box.bottom + 8 + "px", left: Math.min(box.left, innerWidth - 120) + "px" });
  });
  document.addEventListener("wiki:comments", ({ detail }) => { if (!detail || detail.page === page) load(); });
  document.addEventListener("wiki:figures", mark);
  section.before(offer);
  load().then(unsent.restore).then(() => { if (location.hash.startsWith("#ui:")) document.getElementById(location.hash.slice(1))?.scrollIntoView(); });
})();
