// Small aids for the controls that templates have.
"use strict";

(function () {
  /** closeMenus closes the menus of rare actions, except one that holds an element. @param {EventTarget | null} [inside] */
  function closeMenus(inside) {
    for (const menu of document.querySelectorAll("[data-more][open]")) {
      if (!(inside instanceof Node && menu.contains(inside))) menu.removeAttribute("open");
    }
  }

  /** loadPart fills an element details with the HTML at the address in its data-part. @param {HTMLElement} details */
  async function loadPart(details) {
    const response = await fetch(details.dataset.part ?? "", { redirect: "manual" }).catch(() => null);
    if (!response?.ok) return; // its link stays
    const part = new DOMParser().parseFromString(await response.text().catch(() => ""), "text/html").body;
    if (part.children.length > 0) details.replaceChildren(details.children[0], ...part.childNodes); // or the link says that there is nothing
    document.dispatchEvent(new Event("wiki:times"));
  }

  document.addEventListener("click", (event) => closeMenus(event.target));
  document.addEventListener("keydown", (event) => {
    if (event.key !== "Escape") return;
    document.activeElement?.closest("[data-more][open]")?.querySelector("summary")?.focus();
    closeMenus();
  });
  for (const details of document.querySelectorAll("details")) {
    if (details.dataset.part) details.addEventListener("toggle", () => details.open && loadPart(details));
  }
  for (const field of document.querySelectorAll("input")) {
    if ("atEnd" in field.dataset) field.setSelectionRange(field.value.length, field.value.length);
  }
})();
