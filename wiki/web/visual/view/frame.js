// What the containers of a block look like. The view has only lines, so each draws its part of the frames around it.
import { tick } from "../edit/structure.js";
import { chainOf, isItem } from "../markdown/container.js";
import { element, run } from "./dom.js";

/** @import { EditorView } from "@codemirror/view" */
/** @import { ReadBlock } from "../markdown/blocks.js" */
/** @import { Container } from "../markdown/container.js" */

/** @typedef {{class: string, style: string}} Frame */

/** The indentation by a list and by a quotation, in rem. */
const [itemWidth, quoteWidth] = [1.6, 1.2];
const looks = {
  good: /^(tip|hint|important|success|check|done)$/,
  warn: /^(warning|caution|attention)$/,
  bad: /^(danger|error|bug|failure|fail|missing)$/,
};

/**
 * Returns the kind of a callout, such as "note".
 * @param {string} head
 */
export const calloutKind = (head) => /[^[!*][^\]|*]*/.exec(head)?.[0].trim().toLowerCase() ?? "";

/**
 * Returns the kind of each callout among some blocks.
 * @param {ReadBlock[]} blocks
 */
export const calloutsOf = (blocks) => new Map(blocks.filter(({ kind }) => kind === "title").map(({ parent, head }) => [parent, calloutKind(head)]));

/**
 * @param {Container | null} parent
 * @param {Map<Container | null, string>} callouts
 * @param {{before: Container | null, after: Container | null}} beside are the parents of the lines above and below.
 * @returns {Frame}
 */
export function frameOf(parent, callouts, { before, after }) {
  const chain = chainOf(parent);
  const callout = chain.find((container) => callouts.has(container));
  const classes = [];
  const styles = [];
  const bars = [];
  let indent = 0;
  for (const container of chain) {
    if (container === callout) styles.push(`--box:${indent}rem`);
    else if (!isItem(container)) bars.push(`linear-gradient(var(--line-2) 0 0) ${indent.toFixed(1)}rem 0/3px 100% no-repeat`);
    indent += isItem(container) ? itemWidth : quoteWidth;
  }
  if (indent > 0) styles.push(`--indent:${indent.toFixed(1)}rem`);
  if (bars.length > 0) {
    styles.push("background:" + bars.join());
    classes.push("v-quote");
  }
  if (callout) {
    const look = Object.entries(looks).find(([, kinds]) => kinds.test(callouts.get(callout) ?? ""));
    classes.push("v-callout", "v-" + (look?.[0] ?? "note"));
    if (!chainOf(before).includes(callout)) classes.push("v-top");
    if (!chainOf(after).includes(callout)) classes.push("v-bottom");
  }
  return { class: classes.join(" "), style: styles.join(";") };
}

/**
 * @template {HTMLElement} Host
 * @param {Host} host
 * @param {string} name is its own class.
 * @param {Frame} frame
 */
export function framed(host, name, frame) {
  host.className = `v-block ${name} ${frame.class}`;
  host.style.cssText = frame.style;
  return host;
}

/**
 * Returns what stands before the first line of an item: a bullet, a number, or the box of a task. Else it is "".
 * @param {ReadBlock} block
 */
export function bulletOf({ origin }) {
  const item = origin.opens.findLast(isItem);
  if (!item || item !== origin.parent && !item.isBare) return "";
  if (item.box) return item.box;
  return item.kind === "number" ? item.number + "." : "•◦▪"[Math.min(chainOf(item).filter(isItem).length - 1, 2)];
}

/**
 * @param {string} bullet
 * @param {EditorView} view
 */
export function bulletElement(bullet, view) {
  const host = element("span", { className: "v-bullet" });
  if (bullet[0] !== "[") {
    host.append(bullet);
    return host;
  }
  const box = host.appendChild(element("input", { type: "checkbox", checked: bullet[1] !== " ", ariaLabel: tr("Done"), tabIndex: -1 }));
  box.addEventListener("mousedown", (event) => event.preventDefault());
  box.addEventListener("click", (event) => {
    event.preventDefault();
    run(view, tick(view.posAtDOM(host)));
  });
  return host;
}
