// The service worker. It keeps copies of pages, serves them while the node is unreachable, and sends the edits
// that were made meanwhile. The node names the reader and a tag of their rights in each response: when either
// changes, all copies go. Unsent edits stay, and are sent only for the user who made them.
"use strict";

const shell = "/-/offline", stateKey = "/-/offline/state";
const limits = { visited: 500, inFolders: 2000, images: 100, imageBytes: 5 << 20, sent: 100 };
const patience = 8000, refreshEvery = 10 * 60000; // ms
const tr = (message) => message; // the page translates it
const pagePath = (name) => "/" + name.split("/").map(encodeURIComponent).join("/");
const apiPath = (name) => "/-/api/v1/pages" + pagePath(name);
const userOf = (reader) => reader.split("/")[0];
const inFolder = (name, folder) => folder === "/" || (name + "/").startsWith(folder + "/");
const copyOf = (address) => caches.match(address, { cacheName: "copies", ignoreVary: true });
const originalOf = (picture) => picture.replace(/\?width=\d+$/, "");
const smallOf = (photo) => originalOf(photo) + "?width=400"; // the one copy that is kept, which has 800 pixels

// The state: reader; pages, each with name, title, version, parts and the time it was kept; whether the visual
// editor was used, and which parts of Mermaid; and the folders, edits, sent edits and notes of all users.
// See OfflineState in offline.js.
async function readState() {
  const stored = await caches.match(stateKey, { cacheName: "state" });
  return stored ? stored.json() : { reader: "/", pages: [], folders: [], edits: [], shellParts: [], refreshed: 0 };
}

// update changes the state and the copies, while nothing else does. It removes the parts that fall out of use.
function update(change) {
  return navigator.locks.request("state", async () => {
    const state = await readState(), copies = await caches.open("copies");
    const used = () => new Set([...state.shellParts, ...state.pages.flatMap((page) => page.parts)]), before = used();
    await change(state, copies);
    const after = used();
    await Promise.all([...before].filter((part) => !after.has(part)).map((part) => copies.delete(part, { ignoreVary: true })));
    await (await caches.open("state")).put(stateKey, Response.json(state));
  });
}

async function ownState() {
  const state = await readState(), own = (item) => item.user === userOf(state.reader);
  const needsLogin = (edit) => own(edit) ? edit.needsLogin : userOf(state.reader) === "";
  return {
    ...state, folders: state.folders.filter(own).map((folder) => folder.name), edits: state.edits.filter(own),
    notes: (state.notes ?? []).filter(own), sent: (state.sent ?? []).filter(own), needLogin: state.edits.filter(needsLogin).length,
  };
}

// noteReader drops all copies if a response is for another reader. The same user's pages are fetched again later.
async function noteReader(response) {
  const reader = response.headers.get("Erwik-Reader");
  if (!reader || response.status >= 500 || reader === (await readState()).reader) return;
  await update((state) => {
    const again = userOf(reader) === userOf(state.reader) ? state.pages.map((page) => page.name).concat(state.again ?? []) : [];
    Object.assign(state, { reader, again, pages: [], shellParts: [], refreshed: 0 });
  });
}

// isAway tells an error of the node, or of a proxy in front of it, from a response of the wiki.
const isAway = (response) => response.status >= 500 || response.status >= 404 && !response.headers.has("Erwik-Reader");
const evict = (name) => update((state) => { state.pages = state.pages.filter((page) => page.name !== name); });

async function ask(address) {
  const response = await fetch(address, { redirect: "manual", signal: AbortSignal.timeout(refreshEvery) });
  if (isAway(response)) throw new Error(tr("This node does not respond."));
  await noteReader(response);
  return response;
}

// diagramPartsOf returns the addresses of the parts of Mermaid that this browser has used. Only Mermaid can tell which
// a page needs, and nobody may have opened the pages of a marked folder. So whoever marks one gets all parts.
async function diagramPartsOf(html) {
  const list = html.match(/ data-diagram-parts="(\/-\/static\/[^"]+)/)?.[1];
  if (!list) return [];
  const { diagramParts = [], folders } = await ownState();
  const all = await (await copyOf(list) ?? await fetch(list)).json();
  return all.filter((part) => folders.length > 0 || diagramParts.includes(part)).map((part) => new URL(part, location.origin + list).pathname);
}

// partsOf fetches the scripts, styles and images of a page. A part that is kept already has no response.
async function partsOf(html) {
  const hasFormulas = /class="math"|data-language="math"/i.test(html), hasDiagrams = /data-language="mermaid"/i.test(html);
  const { usesVisual, folders } = await ownState();
  const attributes = ["src", "href", (usesVisual || folders.length > 0) && "data-visual-script", hasFormulas && "data-math-\\w+", hasDiagrams && "data-diagram-\\w+"];
  if (folders.length > 0) attributes.push("data-sort-script");
  const find = (pattern) => new Set(Array.from(html.matchAll(pattern), (match) => match[1].replaceAll("&#39;", "'").replaceAll("&amp;", "&")));
  const parts = new Map();
  const named = find(new RegExp(` (?:${attributes.filter(Boolean).join("|")})="(/-/static/[^"#]+)`, "g"));
  for (const asset of [...named, ...hasDiagrams ? await diagramPartsOf(html) : []]) {
    parts.set(asset, await copyOf(asset) ? null : await fetch(asset));
  }
  const macros = hasFormulas ? find(/ data-macros="([^"]+)/g) : [];
  const photos = find(/<img [^>]*?src="(\/-\/files\/[^"]+)"[^>]* srcset="/g);
  const images = [...find(/<img [^>]*?src="(\/-\/files\/[^"]+)/g)].map((image) => photos.has(image) || image !== originalOf(image) ? smallOf(image) : image);
  for (const image of [...macros, ...new Set(images)].slice(0, limits.images)) {
    const response = await fetch(image, { headers: { Purpose: "prefetch" } }); // a node without room fetches no file for this
    if (response.status === 200 && response.headers.get("Content-Length") <= limits.imageBytes) parts.set(image, new Response(await response.blob(), response));
    else response.body?.cancel();
  }
  return parts;
}

// store saves a page with its parts, unless the reader has changed since it was fetched.
async function store(address, response, more, enter) {
  const parts = new Map([...await partsOf(await response.clone().text()), [address, response], ...more]);
  await update(async (state, copies) => {
    if (state.reader !== response.headers.get("Erwik-Reader")) return;
    try {
      for (const [part, body] of parts) if (body?.ok) await copies.put(part, body);
    } catch (full) {
      await Promise.all([address, ...more.map(([part]) => part)].map((part) => copies.delete(part)));
      throw full;
    }
    enter(state, [...parts.keys()]);
  });
}

// keep makes one copy of a page at a time, lest an earlier one with fewer parts replace a later one.
const keep = (name) => navigator.locks.request("keep " + name, () => copyPage(name));

async function copyPage(name) {
  const [html, json] = [await ask(pagePath(name)), await ask(apiPath(name))];
  if (!html.ok || !json.ok) return evict(name);
  const { title, heads } = await json.clone().json(), { folders } = await ownState();
  const hasTables = (await html.clone().text()).includes('<div class="register"'); // of other pages, so its version says too little
  return store(pagePath(name), html, [[apiPath(name), json]], (state, parts) => {
    let visited = 0;
    state.pages = [{ name, title, version: heads.join(), hasTables, parts, kept: Date.now() }, ...state.pages.filter((page) => page.name !== name)]
      .filter((page) => folders.some((folder) => inFolder(page.name, folder)) || visited++ < limits.visited);
  });
}

async function listFolders(folders) {
  const versions = new Map();
  for (const folder of folders) {
    for (let cursor = ""; cursor !== null;) {
      const response = await ask("/-/api/v1/pages?" + new URLSearchParams({ order: "name", limit: 1000, prefix: folder === "/" ? "" : folder, cursor }));
      const { items = [], next = null } = response.ok ? await response.json() : {};
      for (const { path, heads } of items) if (inFolder(path, folder)) versions.set(path, heads.join());
      if (versions.size > limits.inFolders) throw new Error(tr("Folders with more than 2000 pages in all cannot be kept."));
      cursor = next;
    }
  }
  return versions;
}

// refresh brings the shell and the marked folders up to date, unless that was done lately.
function refresh() {
  return navigator.locks.request("refresh", async () => {
    if (Date.now() - (await readState()).refreshed < refreshEvery) return;
    const response = await ask(shell);
    if (!response.ok) return;
    await store(shell, response, [], (state, parts) => { state.shellParts = parts; });
    const { folders, pages, again = [] } = await ownState(), wanted = await listFolders(folders);
    const have = new Map(pages.filter((page) => folders.some((folder) => inFolder(page.name, folder))).map((page) => [page.name, page.version]));
    const outdated = [...have.keys(), ...wanted.keys()].filter((name) => have.get(name) !== wanted.get(name));
    const withTables = pages.filter((page) => page.hasTables).map((page) => page.name);
    for (const name of new Set([...again, ...outdated, ...withTables])) await keep(name);
    await update((state) => {
      const sameReader = state.reader === response.headers.get("Erwik-Reader"); // else a login has dropped the copies
      if (sameReader) Object.assign(state, { again: [], refreshed: Date.now() });
    });
  });
}

// isInConflict reports whether the versions of a page do not merge. In doubt, the writer is asked to look.
const isInConflict = (name) => fetch(apiPath(name)).then((response) => response.json()).then((page) => page.conflict ?? true, () => true);

// sendEdit saves an edit. One that conflicts becomes a listed conflict; one that is refused stays here.
// Its commit has exactly its text, so that a draft which continues it has a true base.
async function sendEdit({ id, user, page, text, base, author, summary, language = "en" }) {
  const response = await fetch(apiPath(page) + "?verbatim=1&merge=1", {
    method: "PUT", redirect: "manual", headers: { "Content-Type": "application/json", "Erwik-Expect-User": user, "Erwik-Language": language },
    body: JSON.stringify({ text, base, author, summary: summary || "edited offline", keep_both: true }),
  });
  const saved = response.type === "opaqueredirect" ? { code: "no_token", detail: tr("a proxy asks for a login") } : await response.json();
  if (!response.ok || !saved.commit) {
    const refusal = { problem: saved.detail, needsLogin: saved.code === "no_token" };
    return update((state) => { state.edits = state.edits.map((edit) => edit.id === id ? { ...edit, ...refusal } : edit); });
  }
  const { path, commit, heads, merged, warning, warnings = [] } = saved;
  const notes = [warning, ...warnings.map((text) => "it was merged; please check it, since " + text)].filter(Boolean);
  const conflict = heads.length > 1 && notes.length === 0 && await isInConflict(path);
  if (conflict) notes.push("it conflicts with another one");
  await update((state) => {
    state.edits = state.edits.filter((edit) => edit.id !== id);
    state.sent = [...state.sent ?? [], { id, user, conflict, base: merged ? undefined : [commit] }].slice(-limits.sent);
    state.notes = [...state.notes ?? [], ...notes.map((text) => ({ user, page: path, warning: text, conflict }))];
  });
  await keep(page);
}

function sendEdits() {
  return navigator.locks.request("send", async () => {
    for (const edit of (await ownState()).edits) await sendEdit(edit);
  });
}

const requests = {
  state: () => {},
  // told forgets the notes that the reader has dismissed. A page of an older release means all.
  told: ({ notes }) => update((state) => {
    const isTold = (note) => notes?.some(({ page, warning }) => page === note.page && warning === note.warning) ?? true;
    state.notes = (state.notes ?? []).filter((note) => note.user !== userOf(state.reader) || !isTold(note));
  }),
  // keepVisual makes the visual editor a part of the shell.
  keepVisual: async () => {
    if ((await readState()).usesVisual) return;
    await navigator.locks.request("refresh", () => update((state) => { Object.assign(state, { usesVisual: true, refreshed: 0 }); }));
    await refresh();
  },
  // keepDiagramPart adds a part of Mermaid to the copy of a page, if there is one, and to later copies with diagrams.
  keepDiagramPart: async ({ page, part }) => {
    await update((state) => { state.diagramParts = [...new Set(state.diagramParts).add(part)]; });
    await navigator.locks.request("keep " + page, async () => {
      const kept = (await readState()).pages.find(({ name }) => name === page);
      if (kept && !kept.parts.some((address) => address.endsWith("/" + part))) await copyPage(page);
    });
  },
  sync: async ({ page }) => {
    await sendEdits();
    if (page) await keep(page);
    await refresh();
  },
  reconnect: () => ask(shell).then(sendEdits),
  mark: async ({ folder, on }) => {
    if (on) await listFolders([folder, ...(await ownState()).folders]);
    await navigator.locks.request("refresh", () => update((state) => {
      const user = userOf(state.reader);
      state.folders = state.folders.filter((f) => f.user !== user || f.name !== folder).concat(on ? { user, name: folder } : []);
      state.refreshed = 0;
    }));
    await refresh();
  },
  // queue replaces the edit that the editor began with. One from another tab stays, and is merged by the node.
  queue: ({ edit, replaces }) => update((state) => {
    state.edits = state.edits.filter((old) => old.id !== replaces).concat(edit ? { ...edit, id: crypto.randomUUID() } : []);
  }),
  clear: () => update(async (state) => {
    const others = (item) => item.user !== userOf(state.reader);
    Object.assign(state, { folders: state.folders.filter(others), edits: state.edits.filter(others), notes: (state.notes ?? []).filter(others), sent: [], pages: [], again: [], shellParts: [], refreshed: 0, reader: "/" });
    await caches.delete("copies");
  }),
};

async function asOffline(copy) {
  return new Response((await copy.text()).replace("<body", "<body data-offline"), copy);
}

async function navigate(request, { pathname, search }) {
  const name = pathname === "/" ? "Home" : decodeURIComponent(pathname.slice(1)), fetched = fetch(request).catch(() => null);
  const copy = pathname.startsWith("/-/") ? null : await copyOf(pagePath(name));
  const hurried = copy && (search === "" || search === "?edit") || pathname === shell && await copyOf(shell);
  const response = await Promise.race([fetched, new Promise((late) => { if (hurried) setTimeout(late, patience); })]);
  if (response && !isAway(response)) {
    await noteReader(response);
    if (copy && !search && !response.ok) await evict(name);
    return response;
  }
  const substitute = copy && !search ? copy : !response?.headers.has("X-Request-Id") && await copyOf(shell); // an error page of the node says more
  return substitute ? asOffline(substitute) : await fetched ?? Response.error();
}

// image answers with what is kept of a picture, in whatever width, if the node does not answer.
async function image(request) {
  const { url } = request, copy = await copyOf(url) ?? await copyOf(originalOf(url)) ?? await copyOf(smallOf(url)), fetched = fetch(request);
  if (!copy) return fetched;
  const response = await Promise.race([fetched.catch(() => null), new Promise((late) => setTimeout(late, patience))]);
  return response && (response.ok || response.status < 500 && response.headers.has("Content-Security-Policy")) ? response : copy;
}

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (e) => e.waitUntil(self.clients.claim()));
self.addEventListener("message", (e) => e.waitUntil((async () => {
  // Each request gets an answer, also with broken storage: a locked editor may be waiting for it.
  const problem = await Promise.resolve(e.data).then(requests[e.data.type]).then(() => "", (error) => error.message);
  const state = await ownState().catch((error) => ({ pages: [], folders: [], edits: [], problem: error.message }));
  e.ports[0].postMessage({ problem, ...state });
})()));
self.addEventListener("fetch", (e) => {
  const { request } = e, url = new URL(request.url);
  const respond = (response) => e.respondWith(response.catch(() => fetch(request))); // broken storage must not break the wiki
  if (request.method !== "GET" || url.origin !== location.origin) return;
  if (url.pathname.startsWith("/-/static/")) respond(copyOf(url.pathname).then((copy) => copy ?? fetch(request)));
  else if (url.pathname.startsWith("/-/files/") && request.destination === "image") respond(image(request));
  else if (url.search === "?macros" && request.mode !== "navigate") respond(image(request));
  else if (request.mode === "navigate" && !/^\/-\/(call\/|api\/|export\/|files\/.|guest\/.|login\/oidc)/.test(url.pathname)) respond(navigate(request, url));
});
