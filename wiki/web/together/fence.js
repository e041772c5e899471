// An open fence would turn the rest of the page into code for all writers. So the Markdown editor writes the closing
// fence together with the opening one, and lets the writer type over it. This file needs no browser.

/** @import { Text } from "@codemirror/state" */
/** @import { Change } from "../visual/interface.js" */

const shortestFence = 3;
const anyFence = /^(?:[\s>]|[-*+] |\d+[.)] )*(`{3,}(?!.*`)|~{3,})(.*)$/;
const onlySigns = /^[ >]*(`{2,}|~{2,})$/;

/**
 * Returns the fence of the code that is still open after some lines, or "".
 * @param {string[]} lines
 */
function openFence(lines) {
  let open = "";
  for (const line of lines) {
    const [, fence, rest] = anyFence.exec(line) ?? [];
    if (!fence) continue;
    if (!open) open = fence;
    else if (fence.startsWith(open) && rest.trim() === "") open = "";
  }
  return open;
}

/**
 * Returns the change that keeps the fences in pairs after a key, if one is needed. The cursor stays before it.
 * @param {Text} doc has that key already.
 * @param {number} cursor
 * @param {boolean} hasDeleted is whether the key has removed a character instead of adding one.
 * @returns {Change | undefined}
 */
export function pairFence(doc, cursor, hasDeleted) {
  const { text, to, number } = doc.lineAt(cursor);
  const signs = onlySigns.exec(text)?.[1];
  if (!signs || cursor !== to) return undefined;
  const lines = doc.toJSON(), above = lines.slice(0, number - 1), below = lines.slice(number);
  const open = openFence(above), [next = ""] = below;
  const closer = signs.length < shortestFence ? "" : "\n" + text;
  const nextLine = { from: to, to: to + 1 + next.length };

  const before = hasDeleted ? text + signs[0] : text.slice(0, -1);
  if (!open && next === before && anyFence.test(next)) return { ...nextLine, insert: closer }; // both grow and shrink alike
  if (hasDeleted || openFence([...above, ...below])) return undefined; // the writer adds a fence that was missing
  if (open) return next === text && signs.startsWith(open) ? { ...nextLine, insert: "" } : undefined;
  return signs.length === shortestFence ? { from: to, to, insert: closer } : undefined;
}
