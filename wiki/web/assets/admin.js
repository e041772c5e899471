// Aids for the screens of admins, which also work without them.
/* global button, element */
"use strict";

(function () {
  /** offerCopy gives a command a button that copies it. navigator.clipboard would be missing on plain HTTP. @param {Element} command */
  function offerCopy(command) {
    const row = element("div", { className: "command" });
    const copy = button(tr("Copy"), () => {
      getSelection()?.selectAllChildren(command);
      if (document.execCommand("copy")) copy.textContent = tr("Copied");
    });
    command.replaceWith(row);
    row.append(command, copy);
  }

  /** showSlowChecks updates the overview from the address of a link. If that fails, the link stays. @param {Element} link */
  async function showSlowChecks(link) {
    const html = await fetch(link.getAttribute("href") ?? "").then((response) => response.text()).catch(() => "");
    for (const fresh of new DOMParser().parseFromString(html, "text/html").querySelectorAll("[data-checked]")) {
      const shown = document.querySelector(`[data-checked="${fresh.getAttribute("data-checked")}"]`);
      if (!shown?.isEqualNode(fresh)) shown?.replaceWith(fresh);
    }
  }

  document.querySelectorAll("[data-command]").forEach(offerCopy);
  document.querySelectorAll("[data-check]").forEach(showSlowChecks);
})();
