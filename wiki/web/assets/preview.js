// The preview beside the textarea. The visual editor needs none.
/* global editedPage, fieldOf, partOf, post */
"use strict";

/**
 * followWithPreview keeps the preview up to date, and returns a function that scrolls to it.
 * @param {HTMLFormElement} form
 * @param {PageEditor} editor
 */
function followWithPreview(form, editor) {
  const pane = partOf(document, "preview"), field = fieldOf(form, "text");
  let rendering = new AbortController();

  async function render() {
    rendering.abort();
    if (editor.isVisual()) pane.hidden = true;
    if (editor.isVisual() || pane.hidden && editor.text() === "") return;
    const { signal } = rendering = new AbortController();
    /** @type {{body?: {html: string}}} */
    const { body } = await post("preview", { path: editedPage(), text: editor.text() }, signal);
    if (!body || signal.aborted) return;
    pane.children[0].innerHTML = body.html; // sanitised by the node
    pane.hidden = false;
    document.dispatchEvent(new Event("wiki:text"));
    scroll();
  }

  // scroll moves the preview to the part that the text shows.
  function scroll() {
    const most = field.scrollHeight - field.clientHeight;
    if (most > 0) pane.scrollTop = field.scrollTop / most * (pane.scrollHeight - pane.clientHeight);
  }

  field.addEventListener("scroll", scroll);
  editor.onPause(render);
  editor.onSwitch(render);
  render();
  return () => render().then(() => pane.scrollIntoView());
}
