// Compares what the editor shows with what a node renders: each visible character, with its formats and blocks.
import "./messages.mjs";
import { bodyOf, readBlocks, readCell } from "../markdown/blocks.js";
import { chainOf } from "../markdown/container.js";
import { inlineParser, labelsOf } from "../markdown/inline-syntax.js";
import { readTable, textOfCell } from "../markdown/table.js";
import { tokensOf } from "../markdown/tokens.js";
import { standAlone } from "../view/figures.js";
import { calloutKind } from "../view/frame.js";

const entities = { lt: "<", gt: ">", amp: "&", quot: '"' };
const compared = { strong: "strong", em: "em", del: "del", mark: "mark", code: "code", li: "li", blockquote: "quote", pre: "code" };
for (let level = 1; level <= 6; level++) compared["h" + level] = "h" + level;

// A letter is a visible character with its look. A look of null fits any.
const lettersOf = (text, look) => Array.from(text.replace(/\s/g, ""), (char) => ({ char, look }));
const lookOf = (names) => names.filter((name, i) => name && (name === "li" || name === "quote" || names.indexOf(name) === i)).sort().join();

export function readPage(text) {
  return readBlocks(text, { parser: inlineParser(labelsOf(text)), isStart: true, isEnd: true, number: 0 }).blocks;
}

// rendered reads the HTML of a node, which is well-formed. Footnotes and properties are left out, since the node moves them.
function rendered(html) {
  const open = [];
  const text = html.replace(/<sup id="fnref.*?<\/sup>|<div class="footnotes"[^]*|<details class="properties"[^]*?<\/details>|<dl class="properties"[^]*?<\/dl>/g, "");
  return Array.from(text.matchAll(/<(\/?)(\w+)([^>]*)>|([^<]+)/g)).flatMap(([, closes, name, attributes, words]) => {
    if (words) return lettersOf(words.replace(/&(#?)(\w+);/g, (all, number, code) => number ? String.fromCodePoint(Number("0" + code)) : entities[code] ?? all), lookOf(open));
    if (name === "br") return [{ char: "⏎", look: null }];
    if (closes) open.pop();
    else if (!/^(img|hr|input|wbr|col|source)$/.test(name)) open.push(attributes.includes('class="callout') ? "quote" : compared[name]);
    return [];
  });
}

export class Judge {
  constructor(url, path = "Page") {
    this.url = url;
    this.path = path;
    this.figures = new Map();
  }

  async render(text) {
    const body = JSON.stringify({ path: this.path, text });
    const response = await fetch(this.url + "/-/api/v1/preview", { method: "POST", headers: { "Content-Type": "application/json" }, body });
    if (!response.ok) throw new Error(`preview: ${response.status} ${await response.text()}`);
    return rendered((await response.json()).html);
  }

  // figure returns what the editor gets from the node for a part, which it does not format itself.
  async figure(source) {
    if (!this.figures.has(source)) this.figures.set(source, (await this.render(source)).map(({ char }) => ({ char, look: null })));
    return this.figures.get(source);
  }

  async text(block, around) {
    const letters = [];
    for (const { kind, source, shows, marks } of tokensOf(block)) {
      if (kind === "figure") letters.push(...(await this.figure(standAlone(source, false))).slice(1));
      else if (kind === "formula") letters.push(...lettersOf(source, null));
      else if (kind === "break" && block.kind !== "code") letters.push({ char: "⏎", look: null });
      else letters.push(...lettersOf(shows, marks.some((mark) => mark.open[0] === "<") ? null : lookOf([...around, ...marks.map((mark) => compared[mark.tag])])));
    }
    return letters;
  }

  async block(block) {
    const { kind, level, origin } = block;
    const around = [...chainOf(block.parent).map((outer) => outer.kind === "quote" ? "quote" : "li"), level && "h" + level, kind === "code" && "code"];
    if (kind === "figure") return this.figure(standAlone(bodyOf(block), true));
    if (kind === "title" && origin.source.slice(origin.textFrom, origin.textTo).trim() === "") {
      return lettersOf(calloutKind(block.head).replaceAll("-", " ").replace(/./, (first) => first.toUpperCase()), null);
    }
    if (kind !== "table") return this.text(block, around);
    const letters = [];
    for (const { from, to } of readTable(origin).rows.flatMap((row) => row.cells.map((cell) => textOfCell(origin.source, cell)))) {
      letters.push(...await this.text(readCell(origin.source.slice(from, to), origin.parser), around));
    }
    return letters;
  }

  // difference returns the first place at which the editor and the node disagree, or "".
  async difference(text) {
    const parts = [];
    for (const block of readPage(text)) parts.push(await this.block(block));
    const [ours, theirs] = [parts.flat(), await this.render(text)];
    const agrees = (a, b) => a && b && a.char === b.char && (a.look === null || b.look === null || a.look === b.look);
    const at = [...ours, null].findIndex((letter, i) => !agrees(letter, theirs[i]));
    if (at === ours.length && at === theirs.length) return "";
    const near = (letters) => letters.slice(Math.max(0, at - 25), at + 25).map(({ char }) => char).join("") + ` (${letters[at]?.look})`;
    return `the editor shows ${near(ours)}, the node ${near(theirs)}`;
  }
}
