// The requests of a tab to its node. docs/internals/protocol.md describes them.
/* global post, sendChange, tabStream */

/** @import { Packed } from "./changes.js" */
/** @import { Entry } from "./client.js" */

/** @typedef {{tab: string, name: string, own?: boolean, anchor: number, head: number}} Writer */
/** @typedef {"" | "conflict" | "gone" | "moved" | "rights" | "failed" | "by_hand" | "away"} Problem */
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
 * Makes the tab's stream that of a session, which has the events of the wiki too.
 * @param {Pick<StreamSource, "pause" | "isWanted"> & {resume: () => string, hear: (news: News) => void}} listener
 *   `resume` returns the ticket for each new connection.
 * @param {AbortSignal} stopped
 */
export function listen({ resume, hear, pause, isWanted }, stopped) {
  /** @param {AbortSignal} signal */
  async function connect(signal) {
    const headers = { "Content-Type": "application/json" };
    const body = JSON.stringify({ ticket: resume() });
    const response = await sendChange("/-/api/v1/together/events?changes", { method: "POST", signal, headers, body });
    const end = response && endOf(response);
    if (end && !signal.aborted) hear({ end });
    return response;
  }
  tabStream.use({ connect, hear, pause, isWanted, silence }, stopped);
}
