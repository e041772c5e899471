// Asks the node for the users and groups that match what the writer has typed behind "@".

/** @typedef {{name: string, display_name?: string, group?: boolean}} Mentionable */

// No letter precedes the "@", except in scripts that have no spaces.
const mention = /(?:^|[^\p{L}\p{N}\\`/]|[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}])@([\p{L}\p{N}\p{M}._+-]{0,64})$/u;

/**
 * Returns the beginning of the name that a text ends with, if it ends in a mention.
 * @param {string} words
 */
export const typedMention = (words) => mention.exec(words)?.[1];

export class PeopleFinder {
  /** @type {AbortController | null} */
  asking = null;

  /**
   * Resolves to null if a later call or cancel has overtaken it, for visitors, and if the node does not answer.
   * @param {string} words
   * @returns {Promise<Mentionable[] | null>}
   */
  async find(words) {
    this.cancel();
    const { page, user } = document.body.dataset;
    if (!page || !user) return null;
    const { signal } = this.asking = new AbortController();
    const path = page.split("/").map(encodeURIComponent).join("/");
    try {
      const response = await fetch("/-/api/v1/mentionable/" + path + "?" + new URLSearchParams({ q: words }), { signal });
      const { items = [] } = await response.json();
      return signal.aborted ? null : items;
    } catch {
      return null;
    }
  }

  cancel() {
    this.asking?.abort();
  }
}
