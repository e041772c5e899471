// Sends a long upload from the upload form in the background. Without this script, the browser sends the same form.
/* global checkUpload, fieldOf, isLongUpload, partOf, reasonOf, sendLong, whyFailed */
"use strict";

(function () {
  /** @param {HTMLFormElement} form @param {File} file */
  async function upload(form, file) {
    const body = new FormData(form);
    const fields = new URLSearchParams();
    body.forEach((value, name) => {
      if (typeof value === "string") fields.append(name, value);
    });
    const checked = await checkUpload(form.action, fields, file);
    if (checked?.status !== 204) return showRefusal(form, file, checked);
    const { response, address, isCancelled } = await sendLong(form.action, { method: "POST", body }, partOf(form, "transfer"), file.name);
    if (isCancelled) return showProblem(form, tr("The upload of %s was cancelled.", file.name));
    if (!response?.ok) return showRefusal(form, file, response);
    location.assign(address);
  }

  /** @param {HTMLFormElement} form @param {File} file @param {Response | null} response */
  async function showRefusal(form, file, response) {
    const html = await response?.clone().text().catch(() => "");
    const question = new DOMParser().parseFromString(html ?? "", "text/html").querySelector("main");
    if (question && response?.status === 409 && response.headers.get("Content-Type")?.startsWith("text/html")) {
      document.querySelector("main")?.replaceChildren(...question.childNodes); // the form again, with a question
      return;
    }
    const problem = await response?.json().catch(() => null);
    showProblem(form, tr("%s was not uploaded: %s", file.name, whyFailed(response, reasonOf(problem))));
  }

  /** @param {HTMLFormElement} form @param {string} words are empty to hide it. */
  function showProblem(form, words) {
    const bar = partOf(form, "refusal");
    bar.textContent = words;
    bar.hidden = !words;
  }

  document.addEventListener("submit", async (event) => {
    const form = /** @type {HTMLFormElement} */ (event.target);
    const file = form.querySelector("[data-refusal]") && fieldOf(form, "file").files?.[0];
    if (!file || !isLongUpload(file)) return;
    event.preventDefault();
    const send = /** @type {HTMLButtonElement} */ (form.querySelector("button.go"));
    send.disabled = true;
    showProblem(form, "");
    await upload(form, file).finally(() => { send.disabled = false; });
  });
})();
