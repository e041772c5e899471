// The form for the properties of a page. The node reads them from the text, and writes them into it.
/* global button, changesBetween, completePeople, dateField, editedPage, element, frontMatterOf, named, nameAdder, post,
  quietButton, removeButton, showFormDialog, sourceButton, suggest, suggestionList, textField, usesIn, whyFailed */

/** @typedef {{name: string, values: string[], list?: boolean, technical?: boolean, nested?: boolean}} Property */
/** @typedef {{name: string, values?: string[], remove?: boolean}} PropertyChange */
/** @typedef {HTMLInputElement | HTMLTextAreaElement} ValueField */

const mostChips = 8;
/** How often the node is asked again, while other writers keep changing the properties. */
const mostTries = 5;

/**
 * @param {string} text
 * @param {PropertyChange[]} changes
 * @returns {Promise<{response: Response | null, body?: {text: string, properties: Property[] | null}, detail?: string}>}
 */
const askNode = (text, changes) => post("properties", { text, changes });

/** isDay reports whether a date field can hold a value without changing it. @param {string} value */
const isDay = (value) => value !== "" && dateField(value).value === value;

/** A Row has the fields of one property. */
class Row {
  /**
   * @param {Property} property
   * @param {PropertyUse | undefined} use
   * @param {() => void} onRemove
   */
  constructor(property, use, onRemove) {
    const { name, values, nested } = property;
    this.name = name;
    this.common = use?.values ?? [];
    this.hasDates = name.toLowerCase() === "review" || Boolean(use?.dates) || values.some(isDay);
    this.list = suggestionList();
    this.fields = element("div", { className: "values" });
    this.dom = element("div", { className: "property" }, element("span", { dir: "auto" }, name), this.fields, removeButton(tr("Remove %s", name), onRemove), this.list);
    this.more = quietButton(tr("Add a value"), () => this.addValue("").focus());
    this.more.hidden = Boolean(nested) || !property.list && !use?.list;
    this.fields.append(this.more);
    if (nested) this.fields.append(element("small", {}, tr("This has parts of its own. Change it in the source.")));
    else (values.length > 0 ? values : [""]).forEach((value) => this.addValue(value));
    /** What the fields made of the values. Whatever the writer leaves so is not written. */
    this.first = JSON.stringify(this.values());
    suggest(this.list, this.common);
    if (name.toLowerCase() === "owner") this.followPeople();
  }

  /** @param {string} value */
  addValue(value) {
    const field = this.fieldFor(value);
    field.ariaLabel = this.name;
    this.more.before(field);
    if (this.hasDates && field.type === "text") this.offerCalendar(field);
    return field;
  }

  /** @param {string} value @returns {ValueField} */
  fieldFor(value) {
    if (value.includes("\n")) return element("textarea", { className: "in", rows: 3, value });
    return this.hasDates && (value === "" || isDay(value)) ? dateField(value) : textField(value, this.list);
  }

  /** offerCalendar is for a date in another spelling, which stays until the writer chooses a day. @param {ValueField} field */
  offerCalendar(field) {
    const opener = quietButton(tr("Choose a date …"), () => {
      const day = Object.assign(dateField(""), { ariaLabel: tr("Date") });
      day.addEventListener("input", () => { field.value = day.value || field.value; });
      day.dataset.calendar = "";
      opener.replaceWith(day);
      day.focus();
    });
    field.after(opener);
  }

  followPeople() {
    let asking = new AbortController();
    /** @param {string} typed */
    const update = async (typed) => {
      asking.abort();
      const { signal } = asking = new AbortController();
      const people = await completePeople("@" + typed.replace(/^@/, ""), signal).catch(() => null);
      if (signal.aborted) return;
      const offers = people?.offers ?? [];
      const { user, me } = document.body.dataset; // the node offers only others
      suggest(this.list, [...user && me ? [me] : [], ...this.common].filter((value) => !offers.some(({ words }) => words === value)));
      this.list.append(...offers.map(({ label, words }) => element("option", { value: words, label })));
    };
    this.fields.addEventListener("input", ({ target }) => update(/** @type {ValueField} */ (target).value));
    update("");
  }

  valueFields() {
    return /** @type {ValueField[]} */ (Array.from(this.fields.querySelectorAll(".in:not([data-calendar])")));
  }

  values() {
    return this.valueFields().map(({ value }) => value).filter((value) => value.trim() !== "");
  }

  isChanged() {
    return JSON.stringify(this.values()) !== this.first;
  }
}

/** A PropertyList has the rows of a page, and the ways to add one. */
class PropertyList {
  /** @param {Property[]} properties @param {PropertyUse[]} uses */
  constructor(properties, uses) {
    this.properties = properties;
    this.uses = uses;
    /** @type {Row[]} */
    this.rows = [];
    /** @type {Set<Row>} */
    this.added = new Set();
    this.names = suggestionList();
    this.chips = element("p", { className: "chips" });
    this.adder = nameAdder(tr("Name of another property"), this.names, (name) => this.add(name));
    this.plain = element("div", {}, ...properties.filter(({ technical }) => !technical).map((property) => this.newRow(property).dom));
    const technical = properties.filter(({ technical }) => technical).map((property) => this.newRow(property).dom);
    this.folded = element("details", { hidden: technical.length === 0 }, element("summary", {}, tr("Technical properties")), ...technical);
    this.parts = [this.plain, this.chips, this.adder.row, this.names, this.folded];
    this.suggestNames();
  }

  /** @param {Property} property */
  newRow(property) {
    const row = new Row(property, named(this.uses, property.name), () => this.remove(row));
    this.rows.push(row);
    return row;
  }

  suggestNames() {
    const missing = this.uses.map(({ name }) => name).filter((name) => !named(this.rows, name));
    const chips = missing.filter((name, i) => i < mostChips || /^(owner|review)$/i.test(name));
    suggest(this.names, missing);
    this.chips.replaceChildren(...chips.map((name) => button("+ " + name, () => this.add(name))));
  }

  /** add goes to the row of a name, which it makes if there is none. @param {string} name */
  add(name) {
    let row = named(this.rows, name);
    if (!row) {
      row = this.newRow({ name: (named(this.properties, name) ?? named(this.uses, name))?.name ?? name, values: [] });
      this.added.add(row);
      this.plain.append(row.dom);
      this.suggestNames();
    }
    if (this.folded.contains(row.dom)) this.folded.open = true;
    row.valueFields()[0]?.focus();
  }

  /** @param {Row} row */
  remove(row) {
    const beside = (row.dom.nextElementSibling ?? row.dom.previousElementSibling)?.querySelector("button.remove");
    this.rows = this.rows.filter((other) => other !== row);
    row.dom.remove();
    this.suggestNames();
    (beside instanceof HTMLElement ? beside : this.adder.field).focus();
  }

  /** changes has only what the writer has touched, so that the rest keeps its spelling, and other writers' changes. @returns {PropertyChange[]} */
  changes() {
    const removed = this.properties.filter(({ name }) => !this.rows.some((row) => row.name === name));
    const written = this.rows.filter((row) => this.added.has(row) || row.isChanged());
    return [...removed.map(({ name }) => ({ name, remove: true })), ...written.map((row) => ({ name: row.name, values: row.values() }))];
  }
}

/**
 * write has the node make changes, and takes them into the text, in which others may have typed meanwhile.
 * @param {PageEditor} editor
 * @param {PropertyChange[]} wanted
 * @param {FormDialog} shown
 */
async function write(editor, wanted, { dialog, close, fail }) {
  for (let tries = 0; tries < mostTries; tries++) {
    const sent = editor.text();
    const { response, body, detail } = await askNode(sent, wanted);
    if (!dialog.isConnected) return;
    if (!body) return fail(tr("Not changed: %s", whyFailed(response, detail)));
    if (editor.isLocked()) return fail(tr("The page is being saved."));
    const changes = changesBetween(sent, body.text, 0), now = editor.text();
    if (frontMatterOf(now) !== frontMatterOf(sent) || !now.startsWith(sent.slice(0, changes.at(-1)?.to ?? 0))) continue;
    close();
    return editor.edit(changes);
  }
  fail(tr("Somebody else is changing the properties. Try again."));
}

/** @type {FormModule["showForm"]} */
export async function showForm(editor) {
  const folder = editedPage().split("/").slice(0, -1).join("/");
  const [{ response, body, detail }, uses] = await Promise.all([askNode(editor.text(), []), usesIn(folder)]);
  if (!body) return whyFailed(response, detail);
  const list = new PropertyList(body.properties ?? [], uses);
  const source = sourceButton(editor, () => shown.close(), () => editor.text().indexOf("\n") + 1);
  const shown = showFormDialog(editor, {
    title: tr("Properties"),
    fields: list.parts,
    actions: frontMatterOf(editor.text()) ? [source] : [],
    go: tr("Done"),
    submit() {
      if (list.adder.field.value.trim()) return list.adder.take(); // its value is still missing
      const changes = list.changes();
      return changes.length > 0 ? write(editor, changes, shown) : shown.close();
    },
  });
  return "";
}
