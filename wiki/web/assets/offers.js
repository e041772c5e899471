// What the textarea offers while one types: pages after [[, and dates, people and pages after @.
/* global completeIn, completePeople, dueDateOffers, labelOf, offerOf, typedMention */
"use strict";

/**
 * newPageLabel names the choice of a link to a page that does not exist, in both editors. It is "" if a page is called
 * so, or if the words name a part of a page.
 * @param {string} words
 * @param {{path: string, title: string, link: string}[]} pages match the words.
 */
function newPageLabel(words, pages) {
  const isCalled = pages.some(({ path, title, link }) => [path, title, link].some((name) => name.toLowerCase() === words.toLowerCase()));
  return isCalled || words.includes("#") ? "" : tr("Link to the new page “%s”", words);
}

/**
 * completePages offers the pages that match the words after [[, and a new one.
 * @param {string} before
 * @param {AbortSignal} signal
 * @returns {Promise<Offers | null>}
 */
async function completePages(before, signal, offersNew = true) {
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
  const label = offersNew && !isEmbed && newPageLabel(typed.trim(), items);
  if (label) offers.push({ label, hint: "", words: typed.trim() });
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
    const pages = await completePages(before.slice(0, -typed.length) + " [[" + words, signal, false).catch(() => null);
    const dates = dueDateOffers(editor, words);
    const names = (people?.offers ?? []).map((offer) => ({ ...offer, words: "@" + offer.words }));
    const links = (pages?.offers ?? []).map((offer) => ({ ...offer, words: "[[" + offer.words + "]]" }));
    const first = names.length > 0 ? dates.length : dates.findIndex((date) => date.isNamed); // "@tom" may have no account
    return { typed, offers: [...dates, ...names, ...links], closer: " ", first };
  }

  completeIn(/** @type {HTMLTextAreaElement} */ (form.elements.namedItem("text")), completePages, completeMentions);
}
