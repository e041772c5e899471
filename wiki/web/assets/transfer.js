// Long uploads, for the editor and the upload form: the node is asked first, a bar shows the progress, and a button cancels.
/* global button, element, sendChange */
"use strict";

/** isLongUpload reports whether a file is worth a further round trip, and a bar. @param {File} file */
function isLongUpload(file) { return file.size > 1 << 20; }

/**
 * checkUpload asks whether the upload form at an address would take a file. If so, the status is 204.
 * @param {string} address
 * @param {URLSearchParams} fields are the other fields of the form.
 * @param {File} file
 */
function checkUpload(address, fields, file) {
  fields.set("action", "check");
  fields.set("filename", file.name);
  fields.set("size", String(file.size));
  return sendChange(address, { method: "POST", body: fields, headers: { Accept: "application/json" } });
}

/**
 * @typedef {object} Transfer
 * @property {Response | null} response is null if there was none.
 * @property {string} address is where the response came from, after all redirects.
 * @property {boolean} isCancelled
 */

/**
 * sendLong is sendChange for a body with a file. It uses XMLHttpRequest, because fetch reports no progress.
 * @param {string} address
 * @param {{method: string, body: File | FormData}} options
 * @param {HTMLElement} bar shows the progress, and is hidden afterwards.
 * @param {string} name of the file.
 * @returns {Promise<Transfer>}
 */
async function sendLong(address, { method, body }, bar, name) {
  const request = new XMLHttpRequest();
  const label = tr("Uploading %s …", name);
  const meter = element("progress", { ariaLabel: label });
  const share = element("b", {});
  const cancel = button(tr("Cancel"), () => request.abort());
  const percent = new Intl.NumberFormat(document.documentElement.lang, { style: "percent" });
  const askBeforeLeaving = (/** @type {Event} */ event) => event.preventDefault();
  let isCancelled = false;

  request.upload.onprogress = ({ loaded, total }) => {
    meter.value = loaded / total;
    share.textContent = percent.format(meter.value);
  };
  request.upload.onload = () => { cancel.disabled = true; }; // the node may be saving it already
  request.onabort = () => { isCancelled = true; };
  request.open(method, address);
  request.setRequestHeader("Accept", "application/json");
  request.setRequestHeader("Erwik-Language", document.documentElement.lang);
  if (document.body.dataset.user) request.setRequestHeader("Erwik-Expect-User", document.body.dataset.user);

  bar.replaceChildren(element("span", {}, label), meter, share, cancel);
  bar.hidden = false;
  addEventListener("beforeunload", askBeforeLeaving);
  await new Promise((ended) => {
    request.onloadend = ended;
    request.send(body);
  });
  removeEventListener("beforeunload", askBeforeLeaving);
  bar.hidden = true;
  return { response: responseOf(request), address: request.responseURL, isCancelled };
}

/** responseOf converts the result of a request that has ended. @param {XMLHttpRequest} request */
function responseOf(request) {
  if (request.status === 0) return null;
  const headers = ["Content-Type", "Erwik-Warning"].map((name) => [name, request.getResponseHeader(name) ?? ""]);
  return new Response(request.responseText || null, { status: request.status, headers: Object.fromEntries(headers) });
}

/** reasonOf returns why the node has refused a file, with the remedy if that is for people. @param {{code?: string, detail?: string, next?: string} | null} problem */
function reasonOf(problem) {
  return problem?.code === "too_large" || problem?.code === "disk_full" ? problem.detail + "; " + problem.next : problem?.detail;
}
