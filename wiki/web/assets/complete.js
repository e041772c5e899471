// Offers a list below what is being typed in a textarea, such as people behind "@".
/* global element, pagePath */
"use strict";

/** @typedef {{label: string, hint?: string, words?: string, pick?: () => void}} Offered words replace what was typed, or pick does. */
/**
 * @typedef {{typed: string, offers: Offered[], closer?: string, first?: number}} Offers closer follows the words, unless
 *   it is there. first is what Enter takes until the writer chooses; -1 is nothing.
 */
/** @typedef {(before: string, signal: AbortSignal) => Promise<Offers | null>} Completer gets the text before the cursor. */

/** typedMention returns the beginning of the name that a text ends with. @param {string} before */
function typedMention(before) {
  // No letter precedes the "@", except in scripts that have no spaces.
  return /(?:^|[^\p{L}\p{N}\\`/]|[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}])@([\p{L}\p{N}\p{M}._+-]{0,64})$/u
    .exec(before.slice(-100))?.[1];
}

/** completePeople offers users and groups to those who are logged in. @type {Completer} */
async function completePeople(before, signal) {
  const { page, user } = document.body.dataset;
  const typed = typedMention(before);
  if (typed === undefined) return null;
  if (!page || !user) return { typed, offers: [] };
  const response = await fetch("/-/api/v1/mentionable" + pagePath(page) + "?" + new URLSearchParams({ q: typed }), { signal });
  /** @type {{items?: {name: string, display_name?: string, group?: boolean}[]}} */
  const { items = [] } = await response.json();
  const offers = items.map(({ name, display_name: called, group }) => (
    { label: called ?? name, hint: group ? tr("Group") : called && "@" + name, words: name }
  ));
  return { typed, offers, closer: " " };
}

/**
 * completeIn offers what the first completer finds that has anything to say.
 * @param {HTMLTextAreaElement} field
 * @param {...Completer} completers
 */
function completeIn(field, ...completers) {
  const id = "ui:complete-" + Math.random().toString(36).slice(2, 8);
  const list = element("ul", { id, className: "found complete", role: "listbox", ariaLabel: tr("Choices"), hidden: true });
  let offered = /** @type {Offers} */ ({ typed: "", offers: [] }), asking = new AbortController(), begin = 0, chosen = 0;
  field.after(list);

  function close() {
    asking.abort();
    list.hidden = true;
    field.removeAttribute("aria-controls");
    field.removeAttribute("aria-activedescendant");
  }

  // place puts the list below the words, or above them at the end of the window.
  function place() {
    const end = element("span", {}, "["), copy = element("div", {}, field.value.slice(0, begin), end), style = getComputedStyle(field);
    for (const name of ["font-family", "font-size", "font-weight", "line-height", "letter-spacing", "tab-size", "padding-top", "padding-left", "padding-right"]) {
      copy.style.setProperty(name, style.getPropertyValue(name));
    }
    Object.assign(copy.style, {
      position: "absolute", visibility: "hidden", whiteSpace: "pre-wrap", overflowWrap: "break-word", boxSizing: "border-box", width: field.clientWidth + "px",
    });
    field.after(copy);
    const line = field.offsetTop + end.offsetTop - field.scrollTop, below = line + 1.3 * end.offsetHeight;
    const left = Math.min(field.offsetLeft + end.offsetLeft, field.offsetLeft + field.clientWidth - list.offsetWidth);
    copy.remove();
    list.style.left = Math.max(left, 0) + "px";
    list.style.top = below + "px";
    if (list.getBoundingClientRect().bottom > innerHeight) list.style.top = line - list.offsetHeight - 4 + "px";
  }

  /** @param {number} index */
  function choose(index) {
    const options = Array.from(list.querySelectorAll("a"));
    chosen = (index + options.length) % options.length;
    options.forEach((option, i) => { option.ariaSelected = String(i === chosen); });
    field.setAttribute("aria-activedescendant", options[chosen].id);
    options[chosen].scrollIntoView({ block: "nearest" });
  }

  /** @param {number} index */
  function take(index) {
    const { offers, closer = "" } = offered, isClosed = field.value.startsWith(closer, field.selectionEnd);
    const words = offers[index].words + closer, end = field.selectionEnd + (isClosed ? closer.length : 0);
    close();
    if (offers[index].pick) return offers[index].pick();
    field.setSelectionRange(begin, end);
    if (document.execCommand("insertText", false, words)) return; // which the writer can undo
    field.setRangeText(words, begin, end, "end");
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }

  /** @param {AbortSignal} signal */
  async function ask(signal) {
    for (const complete of completers) {
      const found = await complete(field.value.slice(0, field.selectionStart), signal).catch(() => null);
      if (found || signal.aborted) return found;
    }
    return null;
  }

  // chooseSpelt keeps Enter from taking a longer name, while the list for the last key is on its way.
  function chooseSpelt() {
    const typed = field.value.slice(begin, field.selectionStart).toLowerCase();
    const spelt = offered.offers.findIndex(({ words }) => words?.toLowerCase() === typed);
    if (!list.hidden && spelt >= 0) choose(spelt);
  }

  async function update() {
    asking.abort();
    chooseSpelt();
    const { signal } = asking = new AbortController(), cursor = field.selectionStart, found = await ask(signal);
    if (signal.aborted) return;
    if (!found?.offers.length || cursor !== field.selectionStart) return close();
    offered = found;
    begin = cursor - found.typed.length;
    list.replaceChildren(...found.offers.map(({ label, hint }, i) => element("li", { role: "none" },
      element("a", { id: id + "-" + i, role: "option", onclick: () => take(i) }, label, hint ? element("small", {}, hint) : ""))));
    list.hidden = false;
    field.setAttribute("aria-controls", id);
    place();
    chosen = -1;
    field.removeAttribute("aria-activedescendant");
    if (found.first !== -1) choose(found.first ?? 0);
  }

  list.addEventListener("mousedown", (event) => event.preventDefault()); // the field keeps the focus
  field.addEventListener("input", update);
  field.addEventListener("blur", close);
  field.addEventListener("pointerdown", close);
  field.addEventListener("keydown", (event) => {
    if (list.hidden || event.isComposing) return;
    if (["ArrowLeft", "ArrowRight", "Home", "End"].includes(event.key)) return close();
    if (chosen < 0 && ["Enter", "Tab", "ArrowUp"].includes(event.key)) return close();
    if (event.key === "ArrowDown") choose(chosen + 1);
    else if (event.key === "ArrowUp") choose(chosen - 1);
    else if (event.key === "Enter" || event.key === "Tab") take(chosen);
    else if (event.key === "Escape") close();
    else return;
    event.preventDefault();
    event.stopImmediatePropagation();
  }, true);
  if (document.activeElement === field && field.value !== field.defaultValue) update(); // typed while this script was loading
}
