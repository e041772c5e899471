// The editor: drafts come back by themselves, saving never leaves the page without an
// answer, and files can be dropped on the text. Without this script the form works too.
"use strict";

(function () {
  const page = document.body.dataset.page;
  const form = document.querySelector("[data-editor]");
  const brought = "#ui:draft="; // before a draft in an address
  const tabs = new BroadcastChannel("erwik drafts"); // asks which drafts are open
  if (form) {
    if (tellZone()) return;
    takeDraft();
    edit(form, null);
    showPart(form.elements.text);
  }

  // tellZone has the node fill in templates with the author's date. It reports whether the page loads again for that.
  function tellZone() {
    const zone = "&zone=" + -new Date().getTimezoneOffset(), query = new URLSearchParams(location.search);
    for (const link of form.querySelectorAll("a[href*='&template=']:not([href*='zone='])")) link.href += zone;
    if (!query.has("template") || query.has("zone")) return false;
    location.replace(location.pathname + location.search + zone + location.hash);
    return true;
  }

  // takeDraft keeps the draft that the reader brings from a node that does not answer.
  function takeDraft() {
    if (!location.hash.startsWith(brought)) return;
    try {
      const { text, base, marker } = JSON.parse(decodeURIComponent(location.hash.slice(brought.length)));
      drafts.put({ key: "brought " + Date.now(), page, text: String(text), base: String(base), marker: String(marker), at: Date.now() }).catch(() => {});
      history.replaceState(null, "", location.pathname + location.search);
    } catch (_) { /* the address was cut */ }
  }

  // showPart puts the cursor at the heading that the reader came from.
  function showPart(text) {
    const plain = (words) => words.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, ""), wanted = plain(decodeURIComponent(location.hash));
    const heading = wanted && Array.from(text.value.matchAll(/^#+ .*$/gm)).find((line) => plain(line[0]) === wanted);
    if (!heading) return;
    const whole = text.value;
    text.value = whole.slice(0, heading.index); // its height is where the heading begins
    const top = text.scrollHeight;
    text.value = whole;
    text.setSelectionRange(heading.index, heading.index);
    text.scrollTop = top > text.clientHeight ? top - text.clientHeight / 4 : 0;
  }

  // edit runs one editor. It continues the draft of the editor before it, if there
  // was one, else the newest that is kept.
  function edit(form, draft) {
    const { text, base, marker, author } = form.elements;
    const status = form.querySelector("[data-draft]");
    const elsewhere = form.querySelector("[data-elsewhere]");
    const preview = document.querySelector("[data-preview]");
    const opened = { text: text.value, base: base.value, marker: marker.value };
    const gone = new AbortController(); // ends the listeners of this editor
    let key = draft ? draft.key : newKey();
    let restored = null, timer = 0, rendering = null, saving = false, kept = true;
    let handed = null; // the node to which the author took the draft, and its text then

    function newKey() { return Date.now().toString(36) + Math.random().toString(36).slice(2, 8); }
    function say(words, ...buttons) { status.textContent = words; status.append(...buttons); }
    function bar(name, words, ...buttons) {
      const b = form.querySelector("[data-" + name + "]"), text = document.createElement("span");
      text.textContent = words;
      b.replaceChildren(text, ...buttons);
      b.hidden = !words;
    }
    function button(label, action) {
      const b = document.createElement("button");
      b.type = "button";
      b.className = "btn";
      b.textContent = label;
      b.addEventListener("click", action);
      return b;
    }

    function current() { return { key, page, user: document.body.dataset.user, text: text.value, base: base.value, marker: marker.value, at: Date.now(), went: handed?.text === text.value ? handed.node : "" }; }
    // keep stores the draft, and returns whether the browser has it.
    async function keep() {
      clearTimeout(timer);
      timer = 0;
      try {
        await drafts.put(current());
        kept = true;
      } catch (_) { kept = false; }
      return kept;
    }
    function forget() {
      clearTimeout(timer);
      timer = 0;
      kept = true;
      return drafts.remove(key).catch(() => {});
    }
    // restore continues the newest draft. If another tab has it open, its answer undoes this.
    async function restore() {
      const all = await drafts.of(page).catch(() => []), isNew = (d) => d.text.trimEnd() !== opened.text.trimEnd();
      all.filter((d) => !isNew(d)).forEach((d) => drafts.remove(d.key).catch(() => {}));
      const old = all.find((d) => isNew(d) && !d.went) ?? all.find(isNew);
      if (!old || text.value !== opened.text) return; // the author was quicker
      if (!old.went) { resume(old); return; }
      const back = button("Bring it back", () => { if (text.value !== opened.text) keep(); resume(old); });
      bar("restored", "Your draft of " + timeOf(old) + " went to " + old.went + ". This is the page as it is saved here.", back, button("Discard draft", () => {
        drafts.remove(old.key).catch(() => {});
        bar("restored", "");
      }));
    }
    function timeOf(draft) { return new Date(draft.at).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "short" }); }
    function resume(old) {
      key = old.key;
      tabs.postMessage({ ask: key });
      text.value = restored = old.text;
      base.value = old.base;
      marker.value = old.marker;
      form.querySelectorAll(".picks").forEach((questions) => questions.remove()); // they were about the other text
      form.classList.remove("choosing");
      form.querySelector("[data-marks]").hidden = !old.marker;
      show();
      const changed = old.base === opened.base ? "" : " The page has changed since then. Saving merges both.";
      bar("restored", "Your unsaved draft of " + timeOf(old) + " is back." + changed, button("Discard draft", () => {
        forget();
        startAgain("");
        say("The draft is discarded.");
      }));
    }
    // startAgain shows the text of the page instead of a draft.
    function startAgain(why) {
      key = newKey();
      text.value = opened.text;
      base.value = opened.base;
      marker.value = opened.marker;
      bar("restored", why);
      show();
    }
    // leave gives the draft back to another tab that has it open.
    function leave() {
      if (text.value === restored) {
        startAgain("You are editing this page in another tab, too. Save there first, or both edits will be merged.");
      } else { // the author has gone on here
        key = newKey();
        keep();
      }
    }

    function show() {
      if (rendering) rendering.abort();
      const mine = rendering = new AbortController();
      fetch("/-/api/v1/preview", {
        method: "POST", signal: mine.signal,
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify({ path: page, text: text.value }),
      }).then((r) => r.ok ? r.json() : null).then((p) => {
        if (!p) return;
        preview.querySelector(".text").innerHTML = p.html; // sanitised by the server
        preview.hidden = false;
        document.dispatchEvent(new Event("wiki:text"));
        scroll();
      }).catch(() => {});
    }

    // scroll moves the preview to the part that the text shows.
    function scroll() {
      const most = text.scrollHeight - text.clientHeight;
      if (most > 0) preview.scrollTop = text.scrollTop / most * (preview.scrollHeight - preview.clientHeight);
    }

    // ready waits for files and pasted text that are on their way. It returns false if a file is missing.
    async function ready() {
      await text.pasting;
      let timer = 0;
      const skipped = new Promise((skip) => {
        timer = setTimeout(() => bar("failed", "A file is still on its way.", button("Save without it", () => skip(true))), 3000);
      });
      const ok = await Promise.race([uploaded(), skipped]);
      clearTimeout(timer);
      if (ok) solved();
      return ok;
    }

    // save sends the form until the node answers. The text stays here and can be
    // changed while the node is down.
    async function save() {
      if (saving) return;
      saving = true;
      for (let pause = 2, sent = null; ; pause = Math.min(2 * pause, 30)) {
        if (!await ready()) {
          saving = false;
          say("Not saved yet, because a file is missing. To save without it, save again.");
          return;
        }
        text.readOnly = true;
        keep();
        if (sent !== null && text.value !== sent) await arrived(sent);
        sent = text.value;
        const body = new URLSearchParams(new FormData(form));
        body.set("action", "save");
        say("Saving …");
        let answer = null, html = "";
        try { // 200 bytes a second is the slowest link that counts as one
          answer = await fetch(form.getAttribute("action"), {
            method: "POST", body, signal: AbortSignal.timeout(20000 + 5 * body.toString().length),
          });
          html = await answer.text();
        } catch (_) { answer = null; }
        text.readOnly = false;
        if (answer && answer.redirected && new URL(answer.url).searchParams.has("saved")) {
          await forget();
          gone.abort();
          location.assign(answer.url + location.hash);
          return;
        }
        const busy = answer && (answer.status > 501 && answer.status < 505 || answer.status === 429 && !html.includes("data-editor"));
        if (answer && !busy) {
          saving = false;
          bar("unsaved", "");
          refused(html, answer);
          return;
        }
        document.dispatchEvent(new CustomEvent("wiki:nodes", { detail: { class: "warn", text: "This node does not answer" } }));
        if (elsewhere) {
          elsewhere.hidden = false;
          packDraft();
        }
        const why = answer ? "This node can't save now." : "Not saved yet: no answer from this node.";
        await new Promise((again) => {
          const timer = setTimeout(again, pause * 1000);
          say("");
          bar("unsaved", why + " Your text is safe in this browser. Trying again in " + pause + " seconds. ",
            button("Try now", () => { clearTimeout(timer); again(); }));
        });
      }
    }

    // packDraft puts the text into the links to other nodes.
    function packDraft() {
      const draft = brought + encodeURIComponent(JSON.stringify({ text: text.value, base: base.value, marker: marker.value }));
      for (const link of elsewhere.children) link.hash = draft;
    }

    // handOver takes the draft to another node. The copy that stays here says where it went.
    async function handOver(click) {
      const link = click.target.closest("a");
      if (!link) return;
      click.preventDefault();
      packDraft();
      handed = { node: link.dataset.node, text: text.value };
      await keep();
      location.assign(link.href);
    }

    // cancel discards the draft. The next page offers to bring it back.
    async function cancel(click) {
      const to = click.currentTarget.href;
      click.preventDefault(); // leaving at once could abort the deletion
      try {
        if (text.value !== opened.text) sessionStorage.setItem("erwik cancelled", JSON.stringify(current()));
      } catch (_) { /* it is too long */ }
      await forget();
      location.assign(to);
    }

    // changed shows the author that somebody else has saved the page.
    async function changed(change) {
      if (change.page !== page || saving || base.value.includes(change.commit)) return;
      const now = await fetch("/-/api/v1/pages/" + encodeURIComponent(page)).then((r) => r.json()).catch(() => ({}));
      if (now.heads && now.heads.join(" ") === base.value) return;
      const who = !now.author || now.author === "anonymous" ? "Anonymous" : now.author;
      bar("news", change.live ? who + " has just saved this page. Your edit will be merged." : who + " has just deleted this page. Your text is safe here.");
    }

    // arrived checks whether a text was saved although its answer was lost. Then the
    // current text is an edit of it.
    async function arrived(sent) {
      try {
        const now = await fetch("/-/api/v1/pages/" + encodeURIComponent(page)).then((r) => r.json());
        if (now.text.trimEnd() === sent.trimEnd()) base.value = now.heads.join(" ");
      } catch (_) { /* the node is still down */ }
    }

    // refused shows the editor with which the node answered.
    function refused(html, answer) {
      const main = new DOMParser().parseFromString(html, "text/html").querySelector("main");
      const next = main && main.querySelector("[data-editor]");
      if (!next) {
        say("Not saved: the answer came from " + answer.url + ". Perhaps you have to log in: open that address in another tab, then save again.");
        return;
      }
      gone.abort();
      document.querySelector("main").replaceWith(main);
      edit(next, { key });
      next.dispatchEvent(new Event("editor", { bubbles: true })); // for the other scripts
      const notice = main.querySelector(".callout");
      if (notice) notice.scrollIntoView({ block: "start" });
    }

    text.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(async () => {
        if (saving) { keep(); return; }
        say(await keep() ? "Draft kept in this browser, " + new Date().toLocaleTimeString() + "."
          : "The draft is NOT kept: the storage of this browser is full. Copy your text before you leave.");
        show();
      }, 300);
    });
    text.addEventListener("scroll", scroll);
    elsewhere?.addEventListener("click", handOver);
    form.addEventListener("formdata", (e) => { // programs expect that the last line has an end, too
      const words = e.formData.get("text");
      if (words && !words.endsWith("\n")) e.formData.set("text", words + "\n");
    });
    form.addEventListener("submit", (e) => {
      e.preventDefault();
      if (!e.submitter || e.submitter.value !== "preview") { save(); return; }
      show();
      preview.scrollIntoView();
    });
    const problems = [];
    const uploaded = acceptFiles(form, say, (problem) => {
      problems.push(problem);
      bar("failed", problems.join(" "), button("Close", solved));
    });
    function solved() {
      problems.length = 0;
      bar("failed", "");
    }
    const here = { signal: gone.signal };
    tabs.addEventListener("message", ({ data }) => {
      if (data.ask === key) tabs.postMessage({ open: key });
      if (data.open === key) leave();
    }, here);
    document.querySelector("[data-cancel]").addEventListener("click", cancel, here);
    document.addEventListener("wiki:change", (e) => changed(e.detail), here);
    window.addEventListener("pagehide", () => { if (timer) drafts.leave(current()); }, here);
    window.addEventListener("beforeunload", (e) => { if (!kept) e.preventDefault(); }, here);
    document.addEventListener("keydown", (e) => {
      if ((e.ctrlKey || e.metaKey) && !e.altKey && e.key.toLowerCase() === "s") {
        e.preventDefault();
        save();
      }
    }, here);

    if (!draft) restore();
    if (marker.value) { // the cursor goes to the first conflict
      const first = text.value.indexOf("<".repeat(Number(marker.value)));
      text.focus({ preventScroll: true });
      text.setSelectionRange(Math.max(first, 0), Math.max(first, 0));
    }
    if (text.value !== "") show();
  }
})();
