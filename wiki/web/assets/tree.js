// The tree of pages in the menu: it opens folders and loads further entries in place.
/* global element, sendChange, whyFailed */
"use strict";

/** pathOfBranch returns the name of the page or folder of a link in the tree, or "" for a gap. @param {Element | null} link */
function pathOfBranch(link) {
  const address = link?.getAttribute("href") ?? "/-/";
  return address.startsWith("/-/") ? "" : decodeURIComponent(address.slice(1));
}

/** tellInMenu says what has happened in the menu, for all readers. @param {string} words */
function tellInMenu(words) {
  const status = document.querySelector("[data-menu-status]");
  if (status) status.textContent = words;
}

(function () {
  const tree = document.querySelector("[data-tree]");
  if (!tree) return;

  /** entriesAt fetches the items of a list of the tree. @param {string} address */
  async function entriesAt(address) {
    const response = await sendChange(address + "&part=menu", {});
    const html = response?.ok ? await response.text().catch(() => null) : null;
    tellInMenu(html !== null ? "" : tr("Not loaded: %s", whyFailed(response?.ok ? null : response)));
    if (html === null) return null;
    return Array.from(new DOMParser().parseFromString(html, "text/html").querySelectorAll("li"));
  }

  /** fillGap replaces "Show more" by the entries that it stands for. @param {HTMLAnchorElement} link */
  async function fillGap(link) {
    const gap = link.closest("li");
    if (!gap || link.ariaBusy) return;
    link.ariaBusy = "true";
    const entries = await entriesAt(link.href);
    link.ariaBusy = null;
    if (!entries) return;
    const shown = new Set(Array.from(gap.parentElement?.children ?? [], (item) => pathOfBranch(item.querySelector("a"))));
    const following = pathOfBranch(gap.nextElementSibling?.querySelector("a") ?? null);
    const end = following ? entries.findIndex((item) => pathOfBranch(item.querySelector("a")) === following) : -1;
    const added = entries.slice(0, end < 0 ? undefined : end).filter((item) => {
      const path = pathOfBranch(item.querySelector("a"));
      return !path || !shown.has(path);
    });
    const hadFocus = document.activeElement === link, next = added[0] ?? gap.nextElementSibling;
    gap.replaceWith(...added);
    if (hadFocus) next?.querySelector("a")?.focus();
  }

  /** toggle opens or closes a folder. @param {HTMLAnchorElement} link */
  async function toggle(link) {
    const list = link.nextElementSibling, use = link.querySelector("use");
    if (list) {
      list.remove();
    } else {
      const entries = await entriesAt("/-/pages?" + new URLSearchParams({ in: pathOfBranch(link) }));
      if (!entries || link.nextElementSibling) return;
      link.after(element("ul", {}, ...entries));
    }
    if (use) use.href.baseVal = use.href.baseVal.replace(/#.*/, list ? "#i-right" : "#i-down");
  }

  tree.addEventListener("click", (event) => {
    const target = /** @type {Element} */ (event.target), link = target.closest("a");
    if (!link || pathOfBranch(link) && !target.closest(".i")) return;
    event.preventDefault();
    if (pathOfBranch(link)) toggle(link);
    else fillGap(link);
  });
  tree.addEventListener("pointerover", ({ target }) => {
    if (target instanceof HTMLAnchorElement && target.scrollHeight > 1.3 * target.clientHeight) target.title = target.innerText; // it is cut off
  });
  tree.addEventListener("keydown", (event) => {
    const { key, altKey, target } = /** @type {KeyboardEvent} */ (event), link = /** @type {HTMLAnchorElement} */ (target);
    if (!altKey && link.querySelector(".i") && key === (link.nextElementSibling ? "ArrowLeft" : "ArrowRight")) toggle(link);
  });

  // Until the reader uses the tree, it keeps the open page in sight: favourites arrive later, and a phone hides it at first.
  const resized = new ResizeObserver(() => {
    const below = (tree.querySelector("[aria-current]")?.getBoundingClientRect().bottom ?? 0) - tree.getBoundingClientRect().bottom;
    if (below > 0) tree.scrollTop += below + tree.clientHeight / 2;
  });
  resized.observe(tree);
  for (const type of ["pointerdown", "focusin"]) tree.addEventListener(type, () => resized.disconnect());
  // Only a reader who scrolls needs more, so a plain view costs no request.
  for (const type of ["wheel", "touchmove"]) {
    tree.addEventListener(type, () => {
      const last = /** @type {HTMLAnchorElement[]} */ (Array.from(tree.querySelectorAll('li:last-child > a[href^="/-/"]')));
      last.filter((link) => link.getBoundingClientRect().top < innerHeight + 200 && link.getBoundingClientRect().top > 0).forEach(fillGap);
    }, { passive: true });
  }
})();
