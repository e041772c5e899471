// Fits the editor's screen into what a phone's keyboard leaves of the window. The rules for that are in editor.css.
// Browsers lay the keyboard over the page and push the page up, so the toolbar would leave the screen.
import { EditorView } from "@codemirror/view";

/** @import { Surface } from "./surface.js" */

/** Less than so many pixels are a bar of the browser, and no keyboard. */
const lowestKeyboard = 120;
/** So many pixels stay between the cursor and the toolbar, which leaves its whole line in sight. */
const cursorMargin = 16;

/** Returns the edges of the part of the window that the writer sees. */
export function seenPart() {
  const top = visualViewport?.offsetTop ?? 0;
  return { top, bottom: top + (visualViewport?.height ?? innerHeight) };
}

function isKeyboardOpen() {
  if (!visualViewport) return false;
  const uncovered = visualViewport.height * visualViewport.scale; // zooming makes the seen part smaller too
  return document.documentElement.clientHeight - uncovered > lowestKeyboard;
}

/** @param {Surface} surface */
export function followKeyboard(surface) {
  const { classList, style } = document.body, { signal } = surface.ended;

  function fit() {
    if (!classList.toggle("above-keyboard", isKeyboardOpen())) return;
    const { top, bottom } = seenPart();
    style.setProperty("--seen-top", top + "px");
    style.setProperty("--seen-height", bottom - top + "px");
  }

  function showCursor() {
    const { active } = surface;
    if (!isKeyboardOpen() || !active.hasFocus) return;
    active.dispatch({ effects: EditorView.scrollIntoView(active.state.selection.main.head, { yMargin: cursorMargin }) });
  }

  visualViewport?.addEventListener("scroll", fit, { signal });
  visualViewport?.addEventListener("resize", fit, { signal });
  visualViewport?.addEventListener("resize", showCursor, { signal });
  signal.addEventListener("abort", () => classList.remove("above-keyboard"));
  fit();
}
