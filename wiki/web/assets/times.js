// Writes times in the language of the page, by the reader's clock and time zone.
"use strict";

/** localeOfPage returns the reader's variety of the page's language, such as en-GB, which decides the order in dates. */
function localeOfPage() {
  const { lang } = document.documentElement, base = lang.split("-")[0];
  return navigator.languages.find((tag) => tag.split("-")[0] === base) ?? lang;
}

/** agoOf returns how long ago a time was, or "" if that is over a week. @param {Date} at */
function agoOf(at) {
  const words = new Intl.RelativeTimeFormat(localeOfPage(), { numeric: "auto" });
  const minutes = Math.round((at.getTime() - Date.now()) / 60000);
  if (minutes === 0) return tr("just now");
  if (minutes > 60 || minutes <= -60 * 24 * 7) return "";
  if (minutes > -60) return words.format(minutes, "minute");
  if (minutes > -60 * 24) return words.format(Math.round(minutes / 60), "hour");
  return words.format(Math.round(minutes / 1440), "day");
}

/** tellDate rewrites a day without a time, and marks it if an open task was due then. @param {HTMLTimeElement} time */
function tellDate(time) {
  const end = new Date(time.dateTime + "T23:59:59"), words = end.toLocaleDateString(localeOfPage(), { dateStyle: "medium" });
  if (time.textContent !== words) time.textContent = words; // a selection stays
  const isOpen = time.closest("li")?.querySelector("input")?.checked === false && !time.closest("[data-archived]");
  if ("due" in time.dataset) time.dataset.due = isOpen && end < new Date() ? tr("Overdue") : "";
}

/**
 * tellTimes rewrites the elements time. Those with data-clock, data-moment or data-day keep that form.
 * @param {ParentNode} root
 * @param {boolean} [forPaper] writes dates in place of "10 minutes ago".
 */
function tellTimes(root, forPaper) {
  const locale = localeOfPage();
  for (const time of root.querySelectorAll("time")) {
    const at = new Date(time.dateTime), isToday = at.toDateString() === new Date().toDateString() && !forPaper;
    if (time.dateTime.length === 10) tellDate(time);
    if (time.dateTime.length <= 10) continue;
    time.title = at.toLocaleString(locale, { dateStyle: "full", timeStyle: "short" });
    if ("clock" in time.dataset) time.textContent = at.toLocaleTimeString(locale, { timeStyle: "short" });
    else if ("day" in time.dataset) time.textContent = at.toLocaleDateString(locale, { dateStyle: "full" });
    else if ("moment" in time.dataset) time.textContent = at.toLocaleString(locale, { dateStyle: isToday ? undefined : "medium", timeStyle: "short" });
    else time.textContent = !forPaper && agoOf(at) || at.toLocaleDateString(locale, { dateStyle: "medium" });
  }
}

// Lists of changes are divided into days by the node, which needs the reader's distance from UTC for that.
document.cookie = "erwik_zone=" + -new Date().getTimezoneOffset() + "; path=/; max-age=31536000; samesite=lax";
document.addEventListener("wiki:times", () => tellTimes(document));
document.addEventListener("change", () => tellTimes(document)); // a task may be ticked
addEventListener("beforeprint", () => tellTimes(document, true));
addEventListener("afterprint", () => tellTimes(document));
setInterval(() => tellTimes(document), 60000);
tellTimes(document);
