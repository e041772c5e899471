// Lets a reader sort the tables of a page, enlarge its pictures, unfold its PDFs, and print it. None of that changes the page.
/* global button, element, onText, whyFailed */
"use strict";

/** @type {WeakMap<Node, ChildNode[]>} the children of each table body that has been sorted, in the order of the page */
const pageOrder = new WeakMap();

/** whenLoaded resolves once pictures have arrived or failed, or after some ms. @param {HTMLImageElement[]} pictures @param {number} patience */
function whenLoaded(pictures, patience) {
  const arrivals = pictures.filter((picture) => !picture.complete).map((picture) => new Promise((done) => {
    for (const type of ["load", "error"]) picture.addEventListener(type, done);
  }));
  return Promise.race([Promise.all(arrivals), new Promise((late) => { setTimeout(late, patience); })]);
}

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
    return dialog;
  }

  /** enlarge shows the original of a picture, and steps through the others of its paragraph. @param {HTMLImageElement} first */
  function enlarge(first) {
    const pictures = /** @type {HTMLImageElement[]} */ ([...first.closest("p, li, td")?.querySelectorAll(".zoom img") ?? [first]]);
    const stage = element("div"), count = element("small", { role: "status" }), link = element("a", { className: "btn" }, tr("Open the original"));
    let at = pictures.indexOf(first);
    /** @param {number} by */
    function step(by) {
      at = (at + by + pictures.length) % pictures.length;
      const { src, currentSrc, alt } = pictures[at], original = new URL(src);
      original.searchParams.delete("width");
      link.href = original.href;
      count.textContent = `${at + 1} / ${pictures.length}`;
      const large = element("img", { src: original.href, alt });
      large.addEventListener("error", () => { large.src = currentSrc; }, { once: true }); // the node may be out of reach by now
      stage.replaceChildren(large);
    }
    step(0);
    const dialog = showDialog((tr("Enlarge the picture") + " " + first.alt).trim(), stage, link);
    if (pictures.length < 2) return;
    const steps = element("span", { className: "stepper", onclick: (event) => event.stopPropagation() });
    steps.append(button(tr("Previous"), () => step(-1)), count, button(tr("Next"), () => step(1)));
    link.parentElement?.prepend(steps);
    dialog.onkeydown = ({ key }) => {
      if (key === "ArrowLeft") step(-1);
      if (key === "ArrowRight") step(1);
    };
  }

  /** offerUnfolding lets the card of a PDF show it in the browser's own viewer. @param {Element} card */
  function offerUnfolding(card) {
    const link = card.querySelector("a");
    if (!link || card.querySelector("button")) return;
    const frame = element("iframe", { src: link.href, title: link.text });
    const toggle = button(tr("Preview"), () => {
      if (frame.isConnected) frame.remove();
      else card.append(frame);
      toggle.ariaExpanded = String(frame.isConnected);
    });
    toggle.ariaExpanded = "false";
    card.append(toggle);
  }

  /** checkVideo says if a player has failed. One that lacks the codec, such as HEVC, plays the sound without an error. @param {Event} event */
  function checkVideo({ target: video }) {
    if (!(video instanceof HTMLVideoElement)) return;
    const card = video.closest(".attached");
    card?.querySelector(".unshown")?.remove();
    if (video.videoWidth > 0 && !video.error) return;
    const link = element("a", { href: video.src, download: "" }, tr("Download"));
    card?.append(element("small", { className: "unshown", role: "alert" }, tr("This browser could not show the video."), link));
  }

  /** loadPictures also loads those to which the reader has not scrolled. */
  function loadPictures() {
    for (const picture of document.images) picture.loading = "eager";
    return whenLoaded([...document.images], 60000);
  }

  /** offerOriginal uses neither a link nor a button, which would change what a copy of the text pastes. @param {HTMLImageElement} picture */
  function offerOriginal(picture) {
    const ariaLabel = (tr("Enlarge the picture") + " " + picture.alt).trim();
    const control = element("span", { className: "zoom", role: "button", tabIndex: 0, ariaLabel, onclick: () => enlarge(picture) });
    control.onkeydown = (event) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      control.click();
    };
    picture.replaceWith(control);
    control.append(picture);
  }

  for (const type of ["loadedmetadata", "error"]) document.addEventListener(type, checkVideo, true); // they do not bubble
  const printAll = () => loadPictures().then(() => print());
  addEventListener("beforeprint", loadPictures); // too late for a browser that does not wait, so the key is taken as well
  addEventListener("keydown", (event) => {
    const isPrint = event.key === "p" && (navigator.platform.startsWith("Mac") ? event.metaKey : event.ctrlKey);
    if (!isPrint || [...document.images].every((picture) => picture.complete)) return;
    event.preventDefault();
    printAll();
  });
  onText(() => {
    document.querySelectorAll("[data-file=pdf]").forEach(offerUnfolding);
    for (const text of document.querySelectorAll("article > .text, .side > .text")) {
      for (const table of text.querySelectorAll("table")) if (isSortable(table)) [...table.rows[0].cells].forEach(offerSorting);
      for (const picture of text.querySelectorAll("img")) if (picture.src && !picture.closest("a, summary, .diagram, .zoom")) offerOriginal(picture);
    }
    for (const entry of document.querySelectorAll("[data-print]")) Object.assign(entry, { hidden: false, onclick: printAll });
  });
})();
