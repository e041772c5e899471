// After an edit conflict, one question for each place that several people changed. The text
// appears when all are answered. Without this script people choose in the text, between its
// marks.
"use strict";

(function () {
  document.addEventListener("editor", (e) => ask(e.target));
  const first = document.querySelector("[data-editor]");
  if (first) ask(first);

  // places returns the marked parts of a text: where they are, and each version by name. It
  // returns null if a part can't be asked about.
  function places(text, size, others, undo) {
    const lines = text.split(/(?<=\n)/), found = [];
    const owner = (words) => {
      const [, who, where] = /^\w+ by (.*?)(, on [^,]*)?$/.exec(words) || [, words];
      return (who === "anonymous" ? "Anonymous" : who) + "’s" + (where || "");
    };
    const name = (words) => undo ? { yours: "Without this change", current: "As it is now" }[words] : words === "yours" ? "Yours" : words !== "current" ? owner(words) : others ? others + "’s" : "Theirs";
    const isMark = (line, sign) => line.startsWith(sign.repeat(size)) && /^( |\r?\n|$)/.test(line.slice(size));
    const label = (line) => line.slice(size).trim();
    let i = 0, at = 0;
    const next = () => { at += lines[i].length; return lines[i++]; };

    // part reads the versions between marks. Of three or more, the first ones are a part in the part.
    function part() {
      const above = label(next());
      let words = "", versions = null;
      while (i < lines.length && !isMark(lines[i], "=")) {
        if (!isMark(lines[i], "<")) words += next();
        else if (versions || !(versions = part())) return null;
      }
      if (i === lines.length || versions && words) return null;
      versions ??= [[name(above), words]];
      next();
      for (words = ""; i < lines.length && !isMark(lines[i], ">");) words += next();
      return i < lines.length ? [...versions, [name(label(next())), words]] : null;
    }
    while (i < lines.length) {
      const from = at;
      if (!isMark(lines[i], "<")) { next(); continue; }
      const versions = part();
      if (!versions) return null;
      found.push({ at: from, end: at, versions, heading: (text.slice(0, from).match(/^#+ .*$/gm) || [""]).pop().replace(/^#+ /, "") });
    }
    return found;
  }

  // marked returns words with those marked that another version does not have.
  function marked(words, other) {
    const a = words.trim().split(/(\s+)/), b = other.trim().split(/(\s+)/), mark = document.createElement("mark");
    let from = 0, end = 0;
    while (from < a.length && a[from] === b[from]) from++;
    while (end < a.length - from && end < b.length - from && a.at(-1 - end) === b.at(-1 - end)) end++;
    mark.textContent = a.slice(from, a.length - end).join("");
    return [a.slice(0, from).join(""), mark.textContent ? mark : "", a.slice(a.length - end).join("")];
  }

  // combinable reports whether all versions in a row make a new text that repeats no line.
  function combinable(versions) {
    const sides = versions.map((words) => [...new Set(words.split("\n").filter((line) => /[\p{L}\p{N}]/u.test(line)))]);
    return versions.filter((words) => words.trim()).length > 1 && new Set(sides.flat()).size === sides.flat().length;
  }

  function ask(form) {
    const text = form.elements.text, size = Number(form.elements.marker.value), whole = text.value;
    const all = size ? places(whole, size, form.elements.others.value, "undo" in form.dataset) : [];
    if (!all || all.length === 0) return;
    const box = document.createElement("div"), byHand = document.createElement("button");
    box.className = "picks";
    all.forEach((place, i) => {
      const newest = place.versions.toReversed(), set = document.createElement("fieldset"), legend = document.createElement("legend"), badge = document.createElement("span");
      set.className = "pick";
      badge.className = "badge new";
      badge.textContent = "Choose one";
      legend.append(place.heading || document.body.dataset.page.split("/").pop(), badge);
      set.append(legend);
      const answers = newest.map(([name, words], k) => [name, words, newest[k ? 0 : 1][1]]);
      if (!("undo" in form.dataset) && combinable(newest.map(([, words]) => words))) answers.push([newest.length > 2 ? "All" : "Both", newest.map(([, words]) => words).join("")]);
      for (const [name, words, other] of answers) {
        const label = document.createElement("label"), radio = document.createElement("input"), who = document.createElement("b"), what = document.createElement("span");
        radio.type = "radio";
        radio.name = "ui:choice" + i;
        who.textContent = name;
        what.append(...words.trim() === "" ? ["Nothing"] : marked(words, other ?? words));
        label.append(radio, who, what);
        set.append(label);
        radio.addEventListener("change", () => { place.chosen = words; write(); });
      }
      box.append(set);
    });
    byHand.type = "button";
    byHand.className = "btn quiet";
    byHand.textContent = "Edit the text instead";
    byHand.addEventListener("click", showText);
    box.append(byHand);
    text.before(box);
    form.classList.add("choosing");
    form.querySelector("[data-marks]").hidden = true;
    text.addEventListener("input", (e) => { if (e.isTrusted) box.remove(); }); // from now on the text counts

    // write puts the choices into the text. Places without one keep their marks.
    function write() {
      let at = 0, now = "";
      for (const place of all) {
        now += whole.slice(at, place.at) + (place.chosen ?? whole.slice(place.at, place.end));
        at = place.end;
      }
      text.value = now + whole.slice(at);
      text.dispatchEvent(new Event("input"));
      if (all.every((place) => "chosen" in place)) showText();
    }
    function showText() {
      form.classList.remove("choosing");
      form.querySelector("[data-marks]").hidden = all.every((place) => "chosen" in place);
      byHand.remove();
    }
  }
})();
