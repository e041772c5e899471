// Shows the screen for choosing a page or folder in a dialog, and puts the choice into its form. The node makes the lists.
/* global button, element, fieldOf, partOf, sendChange, whyFailed */
"use strict";

(function () {
  const pause = 250; // ms without a key

  /** @param {string} address */
  async function fetchPlaces(address) {
    const response = await sendChange(address + "&bare", {}), html = await response?.text().catch(() => "");
    return { response, places: new DOMParser().parseFromString(html ?? "", "text/html").querySelector("[data-places]") };
  }

  /** @param {HTMLAnchorElement} opener @param {HTMLAnchorElement} choice */
  function fillIn(opener, choice) {
    const form = /** @type {HTMLFormElement} */ (opener.closest("form"));
    const field = fieldOf(form, new URL(opener.href).searchParams.get("field") ?? "");
    field.value = choice.dataset.value ?? "";
    form.querySelector("[data-chosen]")?.replaceChildren(choice.text);
    field.dispatchEvent(new Event("input", { bubbles: true }));
    if (opener.dataset.picker === "submit") form.requestSubmit();
  }

  /** moveFocus lets the arrow keys go through the choices. @param {Element} places @param {KeyboardEvent} event */
  function moveFocus(places, event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step || event.isComposing) return;
    event.preventDefault();
    const stops = /** @type {HTMLElement[]} */ ([...places.querySelectorAll("[name=q], [data-value]")]);
    stops[stops.findIndex((stop) => (stop.closest("li") ?? stop).contains(document.activeElement)) + step]?.focus();
  }

  /** @param {HTMLAnchorElement} opener @param {Element} places */
  function showDialog(opener, places) {
    const title = tr("Choose a page or folder"), failure = element("p", { className: "callout bad", role: "alert" });
    const dialog = element("dialog", { className: "picker", ariaLabel: title });
    const search = /** @type {HTMLFormElement} */ (places.querySelector("form"));
    let shown = new URL(opener.href), timer = 0, requests = 0;

    /** show reports whether it has replaced the list. @param {URL} address */
    async function show(address) {
      clearTimeout(timer);
      const request = ++requests, fresh = await fetchPlaces(address.href);
      if (request !== requests) return false;
      if (!fresh.places) {
        failure.textContent = tr("Not loaded: %s", whyFailed(fresh.response));
        search.after(failure);
        return false;
      }
      failure.remove();
      shown = address;
      const old = partOf(places, "found"), hadFocus = old.contains(document.activeElement);
      old.replaceWith(partOf(fresh.places, "found"));
      if (hadFocus) (partOf(places, "value") ?? fieldOf(search, "q")).focus();
      return true;
    }

    function find() {
      const address = new URL(shown);
      address.searchParams.set("q", fieldOf(search, "q").value);
      address.searchParams.delete("from");
      return show(address);
    }

    search.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(find, pause);
    });
    search.addEventListener("submit", async (event) => {
      event.preventDefault();
      if (await find()) partOf(places, "value")?.focus();
    });
    places.addEventListener("click", (event) => {
      const link = /** @type {Element} */ (event.target).closest("a");
      if (!link) return;
      event.preventDefault();
      if (link.dataset.value) {
        dialog.close();
        fillIn(opener, link);
      } else {
        search.reset();
        show(new URL(link.href));
      }
    });
    dialog.addEventListener("keydown", (event) => moveFocus(places, event));
    dialog.addEventListener("close", () => dialog.remove());
    places.className = "body";
    dialog.append(element("h2", {}, title), places, element("footer", {}, button(tr("Cancel"), () => dialog.close())));
    document.body.append(dialog);
    dialog.showModal();
    fieldOf(search, "q").focus();
  }

  for (const opener of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("a[data-picker]"))) {
    opener.ariaHasPopup = "dialog";
    /** @type {HTMLElement | undefined} */
    let failure;
    opener.addEventListener("click", async (event) => {
      event.preventDefault();
      const { response, places } = await fetchPlaces(opener.href);
      failure?.remove();
      if (!places) {
        failure = element("p", { className: "callout bad", role: "alert" }, tr("Not loaded: %s", whyFailed(response)));
        opener.parentElement?.after(failure);
        return;
      }
      if (!document.querySelector("dialog.picker[open]")) showDialog(opener, places);
    });
  }
})();
