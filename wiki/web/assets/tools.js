// The toolbar of the textarea, its keys, and the lists of pages after [[ and of people after @. The editor
// works without it.
"use strict";

(function () {
  document.addEventListener("editor", (e) => start(e.target.elements.text));
  const first = document.querySelector("[data-editor] textarea[name=text]");
  if (first) start(first);

  function start(text) {
    const tools = text.form.querySelector("[data-tools]");
    tools.hidden = false;
    tools.addEventListener("click", (e) => {
      const button = e.target.closest("button");
      if (button?.dataset.wrap) wrap(text, button.dataset.wrap);
    });
    text.addEventListener("paste", (e) => { // an address on selected words makes them a link
      const address = e.clipboardData ? e.clipboardData.getData("text/plain").trim() : "", from = text.selectionStart, to = text.selectionEnd;
      const words = text.value.slice(from, to);
      if (!words.trim() || /[\n\[\]]/.test(words) || isAddress(words) || !isAddress(address)) return;
      e.preventDefault();
      replaceText(text, "[" + words + "](" + address + ")", from, to);
    });
    text.addEventListener("keydown", (e) => {
      if (e.isComposing) return;
      const mark = { b: "**", i: "*", k: "[[" }[e.key.toLowerCase()];
      if ((e.ctrlKey || e.metaKey) && !e.altKey && !e.shiftKey && mark) {
        e.preventDefault();
        wrap(text, mark);
      } else if (e.key === "Enter" && !e.shiftKey && !e.ctrlKey) {
        continueList(text, e);
      }
    });
    completeIn(text, completePages, completeMentions);
  }

  function isAddress(words) { return /^https?:\/\/[^\s()]+$/.test(words); }

  // wrap puts marks around the selected words, or a mark before their lines. The second time, it removes them.
  function wrap(text, mark) {
    let from = text.selectionStart, to = text.selectionEnd;
    if (mark.endsWith(" ")) {
      from = text.value.lastIndexOf("\n", from - 1) + 1;
      to = (text.value + "\n").indexOf("\n", to);
      const old = mark[0] === "#" ? /^#+ / : /^[-*+] (\[[ xX]\] )?/, lines = text.value.slice(from, to).split("\n");
      const marked = lines.every((line) => (old.exec(line) || [""])[0] === mark);
      replaceText(text, lines.map((line) => (marked ? "" : mark) + line.replace(old, "")).join("\n"), from, to);
      return;
    }
    while (from < to && /\s/.test(text.value[from])) from++; // some systems select the space behind a word
    while (from < to && /\s/.test(text.value[to - 1])) to--;
    const end = mark === "[[" ? "]]" : mark, words = text.value.slice(from, to);
    if (mark === "[[" && isAddress(words)) { // the author writes what to call it
      replaceText(text, "[](" + words + ")", from, to);
      text.setSelectionRange(from + 1, from + 1);
      return;
    }
    if (words.includes("\n")) { // a mark holds in one paragraph only
      const line = /^(\s*(?:(?:[-*+>]|#+|\d+[.)]) +(?:\[[ xX]\] )?)?)(\S.*?)(\s*)$/gm;
      replaceText(text, words.replace(line, (_, before, inner, after) => before + mark + inner + end + after), from, to);
      return;
    }
    const before = /[*]*$/.exec(text.value.slice(0, from))[0].length, after = /^[*]*/.exec(text.value.slice(to))[0].length;
    const stars = Math.min(before, after);
    if (mark === "**" ? stars > 1 : mark === "*" && stars % 2 === 1) {
      replaceText(text, words, from - mark.length, to + mark.length);
      text.setSelectionRange(from - mark.length, to - mark.length);
      return;
    }
    replaceText(text, mark + words + end, from, to);
    text.setSelectionRange(from + mark.length, from + mark.length + words.length);
    text.dispatchEvent(new Event("input"));
  }

  // continueList begins the next item of a list. On an empty item it ends the list.
  function continueList(text, e) {
    const at = text.selectionStart, begin = text.value.lastIndexOf("\n", at - 1) + 1;
    const item = /^(\s*)([-*+] |(\d+)([.)]) )(\[[ xX]\] )?/.exec(text.value.slice(begin, at));
    if (!item || at !== text.selectionEnd) return;
    e.preventDefault();
    if (item[0].length === at - begin && /^(\n|$)/.test(text.value.slice(at))) { // a blank line parts the list from the text after it
      replaceText(text, begin > 1 && text.value[begin - 2] !== "\n" ? "\n" : "", begin, at);
      return;
    }
    const mark = item[3] ? Number(item[3]) + 1 + item[4] + " " : item[2];
    replaceText(text, "\n" + item[1] + mark + (item[5] ? "[ ] " : ""), at, at);
  }

  // completeMentions offers the people that match the word after @, and below them links to pages.
  async function completeMentions(before, signal) {
    const people = await completePeople(before, signal);
    if (!people) return null;
    const typed = "@" + people.typed;
    const pages = await completePages(before.slice(0, -typed.length) + " [[" + people.typed, signal).catch(() => null);
    const names = people.offers.map((offer) => ({ ...offer, words: "@" + offer.words }));
    const links = (pages?.offers ?? []).map((offer) => ({ ...offer, words: "[[" + offer.words + "]]" }));
    return { typed, offers: [...names, ...links], closer: " ", isGuess: names.length === 0 };
  }

  // completePages offers the pages that match the words after [[.
  async function completePages(before, signal) {
    const typed = /\[\[([^\[\]|#\n]*)$/.exec(before)?.[1];
    if (!typed?.trim()) return null;
    const { items } = await (await fetch("/-/api/v1/suggest?limit=6&q=" + encodeURIComponent(typed), { signal })).json();
    const bar = /(^|\n)[> ]*\|.*$/.test(before) ? "\\|" : "|"; // a bare one would end the cell of a table
    const isEmbed = before.endsWith("![[" + typed);
    const offers = items.map((page) => {
      const label = isEmbed ? "" : labelOf(page);
      return { ...offerOf(page), words: label ? page.link + bar + label : page.link };
    });
    return { typed, closer: "]]", offers };
  }
})();
