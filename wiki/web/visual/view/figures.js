// Shows what is not text: formulas and diagrams by the page's own script, and the rest as the node renders it.
import { Facet } from "@codemirror/state";
import { readPicture } from "../edit/picture.js";
import { element } from "./dom.js";

/** @import { Atom } from "../markdown/inline.js" */

/** The most answers of the node that are kept. */
const mostKept = 500;
const patience = 60000;

/**
 * Returns a page that has only a figure. An inline one follows a full stop, lest it be taken for a block.
 * @param {string} source
 * @param {boolean} isBlock
 */
export function standAlone(source, isBlock) {
  const notes = new Set(/^( {4}|\t|```|~~~|<)/.test(source) ? [] : source.match(/\[\^[^\]\s]+\](?!:)/g));
  return (isBlock ? "" : ". ") + source + Array.from(notes, (note) => `\n\n${note}: .`).join("");
}

/** @param {string} source of a figure. */
export const isTableOfPages = (source) => /^\s*(`{3,}|~{3,}) ?pages\s*\n/i.test(source);

/**
 * Returns a formula for the page's script to set. If it is put into a cell, \| stands for a bar.
 * @param {string} source
 */
function formulaElement(source) {
  const formula = element("span", { className: "math" }, source);
  queueMicrotask(() => {
    if (formula.closest("td, th")) formula.textContent = source.replaceAll("\\|", "|");
  });
  return formula;
}

/**
 * Returns the name of the wiki's file that an address leads to, or "".
 * @param {string} address
 */
function fileAt(address) {
  const folder = location.origin + "/-/files/";
  try {
    return address.startsWith(folder) ? decodeURIComponent(address.slice(folder.length).split(/[?#]/)[0]) : "";
  } catch {
    return ""; // somebody has written a wrong escape
  }
}

/** Figures asks the node for one rendering at a time, so that a page full of them stays within its limits. */
export class Figures {
  /** @param {string} page */
  constructor(page) {
    this.page = page;
    /** @type {Map<string, Promise<string | null>>} */
    this.answers = new Map();
    /** @type {Promise<unknown>} */
    this.last = Promise.resolve();
    this.isAnnounced = false;
    /** @type {{file: string, image: Element | null} | null} */
    this.lastPicture = null;
    /** @type {WeakMap<Element, {source: string, isBlock: boolean}>} what each host was filled with */
    this.sources = new WeakMap();
  }

  /**
   * Resolves to sanitised HTML, or to null if the node does not give it.
   * @param {string} text
   * @returns {Promise<string | null>}
   */
  async fetch(text) {
    try {
      const body = JSON.stringify({ path: this.page, text });
      const signal = AbortSignal.timeout(patience);
      const response = await fetch("/-/api/v1/preview", { method: "POST", headers: { "Content-Type": "application/json" }, body, signal });
      if (response.ok) return (await response.json()).html;
    } catch { /* the source stays */ }
    this.answers.delete(text);
    return null;
  }

  /** @param {string} text */
  render(text) {
    const answer = this.answers.get(text) ?? this.last.then(() => this.fetch(text));
    if (!this.answers.has(text)) this.last = answer;
    if (this.answers.size >= mostKept) this.answers.clear();
    this.answers.set(text, answer);
    return answer;
  }

  /**
   * Shows the new version of a file wherever the editor shows that file.
   * @param {HTMLElement} text
   * @param {{path: string, commit: string}} file
   */
  async showReplaced(text, { path, commit }) {
    const isOfFile = (/** @type {string} */ address) => fileAt(address) === path;
    this.answers.clear();
    this.lastPicture = null;
    for (const host of text.querySelectorAll(".v-figure")) {
      const shown = this.sources.get(host);
      const addresses = [...Array.from(host.querySelectorAll("img"), ({ src }) => src), ...Array.from(host.querySelectorAll("a"), ({ href }) => href)];
      if (!shown || !addresses.some(isOfFile)) continue;
      host.replaceChildren();
      await this.fill(/** @type {HTMLElement} */ (host), shown.source, shown.isBlock);
      for (const picture of host.querySelectorAll("img")) { // the browser would show what it has loaded from that address
        if (isOfFile(picture.src)) Object.assign(picture, { srcset: "", src: new URL("?rev=" + commit, picture.src).href });
      }
    }
  }

  /** Has figures.js set the formulas and diagrams, once they are in the document. */
  announce() {
    if (this.isAnnounced) return;
    this.isAnnounced = true;
    queueMicrotask(() => {
      this.isAnnounced = false;
      document.dispatchEvent(new Event("wiki:text"));
    });
  }

  /**
   * Shows the source until the node has rendered it, and after that if nothing is to be seen.
   * @param {HTMLElement} host
   * @param {string} source
   * @param {boolean} isBlock
   */
  async fill(host, source, isBlock) {
    this.sources.set(host, { source, isBlock });
    const file = isBlock ? null : readPicture(source);
    const earlier = file && this.lastPicture?.file === file.open + file.close && this.lastPicture.image; // while its description is typed
    host.append(earlier ? earlier.cloneNode() : element("span", { className: "v-hidden" }, source));
    const html = await this.render(standAlone(source, isBlock));
    const template = element("template", { innerHTML: html ?? "" });
    template.content.querySelector(".footnotes")?.remove();
    for (const reference of template.content.querySelectorAll(".footnote-ref")) reference.textContent = "*";
    const { content } = template;
    if (!isBlock) content.firstElementChild?.replaceWith(...content.firstElementChild.childNodes);
    if (!isBlock && content.firstChild instanceof Text) content.firstChild.data = content.firstChild.data.replace(/^\. ?/, "");
    if (!isBlock && content.lastChild?.textContent === "\n") content.lastChild.remove();
    if (!content.textContent?.trim() && !content.querySelector("img, hr")) return;
    for (const part of content.querySelectorAll("[id]")) part.removeAttribute("id");
    for (const part of content.querySelectorAll("a, summary, input")) part.setAttribute("tabindex", "-1");
    host.replaceChildren(...content.childNodes);
    if (file) this.lastPicture = { file: file.open + file.close, image: host.querySelector("img") };
    this.announce();
  }

  /**
   * @param {Atom["kind"]} kind
   * @param {string} source
   */
  inline(kind, source) {
    const host = element("span", { className: "v-figure" });
    if (kind === "formula") host.append(formulaElement(source));
    else if (kind === "footnote") host.append(element("sup", {}, source.slice(2, -1)));
    else if (kind === "hidden") host.append(element("span", { className: "v-hidden", title: tr("Readers do not see this.") }, source));
    else this.fill(host, source, false);
    if (kind === "formula") this.announce();
    return host;
  }

  /** @param {string} source */
  block(source) {
    const host = element("div", { className: "v-figure" });
    const fenced = /^\s*(`{3,}|~{3,}) ?(mermaid|math)\s*\n([^]*)\n\s*\1\s*$/i.exec(source);
    if (fenced) {
      host.appendChild(element("pre", {}, fenced[3])).dataset.language = fenced[2];
      this.announce();
    } else if (/^\$\$[^$]+\$\$$/.test(source.trim())) {
      host.append(this.inline("formula", source.trim()).childNodes[0]);
    } else if (/^\s*([-*_] *){3,}$/.test(source)) {
      host.append(element("hr", {}));
    } else if (/^\s*\[[^\]]+\]:/.test(source)) {
      host.append(element("span", { className: "v-hidden" }, source));
    } else {
      this.fill(host, source, true);
    }
    return host;
  }
}

/** @typedef {(name: import("../interface.js").FormName, figure?: number) => boolean} OpenForm reports whether there are forms. */
/** @typedef {{figures: Figures, lineBreaks: boolean, mentions?: import("../interface.js").Mentions, openForm: OpenForm}} Rendering */

/**
 * How a page is shown.
 * @type {Facet<Rendering, Rendering>}
 */
export const rendering = Facet.define({ combine: (values) => values[0] });
