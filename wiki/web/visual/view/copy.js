// What the editor copies, as HTML: other programs show its formats, and an editor reads the Markdown that it carries.
import { bodyOf, readCell } from "../markdown/blocks.js";
import { chainOf } from "../markdown/container.js";
import { readTable, textOfCell } from "../markdown/table.js";
import { element } from "./dom.js";
import { paintInline } from "./inline.js";

/** @import { MarkdownParser } from "@lezer/markdown" */
/** @import { Block } from "../markdown/blocks.js" */
/** @import { Container } from "../markdown/container.js" */

/** @param {Block} block */
function textOf(block) {
  const text = paintInline(block, { inline: (_, source) => element("span", {}, source) });
  for (const span of text.querySelectorAll("span")) span.replaceWith(span.className === "v-break" ? element("br", {}) : span.textContent);
  for (const link of text.querySelectorAll("a")) {
    const target = link.dataset.target ?? "";
    link.replaceWith(element("a", /^(https?|mailto|tel):/i.test(target) ? { href: target } : {}, ...link.childNodes));
  }
  return text;
}

/**
 * @param {Block} block
 * @param {MarkdownParser} parser
 */
function elementOf(block, parser) {
  if (block.kind === "figure") return element("pre", {}, bodyOf(block));
  if (block.kind !== "table") {
    const host = document.createElement(block.kind === "heading" ? "h" + block.level : block.kind === "code" ? "pre" : "div");
    host.append(textOf(block));
    return host;
  }
  const source = bodyOf(block);
  const rows = readTable({ source, start: 0, to: source.length, parent: null }).rows.map(({ cells }, row) => {
    const texts = cells.map((cell) => textOfCell(source, cell)).map(({ from, to }) => textOf(readCell(source.slice(from, to), parser)));
    return element("tr", {}, ...texts.map((text) => element(row === 0 ? "th" : "td", {}, text)));
  });
  return element("table", {}, ...rows);
}

/**
 * @param {Block[]} blocks
 * @param {string} markdown
 * @param {MarkdownParser} parser
 */
export function htmlOf(blocks, markdown, parser) {
  const root = element("div", {});
  /** @type {Map<Container | null, Element>} */
  const hosts = new Map([[null, root]]);
  for (const block of blocks) {
    for (const container of chainOf(block.parent).filter((container) => !hosts.has(container))) {
      const outer = hosts.get(container.parent) ?? root;
      const name = /** @type {const} */ ({ quote: "blockquote", bullet: "ul", number: "ol" })[container.kind];
      const goesOn = name !== "blockquote" && outer.lastElementChild?.localName === name;
      const host = goesOn && outer.lastElementChild || outer.appendChild(element(name, {}));
      hosts.set(container, name === "blockquote" ? host : host.appendChild(element("li", {})));
    }
    hosts.get(block.parent)?.append(elementOf(block, parser));
  }
  root.dataset.erwikMarkdown = markdown;
  return root.outerHTML;
}

/**
 * Returns the Markdown that an editor has put on the clipboard, or "". Some browsers keep only the HTML.
 * @param {DataTransfer} clipboard
 */
export function copiedMarkdown(clipboard) {
  const html = clipboard.getData("text/html");
  const copy = html.includes("data-erwik-markdown") ? new DOMParser().parseFromString(html, "text/html") : null;
  return clipboard.getData("text/markdown") || (copy?.querySelector("body > div")?.getAttribute("data-erwik-markdown") ?? "");
}
