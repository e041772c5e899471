// The forms that rename and duplicate: says who will read the result, while its name is typed.
"use strict";

(function () {
  const pause = 250; // ms without a key
  const status = document.querySelector("[data-next-readers]");
  const form = status?.closest("form");
  if (!status || !form) return;
  let timer = 0;
  let asking = new AbortController();

  /** @param {HTMLFormElement} form @param {Element} status @param {AbortSignal} signal */
  async function refresh(form, status, signal) {
    const query = new URLSearchParams([[status.getAttribute("data-next-readers") ?? "", ""], ["readers", ""]]);
    for (const [name, value] of new FormData(form)) query.set(name, String(value));
    const response = await fetch(location.pathname + "?" + query, { signal, cache: "no-store" });
    const isText = response.ok && response.headers.get("Content-Type")?.startsWith("text/plain");
    if (isText) status.textContent = await response.text();
  }

  form.addEventListener("input", () => {
    clearTimeout(timer);
    asking.abort();
    asking = new AbortController();
    status.textContent = "…"; // it stays if the node does not answer
    timer = window.setTimeout(() => refresh(form, status, asking.signal).catch(() => undefined), pause);
  });
})();
