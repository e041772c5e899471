// What the textarea offers while one types: pages after [[, and dates, people and pages after @.
/* global completeIn, completePeople, dueDateOffers, labelOf, offerOf, typedMention */
"use strict";

/** completePages offers the pages that match the words after [[. @type {Completer} */
async function completePages(before, signal) {
  const typed = /\[\[([^[\]|#\n]*)$/.exec(before)?.[1];
  if (!typed?.trim()) return null;
  /** @type {{items: {path: string, title: string, link: string}[]}} */
  const { items } = await (await fetch("/-/api/v1/suggest?limit=6&q=" + encodeURIComponent(typed), { signal })).json();
  const bar = /(^|\n)[> ]*\|.*$/.test(before) ? "\\|" : "|"; // a bare one would end the cell of a table
  const isEmbed = before.endsWith("![[" + typed);
  const offers = items.map((page) => {
    const label = isEmbed ? "" : labelOf(page);
    return { ...offerOf(page), words: label ? page.link + bar + label : page.link };
  });
  return { typed, closer: "]]", offers };
}

/** @param {HTMLFormElement} form @param {Editor} editor */
function offerWhileTyping(form, editor) {
  /** @type {Completer} */
  async function completeMentions(before, signal) {
    const words = typedMention(before);
    if (words === undefined) return null;
    const typed = "@" + words;
    const people = await completePeople(before, signal).catch(() => null); // dates need no node
    const pages = await completePages(before.slice(0, -typed.length) + " [[" + words, signal).catch(() => null);
    const dates = dueDateOffers(editor, words);
    const names = (people?.offers ?? []).map((offer) => ({ ...offer, words: "@" + offer.words }));
    const links = (pages?.offers ?? []).map((offer) => ({ ...offer, words: "[[" + offer.words + "]]" }));
    const first = names.length > 0 ? dates.length : dates.findIndex((date) => date.isNamed); // "@tom" may have no account
    return { typed, offers: [...dates, ...names, ...links], closer: " ", first };
  }

  completeIn(/** @type {HTMLTextAreaElement} */ (form.elements.namedItem("text")), completePages, completeMentions);
}
