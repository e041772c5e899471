// The tab's stream, which sessions share, is a plain script. It runs here with its own clock and fetch.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

const script = readFileSync(new URL("../../assets/stream.js", import.meta.url), "utf8");

/** Resolves to the delays of the timers that are set once the stream has got a response, or none. */
async function timersAfter(response) {
  const timers = new Map();
  let count = 0;
  runInNewContext(script + ";tabStream.update()", {
    AbortController,
    document: { addEventListener() {} },
    tr: (text) => text,
    fetch: async () => response && { headers: new Headers(), ...response },
    setTimeout(_, delay) {
      timers.set(++count, delay);
      return count;
    },
    clearTimeout: (id) => timers.delete(id),
  });
  await new Promise(setImmediate);
  return [...timers.values()];
}

test("a proxy's login is a refusal, and no outage", async () => {
  const refused = await timersAfter({ status: 401 });
  assert.notDeepEqual(await timersAfter(null), refused);
  assert.deepEqual(await timersAfter({ status: 0, type: "opaqueredirect" }), refused);
});
