// The form that writes a pages block. The node reads an existing one, and its preview tells what that says.
/* global changesBetween, editedPage, element, frontMatterOf, itemsOf, labelledField, named, nameAdder, post, quietButton,
  removeButton, showFormDialog, sourceButton, suggest, suggestionList, textField, usesIn, whyFailed */

/** @typedef {{name: string, operator: string, value: string}} Condition */
/** @typedef {{in: string, where: Condition[] | null, show: string[] | null, sort: string, descending: boolean, limit: number}} PageFilter */

const most = { conditions: 10, columns: 12, rows: 1000 };
const usualRows = 200;
const pause = 250; // ms without a key
const relativeDays = ["today", "today + 30 days", "today - 1 year"];

/** The comparisons, by what stands behind the name in the block. */
const comparisons = {
  "=": tr("is"),
  "!=": tr("is not"),
  "<": tr("is before or below"),
  "<=": tr("is at most"),
  ">": tr("is after or above"),
  ">=": tr("is at least"),
  '= ""': tr("is empty"),
  '!= ""': tr("is not empty"),
};

/** @type {Condition[]} What lists the pages with the badge "Review overdue". */
const overdue = [{ name: "review", operator: "<", value: "today" }, { name: "archived", operator: "!=", value: "true" }];

/** @param {Condition} a @param {Condition} b */
const isSame = (a, b) => a.name === b.name && a.operator === b.operator && a.value === b.value;

/** quoted keeps the signs in a name or value from being read as those of the block. @param {string} words */
const quoted = (words) => /^$|[,"'[\]`=!<>]|^\s|\s$/.test(words) ? JSON.stringify(words) : words;

/** linesOf returns what stands between the fences. @param {PageFilter} filter */
function linesOf({ in: folder, where, show, sort, descending, limit }) {
  const conditions = (where ?? []).map(({ name, operator, value }) => `${quoted(name)} ${operator} ${quoted(value)}`);
  const order = / (asc|desc)$/i.test(sort) ? JSON.stringify(sort) : quoted(sort);
  const lines = [
    folder && `in: ${quoted(folder)}`,
    conditions.length > 0 && `where: [${conditions.join(", ")}]`,
    show?.length && `show: [${show.map(quoted).join(", ")}]`,
    sort && `sort: ${order}${descending ? " desc" : ""}`,
    limit && `limit: ${limit}`,
  ];
  return lines.filter(Boolean).map((line) => line + "\n").join("");
}

/** blocksIn finds the pages blocks, also in lists and quotations. @param {string} text */
function blocksIn(text) {
  const fenced = /^((?:[ \t>]|[-*+] |\d+[.)] )*)((`|~)\3{2,})(?!\3)([^`\n]*)\n([^]*?)^[ \t>]*\2\3*[ \t]*$/gm;
  const found = Array.from(text.matchAll(fenced)).filter((match) => match[4].trim().toLowerCase() === "pages");
  return found.map(({ 0: whole, 1: prefix, 5: lines, index }) => {
    const from = index + whole.indexOf("\n") + 1;
    return { start: index, end: index + whole.length, from, lines, margin: prefix.replace(/[^\t>]/g, " ") };
  });
}

/** @typedef {ReturnType<typeof blocksIn>[number]} FoundBlock */

/** readBlock asks the node what a block says. Without a filter, it has a mistake. @param {{lines: string, margin: string}} block */
async function readBlock({ lines, margin }) {
  const bare = lines.replace(new RegExp(`^[ \\t>]{0,${margin.length}}`, "gm"), "");
  /** @type {{response: Response | null, body?: {html: string}, detail?: string}} */
  const { response, body, detail } = await post("preview", { path: editedPage(), text: "```pages\n" + bare + "```\n" });
  if (!body) return { problem: whyFailed(response, detail) };
  const shown = new DOMParser().parseFromString(body.html, "text/html").body;
  const json = shown.querySelector("[data-filter]")?.getAttribute("data-filter");
  if (!json) return { problem: (shown.querySelector(".callout p") ?? shown).textContent.trim(), isMistake: true };
  const outcome = Array.from(shown.querySelectorAll(".meta span, p.callout"), (part) => part.textContent).join(" · ");
  return { filter: /** @type {PageFilter} */ (JSON.parse(json)), outcome };
}

/** @param {Record<string, string>} labels by value @param {string} value */
function choiceField(labels, value) {
  const options = Object.entries(labels).map(([key, label]) => element("option", { value: key, selected: key === value }, label));
  return element("select", { className: "in" }, ...options);
}

/** @param {string} label @param {boolean} checked */
function tickField(label, checked) {
  const box = element("input", { type: "checkbox", checked });
  return { box, dom: element("label", { className: "tick" }, box, label) };
}

/** @param {string} legend @param {...HTMLElement} parts */
const group = (legend, ...parts) => element("fieldset", {}, element("legend", {}, legend), ...parts);

/** A Folder is where the pages of the table are. */
class Folder {
  /** @param {string} written is the value of `in`. */
  constructor(written) {
    const isFlat = written.endsWith("/*");
    const name = isFlat ? written.slice(0, -2) || "/" : written;
    this.list = suggestionList();
    this.field = Object.assign(textField(name === "." ? "" : name, this.list), { name: "in", placeholder: tr("Below this page") });
    this.deep = tickField(tr("With subfolders"), !isFlat);
    this.parts = [labelledField(tr("Folder"), this.field), this.list, this.deep.dom];
  }

  written() {
    const name = this.field.value.trim();
    return this.deep.box.checked ? name : (name || ".").replace(/\/$/, "") + "/*";
  }

  /** path returns the folder as the API names it. */
  path() {
    const here = editedPage().replace(/\/(_?index|readme)$/i, ""); // an index page stands for its folder
    return (this.field.value.trim() || ".").replace(/^\.(?=\/|$)/, () => here).replace(/^\/|\/$/g, "");
  }

  /** suggestFolders offers the folders beside the one that is being typed, and in it. */
  async suggestFolders() {
    const typed = this.field.value, path = typed.trim() ? this.path() : "";
    const parents = new Set([path.split("/").slice(0, -1).join("/"), path]);
    /** @type {{path: string, pages: number}[][]} */
    const levels = await Promise.all(Array.from(parents, (parent) => itemsOf("tree", { path: parent })));
    if (typed !== this.field.value) return;
    suggest(this.list, levels.flat().filter((entry) => entry.pages > 0).map((entry) => entry.path));
    this.list.append(element("option", { value: "/", label: tr("The whole wiki") }));
  }
}

/** Columns are the properties to tick. They keep the order in which they were ticked. */
class Columns {
  /** @param {string[]} shown @param {HTMLDataListElement} names */
  constructor(shown, names) {
    this.shown = [...shown];
    /** @type {string[]} */
    this.offered = [];
    this.ticks = element("div", { className: "ticks" });
    this.adder = nameAdder(tr("Name of another property"), names, (name) => this.add(name));
    this.dom = group(tr("Columns"), this.ticks, this.adder.row);
  }

  /** @param {string} name */
  add(name) {
    if (!this.has(name)) this.shown.push(name);
    this.offer(this.offered);
  }

  /** @param {string} name */
  has(name) {
    return this.shown.some((other) => other.toLowerCase() === name.toLowerCase());
  }

  /** @param {string[]} names */
  offer(names) {
    this.offered = names;
    const all = [...this.shown, ...names.filter((name) => !this.has(name)).slice(0, 2 * most.columns)];
    this.ticks.replaceChildren(...all.map((name) => {
      const { box, dom } = tickField(name, this.has(name));
      box.value = name;
      box.addEventListener("change", () => {
        this.shown = box.checked ? [...this.shown, name] : this.shown.filter((other) => other !== name);
      });
      return dom;
    }));
  }
}

/** Conditions are the rows that say which pages are listed. */
class Conditions {
  /** @param {Condition[]} where @param {HTMLDataListElement} names */
  constructor(where, names) {
    /** @type {HTMLDataListElement} */
    this.names = names;
    /** @type {PropertyUse[]} */
    this.uses = [];
    /** @type {Set<() => Condition>} */
    this.rows = new Set();
    this.more = quietButton(tr("Add a condition"), () => this.add({ name: "", operator: "=", value: "" }).focus());
    const isOverdue = overdue.every((part) => where.some((condition) => isSame(condition, part)));
    this.overdue = tickField(tr("Only pages whose review is overdue"), isOverdue);
    this.overdue.box.name = "overdue";
    this.dom = group(tr("Conditions"), this.more, this.overdue.dom);
    for (const condition of where) {
      if (!isOverdue || !overdue.some((part) => isSame(condition, part))) this.add(condition);
    }
  }

  /** @param {Condition} condition */
  add({ name, operator, value }) {
    const values = suggestionList(), asksForNone = name !== "" && value === "" && operator + ' ""' in comparisons;
    const property = Object.assign(textField(name, this.names), { ariaLabel: tr("Property"), placeholder: tr("Property") });
    const comparison = Object.assign(choiceField(comparisons, asksForNone ? operator + ' ""' : operator), { ariaLabel: tr("Comparison") });
    const wanted = Object.assign(textField(value, values), { ariaLabel: tr("Value"), placeholder: tr("Value") });
    const read = () => ({ name: property.value.trim(), operator: comparison.value.split(" ")[0], value: wanted.disabled ? "" : wanted.value });
    const remove = removeButton(tr("Remove the condition"), () => {
      this.rows.delete(read);
      row.remove();
      this.more.hidden = false;
      this.more.focus();
    });
    const row = element("div", { className: "condition" }, property, comparison, wanted, remove, values);
    const update = () => {
      const use = named(this.uses, property.value.trim());
      suggest(values, [...!use || use.dates ? relativeDays : [], ...use?.values ?? []]);
      wanted.disabled = comparison.value.endsWith('""');
      wanted.required = property.value.trim() !== "";
      property.required = wanted.disabled || wanted.value !== "";
    };
    row.addEventListener("input", update);
    row.addEventListener("focusin", update);
    update();
    this.rows.add(read);
    this.more.before(row);
    this.more.hidden = this.rows.size >= most.conditions;
    return property;
  }

  read() {
    const typed = Array.from(this.rows, (read) => read()).filter(({ name }) => name !== "");
    return this.overdue.box.checked ? [...typed, ...overdue] : typed;
  }
}

/** A FilterForm has the fields for all that a block can say. */
class FilterForm {
  /** @param {PageFilter} filter */
  constructor(filter) {
    this.names = suggestionList();
    this.folder = new Folder(filter.in);
    this.columns = new Columns(filter.show ?? [], this.names);
    this.conditions = new Conditions(filter.where ?? [], this.names);
    this.sort = Object.assign(textField(filter.sort, this.names), { name: "sort", placeholder: tr("Title") });
    this.direction = Object.assign(choiceField({ up: tr("Ascending"), down: tr("Descending") }, filter.descending ? "down" : "up"), { name: "direction" });
    this.limit = element("input", {
      className: "in", name: "limit", type: "number", min: "1", max: String(most.rows), placeholder: String(usualRows), value: String(filter.limit || ""),
    });
    const order = [labelledField(tr("Sort by"), this.sort), labelledField(tr("Order"), this.direction), labelledField(tr("Most rows"), this.limit)];
    this.parts = [...this.folder.parts, this.columns.dom, this.conditions.dom, element("div", { className: "inline" }, ...order), this.names];
    let timer = 0;
    this.folder.field.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(() => this.followFolder(), pause);
    });
  }

  /** followFolder suggests what the pages in the folder have. */
  async followFolder() {
    const path = this.folder.path();
    const [uses] = await Promise.all([usesIn(path), this.folder.suggestFolders()]);
    if (path !== this.folder.path()) return;
    const names = uses.map(({ name }) => name).filter((name) => name.toLowerCase() !== "title");
    this.conditions.uses = uses;
    this.columns.offer(names);
    suggest(this.names, [...names, "title"]);
  }

  /** @returns {PageFilter} */
  read() {
    const descending = this.direction.value === "down";
    const sort = this.sort.value.trim() || (descending ? "title" : "");
    return { in: this.folder.written(), where: this.conditions.read(), show: this.columns.shown, sort, descending, limit: Number(this.limit.value) };
  }
}

/** outcomeOf returns a line that says how many pages the form lists at present, and why none. @param {FilterForm} form */
function outcomeOf(form) {
  const dom = element("p", { className: "meta", role: "status" });
  let timer = 0, asked = /** @type {string | null} */ (null);
  async function ask() {
    const lines = linesOf(form.read());
    if (lines === asked) return;
    asked = lines;
    const { outcome, problem } = await readBlock({ lines, margin: "" });
    if (lines === asked) dom.textContent = outcome ?? problem ?? "";
  }
  function update() {
    clearTimeout(timer);
    timer = setTimeout(ask, pause);
  }
  update();
  return { dom, update };
}

/** findAgain returns a block after other writers may have moved it, or nothing if they have changed it. @param {Editor} editor @param {FoundBlock} block */
function findAgain(editor, { from, lines }) {
  const equal = blocksIn(editor.text()).filter((other) => other.lines === lines);
  return equal.sort((a, b) => Math.abs(a.from - from) - Math.abs(b.from - from)).at(0);
}

/** insertBlock adds a block at the cursor, but never above the properties, which must begin the page. @param {Editor} editor @param {string} lines */
function insertBlock(editor, lines) {
  const at = Math.max(editor.selection().to, frontMatterOf(editor.text()).length);
  editor.replace({ from: at, to: at }, "```pages\n" + lines + "```");
}

/** @type {FormModule["showForm"]} */
export async function showForm(editor, at) {
  const block = blocksIn(editor.text()).find(({ start, end }) => start < at && at < end);
  const blank = { in: "", where: [], show: [], sort: "", descending: false, limit: 0 };
  const { filter, problem = "" } = block ? await readBlock(block) : { filter: blank };
  if (!filter) return problem;
  const form = new FilterForm(filter);
  await form.followFolder();
  const first = linesOf(form.read());

  async function submit() {
    form.columns.adder.take();
    if (form.columns.shown.length > most.columns) return shown.fail(tr("Choose at most %s columns.", String(most.columns)));
    const lines = linesOf(form.read());
    if (block && lines === first) return shown.close();
    const checked = await readBlock({ lines, margin: "" }); // without an answer, the page will say what is wrong
    if (!shown.dialog.isConnected) return; // it was cancelled meanwhile
    if (checked.isMistake) return shown.fail(checked.problem);
    if (editor.isLocked()) return shown.fail(tr("The page is being saved."));
    const present = block && findAgain(editor, block);
    if (block && !present) return shown.fail(tr("Somebody else has changed this table. Cancel, and open it again."));
    shown.close();
    if (present) editor.edit(changesBetween(present.lines, lines.replace(/[^\n]*\n/g, present.margin + "$&"), present.from));
    else insertBlock(editor, lines);
  }

  const actions = block ? [sourceButton(editor, () => shown.close(), () => (findAgain(editor, block) ?? block).from)] : [];
  const outcome = outcomeOf(form), fields = [...form.parts, outcome.dom];
  const shown = showFormDialog(editor, { title: tr("Table of pages"), fields, actions, go: block ? tr("Done") : tr("Insert"), submit });
  for (const type of ["input", "change", "click", "keyup"]) shown.dialog.addEventListener(type, outcome.update);
  return "";
}
