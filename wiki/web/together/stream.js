// The requests of a tab to its node. docs/PROTOCOL.md describes them.
/* global post, sendChange */

/** @import { Packed } from "./changes.js" */
/** @import { Entry } from "./client.js" */

/** @typedef {{tab: string, name: string, own?: boolean, anchor: number, head: number}} Writer */
/** @typedef {"" | "conflict" | "gone" | "rights" | "failed" | "by_hand" | "away"} Problem */
/** @typedef {{ticket: string, text: string, changes: Packed}} Seat */

/**
 * @typedef {object} News
 * @property {"stranded" | "forbidden" | "erased" | "full" | "unknown"} [end]
 * @property {Entry[]} [entries]
 * @property {string} [ticket] stands for the text after them.
 * @property {string} [page]
 * @property {boolean} [unsaved]
 * @property {Writer[]} [writers]
 * @property {Problem} [problem]
 * @property {string} [host] is its name, unless it is this node.
 * @property {number} [away] is for how many milliseconds that has been out of reach.
 * @property {number} [pause] is the time between two changes, in milliseconds.
 */

/** The node sends something every two seconds. After so many milliseconds without a byte, the connection is dead. */
const silence = 12000;

/**
 * Makes a request, and gives up after some seconds.
 * @template Body
 * @param {string} route
 * @param {object} request
 * @param {number} seconds
 * @returns {Promise<{response: Response | null, body?: Body, detail?: string}>}
 */
export function ask(route, request, seconds) {
  const size = JSON.stringify(request).length;
  return post("together/" + route, request, AbortSignal.timeout(seconds * 1000 + 5 * size)); // as for a save, 200 bytes a second count as a link
}

/**
 * Returns why the node has refused a stream, if it will not be better a moment later.
 * @param {Response} response
 * @returns {News["end"]}
 */
function endOf({ status, type }) {
  if (type === "opaqueredirect" || [401, 403, 404].includes(status)) return "forbidden";
  if (status === 400) return "unknown";
  return status === 429 ? "full" : undefined;
}

/**
 * Passes on the events of one stream, until it ends. EventSource cannot send a ticket, and hides the status.
 * @param {string} ticket
 * @param {(news: News) => void} hear
 * @param {AbortSignal} stopped
 */
export async function listen(ticket, hear, stopped) {
  const dead = new AbortController();
  const signal = AbortSignal.any([stopped, dead.signal]);
  let timer = setTimeout(() => dead.abort(), silence);
  const headers = { "Content-Type": "application/json" };
  const response = await sendChange("/-/api/v1/together/events", { method: "POST", signal, headers, body: JSON.stringify({ ticket }) });
  const end = response && endOf(response);
  if (end) hear({ end });
  const reader = response?.ok ? response.body?.pipeThrough(new TextDecoderStream()).getReader() : undefined;
  for (let rest = ""; reader;) {
    const { value } = await reader.read().catch(() => ({ value: undefined }));
    if (value === undefined || signal.aborted) break;
    clearTimeout(timer);
    timer = setTimeout(() => dead.abort(), silence);
    const events = (rest + value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events.filter((text) => text.startsWith("data: "))) hear(JSON.parse(event.slice("data: ".length)));
  }
  clearTimeout(timer);
  dead.abort();
}
