// Sorts the rows of a table for its reader. reading.js loads this at the first click on a heading.
/* global pageOrder */

/** @typedef {(text: string) => number} Reader returns NaN for a text that it does not understand. */

const number = /^[~≈<>≤≥ ]*(?<before>[-−–+(]?) ?(?:[A-Z]{0,2}\p{Sc}|[A-Z]{3} )? ?(?<sign>[-−–]?)(?<digits>[.,]?\d(?:[.,'’]?\d| \d{3}(?!\d))*)(?<power>[eE][-+]?\d+)? ?(?<unit>\p{L}*)\D*$/u;
const clock = /(?:^|[T ,]+)(\d\d?):(\d\d)(?::(\d\d)(?:\.\d+)?)? ?([ap]m)? ?(.*)$/i;
const zone = /^\(?(?:UTC|GMT)?([-+])(\d\d?):?(\d\d)?\)?$/i;
const yearLast = /^(\d\d?)([./-]) ?(\d\d?)\2 ?(\d{4}|\d\d)$/;

/** @type {Record<string, number>} */
const factors = { k: 1e3, K: 1e3, m: 1e6, M: 1e6, Mio: 1e6, million: 1e6, B: 1e9, G: 1e9, bn: 1e9, Mrd: 1e9, billion: 1e9, 万: 1e4, 亿: 1e8, 万亿: 1e12 };

/** @type {Record<string, number>[]} Units that can be compared. A column uses the family that fits most of its cells. */
const unitFamilies = [
  { b: 1, kb: 1e3, mb: 1e6, gb: 1e9, tb: 1e12, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30, tib: 2 ** 40 },
  {
    ns: 1e-9, μs: 1e-6, ms: 1e-3, s: 1, sec: 1, second: 1, m: 60, min: 60, minute: 60,
    h: 3600, hr: 3600, hour: 3600, d: 86400, day: 86400, week: 604800, month: 2629800, year: 31557600,
    秒: 1, 分钟: 60, 小时: 3600, 天: 86400, 周: 604800, 个月: 2629800, 年: 31557600,
  },
  { mm: 1e-3, cm: 1e-2, m: 1, km: 1e3 },
  { mg: 1e-3, g: 1, kg: 1e3, t: 1e6 },
];

/** scaleIn returns what a unit is worth in a family, or 0. @param {Record<string, number>} family @param {string} typed */
function scaleIn(family, typed) {
  const unit = family === factors ? typed.replace(/^(万亿|万|亿).*/, "$1") : typed.toLowerCase().replace(/(?<=..)s$/, "");
  return Object.hasOwn(family, unit) ? family[unit] : 0;
}

/** scalesOf returns what a number is multiplied by, for each unit. @param {string[]} column @param {string[]} units are those of its numbers. */
function scalesOf(column, units) {
  const all = [factors, ...unitFamilies];
  const isLabel = (/** @type {string} */ letter) => letter === "b" || !all.some((family) => scaleIn(family, letter));
  if (column.some((text) => /^\d+[a-z]$/i.test(text) && isLabel(text.slice(-1)))) return () => 1; // room 12a, so 12k is one, too
  const used = (/** @type {Record<string, number>} */ family) => units.map((unit) => scaleIn(family, unit)).filter(Boolean);
  const best = all.reduce((a, b) => used(b).length > used(a).length ? b : a);
  const bare = best === factors ? 1 : used(best).reduce((a, b) => Math.min(a, b));
  return (/** @type {string} */ unit) => scaleIn(best, unit) || bare;
}

/** decimalMarkOf lets the numbers of a column tell what 1,200 means, and else the language. @param {string[]} all @param {string} lang */
function decimalMarkOf(all, lang) {
  for (const digits of all) {
    const [, mark] = /([.,])(?:\d\d?|\d{4,})$/.exec(digits) ?? /^(?:0?|\d{4,})([.,])/.exec(digits) ?? [];
    if (mark) return mark;
    const marks = digits.match(/[.,]/g) ?? [];
    if (marks.length > 1) return marks[0] === "." ? "," : ".";
  }
  return (1.5).toLocaleString(lang).includes(",") ? "," : ".";
}

/** @param {string[]} column @param {string} lang @returns {Reader} */
function numberReader(column, lang) {
  const found = column.map((text) => number.exec(text)?.groups).filter((parts) => parts !== undefined);
  const mark = decimalMarkOf(found.map(({ digits }) => digits), lang);
  const scaleOf = scalesOf(column, found.map(({ unit }) => unit));
  return (text) => {
    const parts = number.exec(text)?.groups;
    if (!parts) return NaN;
    const [whole, ...fraction] = parts.digits.split(mark);
    if (!/^\d*$|^\d{1,3}(\D\d{2,3})*\D\d{3}$/.test(whole)) return NaN;
    const amount = Number([whole.replace(/\D/g, ""), ...fraction].join(".") + (parts.power ?? ""));
    const sign = /[-−–(]/.test(parts.before + parts.sign) ? -1 : 1;
    return sign * amount * scaleOf(parts.unit);
  };
}

/** monthsIn returns the number of each month by its names. @param {string[]} languages */
function monthsIn(languages) {
  const months = new Map([["sept", 9]]);
  for (const lang of languages) {
    for (const month of /** @type {const} */ (["long", "short"])) {
      const { format } = new Intl.DateTimeFormat(lang, { month, calendar: "gregory" });
      for (let i = 0; i < 12; i++) months.set(format(new Date(2000, i, 15)).toLowerCase().replace(".", ""), i + 1);
    }
  }
  return months;
}

/** hasMonthFirst lets the dates of a column tell what 3/4/2026 means, and else the language. @param {string[]} column @param {string} lang */
function hasMonthFirst(column, lang) {
  for (const text of column) {
    const [, first, mark, second] = yearLast.exec(text.replace(clock, "")) ?? [];
    if (mark === "." || Number(first) > 12) return false;
    if (Number(second) > 12) return true;
  }
  const regional = navigator.languages.find((wanted) => wanted.startsWith(lang)) ?? lang;
  return new Intl.DateTimeFormat(regional).formatToParts()[0].type === "month";
}

/** @param {string[]} column @param {string} lang @returns {Reader} */
function dateReader(column, lang) {
  const months = monthsIn(["en", "de", "es", "fr", lang]), isMonthFirst = hasMonthFirst(column, lang);

  /** dayOf returns year, month and day, or nothing. @param {string} text */
  function dayOf(text) {
    const yearFirst = /^(\d{4}) ?[-/.年] ?(\d\d?) ?[-/.月] ?(\d\d?) ?日?$/.exec(text);
    if (yearFirst) return yearFirst.slice(1);
    const [, first, mark, second, year] = yearLast.exec(text) ?? [];
    if (year) {
      const isVersion = mark === "." && text.length < "01.02.26".length;
      const century = Number(year) < 69 ? "20" : "19";
      return isVersion ? [] : [year.padStart(4, century), ...isMonthFirst ? [first, second] : [second, first]];
    }
    const words = text.toLowerCase().match(/\p{L}+/gu) ?? [], name = words.findLast((word) => months.has(word));
    if (!name || words.length > (/\d/.test(text) ? 4 : 1)) return [];
    return [/\d{4}/.exec(text)?.[0] ?? 2000, months.get(name), /\b\d\d?(?!\d)/.exec(text)?.[0] ?? 1];
  }

  return (text) => {
    const date = text.replace(clock, ""), [, hour = 0, minute = 0, second = 0, half, rest = ""] = clock.exec(text) ?? [];
    const isTimeAlone = text !== "" && date === "" && rest === "" && Number(hour) <= 24 && Number(minute) < 60;
    const [year, month, day] = isTimeAlone ? [1970, 1, 1] : dayOf(date).map(Number);
    if (!(month >= 1 && month <= 12 && day >= 1 && day <= 31)) return NaN;
    const hours = half ? Number(hour) % 12 + (/p/i.test(half) ? 12 : 0) : Number(hour);
    const isRange = / \d\d?:\d\d ?-/.test(text); // 9:30-10:30
    const [, sign = "+", zoneHours = 0, zoneMinutes = 0] = !isRange && zone.exec(rest) || [];
    const offset = Number(sign + "1") * (60 * Number(zoneHours) + Number(zoneMinutes));
    return Date.UTC(year, month - 1, day, hours, Number(minute) - offset, Number(second));
  };
}

/**
 * valuesOf reads a column as dates or numbers, or returns null if it has words, versions or addresses. Its type is the one that at least
 * half of the cells with digits have, as in wiki/pagequery/column.go. Without such cells, it may have the names of months.
 * @param {string[]} column
 * @param {string} lang
 */
function valuesOf(column, lang) {
  const deciding = column.some((text) => /\d/.test(text)) ? /\d/ : /./;
  const voters = [...column.keys()].filter((i) => deciding.test(column[i]));
  const mostAre = (/** @type {(i: number) => boolean} */ fits) => 2 * voters.filter(fits).length >= voters.length;
  const dates = column.map(dateReader(column, lang));
  if (mostAre((i) => Number.isFinite(dates[i]))) return dates;
  const numbers = column.map(numberReader(column, lang));
  const showsVersion = column.some((text, i) => Number.isNaN(numbers[i]) && Number.isNaN(dates[i]) && /^v?\d+\.\d+\.\d/i.test(text));
  if (showsVersion && mostAre((i) => /^v?\d+(\.\d+)*$|^v?\d+\.\d+\.\d/i.test(column[i]))) return null;
  return mostAre((i) => Number.isFinite(numbers[i])) ? numbers : null;
}

/**
 * orderOf returns the indexes of a column's cells, sorted. Words among numbers, and then empty cells, always come last.
 * @param {string[]} cells
 * @param {string} lang
 * @param {number} direction is 1 or -1.
 */
export function orderOf(cells, lang, direction) {
  const column = cells.map((text) => text.normalize("NFKC").replace(/\s+/g, " ").trim().replace(/^[-–—]$/, ""));
  const values = valuesOf(column, lang), { compare } = new Intl.Collator(lang, { numeric: true });
  const ranks = column.map((text, i) => Number(text === "") + Number(Number.isNaN(values?.[i])));
  return [...column.keys()].sort((a, b) => {
    if (ranks[a] !== ranks[b]) return ranks[a] - ranks[b];
    const difference = values && ranks[a] === 0 ? values[a] - values[b] : 0;
    return direction * (difference || compare(column[a], column[b])); // the text tells 12a from 12, and long numbers apart
  });
}

/** shownText returns what the reader sees in a cell, without the marks of footnotes. @param {Node | undefined} node @returns {string} */
function shownText(node) {
  if (node instanceof HTMLInputElement) return node.checked ? "☑" : "☐";
  if (node instanceof HTMLImageElement) return node.alt;
  if (!(node instanceof HTMLElement)) return node?.textContent ?? "";
  if (node.matches("br, button, sup:has(a)")) return " ";
  return node.dataset.called ?? Array.from(node.childNodes, shownText).join("");
}

/** @param {Element} part */
function languageOf(part) {
  try {
    return new Intl.Locale(part.closest("[lang]")?.getAttribute("lang") ?? "").baseName;
  } catch {
    return document.documentElement.lang; // a page may declare anything
  }
}

/** sortBy goes from the page's order to ascending, to descending, and back. @param {HTMLTableCellElement} heading */
export function sortBy(heading) {
  const table = /** @type {HTMLTableElement} */ (heading.closest("table")), [head] = table.rows, [body] = table.tBodies;
  const states = [null, "ascending", "descending", null], next = states[states.indexOf(heading.getAttribute("aria-sort")) + 1];
  const original = pageOrder.get(body) ?? [...body.childNodes];
  pageOrder.set(body, original);
  for (const cell of head.cells) cell.removeAttribute("aria-sort");
  body.toggleAttribute("data-sorted", next !== null);
  let moved = original.slice(original.indexOf(head) + 1); // a moved heading would lose the focus
  if (next) {
    const rows = moved.filter((node) => node instanceof HTMLTableRowElement);
    const cells = rows.map((row) => shownText(row.cells[heading.cellIndex]));
    const given = heading.dataset[next]?.split(" ").map(Number); // a table of pages has seen more of its column than it shows
    const order = given?.length === rows.length ? given : orderOf(cells, languageOf(table), next === "ascending" ? 1 : -1);
    moved = order.map((i) => rows[i]);
    heading.setAttribute("aria-sort", next);
  }
  for (const node of moved) body.append(node);
  document.dispatchEvent(new Event("wiki:sorted"));
}
