// Aids for forms that no view of a page has.
/* global button, element */
"use strict";

// A link or key gets a button that copies it. navigator.clipboard would be missing on plain HTTP.
for (const field of /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll(".callout > [data-secret]"))) {
  const row = element("div", { className: "copyable" });
  const copy = button(tr("Copy"), () => {
    field.select();
    if (document.execCommand("copy")) copy.textContent = tr("Copied");
    copy.focus();
  });
  field.replaceWith(row);
  row.append(field, copy);
}

// A form with data-try sends its text to a service, and shows the answer.
document.addEventListener("submit", async (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target), out = form.querySelector("pre");
  if (!form.dataset.try || !out) return;
  event.preventDefault();
  const [method, address] = form.dataset.try.split(" ");
  out.hidden = false;
  out.textContent = "…";
  try {
    // The request carries the reader's login, so neither its address nor a redirect may leave the service.
    const service = new URL(location.pathname.replace("/-/services/", "/-/call/") + "/", location.href);
    const target = new URL(address, location.href);
    if (!target.href.startsWith(service.href)) throw new Error(tr("the address lies outside the service"));
    const body = form.querySelector("textarea")?.value;
    const answer = await fetch(target, { method, body, headers: { "Content-Type": "application/json" }, redirect: "manual" });
    if (answer.type === "opaqueredirect") {
      out.textContent = tr("The service answered with a redirect, which is not followed.");
      return;
    }
    out.textContent = answer.status + " " + answer.statusText + "\n" + (await answer.text()).slice(0, 100000);
  } catch (error) {
    out.textContent = tr("No answer: %s", /** @type {Error} */ (error).message);
  }
});
