// The dialog that shows who can use a page or folder, and lets admins and owners change that. The node makes its content.
/* global element, sendChange, whyFailed */

/**
 * share opens the dialog of a link to /-/access. It fails if the node does not send the content.
 * @param {HTMLAnchorElement} link
 */
export async function share(link) {
  const address = link.href + "&bare", dialog = element("dialog", { className: "share" });
  const failure = element("p", { className: "callout bad", role: "alert" });
  let changed = false, sending = false;

  /** show reports whether a response has content for the dialog. @param {Response | null} response */
  async function show(response) {
    const text = await response?.text().catch(() => "") ?? "";
    const form = new DOMParser().parseFromString(text, "text/html").querySelector("form[data-sharing]");
    if (form) dialog.replaceChildren(form);
    return form !== null;
  }

  /** @param {SubmitEvent} e */
  async function save(e) {
    if (e.submitter?.getAttribute("formmethod") === "dialog") return;
    e.preventDefault();
    if (sending) return;
    sending = true;
    const body = new URLSearchParams();
    new FormData(/** @type {HTMLFormElement} */ (e.target), e.submitter).forEach((value, name) => body.append(name, String(value)));
    const response = await sendChange(address, { method: "POST", body });
    changed ||= Boolean(response?.ok);
    if (!await show(response)) {
      failure.textContent = tr("The rule was not changed: %s", whyFailed(response));
      dialog.querySelector(".body")?.prepend(failure);
    }
    const buttons = dialog.querySelector("footer")?.querySelectorAll("button");
    const isQuestion = Boolean(dialog.querySelector("[data-question]")); // a second Enter must not agree to it
    buttons?.[isQuestion ? buttons.length - 1 : 0]?.focus({ preventScroll: true });
    dialog.querySelector(".body")?.scrollTo(0, 0);
    sending = false;
  }

  if (!await show(await fetch(address))) throw new Error("no dialog at " + address);
  dialog.setAttribute("aria-labelledby", "ui:sharing");
  dialog.addEventListener("submit", save);
  dialog.addEventListener("close", () => {
    dialog.remove();
    if (changed) location.reload(); // the page says whether it is closed
  });
  document.body.append(dialog);
  dialog.showModal();
}
