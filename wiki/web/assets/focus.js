// Does what autofocus has given up on, if the editor's field was hidden while its text loaded. It is a part of the script
// of all pages, because the editor's own script may arrive seconds after the text.
"use strict";

if (document.activeElement === document.body) {
  /** @type {HTMLElement | null} */ (document.querySelector("[data-editor] [autofocus]"))?.focus({ preventScroll: true });
}
