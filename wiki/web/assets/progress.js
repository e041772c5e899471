// Keeps the progress of a long job up to date, and shows its result when it has ended.
/* global sendChange, whyFailed */
"use strict";

(function () {
  /** @param {Element} shown */
  async function update(shown) {
    const response = await sendChange(location.pathname, {}), html = await response?.text().catch(() => "");
    if (response?.ok && html) {
      const fresh = new DOMParser().parseFromString(html, "text/html").querySelector("[data-progress]");
      if (!fresh) return location.replace(location.pathname);
      shown.replaceChildren(...fresh.childNodes);
    } else {
      shown.textContent = tr("Not loaded: %s", whyFailed(response));
    }
    setTimeout(update, 1000, shown);
  }

  document.querySelectorAll("[data-progress]").forEach(update);
})();
