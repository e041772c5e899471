// The toolbar of the textarea, and its keys. The editor works without it.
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
})();
