// The dialog in which people draw. Excalidraw runs in its frame (../drawing). To this script a drawing is only a string,
// so nothing of an uploaded file enters the page.
/* global button, drafts, drawingCopies, drawingFiles, element, pagePath, whyFailed */

const draftAfter = 500, patience = 60000; // ms

/**
 * draw opens the dialog, and resolves when it closes.
 * @param {DrawingTask} task
 * @param {string} frameAddress
 * @param {DrawingHost} [host] is missing while the page is only read.
 * @returns {Promise<SavedDrawing | null>}
 */
export function draw(task, frameAddress, host) {
  const board = new Board(task, frameAddress, host);
  board.load(() => board.start());
  return new Promise((done) => board.dialog.addEventListener("close", () => done(board.isCopy ? null : board.saved)));
}

/** @param {unknown} error */
const reasonOf = (error) => error instanceof Error ? error.message : String(error);

class Board {
  /** @type {DrawingFile | null} what the drawing builds on; null for a new one */
  base = null;
  /** @type {SavedDrawing | null} */
  saved = null;
  /** @type {Draft | null} the draft that it began with, until it has one of its own */
  restored = null;
  draftKey = drafts.newKey();
  draftTimer = 0;
  isChanged = false;

  /** @param {DrawingTask} task @param {string} frameAddress @param {DrawingHost} [host] */
  constructor(task, frameAddress, host) {
    this.task = task;
    this.host = host;
    this.page = host?.page() ?? document.body.dataset.page ?? "";
    this.isCopy = task.isCopy ?? false;
    this.newName = ""; // of the file for a new drawing or a copy
    this.heading = element("h2", {}, tr("Drawing"));
    this.frame = element("iframe", { src: frameAddress, title: "Excalidraw" });
    this.loaded = new Promise((done) => { this.frame.onload = done; });
    this.bar = element("div", { role: "alert" });
    this.saveButton = button(tr("Save"), () => this.save());
    this.saveButton.classList.add("go");
    const header = element("header", { role: "none" }, this.heading, button(tr("Close"), () => this.askToClose()), this.saveButton);
    /** @type {HTMLDialogElement} */
    this.dialog = element("dialog", { className: "board", ariaLabel: tr("Drawing") }, header, this.bar, this.frame);
    this.listen();
    this.setBusy(true);
    document.body.append(this.dialog);
    this.dialog.showModal();
  }

  listen() {
    const closing = new AbortController(), { signal } = closing;
    addEventListener("message", ({ source, data }) => {
      if (source !== this.frame.contentWindow) return;
      if (data === "changed") this.noteChange();
      if (data === "save") this.save();
    }, { signal });
    addEventListener("beforeunload", (event) => { if (this.isChanged) event.preventDefault(); }, { signal });
    addEventListener("keydown", (event) => {
      event.stopPropagation(); // the keys of the page would leave it
      if (!(event.ctrlKey || event.metaKey) || event.key !== "s") return;
      event.preventDefault();
      this.save();
    }, { signal, capture: true });
    this.dialog.oncancel = (event) => {
      event.preventDefault();
      this.askToClose();
    };
    this.dialog.onclose = () => {
      closing.abort();
      clearTimeout(this.draftTimer);
      this.dialog.remove();
    };
  }

  /** ask sends a request to the frame. @param {"start" | "add" | "picture" | "draft"} request @returns {Promise<string>} */
  ask(request, argument = "") {
    const { port1, port2 } = new MessageChannel();
    this.frame.contentWindow?.postMessage({ request, argument }, "*", [port2]);
    return new Promise((done, fail) => {
      const timer = setTimeout(() => fail(new Error(whyFailed(null))), patience); // a frame does not tell that it failed to load
      port1.onmessage = ({ data }) => {
        clearTimeout(timer);
        port1.close();
        if (data.error) fail(new Error(data.error));
        else done(String(data.result));
      };
    });
  }

  /** tell fills the bar, or hides it without words. @param {"" | "warn" | "bad"} kind @param {string} words @param {...Node} buttons */
  tell(kind, words, ...buttons) {
    this.bar.className = "bar " + kind;
    this.bar.replaceChildren(element("span", {}, words), ...buttons);
    this.bar.hidden = !words;
  }

  /** setBusy keeps the writer from drawing what a running save would miss. @param {boolean} isBusy */
  setBusy(isBusy) {
    this.frame.inert = isBusy;
    this.saveButton.disabled = isBusy;
    if (isBusy) this.frame.blur();
    else this.frame.focus();
  }

  /** load runs a step that puts something on the board, and shows why it failed. @param {() => Promise<void>} step */
  async load(step) {
    this.tell("", tr("Loading …"));
    try {
      await step();
    } catch (error) {
      this.tell("bad", tr("Not loaded: %s", reasonOf(error)));
      this.frame.hidden = this.frame.inert; // it never opened
    }
  }

  async start() {
    const { address } = this.task;
    const file = address ? await drawingFiles.find(address) : null;
    if (address && !file) throw new Error(tr("the file is gone, or closed to you."));
    if (file && !this.isCopy && !await this.isOwn(file)) this.isCopy = await this.askToCopy(file);
    if (this.isCopy && !this.host) {
      this.dialog.close();
      return location.assign(`${pagePath(this.page)}?edit#copy=${address}`);
    }
    this.heading.textContent = file && !this.isCopy ? file.path : await this.newPath();
    const draft = await drawingFiles.draftOf(file, this.page, this.isCopy);
    await this.loaded;
    await this.ask("start", document.documentElement.lang);
    if (draft) await this.restore(draft);
    else if (file) await this.addFile(file);
    else this.tell("", "");
    this.setBusy(false);
  }

  /** isOwn reports whether a file lies directly below the page. Any other may have other readers. @param {DrawingFile} file */
  async isOwn({ path }) {
    const folder = this.page === "-/new" ? await this.host?.folder() : this.page + "/";
    return Boolean(folder) && folder === path.slice(0, path.lastIndexOf("/") + 1);
  }

  /** askToCopy resolves to false if the writer chooses to change a file that is not the page's. @param {DrawingFile} file @returns {Promise<boolean>} */
  async askToCopy({ path }) {
    this.heading.textContent = path;
    const isCopy = await new Promise((choose) => {
      const copy = button(tr("Edit a copy for this page"), () => choose(true));
      const words = tr("%s does not belong to this page. If you change the original, all its readers will see the change.", path);
      this.tell("warn", words, copy, button(tr("Change the original"), () => choose(false)));
      copy.classList.add("go");
      copy.focus();
    });
    this.tell("", tr("Loading …"));
    return isCopy;
  }

  /** newPath resolves to the file for a new drawing or a copy. It follows a rename of the page. */
  async newPath() {
    const folder = await this.host?.folder();
    if (folder === undefined) throw new Error(tr("files cannot be added offline."));
    if (folder === "" && this.page === "-/new") throw new Error(tr("the page needs a title of its own first."));
    this.newName ||= `Drawing ${this.host?.now()}.excalidraw.svg`; // the time keeps apart what people draw at disconnected nodes
    return folder + this.newName;
  }

  /** @param {string} source is an SVG, or the text of a draft. */
  async add(source) {
    const objection = await this.ask("add", source);
    if (objection === "incomplete") throw new Error(tr("this drawing has parts that would be lost here."));
    if (objection) throw new Error(tr("this picture has no scene that can be edited. Excalidraw adds one with “Embed scene”."));
  }

  /** addFile puts all versions of a file beside what is on the board. Only then may a save replace them. @param {DrawingFile} file */
  async addFile(file) {
    const versions = await drawingFiles.versionsOf(file);
    if (versions.length === 0) throw new Error(tr("the file is gone, or closed to you."));
    for (const version of versions) await this.add(version);
    this.base = this.isCopy ? { ...file, heads: "" } : file;
    if (versions.length === 1 && !this.isChanged) return this.tell("", "");
    this.tell("warn", tr("The versions stand side by side. Saving keeps all that is not deleted."));
    if (this.isChanged) this.noteChange();
  }

  /** @param {Draft} draft */
  async restore(draft) {
    await this.add(draft.text);
    this.restored = draft;
    this.base = this.task.address ? /** @type {DrawingFile} */ (draft.about) : null;
    this.isChanged = true;
    this.tell("", tr("This is the unsaved drawing that this browser has kept."), button(tr("Discard"), () => this.closeWithoutDraft()));
  }

  noteChange() {
    this.isChanged = true;
    this.draftTimer ||= setTimeout(() => this.keepDraft(), draftAfter);
  }

  /** keepDraft reports whether the browser has stored the drawing. */
  async keepDraft() {
    clearTimeout(this.draftTimer);
    this.draftTimer = 0;
    try {
      const about = this.base ?? undefined, text = await this.ask("draft"), { user } = document.body.dataset;
      if (!this.isChanged) return true; // it was saved or discarded meanwhile
      await drafts.put({ key: this.draftKey, page: drafts.drawingsOf(this.page), user, text, about, at: Date.now() });
      if (this.restored) await drafts.remove(this.restored.key);
      this.restored = null;
      return true;
    } catch {
      this.tell("warn", tr("This browser cannot keep a draft of the drawing."), this.downloadButton());
      return false;
    }
  }

  async closeWithoutDraft() {
    this.isChanged = false;
    await Promise.allSettled([drafts.remove(this.draftKey), this.restored && drafts.remove(this.restored.key)]);
    this.dialog.close();
  }

  askToClose() {
    if (!this.isChanged) return this.dialog.close();
    const keep = button(tr("Keep as a draft"), async () => {
      if (await this.keepDraft()) this.dialog.close();
    });
    this.tell("warn", tr("The drawing is not saved yet."), keep, button(tr("Discard"), () => this.closeWithoutDraft()));
  }

  downloadButton() {
    return button(tr("Download"), async () => {
      // As an SVG, the blob would be a document of the wiki's origin.
      const href = URL.createObjectURL(new Blob([await this.ask("picture")], { type: "application/octet-stream" }));
      element("a", { href, download: tr("Drawing") + ".excalidraw.svg" }).click();
      setTimeout(() => URL.revokeObjectURL(href), patience);
    });
  }

  async save() {
    if (this.saveButton.disabled) return;
    this.setBusy(true);
    this.tell("", tr("Saving …"));
    try {
      await this.send();
    } catch (error) {
      this.newName = ""; // it may be taken
      this.tell("bad", tr("Not saved: %s", reasonOf(error)), this.downloadButton());
    }
    if (!this.saved) this.setBusy(false);
  }

  async send() {
    const svg = await this.ask("picture");
    if (!svg) return this.tell("warn", tr("Not saved: %s", tr("the drawing is empty.")));
    const target = this.base?.heads ? this.base : { path: await this.newPath(), heads: "", content: "" };
    this.heading.textContent = target.path;
    const result = await drawingFiles.save(svg, target);
    if (!this.dialog.open) return; // nothing would insert a new drawing now, so its draft stays
    if ("saved" in result) {
      this.saved = result.saved;
      if (this.isCopy && this.host) await drawingCopies.embed(this.host, this.task.address ?? "", result.saved);
      return this.closeWithoutDraft();
    }
    this.isChanged = true;
    const showBoth = button(tr("Show both versions"), () => this.load(() => this.addFile(result.newer)));
    this.tell("warn", tr("Not saved: somebody has changed this drawing meanwhile."), showBoth, this.downloadButton());
  }
}
