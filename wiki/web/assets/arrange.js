// Lets editors put the tree in order, by dragging or with Alt and the arrow keys. A drop on a page or folder leads to
// the form that moves.
/* global pagePath, pathOfBranch, sendChange, tellInMenu, whyFailed */
"use strict";

/** @typedef {{item: HTMLElement, side: "before" | "after" | "into"}} DropPlace */

(function () {
  const tree = /** @type {HTMLElement | null} */ (document.querySelector("[data-tree][data-arranges]"));
  if (!tree) return;
  const pathOf = (/** @type {Element} */ item) => pathOfBranch(item.querySelector("a"));
  const folderOf = (/** @type {string} */ path) => path.slice(0, path.lastIndexOf("/") + 1);
  const nameOf = (/** @type {string} */ path) => path.slice(folderOf(path).length);
  const folders = new Map(Object.entries(JSON.parse(tree.dataset.arranges ?? "{}")));
  /** @type {HTMLElement | null} */
  let dragged = null;
  /** @type {DropPlace | null} */
  let marked = null;
  let saving = Promise.resolve(); // moves reach the node in their order

  /** mayChange reports whether the reader may write a page or folder, and arrange what is in it. @param {string} path @returns {boolean} */
  function mayChange(path) {
    const name = path.replace(/\/$/, "");
    return folders.get(name) ?? (name !== "" && mayChange(folderOf(name)));
  }

  /** move shows an item beside another at once, and puts it back if the node refuses. @param {Element} item @param {Element} other @param {"before" | "after"} side */
  function move(item, other, side) {
    const list = item.parentElement, following = item.nextElementSibling, path = pathOf(item), beside = pathOf(other);
    other[side](item);
    item.querySelector("a")?.focus();
    saving = saving.then(async () => {
      const body = JSON.stringify({ path, [side]: beside });
      const response = await sendChange("/-/api/v1/order", { method: "POST", headers: { "Content-Type": "application/json" }, body });
      if (response?.ok) {
        const names = [nameOf(path), nameOf(beside)];
        return tellInMenu(side === "before" ? tr("“%s” is now above “%s”.", ...names) : tr("“%s” is now below “%s”.", ...names));
      }
      list?.insertBefore(item, following);
      const problem = await response?.json().catch(() => null);
      tellInMenu(tr("Not saved: %s", whyFailed(response, problem?.detail)));
    });
  }

  /** askToMove opens the form that moves. @param {string} path @param {string} folder with its slash */
  function askToMove(path, folder) {
    if (!mayChange(path) || !mayChange(folder)) return;
    location.assign(pagePath(path) + "?move&" + new URLSearchParams({ parent: folder || "/" }));
  }

  /** placeAt returns where a drop would put the dragged item. @param {DragEvent} event @returns {DropPlace | null} */
  function placeAt(event) {
    const link = /** @type {Element} */ (event.target).closest?.("a"), item = link?.closest("li");
    if (!dragged || !link || !item || dragged.contains(item) || !pathOf(item)) return null;
    const { top, height } = link.getBoundingClientRect(), part = (event.clientY - top) / height;
    const isParent = item === dragged.parentElement?.parentElement;
    const isInto = part > 0.25 && (part < 0.75 || Boolean(link.nextElementSibling));
    const folder = isInto ? pathOf(item) + "/" : folderOf(pathOf(item)), path = pathOf(dragged);
    if (!mayChange(folder) || folder !== folderOf(path) && !mayChange(path)) return null;
    if (isInto) return isParent ? null : { item, side: "into" };
    return { item, side: part < 0.5 ? "before" : "after" };
  }

  /** @param {DropPlace | null} place */
  function mark(place) {
    delete marked?.item.dataset.drop;
    marked = place;
    if (place) place.item.dataset.drop = place.side;
  }

  tree.addEventListener("dragstart", (event) => {
    const item = /** @type {Element} */ (event.target).closest?.("li");
    dragged = item && pathOf(item) ? item : null;
  });
  tree.addEventListener("dragover", (event) => {
    mark(placeAt(event));
    if (marked) event.preventDefault();
  });
  tree.addEventListener("dragleave", () => mark(null));
  tree.addEventListener("dragend", () => {
    mark(null);
    dragged = null;
  });
  tree.addEventListener("drop", (event) => {
    const place = placeAt(event);
    mark(null);
    if (!place || !dragged) return;
    event.preventDefault();
    const path = pathOf(dragged), folder = place.side === "into" ? pathOf(place.item) + "/" : folderOf(pathOf(place.item));
    if (place.side !== "into" && folder === folderOf(path)) move(dragged, place.item, place.side);
    else askToMove(path, folder);
  });
  // Without Shift, these keys are the browser's Back and Forward.
  tree.addEventListener("keydown", (event) => {
    const item = /** @type {Element} */ (event.target).closest("li"), isIn = event.key === "ArrowRight";
    if (!item || !pathOf(item) || !event.altKey || !event.shiftKey || !isIn && event.key !== "ArrowLeft") return;
    event.preventDefault();
    const path = pathOf(item), above = item.previousElementSibling;
    if (isIn && above && pathOf(above)) askToMove(path, pathOf(above) + "/");
    if (!isIn && folderOf(path)) askToMove(path, folderOf(folderOf(path).slice(0, -1)));
  });
  tree.addEventListener("keydown", (event) => {
    const item = /** @type {Element} */ (event.target).closest("li"), isUp = event.key === "ArrowUp";
    if (!item || !pathOf(item) || !event.altKey || !isUp && event.key !== "ArrowDown") return;
    event.preventDefault();
    if (!mayChange(folderOf(pathOf(item)))) return;
    const other = isUp ? item.previousElementSibling : item.nextElementSibling;
    if (other && pathOf(other)) move(item, other, isUp ? "before" : "after");
    else other?.querySelector("a")?.click(); // a gap, whose entries are needed first
  });
})();
