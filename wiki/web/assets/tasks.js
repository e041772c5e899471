// Lets readers tick the tasks of a page, and shows the ticks of others in place.
/* global partOf, sendChange, whyFailed */
"use strict";

const tasks = (function () {
  const patience = 3000; // ms
  let saving = Promise.resolve(); // one tick at a time, so that they arrive in their order
  let waiting = 0;
  let words = ""; // the HTML of the shown text as the node has sent it, without its ticks

  /** @param {HTMLElement} text */
  const boxesOf = (text) => /** @type {HTMLInputElement[]} */ ([...text.querySelectorAll("li > input[value], li > p > input[value]")]);
  /** @param {HTMLElement} text */
  const withoutTicks = (text) => text.innerHTML.replaceAll(' checked=""', "");

  /** wordsAfter returns the words of a task, without its subtasks. @param {HTMLInputElement} box */
  function wordsAfter(box) {
    let words = "";
    for (let part = box.nextSibling; part && !/^(UL|OL|P|PRE|DIV|BLOCKQUOTE)$/.test(part.nodeName); part = part.nextSibling) words += part.textContent;
    return words.trim() || tr("Done");
  }

  /** @param {string} problem */
  function warn(problem) {
    const news = partOf(document, "news");
    news.textContent = problem;
    news.hidden = !problem;
    news.scrollIntoView({ block: "center" });
  }

  /** @param {HTMLElement} text @param {HTMLInputElement} box @param {boolean} done */
  async function save(text, box, done) {
    const body = new URLSearchParams({ action: "task", task: box.value, done: done ? "1" : "", base: text.dataset.tasks ?? "" });
    const silence = tr("Not saved yet: no answer from this node."), late = setTimeout(warn, patience, silence);
    const answer = await sendChange(location.pathname, { method: "POST", body, keepalive: true });
    clearTimeout(late);
    if (answer?.ok) {
      box.defaultChecked = done;
      text.dataset.tasks = answer.headers.get("Erwik-Base") ?? text.dataset.tasks;
      if (partOf(document, "news").textContent === silence) warn("");
    } else {
      const isOutdated = answer?.status === 400 || answer?.status === 409;
      warn(tr("Not saved: %s", whyFailed(answer, isOutdated ? tr("somebody changed this task. Reload the page") : "")));
    }
    if (--waiting > 0) return;
    for (const each of boxesOf(text)) each.checked = each.defaultChecked; // which the node has
    if (answer?.ok) document.dispatchEvent(new Event("wiki:ticked"));
  }

  /** enable takes a text that no script has changed yet. */
  function enable() {
    const text = partOf(document, "tasks");
    words = text ? withoutTicks(text) : "";
    for (const box of text ? boxesOf(text) : []) {
      if (box.closest(".embed")) continue;
      box.disabled = false;
      box.ariaLabel = wordsAfter(box);
      box.addEventListener("change", () => {
        const done = box.checked;
        waiting++;
        saving = saving.then(() => save(text, box, done));
      });
    }
  }

  /** takeFrom copies the ticks of a newer document, if its text differs in nothing else, and reports that. @param {Document} fresh */
  function takeFrom(fresh) {
    const text = partOf(document, "tasks"), newer = partOf(fresh, "tasks");
    if (!text || !newer || withoutTicks(newer) !== words) return false;
    const ticks = boxesOf(newer);
    boxesOf(text).forEach((box, i) => { box.checked = box.defaultChecked = ticks[i].checked; });
    text.dataset.tasks = newer.dataset.tasks;
    return true;
  }

  addEventListener("beforeunload", (event) => { if (waiting > 1) event.preventDefault(); }); // the first is on its way
  return { enable, takeFrom, areSaving: () => waiting > 0 };
})();
