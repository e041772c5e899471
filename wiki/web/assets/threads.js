// Keeps the open threads of a page beside their passages while it is edited. comments.js loads and sends them.
"use strict";

/** @param {PageEditor} editor @param {AbortSignal} closed */
function followThreads(editor, closed) {
  const gap = 10; // pixels between two threads
  const column = document.getElementById("ui:threads");
  const resized = new ResizeObserver(() => requestAnimationFrame(place));
  /** @type {HTMLElement[]} */
  let threads = [];
  /** @type {import("../visual/interface.js").PassagePlaces} */
  let places = { tops: [], scrolled: 0 };

  // place makes the column scroll with the text. Threads without a passage come first.
  function place() {
    if (!column) return;
    const { top: origin, height: visible } = column.getBoundingClientRect();
    const wanted = threads.map((thread, i) => ({ thread, top: (places.tops[i] ?? 0) - origin - gap, height: thread.offsetHeight }));
    let free = 0;
    wanted.sort((a, b) => a.top - b.top).forEach(({ thread, top, height }, order) => {
      const above = Math.max(gap, top - free);
      thread.style.order = String(order);
      thread.style.setProperty("--above", above + "px");
      free += above + height;
    });
    column.style.setProperty("--height", places.scrolled + visible + "px");
    if (!column.matches(":focus-within, :popover-open")) column.scrollTop = places.scrolled;
  }

  /** @param {HTMLElement} thread */
  function passageOf(thread) {
    const quote = thread.querySelector("summary")?.querySelector("q");
    return { quote: quote?.textContent ?? "", before: quote?.dataset.before ?? "", after: quote?.dataset.after ?? "" };
  }

  function follow() {
    threads = Array.from(column?.querySelectorAll("details") ?? []).filter((part) => part.matches(".thread:not(:has(> summary .badge))"));
    resized.disconnect();
    for (const thread of threads) {
      thread.classList.add("unresolved");
      resized.observe(thread);
    }
    editor.followPassages(threads.map(passageOf), (now) => {
      places = now;
      place();
    });
  }

  document.addEventListener("wiki:threads", follow, { signal: closed });
  closed.addEventListener("abort", () => resized.disconnect());
  editor.onSwitch(follow);
  follow();
}
