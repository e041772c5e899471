// Shows a mention by the person's name. The text keeps the login, so that copies and commented passages do.
/* global element, onText, pagePath */
"use strict";

/** @type {import("../visual/interface.js").Mentions | undefined} */
const mentions = (function () {
  const { user, page } = document.body.dataset;
  if (!user || !page || !document.currentScript?.hasAttribute("data-team")) return undefined;
  const mostAsked = 1000, inOneRequest = 50;
  const unspaced = String.raw`[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}]`;
  const candidate = new RegExp(String.raw`(?<=^|[^\p{L}\p{N}/\\]|${unspaced})@[\p{L}\p{N}][\p{L}\p{N}\p{M}._+@~-]{0,63}`, "gu");
  const endOfName = new RegExp(String.raw`(?=[._+@~-]*$|${unspaced})`, "gu");
  /** @type {Map<string, string>} by "@login" */
  const names = new Map();
  /** @type {Set<string>} */
  const asked = new Set();
  /** @type {string[]} */
  const waiting = [];

  const fold = (/** @type {string} */ word) => word.normalize("NFKC").toLowerCase();

  async function askNode() {
    while (waiting.length > 0) {
      const query = new URLSearchParams({ text: waiting.splice(0, inOneRequest).join(" ") });
      const address = "/-/api/v1/mentionable" + pagePath(document.body.dataset.page ?? "") + "?" + query;
      const { items = [] } = await fetch(address).then((response) => response.json()).catch(() => ({})); // the logins stay
      for (const { name, display_name: called } of items) names.set(fold("@" + name), "@" + (called ?? name));
      if (items.length > 0) document.dispatchEvent(new Event("wiki:mentions"));
    }
  }

  /** @param {string} word */
  function askSoon(word) {
    if (asked.has(word) || asked.size >= mostAsked) return;
    asked.add(word);
    if (waiting.push(word) === 1) queueMicrotask(askNode);
  }

  /** @param {string} text */
  function find(text, cursor = -1) {
    return Array.from(text.matchAll(candidate)).flatMap(({ 0: word, index: from }) => {
      if (cursor >= from && cursor <= from + word.length) return [];
      askSoon(word);
      const login = Array.from(word.matchAll(endOfName), (end) => word.slice(0, end.index)).findLast((start) => names.has(fold(start)));
      return login ? [{ from, to: from + login.length, name: names.get(fold(login)) ?? login }] : [];
    });
  }

  /** @param {Element} root */
  function showIn(root) {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), texts = [];
    while (walker.nextNode()) texts.push(/** @type {Text} */ (walker.currentNode));
    for (const text of texts) {
      if (!text.data.includes("@") || text.parentElement?.closest("a, code, pre, math, .math, .mention, .cm-line")) continue;
      for (const { from, to, name } of find(text.data).reverse()) {
        text.splitText(to);
        const login = text.splitText(from);
        const shown = element("span", { className: "mention", title: login.data, dir: "auto" }, element("span", {}, login.data));
        shown.dataset.called = name;
        login.replaceWith(shown);
      }
    }
  }

  const showAll = () => document.querySelectorAll(".text").forEach(showIn);
  document.addEventListener("wiki:mentions", showAll);
  onText(showAll);
  return { find, showIn };
})();
