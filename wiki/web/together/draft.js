// The draft of a tab in a session. It has a kind of its own: as an ordinary draft, its shared text would be saved twice.
/* global drafts */

/** @import { Client, StoredClient } from "./client.js" */
/** @typedef {Draft & {ticket: string, client: StoredClient}} SharedDraft */

/** How often, in milliseconds, it is written while anybody types. */
const keepEvery = 500;
/** How long another tab has to say that it has a draft open. */
const answerTime = 300;
const keyOfTab = "erwik together";

/** @param {string | null} key */
function rememberInTab(key) {
  try {
    if (key) sessionStorage.setItem(keyOfTab, key);
    else sessionStorage.removeItem(keyOfTab);
  } catch { /* storage is switched off */ }
}

/**
 * Returns the drafts of a page that no other tab has open, and says which this tab had before it was reloaded.
 * @param {string} page
 */
export async function leftDrafts(page) {
  const all = /** @type {SharedDraft[]} */ (await drafts.of(drafts.sharedOf(page)).catch(() => []));
  if (all.length === 0) return [];
  const tabs = new BroadcastChannel("erwik drafts");
  const open = new Set();
  tabs.addEventListener("message", ({ data }) => open.add(data.open));
  for (const { key } of all) tabs.postMessage({ ask: key });
  await new Promise((done) => setTimeout(done, answerTime));
  tabs.close();
  return all.filter(({ key }) => !open.has(key)).map((draft) => ({ draft, isOfTab: sessionStorage.getItem(keyOfTab) === draft.key }));
}

export class Keeper {
  /**
   * @param {string} key
   * @param {() => {page: string, ticket: string, client: Client, summary: string}} read
   * @param {AbortSignal} ended
   */
  constructor(key, read, ended) {
    this.key = key;
    this.read = read;
    this.ended = ended;
    this.isKept = true;
    this.timer = 0;
    this.writing = 0;
    const tabs = new BroadcastChannel("erwik drafts");
    tabs.addEventListener("message", ({ data }) => data.ask === key && tabs.postMessage({ open: key }));
    ended.addEventListener("abort", () => tabs.close());
    addEventListener("pagehide", () => (this.timer || this.writing > 0) && drafts.leave(this.current()), { signal: ended });
    rememberInTab(key);
  }

  /** @returns {SharedDraft} */
  current() {
    const { page, ticket, client, summary } = this.read();
    const { user } = document.body.dataset;
    return { key: this.key, page: drafts.sharedOf(page), user, text: client.doc.toString(), summary, at: Date.now(), ticket, client: client.store() };
  }

  keepSoon() {
    this.timer ||= setTimeout(() => this.ended.aborted || this.keep(), keepEvery);
  }

  async keep() {
    clearTimeout(this.timer);
    this.timer = 0;
    this.writing++;
    this.isKept = await drafts.put(this.current()).then(() => true, () => false);
    this.writing--;
  }

  /** Lets the next editor of the page find the draft, but not take it for this tab's. */
  async leave() {
    rememberInTab(null);
    await this.keep();
  }

  async forget() {
    clearTimeout(this.timer);
    rememberInTab(null);
    await drafts.remove(this.key).catch(() => {});
  }
}
