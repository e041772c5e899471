// The switch between the visual editor and the textarea. The other scripts see one editor, whichever is shown.
/* global askWorker, button, editedPage, fieldOf, mentions, partOf, showBar, textareaEditor */
"use strict";

/**
 * @typedef {object} Switching
 * @property {(text: string) => void} load begins again with another text, and with nothing to undo.
 * @property {(listener: (changes: Change[]) => void) => void} onChange runs at each key, so it must not read the text.
 * @property {(listener: () => void) => void} onPause runs shortly after the last change.
 * @property {(listener: () => void) => void} onSwitch
 * @property {(receiver: Receiver) => void} receiveWith
 * @property {VisualOptions["forms"]} forms is filled by the editor that has them. The offline one has none.
 * @property {() => boolean} isVisual is also true while the visual editor loads.
 * @property {VisualEditor["followPassages"]} followPassages holds until the next switch, and does nothing in the textarea.
 * @property {VisualEditor["showCursors"]} showCursors does nothing in the textarea.
 * @property {() => boolean} isComposing reports whether an input method is in the middle of a word.
 * @property {() => boolean} isLocked
 * @property {() => boolean} hasMarkers reports whether the markers of a conflict are still in the text.
 */
/** @typedef {Editor & Switching} PageEditor */
/** @typedef {{createVisualEditor: (options: VisualOptions) => VisualEditor, objection: (text: string) => string}} VisualModule */

// editorChoice is what this browser remembers of the switch.
const editorChoice = {
  isVisual: () => editorChoice.read("erwik editor") !== "markdown",
  /** @param {string} name */
  read(name) {
    try {
      return localStorage.getItem(name);
    } catch {
      return null; // storage is switched off
    }
  },
  /** @param {string} name @param {string} value */
  write(name, value) {
    try {
      localStorage.setItem(name, value);
    } catch { /* the choice holds for this page */ }
  },
};

/**
 * openEditor starts with the textarea, which takes the keys until the visual editor has loaded.
 * @param {HTMLFormElement} form
 * @param {AbortSignal} closed
 * @returns {PageEditor}
 */
function openEditor(form, closed) {
  const pause = 300; // ms
  const field = /** @type {HTMLTextAreaElement} */ (form.elements.namedItem("text"));
  const parent = partOf(form, "visual-script"), { visualScript = "", icons = "" } = parent.dataset;
  const titleField = /** @type {HTMLTextAreaElement | null} */ (form.elements.namedItem("title"));
  const choices = { visual: partOf(form, "use=visual"), markdown: partOf(form, "use=markdown") };
  /** @type {{change: ((changes: Change[]) => void)[], pause: (() => void)[], switch: (() => void)[]}} */
  const listeners = { change: [], pause: [], switch: [] };
  /** @type {VisualOptions["forms"]} */
  const forms = {};
  /** @type {Receiver | undefined} */
  let receiver;
  /** @type {VisualModule | undefined} */
  let library;
  /** @type {VisualEditor | undefined} */
  let visual;
  let wanted = editorChoice.isVisual(); // until something speaks against it
  let isLoading = false, isLocked = false, isComposing = false, waitsForMarkers = false;
  let timer = 0, failedLoads = 0;

  /** @type {Receiver & Pick<VisualOptions, "onChange">} */
  const host = {
    onChange(changes) {
      listeners.change.forEach((listener) => listener(changes));
      clearTimeout(timer);
      timer = setTimeout(paused, pause);
    },
    onPaste: (event) => receiver?.onPaste(event) ?? false,
    onDrop: (event, at) => receiver?.onDrop(event, at) ?? false,
    chooseFile: () => receiver?.chooseFile(),
    draw: () => receiver?.draw(),
  };
  const source = textareaEditor(field, host);
  const shown = () => visual ?? source;
  const isVisual = () => Boolean(visual) || wanted && isLoading;

  function paused() {
    if (visual) source.show(visual.text());
    else if (waitsForMarkers) update();
    listeners.pause.forEach((listener) => listener());
  }

  function hasMarkers() {
    const size = Number(fieldOf(form, "marker").value);
    return size > 0 && new RegExp(`^(<{${size}}|={${size}}|>{${size}})( |$)`, "m").test(shown().text());
  }

  /** @param {string} why */
  function explain(why) {
    showBar(form, "why-markdown", why, button(tr("Close"), () => explain("")));
  }

  /** giveUp shows the textarea, and leaves the remembered choice alone. @param {string} why */
  function giveUp(why) {
    wanted = false;
    explain(why + " " + tr("You are writing Markdown."));
    update();
  }

  async function loadLibrary() {
    isLoading = true;
    try { // a browser remembers that an address has failed
      library = await import(visualScript + (failedLoads ? "?try=" + failedLoads : ""));
      askWorker("keepVisual");
    } catch {
      failedLoads++;
    }
    isLoading = false;
    if (library || !wanted) update();
    else giveUp(tr("The visual editor did not load."));
  }

  /** @param {VisualModule} library */
  function showVisual({ createVisualEditor, objection }) {
    const text = source.text(), range = source.selection();
    const hadFocus = document.activeElement === field || document.activeElement === document.body; // autofocus may come later
    try {
      const why = objection(text);
      if (why) return giveUp(why);
      form.classList.add("is-visual");
      const onTooSlow = (/** @type {string} */ why) => queueMicrotask(() => giveUp(why)); // once it has done with the key
      visual = createVisualEditor({
        ...host, parent, text, icons, titleField, onTooSlow, page: editedPage(), lineBreaks: "lineBreaks" in parent.dataset,
        mentions, forms,
      });
    } catch (error) {
      reportError(error);
      form.classList.remove("is-visual");
      if (titleField) field.before(titleField);
      parent.replaceChildren();
      return giveUp(tr("The visual editor did not start."));
    }
    visual.select(range);
    visual.lock(isLocked);
    if (hadFocus) visual.focus();
  }

  function showSource() {
    if (!visual) return;
    const range = visual.selection(), hadFocus = parent.contains(document.activeElement);
    source.show(visual.text());
    if (titleField) field.before(titleField);
    visual.destroy();
    visual = undefined;
    parent.replaceChildren();
    form.classList.remove("is-visual");
    source.select(range);
    if (hadFocus) source.focus();
  }

  // update shows the editor that is wanted and possible.
  function update() {
    if (closed.aborted || isComposing) return;
    waitsForMarkers = wanted && !visual && hasMarkers();
    if (!wanted) showSource();
    else if (!visual && !waitsForMarkers && library) showVisual(library);
    else if (!visual && !waitsForMarkers && !isLoading) loadLibrary();
    if (visual) explain("");
    choices.visual.ariaPressed = String(isVisual());
    choices.markdown.ariaPressed = String(!isVisual());
    listeners.switch.forEach((listener) => listener());
  }

  /** @param {"visual" | "markdown"} choice */
  function choose(choice) {
    editorChoice.write("erwik editor", choice);
    wanted = choice === "visual";
    explain(wanted && hasMarkers() ? tr("The visual editor opens once the conflict is resolved.") : "");
    shown().focus();
    update();
  }

  /** @param {string} text */
  function load(text) {
    showSource();
    const change = { from: 0, to: source.text().length, insert: text };
    source.show(text);
    source.select({ from: 0, to: 0 });
    update();
    host.onChange([change]);
  }

  if (!visualScript && wanted && !editorChoice.read("erwik no visual editor")) {
    editorChoice.write("erwik no visual editor", "told");
    explain(tr("This build of erwik has no visual editor. Build it where npm is installed."));
  }
  wanted &&= Boolean(visualScript);
  partOf(form, "switch").hidden = !visualScript;
  choices.visual.addEventListener("click", () => choose("visual"));
  choices.markdown.addEventListener("click", () => choose("markdown"));
  form.addEventListener("compositionstart", () => { isComposing = !visual; }); // a switch would drop the half-written word
  form.addEventListener("compositionend", () => {
    isComposing = false;
    if (wanted && !visual) setTimeout(update);
  });
  closed.addEventListener("abort", () => {
    clearTimeout(timer);
    showSource();
  });
  update();

  return {
    text: () => shown().text(),
    selection: () => shown().selection(),
    select: (range) => shown().select(range),
    replace: (range, markdown) => shown().replace(range, markdown),
    edit: (changes) => shown().edit(changes),
    apply: (changes, moved) => shown().apply(changes, moved),
    focus: () => shown().focus(),
    lock(locked) {
      isLocked = locked;
      source.lock(locked);
      visual?.lock(locked);
    },
    load,
    forms,
    onChange: (listener) => listeners.change.push(listener),
    onPause: (listener) => listeners.pause.push(listener),
    onSwitch: (listener) => listeners.switch.push(listener),
    receiveWith: (next) => { receiver = next; },
    followPassages: (passages, onMove) => visual?.followPassages(passages, onMove),
    showCursors: (cursors) => visual?.showCursors(cursors),
    isComposing: () => visual?.isComposing() ?? isComposing,
    isVisual,
    isLocked: () => isLocked,
    hasMarkers,
  };
}
