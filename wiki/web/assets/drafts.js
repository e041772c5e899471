// The drafts of pages, comments and drawings, which this browser keeps. They are in IndexedDB, because Chromium
// writes localStorage to the disk only about once a minute, and a crash loses the rest.
"use strict";

/** @typedef {{text: string, base?: string, naming?: Record<string, string>}} SentText */

/**
 * @typedef {object} Draft
 * @property {string} key
 * @property {string} page for a comment, see drafts.commentsOf. It is "-/new" while the page has no name.
 * @property {Record<string, string>} [naming] holds the title and the folder of such a page.
 * @property {string} [user] hides it from all others.
 * @property {string} text
 * @property {number} at
 * @property {string} [base] holds the heads on which the text builds.
 * @property {string} [marker] is the length of its conflict markers.
 * @property {string} [summary] says what has changed.
 * @property {SentText} [sent] is what the writer has sent to the node without getting an answer.
 * @property {string} [went] is the node to which the writer took it.
 * @property {string} [start] is the template or old revision that it began with.
 * @property {string} [continues] is the ID of the offline edit that it includes.
 * @property {Record<string, string>} [about] holds the thread and the passage of a comment, or the file that a drawing builds on.
 */

const drafts = (function () {
  const left = "erwik left ", brought = "erwik brought ", inAddress = "#ui:draft=";
  /** @type {Promise<IDBDatabase> | undefined} */
  let opened;

  /**
   * run makes one request, and returns its result when the disk has it.
   * @template T
   * @param {IDBTransactionMode} mode
   * @param {(all: IDBObjectStore) => IDBRequest<T>} request
   * @returns {Promise<T>}
   */
  async function run(mode, request) {
    opened ??= new Promise((done, fail) => {
      const open = indexedDB.open("erwik", 1);
      open.onupgradeneeded = () => open.result.createObjectStore("drafts", { keyPath: "key" }).createIndex("page", "page");
      open.onsuccess = () => done(open.result);
      open.onerror = () => fail(open.error);
    });
    const change = (await opened).transaction("drafts", mode), answer = request(change.objectStore("drafts"));
    return new Promise((done, fail) => {
      change.oncomplete = () => done(answer.result);
      change.onabort = () => fail(change.error);
    });
  }

  /** @param {Draft} draft */
  const put = (draft) => run("readwrite", (all) => all.put(draft));
  /** commentsOf returns the name under which a page's comments are kept. No page can have it. @param {string} page */
  const commentsOf = (page) => "-/comments/" + page;
  /** sharedOf returns the same for the drafts of people who write a page together. @param {string} page */
  const sharedOf = (page) => "-/together/" + page;
  /** drawingsOf returns the same for the drawings of a page. @param {string} page */
  const drawingsOf = (page) => "-/drawings/" + page;

  /** @param {string} from @param {string} to */
  const move = (from, to) => run("readwrite", (all) => {
    const found = all.index("page").openCursor(from);
    found.onsuccess = () => {
      found.result?.update({ ...found.result.value, page: to });
      found.result?.continue();
    };
    return found;
  });

  // receive holds the draft in the address for this tab's editor. A login may come first, and would drop it.
  function receive() {
    const next = location.pathname === "/-/login" && new URLSearchParams(location.search).get("next");
    const page = decodeURIComponent(new URL(next || location.href, location.href).pathname.slice(1));
    sessionStorage.setItem(brought + page, decodeURIComponent(location.hash.slice(inAddress.length)));
    history.replaceState(null, "", location.pathname + location.search);
  }

  try {
    if (location.hash.startsWith(inAddress)) receive();
  } catch { /* the address was cut; the first node's editor still has the draft */ }
  try {
    for (const name of Object.keys(localStorage).filter((name) => name.startsWith(left))) {
      put(JSON.parse(localStorage[name])).then(() => localStorage.removeItem(name), () => {});
    }
  } catch { /* storage is switched off */ }

  return {
    put,
    commentsOf,
    sharedOf,
    drawingsOf,
    newKey: () => Date.now().toString(36) + Math.random().toString(36).slice(2, 8),
    /** leave keeps a draft while its page closes, for which put would be too slow. @param {Draft} draft */
    leave(draft) {
      try {
        localStorage.setItem(left + draft.key, JSON.stringify(draft));
      } catch { // it is full or switched off
        put(draft).catch(() => {});
      }
    },
    /** @param {string} key */
    remove: (key) => run("readwrite", (all) => all.delete(key)),
    /** move gives the drafts of a page that was renamed to its new name. @param {string} from @param {string} to */
    move: (from, to) => Promise.all([move(from, to), ...[commentsOf, sharedOf, drawingsOf].map((kind) => move(kind(from), kind(to)))]),
    /** by returns the drafts of a logged-in user. @param {string} user @returns {Promise<Draft[]>} */
    by: async (user) => (await run("readonly", (all) => all.getAll())).filter((d) => d.user === user),
    /** of returns the reader's drafts of a page, or of all, the newest first. @param {string} [page] @returns {Promise<Draft[]>} */
    of: async (page) => (await run("readonly", (all) => all.index("page").getAll(page)))
      .filter((d) => !d.user || d.user === document.body.dataset.user).sort((a, b) => b.at - a.at),
    /** asFragment packs a draft for the address of another node's editor. @param {Draft} draft */
    asFragment: ({ text, base, marker, naming, summary }) => inAddress + encodeURIComponent(JSON.stringify({ text, base, marker, naming, summary })),
    /** adopt keeps what this tab has brought from another node. @param {string} name is the page's name there. @param {string} page */
    async adopt(name, page) {
      const packed = sessionStorage.getItem(brought + name);
      if (!packed) return;
      const { text, base, marker, naming, summary } = JSON.parse(packed), { user } = document.body.dataset;
      const at = Date.now();
      await put({ key: "brought " + at, page, user, text: String(text), base: String(base), marker: String(marker), naming, summary, at });
      sessionStorage.removeItem(brought + name);
    },
  };
})();
