// Asks the node for the pages that match what the writer has typed.

/** @typedef {{path: string, title: string, link: string}} Suggestion link is how a wikilink names the page. */

/**
 * Returns the words for a link to a page: its title, or "" if that is its name or cannot stand in a wikilink.
 * @param {Suggestion} page
 */
export const labelOf = ({ path, title }) => title === path.split("/").pop() || /[[\]|]/.test(title) ? "" : title;

/**
 * @param {Suggestion} page
 * @param {() => void} pick
 */
export const choiceOf = (page, pick) => ({ label: labelOf(page) || page.path, hint: labelOf(page) && page.path, pick });

export class PageFinder {
  /** @type {AbortController | null} */
  asking = null;

  /**
   * Resolves to null if a later call or cancel has overtaken it, and to no pages if the node does not answer.
   * @param {string} words
   * @returns {Promise<Suggestion[] | null>}
   */
  async find(words) {
    this.cancel();
    const { signal } = this.asking = new AbortController();
    try {
      const response = await fetch("/-/api/v1/suggest?" + new URLSearchParams({ q: words, limit: "6" }), { signal });
      const { items = [] } = await response.json();
      return signal.aborted ? null : items;
    } catch {
      return signal.aborted ? null : [];
    }
  }

  cancel() {
    this.asking?.abort();
  }
}
