// What the forms for properties and for tables of pages share. The node serves this as the first part of each.
/* global element */
"use strict";

/** @typedef {{name: string, pages: number, values: string[], dates?: boolean, list?: boolean}} PropertyUse */

/** itemsOf asks the API for suggestions. A form works without them. @param {string} route @param {Record<string, string>} query */
async function itemsOf(route, query) {
  const answer = await fetch("/-/api/v1/" + route + "?" + new URLSearchParams(query)).then((response) => response.json()).catch(() => null);
  return answer?.items ?? [];
}

/** usesIn returns the properties of the pages in a folder, and the two that keep a page current. @param {string} folder */
async function usesIn(folder) {
  /** @type {PropertyUse[]} */
  const uses = await itemsOf("properties", { in: folder });
  const known = [{ name: "owner", pages: 0, values: [] }, { name: "review", pages: 0, values: [], dates: true }];
  return /** @type {PropertyUse[]} */ ([...uses, ...known.filter(({ name }) => !named(uses, name))]);
}

/**
 * named finds a property, whatever its capitals.
 * @template {{name: string}} Item
 * @param {Item[]} items
 * @param {string} name
 */
function named(items, name) { return items.find((item) => item.name.toLowerCase() === name.toLowerCase()); }

/** frontMatterOf returns the start of a text from fence to fence, or "". Only the node reads what is between. @param {string} text */
function frontMatterOf(text) { return /^(?:---[ \t]*\n[^]*?^(?:---|\.\.\.)|\+\+\+[ \t]*\n[^]*?^\+\+\+)[ \t]*(?:\n|$)/my.exec(text)?.[0] ?? ""; }

/** suggestionList returns a list that fields can name. */
function suggestionList() { return element("datalist", { id: "ui:list-" + Math.random().toString(36).slice(2) }); }

/** @param {HTMLDataListElement} list @param {string[]} values */
function suggest(list, values) { list.replaceChildren(...Array.from(new Set(values), (value) => element("option", { value }))); }

/** textField returns a field that offers the values of a list. @param {string} value @param {HTMLDataListElement} list */
function textField(value, list) {
  const field = element("input", { className: "in", value, autocomplete: "off", autocapitalize: "none", dir: "auto" });
  field.setAttribute("list", list.id);
  return field;
}

/** quietButton is for what a form offers besides its fields. @param {string} label @param {() => void} onclick */
function quietButton(label, onclick) { return element("button", { type: "button", className: "btn quiet", onclick }, label); }

/** removeButton is the cross at the end of a row. @param {string} label @param {() => void} onclick */
function removeButton(label, onclick) { return Object.assign(quietButton("×", onclick), { className: "btn quiet remove", ariaLabel: label, title: label }); }

/**
 * nameAdder returns a field for the name of a property, with a button. Enter adds the name, and does not end the form.
 * @param {string} label
 * @param {HTMLDataListElement} names
 * @param {(name: string) => void} add
 */
function nameAdder(label, names, add) {
  const field = Object.assign(textField("", names), { ariaLabel: label, placeholder: label });
  function take() {
    const name = field.value.trim();
    field.value = "";
    if (name) add(name);
  }
  field.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing || !field.value) return;
    event.preventDefault();
    take();
  });
  const adding = element("button", { type: "button", className: "btn", onclick: take }, tr("Add"));
  return { row: element("div", { className: "adder" }, field, adding), field, take };
}

/** sourceButton leaves a form for the text that it stands for. @param {Editor} editor @param {() => void} close @param {() => number} place */
function sourceButton(editor, close, place) {
  return quietButton(tr("Edit the source"), () => {
    close();
    editor.select({ from: place(), to: place() });
  });
}

/** commonEnds counts the parts with which two lists begin alike, and end alike. @param {string[]} old @param {string[]} fresh */
function commonEnds(old, fresh) {
  const most = Math.min(old.length, fresh.length);
  let head = 0, tail = 0;
  while (head < most && old[head] === fresh[head]) head++;
  while (head + tail < most && old.at(-1 - tail) === fresh.at(-1 - tail)) tail++;
  return { head, tail };
}

/**
 * changeOfWords leaves out the words at both ends that stay. It never cuts a word, lest two writers' dates mix to a third.
 * @param {string} old
 * @param {string} fresh
 * @param {number} at
 * @returns {Change}
 */
function changeOfWords(old, fresh, at) {
  const [before, after] = [old, fresh].map((text) => text.match(/[\s,[\]"]|[^\s,[\]"]+/g) ?? []);
  const { head, tail } = commonEnds(before, after);
  const from = at + before.slice(0, head).join("").length;
  const to = at + before.slice(0, before.length - tail).join("").length;
  return { from, to, insert: after.slice(head, after.length - tail).join("") };
}

/**
 * changesBetween leaves alone each line that stays, so that other writers can go on in it.
 * @param {string} old
 * @param {string} fresh
 * @param {number} at is where the old text begins.
 */
function changesBetween(old, fresh, at) {
  const [before, after] = [old, fresh].map((text) => text.match(/[^\n]*\n|[^\n]+/g) ?? []);
  const { head, tail } = commonEnds(before, after);
  const coming = after.slice(head, after.length - tail);
  /** @type {Change[]} */
  const changes = [];
  let from = at + before.slice(0, head).join("").length, going = "";

  /** @param {number} count of the coming lines take the place of those that go. */
  function replaceBy(count) {
    const insert = coming.splice(0, count).join("");
    if (going !== insert) changes.push(changeOfWords(going, insert, from));
    from += going.length;
    going = "";
  }

  for (const line of before.slice(head, before.length - tail)) {
    if (coming.includes(line)) {
      replaceBy(coming.indexOf(line));
      from += line.length;
      coming.shift();
    } else {
      going += line;
    }
  }
  replaceBy(coming.length);
  return changes;
}
