// The dialog that shows who can use a page or folder, and lets admins and owners change that. The node makes its content.
/* global button, element, pagePath, sendChange, tellTimes, whyFailed */

/**
 * copyButton returns a button that copies a text. navigator.clipboard would be missing on plain HTTP.
 * @param {string} label
 * @param {string} text
 */
function copyButton(label, text) {
  const copy = button(label, () => {
    const field = element("input", { className: "in", value: text, readOnly: true, ariaLabel: label });
    copy.after(field);
    field.select();
    if (!document.execCommand("copy")) return; // the field stays, to be copied by hand
    field.remove();
    copy.textContent = tr("Copied");
    copy.focus();
  });
  return copy;
}

/**
 * offerCopies adds a button for a new guest link, or else for the page's address: of two, people would press the wrong one.
 * @param {Element} form
 * @param {string} page
 */
function offerCopies(form, page) {
  const secrets = form.querySelectorAll("[data-secret]"), address = location.origin + pagePath(page === "/" ? "" : page);
  if (secrets.length === 0 && !form.matches("[data-question]")) form.querySelector("header")?.append(copyButton(tr("Copy link"), address));
  for (const field of secrets) {
    const row = element("div", { className: "copyable" });
    field.replaceWith(row);
    row.append(field, copyButton(tr("Copy"), field.getAttribute("value") ?? ""));
  }
}

/** loadSheet also resolves after a failure, since the dialog works without its style. @param {string | undefined} href */
async function loadSheet(href) {
  if (document.querySelector(`link[href="${href}"]`)) return;
  await new Promise((done) => document.head.append(element("link", { rel: "stylesheet", href, onload: done, onerror: done })));
}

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
    if (!form) return false;
    dialog.replaceChildren(form);
    tellTimes(form);
    offerCopies(form, new URLSearchParams(link.search).get("page") ?? "");
    return true;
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

  const [content] = await Promise.all([fetch(address), loadSheet(link.dataset.sheet)]);
  if (!await show(content)) throw new Error("no dialog at " + address);
  dialog.setAttribute("aria-labelledby", "ui:sharing");
  dialog.addEventListener("submit", save);
  dialog.addEventListener("close", () => {
    dialog.remove();
    if (changed) location.reload(); // the page says whether it is closed
  });
  document.body.append(dialog);
  dialog.showModal();
}
