// The drafts of the editor, which this browser keeps. They are in IndexedDB, because Chromium
// writes localStorage to the disk only about once a minute, and a crash loses the rest.
"use strict";

const drafts = (function () {
  const left = "erwik left ";
  let opened = null;

  // run makes one request, and returns its result when the disk has it.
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

  // put keeps a draft: its key, page, text, base, marker, the time at, and the node to which it went.
  function put(draft) { return run("readwrite", (all) => all.put(draft)); }

  try {
    for (const name of Object.keys(localStorage).filter((name) => name.startsWith(left))) {
      put(JSON.parse(localStorage.getItem(name))).then(() => localStorage.removeItem(name), () => {});
    }
  } catch (_) { /* storage is switched off */ }

  return {
    put,
    // leave keeps a draft of a page that the reader is leaving, for which put would be too slow.
    leave: (draft) => localStorage.setItem(left + draft.key, JSON.stringify(draft)),
    remove: (key) => run("readwrite", (all) => all.delete(key)),
    // move gives the drafts of a page that was renamed to its new name.
    move: (from, to) => run("readwrite", (all) => {
      const found = all.index("page").openCursor(from);
      found.onsuccess = () => {
        if (!found.result) return;
        found.result.update({ ...found.result.value, page: to });
        found.result.continue();
      };
      return found;
    }),
    // by returns the drafts of a logged-in user.
    by: async (user) => (await run("readonly", (all) => all.getAll())).filter((d) => d.user === user),
    // of returns the drafts of a page, the newest first. Those of a logged-in user are only for that user.
    of: async (page) => (await run("readonly", (all) => all.index("page").getAll(page)))
      .filter((d) => !d.user || d.user === document.body.dataset.user).sort((a, b) => b.at - a.at),
  };
})();
