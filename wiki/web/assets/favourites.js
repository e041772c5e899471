// Lists the user's favourites in the menu, and makes the star below a title work.
/* global element, onText, pagePath, sendChange, whyFailed */
"use strict";

(function () {
  const { user, page } = document.body.dataset, favourites = document.querySelector("[data-favourites]");

  async function showFavourites() {
    /** @type {{items: {path: string, title?: string}[]} | null} */
    const list = await fetch("/-/api/v1/favourites").then((response) => response.ok ? response.json() : null).catch(() => null);
    if (!list || !favourites) return;
    const paths = list.items.map(({ path }) => path), place = document.querySelector("[data-favourite]");
    favourites.querySelector("ul")?.replaceChildren(...list.items.map(({ path, title }) =>
      element("li", {}, element("a", { href: pagePath(path), title: path }, title ?? path.replace(/.*\//, "")))));
    favourites.toggleAttribute("hidden", paths.length === 0);
    if (!place || !page) return;
    const star = place.querySelector("button") ?? element("button", { className: "link" }, ...place.firstChild?.childNodes ?? []);
    star.ariaPressed = String(paths.includes(page));
    star.onclick = () => setFavourite(place, page, paths.includes(page) ? "DELETE" : "PUT");
    if (!star.isConnected) place.replaceChildren(star);
  }

  /** @param {Element} place @param {string} name @param {string} method */
  async function setFavourite(place, name, method) {
    const response = await sendChange("/-/api/v1/favourites?" + new URLSearchParams({ page: name }), { method });
    place.querySelector("[role=alert]")?.remove();
    if (response?.ok) return showFavourites();
    const problem = await response?.json().catch(() => null);
    place.append(element("b", { role: "alert" }, " " + tr("Not saved: %s", whyFailed(response, problem?.detail))));
  }

  if (user && favourites) onText(showFavourites);
})();
