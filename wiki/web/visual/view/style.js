// The content security policy blocks the <style> that CodeMirror makes, but not a constructed style sheet.
/// <reference path="./css.d.ts" />
import { StyleModule } from "style-mod";
import rules from "./style.css";

/** Gives the document the editor's styles. It must be called before the first view is made. */
export function adoptStyles() {
  const sheet = new CSSStyleSheet();
  /** @type {Set<StyleModule>} */
  const mounted = new Set();
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  StyleModule.mount = (_, modules) => {
    const size = mounted.size;
    for (const module of [modules].flat()) mounted.add(module);
    if (mounted.size > size) sheet.replaceSync([...Array.from(mounted, (module) => module.getRules()), rules].join("\n"));
  };
}
