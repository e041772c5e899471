// The due dates that both editors offer behind "@" in a task.
/* global dateField, labelledField, showFormDialog */
"use strict";

/** @typedef {import("../visual/interface.js").DateOffer} DateOffer */

/** dueDate captures a day behind the mark, in the spellings that the node reads. Code and struck words have none. */
const dueDate = new RegExp("`[^`]*`|~~.*?~~| ?[📅📆🗓]\\p{VS}?\\s*(" + [
  String.raw`\d{4}年\d\d?月\d\d?[日号]`,
  String.raw`\d{4}[-/.]\d\d?[-/.]\d\d?\b`,
  String.raw`\d\d?[-/.]\d\d?[-/.]\d{4}\b`,
  String.raw`\d\d?(?:\.|st|nd|rd|th|er| de)? \p{L}{3,10}(?:\.| de)? \d{4}\b`,
  String.raw`\p{L}{3,10}\.? \d\d?(?:st|nd|rd|th)?,? \d{4}\b`,
].join("|") + ")", "gu");

/** isoDay returns a day of the browser's time zone. @param {number} fromToday */
function isoDay(fromToday) {
  const now = new Date();
  return new Date(Date.UTC(now.getFullYear(), now.getMonth(), now.getDate() + fromToday)).toISOString().slice(0, 10);
}

/** taskAtCursor returns the cursor's line and its due dates, or null if that is no task. @param {Editor} editor */
function taskAtCursor(editor) {
  const text = editor.text(), cursor = editor.selection().to;
  const start = text.slice(0, cursor).lastIndexOf("\n") + 1;
  const line = text.slice(start, (text + "\n").indexOf("\n", cursor));
  if (!/^[\s>]*(?:(?:[-*+]|\d+[.)]) +)+\[[ xX]\] /.test(line)) return null;
  const found = Array.from(line.matchAll(dueDate)).filter((match) => match[1]);
  const dates = found.map(({ 0: whole, 1: day, index }) => ({ day, from: start + index, to: start + index + whole.length }));
  return { start, line, cursor, dates };
}

/**
 * putDueDate writes a day in place of what was typed, or else in place of the date that the task has.
 * @param {Editor} editor
 * @param {string} typed begins with "@", and stands before the cursor.
 * @param {string} day
 */
function putDueDate(editor, typed, day) {
  const task = taskAtCursor(editor);
  const column = task?.line.slice(0, task.cursor - task.start).lastIndexOf(typed) ?? -1;
  if (!task || column < 0) return; // another writer has removed it
  const from = task.start + column, to = from + typed.length;
  const [first, ...others] = task.dates;
  const goesOn = /^[\p{L}\p{N}]/u.test(task.line.slice(column + typed.length));
  if (!first) return editor.edit([{ from, to, insert: "📅 " + day + (goesOn ? " " : "") }]);
  const leavesBlank = !goesOn && /[^\]] $/.test(task.line.slice(0, column));
  const changes = [
    { from: first.to - first.day.length, to: first.to, insert: day },
    { from: leavesBlank ? from - 1 : from, to, insert: "" },
    ...others.map((date) => ({ from: date.from, to: date.to, insert: "" })),
  ];
  editor.edit(changes.sort((a, b) => a.from - b.from));
}

/** askForDueDate shows the browser's calendar. @param {Editor} editor @param {string} typed */
function askForDueDate(editor, typed) {
  const field = dateField(taskAtCursor(editor)?.dates[0]?.day ?? "");
  field.value ||= isoDay(0); // it takes no other spelling
  field.required = true;
  const { close } = showFormDialog(editor, {
    title: tr("Due date"),
    fields: [labelledField(tr("Date"), field)],
    go: tr("Done"),
    submit() {
      close();
      putDueDate(editor, typed, field.value);
    },
  });
  if (!matchMedia("(pointer: coarse)").matches) return; // with a keyboard, the date can be typed at once
  try {
    field.showPicker();
  } catch { /* a tap on the field opens it */ }
}

/**
 * dueDateOffers returns the choices whose names, or English names, begin with the words behind "@".
 * @param {Editor} editor
 * @param {string} words
 * @returns {DateOffer[]}
 */
function dueDateOffers(editor, words) {
  if (!taskAtCursor(editor)) return [];
  const typed = "@" + words, wanted = words.toLowerCase();
  const day = (/** @type {number} */ fromToday) => ({ hint: isoDay(fromToday), pick: () => putDueDate(editor, typed, isoDay(fromToday)) });
  const all = [
    { label: tr("Today"), english: ["today"], ...day(0) },
    { label: tr("Tomorrow"), english: ["tomorrow"], ...day(1) },
    { label: tr("Choose a date …"), english: ["date", "due", "calendar"], pick: () => askForDueDate(editor, typed) },
  ];
  return all.flatMap(({ english, ...offer }) => {
    const names = [...offer.label.toLowerCase().split(" ").filter((word) => word.length > 1), ...english];
    return names.some((name) => name.startsWith(wanted)) ? [{ ...offer, isNamed: names.includes(wanted) }] : [];
  });
}
