// What the editor and the offline editor share: the text with its switch, its draft, and what is pasted or dropped.
// The node serves it together with the scripts that it needs; see scripts.go.
/* global acceptFiles, acceptPaste, button, drafts, followPlaces, keepDraft, openEditor, partOf, showBar */
"use strict";

/**
 * @typedef {object} Writing
 * @property {PageEditor} editor
 * @property {KeptDraft} draft
 * @property {() => string} textToSave
 * @property {() => Promise<boolean>} ready waits for pasted text and files. It reports whether no file is missing.
 * @property {() => void} offerElsewhere shows the links that take the draft to other nodes.
 */

/**
 * @param {HTMLFormElement} form
 * @param {Partial<Pick<Draft, "key" | "continues">>} before is what the text continues.
 * @param {AbortSignal} closed
 * @returns {Writing}
 */
function startWriting(form, before, closed) {
  const longestAddress = 1000000; // characters; Firefox takes little more
  const editor = openEditor(form, closed);
  const draft = keepDraft(form, editor, before, closed);
  const mark = followPlaces(editor);
  const uploads = acceptFiles(form, editor, mark, fail);
  const pasting = acceptPaste(form, editor, mark, uploads);
  const elsewhere = partOf(form, "elsewhere"), links = Array.from(elsewhere.querySelectorAll("a"));
  const endsLines = /(^|\n)$/.test(editor.text().slice(-1)); // programs expect it, but a page without it stays so
  /** @type {string[]} */
  let problems = [];

  /** @param {string} problem */
  function fail(problem) {
    problems.push(problem);
    showBar(form, "failed", problems.join(" "), button(tr("Close"), solved));
  }

  function solved() {
    problems = [];
    showBar(form, "failed", "");
  }

  function textToSave() {
    const text = editor.text();
    // Only this script ends a page with a newline, unless it lacked one before. The node adds none.
    return endsLines && text !== "" && !text.endsWith("\n") ? text + "\n" : text;
  }

  async function ready() {
    const uploaded = uploads.done(); // it also counts the pictures of a paste that fail
    await pasting.done();
    let timer = 0;
    /** @type {Promise<boolean>} */
    const skipped = new Promise((skip) => {
      timer = setTimeout(() => showBar(form, "failed", tr("A file is still on its way."), button(tr("Save without it"), () => skip(true))), 3000);
    });
    const isWhole = await Promise.race([Promise.all([uploaded, uploads.done()]).then((all) => all.every(Boolean)), skipped]);
    clearTimeout(timer);
    partOf(form, "transfer").querySelector("button")?.click(); // cancels a skipped upload, which would hold up leaving
    if (isWhole) solved();
    return isWhole;
  }

  // packDraft puts the draft into the links to other nodes, and reports whether it fits.
  function packDraft() {
    const fragment = drafts.asFragment(draft.current()), fits = fragment.length <= longestAddress;
    for (const link of links) link.hash = fits ? fragment : "";
    return fits;
  }

  /** handOver takes the draft to another node. The copy that stays here says where it went. @param {MouseEvent} click */
  async function handOver(click) {
    const link = /** @type {HTMLAnchorElement} */ (click.currentTarget);
    click.preventDefault();
    if (!packDraft()) {
      fail(tr("This text is too long to take along. Copy it, and open the link in a new tab."));
      return;
    }
    await draft.keep(link.dataset.node);
    location.assign(link.href);
  }

  editor.receiveWith({
    onPaste: pasting.take,
    onDrop: (event, at) => uploads.insert(Array.from(event.dataTransfer?.files ?? []), at),
    chooseFile: uploads.choose,
    draw: uploads.draw,
  });
  form.addEventListener("formdata", (event) => event.formData.set("text", textToSave()));
  for (const link of links) {
    link.addEventListener("click", handOver);
    link.addEventListener("pointerdown", packDraft); // for a new tab
  }
  document.addEventListener("keydown", (event) => {
    if (!(event.ctrlKey || event.metaKey) || event.altKey || event.key.toLowerCase() !== "s") return;
    event.preventDefault();
    form.dispatchEvent(new SubmitEvent("submit", { cancelable: true }));
  }, { signal: closed });

  return { editor, draft, textToSave, ready, offerElsewhere: () => { elsewhere.hidden = links.length === 0; } };
}
