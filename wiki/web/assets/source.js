// The textarea, which shows the Markdown source, as an Editor.
/* global element, mapPosition */
"use strict";

/**
 * replaceText replaces a part of a textarea, so that Undo brings it back.
 * @param {HTMLTextAreaElement} field
 * @param {string} words
 * @param {number} from
 * @param {number} to
 */
function replaceText(field, words, from, to) {
  field.focus();
  field.setSelectionRange(from, to);
  const isDone = document.activeElement === field && document.execCommand(words ? "insertText" : "delete", false, words);
  if (!isDone) field.setRangeText(words, from, to, "end");
  field.dispatchEvent(new Event("input"));
}

/**
 * topsIn returns how many pixels below its top a textarea would show places of a text. Only a copy can be asked.
 * @param {HTMLTextAreaElement} field
 * @param {string} text
 * @param {number[]} places
 */
function topsIn(field, text, places) {
  const { font, padding, tabSize, whiteSpace, overflowWrap } = getComputedStyle(field);
  const copy = element("div", {}, text + " "), range = new Range();
  Object.assign(copy.style, { font, padding, tabSize, whiteSpace, overflowWrap, position: "fixed", top: 0, width: field.clientWidth + "px" });
  document.body.append(copy);
  const tops = places.map((place) => {
    range.setStart(copy.childNodes[0], place);
    range.setEnd(copy.childNodes[0], place + 1);
    return range.getBoundingClientRect().top;
  });
  copy.remove();
  return tops;
}

/**
 * textareaEditor returns the Editor of a textarea. Its `show` sets a text without telling onChange.
 * @param {HTMLTextAreaElement} field
 * @param {Receiver & Pick<VisualOptions, "onChange">} host
 * @returns {Editor & {show: (text: string) => void}}
 */
function textareaEditor(field, host) {
  const picture = /^!\[\[[^\]]*\.(png|jpe?g|gif|webp|avif|svg)\]\]$/i;
  const block = /^(#{1,6} |[-*+] |\d+[.)] |>|\||```|\$\$)/;
  let known = field.value; // the text that onChange has heard of
  let isReplacing = false;

  const selection = () => ({ from: field.selectionStart, to: field.selectionEnd });

  // noticeInput finds what has changed. Of several equal answers it takes the one that ends at the cursor.
  function noticeInput() {
    const old = known, now = field.value;
    if (isReplacing || old === now) return;
    const shorter = Math.min(old.length, now.length), behindCursor = Math.min(shorter, now.length - field.selectionEnd);
    let from = 0, tail = 0;
    while (tail < behindCursor && old[old.length - 1 - tail] === now[now.length - 1 - tail]) tail++;
    while (from < shorter - tail && old[from] === now[from]) from++;
    if (/[\ud800-\udbff]/.test(old[from - 1] ?? "")) from--; // a change never splits a character
    if (/[\udc00-\udfff]/.test(old[old.length - tail] ?? "")) tail--;
    known = now;
    host.onChange([{ from, to: old.length - tail, insert: now.slice(from, now.length - tail) }]);
  }

  /** setApart adds the line breaks without which a block would run into its neighbors. @param {TextRange} range @param {string} markdown */
  function setApart({ from, to }, markdown) {
    const before = field.value.slice(0, from), after = field.value.slice(to);
    const isPicture = picture.test(markdown);
    if (!isPicture && !block.test(markdown)) return markdown.startsWith("![[") && before.endsWith("]]") ? "\n" + markdown : markdown;
    const enough = isPicture ? "\n\n" : "\n";
    if (before !== "" && !before.endsWith(enough)) markdown = (before.endsWith("\n") ? "\n" : "\n\n") + markdown;
    if (after.trim() !== "" && !after.startsWith(enough)) markdown += after.startsWith("\n") ? "\n" : "\n\n";
    return markdown;
  }

  /** @param {TextRange} range @param {string} markdown */
  function replace(range, markdown) {
    const change = { ...range, insert: setApart(range, markdown) };
    if (change.insert === "" && range.from === range.to) return;
    edit([change]);
  }

  /** edit replaces all from the first change to the last at once, which is one step for Undo. @param {Change[]} changes */
  function edit(changes) {
    if (changes.length === 0) return;
    const { from, to } = selection(), top = field.scrollTop, focused = document.activeElement;
    const range = { from: changes[0].from, to: changes[changes.length - 1].to };
    const words = changes.map((change, i) => change.insert + field.value.slice(change.to, changes[i + 1]?.from ?? change.to)).join("");
    const moved = (/** @type {number} */ cursor) => changes.reduceRight((place, change) => (
      cursor < change.from ? place : Math.max(place, change.to) + change.insert.length - (change.to - change.from)
    ), cursor);
    isReplacing = true;
    replaceText(field, words, range.from, range.to);
    isReplacing = false;
    known = field.value;
    field.setSelectionRange(moved(from), moved(to));
    if (to < range.from || from > range.to) field.scrollTop = top;
    if (focused instanceof HTMLElement && focused !== document.body) focused.focus();
    host.onChange(changes);
  }

  /** apply sets the whole value, after which the browser has nothing to undo. @param {Change[]} changes @param {TextRange} [moved] */
  function apply(changes, moved) {
    const height = field.scrollHeight;
    const { from, to } = selection(), top = field.scrollTop, old = field.value, direction = field.selectionDirection;
    let text = "", done = 0;
    for (const change of changes) {
      text += old.slice(done, change.from) + change.insert;
      done = change.to;
    }
    show(text + old.slice(done));
    const end = mapPosition(to, changes); // a selection does not grow over what is inserted at its start
    field.setSelectionRange(from < to ? Math.min(end, mapPosition(from + 1, changes) - 1) : end, end, direction);
    if (moved) field.setSelectionRange(moved.from, moved.to, direction);
    const keepsLines = changes.length === 1 && field.scrollHeight === height;
    field.scrollTop = top + (keepsLines ? 0 : drift({ text: old, cursor: to, top }, changes));
    host.onChange(changes);
  }

  /**
   * drift returns by how many pixels changes have moved the cursor's line or, if that was out of sight, the visible text.
   * @param {{text: string, cursor: number, top: number}} before
   * @param {Change[]} changes
   */
  function drift({ text, cursor, top }, changes) {
    const [ofCursor, ...ofChanges] = topsIn(field, text, [cursor, ...changes.map(({ to }) => to)]);
    const topNow = (/** @type {number} */ place) => topsIn(field, field.value, [place])[0];
    if (ofCursor >= top && ofCursor < top + field.clientHeight) return topNow(field.selectionEnd) - ofCursor;
    const above = ofChanges.findLastIndex((y) => y < top);
    return above < 0 ? 0 : topNow(mapPosition(changes[above].from, changes) + changes[above].insert.length) - ofChanges[above];
  }

  /** @param {string} text */
  function show(text) {
    field.value = text;
    known = field.value;
  }

  /** @param {TextRange} range */
  function select({ from, to }) {
    const whole = field.value;
    field.value = whole.slice(0, from); // its height is where the range begins
    const top = field.scrollHeight;
    field.value = whole;
    field.setSelectionRange(from, to);
    field.scrollTop = top > field.clientHeight ? top - field.clientHeight / 4 : 0;
  }

  /** @param {ClipboardEvent} event */
  function paste(event) {
    const markdown = event.clipboardData?.getData("text/markdown");
    if (markdown && !field.readOnly) replaceText(field, markdown, field.selectionStart, field.selectionEnd);
    else if (!host.onPaste(event)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  }

  field.addEventListener("input", noticeInput);
  field.addEventListener("paste", paste, true); // before tools.js
  field.addEventListener("drop", (event) => {
    const under = document.caretPositionFromPoint?.(event.clientX, event.clientY);
    if (host.onDrop(event, under?.offsetNode === field ? under.offset : field.selectionEnd)) event.preventDefault();
  });
  field.addEventListener("dragover", (event) => {
    if (event.dataTransfer?.types.includes("Files")) event.preventDefault();
  });
  field.form?.querySelector("[data-tools] [data-file]")?.addEventListener("click", host.chooseFile);
  field.form?.querySelector("[data-tools] [data-draw]")?.addEventListener("click", host.draw);

  return {
    text: () => field.value,
    selection,
    select,
    replace,
    edit,
    apply,
    show,
    lock: (locked) => { field.readOnly = locked; },
    focus: () => field.focus({ preventScroll: true }),
  };
}
