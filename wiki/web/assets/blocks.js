// The editor's tables, code blocks and numbered lists, and its Tab key. Escape and then Tab leaves the text.
/* global replaceText */
"use strict";

(function () {
  const listItem = /^(\s*)([-*+]|\d+[.)]) +/, ruler = /^:?-+:?$/, bar = /(?<!\\)\|/;
  const wide = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}]/gu;
  const formatted = /<(a|b|i|em|strong|code|s|strike|del|sup|sub|img)\b|line-through|vertical-align:\s*(super|sub)/i;
  const widthOf = (cell) => Array.from(cell.replace(/\p{M}/gu, "").replace(wide, "xx")).length;
  const lineStart = (value, at) => at === 0 ? 0 : value.lastIndexOf("\n", at - 1) + 1;
  const lineEnd = (value, at) => (value + "\n").indexOf("\n", at);
  const inCode = (text) => (text.value.slice(0, text.selectionStart).match(/^\s*(```|~~~)/gm) ?? []).length % 2 === 1;

  // escapeBars keeps the bars of links, `a|b` and $P(A|B)$ from ending a cell.
  const unbroken = /`[^`\s][^`]*`|\[[^[\]]*\]\([^()]*\)|\[\[[^\]]*\]\]|(?<=\s)\$(?![\s\d])(?:[^$|]|(?<!\s)\||\|(?!\s))+(?<!\s)\$(?=\s)/g;
  const escapeBars = (line) => line.replace(unbroken, (part) => part.split(bar).join("\\|"));
  const cellsOf = (line) => escapeBars(line).trim().replace(/^\||(?<!\\)\|$/g, "").split(bar).map((cell) => cell.trim());

  // align returns the lines of a table whose second row is the ruler. One long cell does not widen its column.
  function align(rows, indent = "") {
    const widths = [];
    rows.forEach((row, r) => row.forEach((cell, c) => { widths[c] = Math.max(widths[c] ?? 3, r === 1 ? 0 : Math.min(widthOf(cell), 40)); }));
    const pad = (cell = "", width, isRuler) => isRuler ?
      (cell.startsWith(":") ? ":" : "-") + "-".repeat(width - 2) + (cell.endsWith(":") ? ":" : "-") : cell + " ".repeat(Math.max(0, width - widthOf(cell)));
    return rows.map((row, r) => indent + "| " + widths.map((width, c) => pad(row[c], width, r === 1)).join(" | ") + " |");
  }

  // tableAt returns the table with the cursor, or null. A single row gets its ruler.
  function tableAt({ value, selectionStart: at }) {
    const isRow = (start) => /^ *\|/.test(value.slice(start, lineEnd(value, start)));
    let from = lineStart(value, at), to = lineEnd(value, at);
    if (!isRow(from)) return null;
    const column = escapeBars(value.slice(from, at)).split(bar).length - 2;
    while (from > 0 && isRow(lineStart(value, from - 1))) from = lineStart(value, from - 1);
    while (to < value.length && isRow(to + 1)) to = lineEnd(value, to + 1);
    const rows = value.slice(from, to).split("\n").map(cellsOf), row = value.slice(from, at).split("\n").length - 1;
    if (rows.length === 1) rows.push([]);
    return rows[1].every((cell) => ruler.test(cell)) ? { from, to, rows, row, column, indent: /^ */.exec(value.slice(from))[0] } : null;
  }

  // moveInTable aligns a table and selects another cell. After the last one, it adds a row.
  function moveInTable(text, { from, to, rows, row, column, indent }, step) {
    const columns = Math.max(...rows.map((cells) => cells.length));
    let cell = Math.max(0, row * columns + Math.min(column, columns - (step > 0 ? 1 : 0)) + step);
    if (Math.floor(cell / columns) === 1) cell = step < 0 ? columns - 1 : 2 * columns;
    const r = Math.floor(cell / columns), c = cell % columns;
    rows[r] ??= [];
    const lines = align(rows, indent);
    if (lines.join("\n") !== text.value.slice(from, to)) replaceText(text, lines.join("\n"), from, to);
    const start = from + [...lines.slice(0, r), lines[r].split(bar).slice(0, c + 1).join("|")].join("\n").length + 2;
    text.setSelectionRange(start, start + (rows[r][c] ?? "").length);
  }

  // changeLines replaces the selected lines, and keeps the selection on them.
  function changeLines(text, change) {
    const { value, selectionStart: start, selectionEnd: end } = text;
    const from = lineStart(value, start), to = lineEnd(value, Math.max(start, end - 1));
    const changed = change(value.slice(from, to).split("\n"), value.slice(0, from)).join("\n");
    const cursor = Math.max(from, end + changed.length - (to - from));
    replaceText(text, changed, from, to);
    text.setSelectionRange(start === end ? cursor : from, start === end ? cursor : from + changed.length);
  }

  // indentList moves items below the item before them, or out to their parent.
  function indentList(lines, above, step) {
    const depth = listItem.exec(lines[0])[1].length;
    const before = above.split("\n").map((line) => listItem.exec(line)).findLast((item) => item && item[1].length < depth + (step > 0 ? 1 : 0));
    if (step < 0) return lines.map((line) => line.replace(new RegExp(`^\\s{0,${depth - (before?.[1].length ?? 0)}}`), ""));
    if (before?.[1].length !== depth) return lines;
    lines[0] = lines[0].replace(/^(\s*)\d+/, (_, space) => space + "1"); // only a 1 begins a nested list
    return lines.map((line) => line.replace(/^\s*/, (space) => space + " ".repeat(before[0].length - depth)));
  }

  // insertBlock replaces the selection, with blank lines around. It returns where the block begins.
  function insertBlock(text, block) {
    const { value, selectionStart: from, selectionEnd: to } = text;
    const before = from === 0 ? "" : "\n\n".slice(/\n{0,2}$/.exec(value.slice(Math.max(0, from - 2), from))[0].length);
    replaceText(text, before + block + (to === value.length ? "\n" : "\n\n".slice(/^\n{0,2}/.exec(value.slice(to))[0].length)), from, to);
    return from + before.length;
  }

  const buttons = {
    table(text) {
      if (!tableAt(text)) {
        text.selectionStart = text.selectionEnd;
        const start = insertBlock(text, "| Heading | Heading |\n|-|-|\n| | |");
        text.setSelectionRange(start + 1, start + 1);
      }
      moveInTable(text, tableAt(text), 0);
    },
    code(text) {
      const words = text.value.slice(text.selectionStart, text.selectionEnd).replace(/\n$/, "");
      if (words && !/[\n`]/.test(words)) {
        replaceText(text, "`" + words + "`", text.selectionStart, text.selectionStart + words.length);
        return;
      }
      const fence = "`".repeat(Math.max(2, ...(words.match(/`+/g) ?? []).map((run) => run.length)) + 1);
      const start = insertBlock(text, fence + "\n" + words + "\n" + fence) + fence.length + 1;
      text.setSelectionRange(start, start + words.length);
    },
    numbers: (text) => changeLines(text, (lines) => {
      const numbered = lines.every((line) => /^\s*\d+[.)] /.test(line));
      return lines.map((line, i) => line.replace(/^(\s*)(([-*+]|\d+[.)]) +)?/, (_, space) => space + (numbered ? "" : i + 1 + ". ")));
    }),
  };

  // spreadsheet returns copied cells as rows of Markdown, or null for other text, such as code indented by tabs.
  function spreadsheet(plain) {
    const rows = [[]];
    for (const [, quoted, bare, end] of plain.replace(/\r\n?/g, "\n").replace(/\n?$/, "\n").matchAll(/(?:"((?:[^"]|"")*)"|([^\t\n]*))([\t\n])/g)) {
      const cell = bare ?? (/["\t\n]/.test(quoted) ? quoted.replaceAll('""', '"') : `"${quoted}"`);
      rows.at(-1).push(cell.trim().replace(/[\\|*`<[~$]|\b_|_\b/g, "\\$&").replaceAll("\n", "<br>"));
      if (end === "\n") rows.push([]);
    }
    rows.pop();
    return rows.length > 1 && rows.every((row) => row.length > 1 && row.length === rows[0].length) && rows.some((row) => row[0]) ? rows : null;
  }

  let leaving = false;
  document.addEventListener("keydown", (e) => {
    const text = e.target, step = e.shiftKey ? -1 : 1, left = leaving;
    if (e.key === "Shift" || !text.matches("[data-editor] textarea[name=text]")) return;
    leaving = e.key === "Escape";
    if (e.key !== "Tab" || left || e.ctrlKey || e.altKey || e.metaKey || e.isComposing || text.readOnly || inCode(text)) return;
    const table = tableAt(text), line = text.value.slice(lineStart(text.value, text.selectionStart), lineEnd(text.value, text.selectionStart));
    if (table) moveInTable(text, table, step);
    else if (listItem.test(line)) changeLines(text, (lines, above) => indentList(lines, above, step));
    else return;
    e.preventDefault();
    text.form.querySelector("[data-tab-hint]").hidden = false;
  });
  document.addEventListener("click", (e) => {
    const button = e.target.closest("[data-tools] [data-block]");
    button?.form.elements.text.focus();
    if (button) buttons[button.dataset.block](button.form.elements.text);
  });
  document.addEventListener("paste", (e) => { // before paste.js, which is for tables with links and styles
    const text = e.target, html = e.clipboardData.getData("text/html");
    if (!text.matches?.("[data-editor] textarea[name=text]") || text.readOnly || inCode(text) || e.clipboardData.types.includes("text/markdown")) return;
    if (html && (!/<table/i.test(html) || formatted.test(html))) return;
    const rows = spreadsheet(e.clipboardData.getData("text/plain"));
    if (!rows) return;
    e.preventDefault();
    e.stopImmediatePropagation();
    insertBlock(text, align(rows.toSpliced(1, 0, [])).join("\n"));
  }, true);
})();
