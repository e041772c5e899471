// Keeps the login of somebody who types or clicks, and leaves a page that Back shows after its login has ended.
// It also loads the dialog for sharing.
"use strict";

(function () {
  if (!document.body.dataset.user) return;
  const reportEvery = 10000; // ms
  const ask = (headers) => fetch("/-/login", { method: "HEAD", headers }).catch(() => null);
  let reported = Date.now(); // opening the page has counted

  // report puts off the idle timeout. No other request of a script does.
  function report(e) {
    if (!e.isTrusted || Date.now() - reported < reportEvery) return;
    reported = Date.now();
    ask({ "Erwik-Active": "1" });
  }

  // check is for a page that the browser has kept in its memory, and shows again without a request.
  async function check() {
    const reader = (await ask())?.headers.get("Erwik-Reader");
    if (reader && reader.split("/")[0] !== document.body.dataset.user) location.reload();
  }

  // share opens the dialog of a link, whose script is loaded at its first use. Without that, the link is followed.
  function share(e) {
    const link = e.target.closest?.("a[data-share]");
    if (!link || e.ctrlKey || e.metaKey || e.shiftKey) return;
    e.preventDefault();
    import(link.dataset.share).then((module) => module.share(link)).catch(() => location.assign(link.href));
  }

  document.addEventListener("click", share);
  for (const name of ["input", "click"]) document.addEventListener(name, report, true);
  addEventListener("pageshow", (e) => { if (e.persisted) check(); });
})();
