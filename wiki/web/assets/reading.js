// Lets a reader sort the tables of a page, enlarge its pictures, and print it. None of that changes the page.
/* global button, element, onText, whyFailed */
"use strict";

/** @type {WeakMap<Node, ChildNode[]>} the children of each table body that has been sorted, in the order of the page */
const pageOrder = new WeakMap();

(function () {
  const { sortScript = "" } = document.currentScript?.dataset ?? {};
  let failedLoads = 0;

  /** isSortable reports whether a table has one row of headings, and rows that can stand anywhere. @param {HTMLTableElement} table */
  function isSortable(table) {
    const [head, ...rows] = table.rows, cells = [...table.rows].flatMap((row) => [...row.cells]);
    if (rows.length < 2 || table.tBodies.length !== 1 || table.closest(".live, td") || table.querySelector("table, .sort")) return false;
    return !head.querySelector("td") && rows.every((row) => row.querySelector("td")) && cells.every((cell) => cell.colSpan * cell.rowSpan === 1);
  }

  /** @param {HTMLTableCellElement} heading */
  function offerSorting(heading) {
    const title = tr("Sort by %s", heading.textContent?.trim() || heading.cellIndex + 1);
    heading.append(element("button", { className: "link sort", title, ariaLabel: title }));
    heading.onclick = async ({ target }) => {
      if (/** @type {Element} */ (target).closest("a, .zoom")) return;
      // A browser remembers that an address has failed.
      const module = await import(sortScript + (failedLoads ? "?" + failedLoads : "")).catch(() => null);
      if (module) return module.sortBy(heading);
      failedLoads++;
      showDialog(title, element("p", { className: "body" }, tr("Not loaded: %s", whyFailed(null))));
    };
  }

  /** showDialog shows something until any click. @param {string} ariaLabel @param {Node} content @param {...Node} actions */
  function showDialog(ariaLabel, content, ...actions) {
    const close = () => { dialog.close(); }, footer = element("footer", {}, button(tr("Close"), close), ...actions);
    const dialog = element("dialog", { className: "large", ariaLabel, onclick: close, onclose: () => dialog.remove() }, content, footer);
    document.body.append(dialog);
    dialog.showModal();
  }

  /** offerOriginal uses neither a link nor a button, which would change what a copy of the text pastes. @param {HTMLImageElement} picture */
  function offerOriginal(picture) {
    const original = new URL(picture.src), ariaLabel = (tr("Enlarge the picture") + " " + picture.alt).trim();
    original.searchParams.delete("width");
    const control = element("span", { className: "zoom", role: "button", tabIndex: 0, ariaLabel });
    control.onclick = () => {
      const large = element("img", { src: original.href, alt: picture.alt });
      large.addEventListener("error", () => { large.src = picture.src; }, { once: true }); // offline, only that one is kept
      showDialog(ariaLabel, large, element("a", { className: "btn", href: original.href }, tr("Open the original")));
    };
    control.onkeydown = (event) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      control.click();
    };
    picture.replaceWith(control);
    control.append(picture);
  }

  onText(() => {
    for (const text of document.querySelectorAll("article > .text, .side > .text")) {
      for (const table of text.querySelectorAll("table")) if (isSortable(table)) [...table.rows[0].cells].forEach(offerSorting);
      for (const picture of text.querySelectorAll("img")) if (picture.src && !picture.closest("a, summary, .diagram, .zoom")) offerOriginal(picture);
    }
    for (const entry of document.querySelectorAll("[data-print]")) Object.assign(entry, { hidden: false, onclick: () => print() });
  });
})();
