// The one stream of server-sent events that a tab has, since HTTP/1.1 gives all tabs only six connections to a node.
// It uses fetch: EventSource cannot send a body, hides the status, and gives up for good after a proxy's error page.
//
// An event NAME becomes the event "wiki:NAME" of the document. "wiki:open" follows each connection, and "wiki:missed"
// each gap in the events. Their listeners ask for the present state.
"use strict";

/**
 * A StreamSource is a route that has the events of the wiki, and perhaps more.
 * @typedef {object} StreamSource
 * @property {(signal: AbortSignal) => Promise<Response | null>} connect
 * @property {(isRefused: boolean) => number} pause returns the milliseconds before the next try.
 * @property {number} silence is after how many milliseconds without a byte the connection is dead.
 * @property {() => boolean} isWanted
 * @property {(data: any) => void} [hear] gets the events without a name.
 */

const tabStream = (function () {
  const warnAfter = 5000; // ms
  /** @type {StreamSource} */
  const changes = {
    connect: (signal) => fetch("/-/api/v1/changes?nodes", { signal, cache: "no-store", redirect: "manual" }).catch(() => null),
    pause: (isRefused) => isRefused ? 30000 : 2000,
    silence: 120000, // the node sends something every 15 seconds, but that may queue on a slow line
    isWanted: () => !document.hidden,
  };
  let source = changes;
  /** @type {AbortController | undefined} */
  let running;
  let hasGap = false;
  let warning = 0;

  /** @param {string} name @param {unknown} [detail] */
  const tell = (name, detail) => document.dispatchEvent(new CustomEvent("wiki:" + name, { detail }));

  /** inOwnWords returns the state of the mesh, which an event has in English, in the language of the page. @param {object} state */
  async function inOwnWords(state) {
    if (document.documentElement.lang === "en") return state;
    return fetch("/-/nodes?part=state").then((response) => response.json()).catch(() => state);
  }

  /** @param {string} event */
  function dispatch(event) {
    if (/^: \d+ events were dropped/.test(event)) tell("missed");
    const [, name, json] = /^(?:event: (\w+)\n)?data: (.*)/s.exec(event) ?? [];
    if (!json) return;
    const data = JSON.parse(json);
    if (!name) source.hear?.(data);
    else if (name === "nodes") inOwnWords(data).then((state) => tell(name, state));
    else tell(name, data);
  }

  function cancelWarning() {
    clearTimeout(warning);
    warning = 0;
  }

  /** listen passes on the events of one connection, and resolves to its status. @param {AbortSignal} stopped */
  async function listen(stopped) {
    const connection = new AbortController(), { signal } = connection;
    const close = () => connection.abort();
    stopped.addEventListener("abort", close, { signal });
    let timer = setTimeout(close, source.silence);
    const response = await source.connect(signal);
    const isStream = response?.headers.get("Content-Type")?.startsWith("text/event-stream");
    const reader = isStream && response?.body?.pipeThrough(new TextDecoderStream()).getReader();
    if (reader) {
      cancelWarning();
      tell("open");
      if (hasGap) tell("missed");
    }
    for (let rest = ""; reader;) {
      const part = await reader.read().catch(() => null);
      if (!part || part.done) break;
      clearTimeout(timer);
      timer = setTimeout(close, source.silence);
      const events = (rest + part.value).split("\n\n");
      rest = events.pop() ?? "";
      for (const event of events) {
        if (!signal.aborted) dispatch(event);
      }
    }
    clearTimeout(timer);
    close();
    if (response?.type === "opaqueredirect") return 401; // a proxy asks for a login
    return response?.status ?? 0;
  }

  /** @param {AbortSignal} stopped */
  async function follow(stopped) {
    while (!stopped.aborted) {
      const status = await listen(stopped);
      if (stopped.aborted) return;
      hasGap = true;
      const isRefused = status >= 400 && status < 500;
      if (isRefused) cancelWarning();
      else warning ||= setTimeout(tell, warnAfter, "nodes", { class: "warn", text: tr("This node does not answer") });
      await new Promise((again) => setTimeout(again, source.pause(isRefused)));
    }
  }

  function stop() {
    running?.abort();
    running = undefined;
    hasGap = true;
    cancelWarning();
  }

  /** update opens or releases the stream, as its source wants. */
  function update() {
    if (!source.isWanted()) return stop();
    if (running) return;
    running = new AbortController();
    follow(running.signal);
  }

  /** @param {StreamSource} next */
  function switchTo(next) {
    stop();
    source = next;
    update();
  }

  document.addEventListener("visibilitychange", update);
  return {
    update,
    /** use takes the events from another source, until a signal. @param {StreamSource} other @param {AbortSignal} until */
    use(other, until) {
      until.addEventListener("abort", () => source === other && switchTo(changes));
      switchTo(other);
    },
  };
})();
