// URL and URLSearchParams. The value of this script takes the natives of url.go, and defines both.

/**
 * @typedef {object} URLNatives
 * @property {(address: string, base: string) => Record<string, string> | null} parseURL
 * @property {(address: string, part: string, value: string) => Record<string, string>} changeURL
 * @property {(text: string) => string} decodeParameter
 * @property {(text: string) => string} encodeParameter
 */

/** @param {URLNatives} natives */
(natives) => {
  const read = Symbol("read");
  const onChange = Symbol("onChange");

  class URLSearchParams {
    /** @type {string[][]} */
    #pairs = [];

    /** @param {string | Iterable<unknown[]> | Record<string, unknown>} source */
    constructor(source = "") {
      if (typeof source !== "object") this[read](String(source));
      else this.#pairs = Array.from(Symbol.iterator in source ? source : Object.entries(source), ([name, value]) => [String(name), String(value)]);
    }

    /** @param {string} query */
    [read](query) {
      const fields = query.replace(/^\?/, "").split("&").filter((field) => field !== "");
      this.#pairs = fields.map((field) => field.split("=")).map(([name, ...value]) => [name, value.join("=")].map((text) => natives.decodeParameter(text)));
    }

    /** A URL replaces this, to follow its parameters. */
    [onChange]() {}

    /** @param {string[][]} pairs */
    #become(pairs) {
      this.#pairs = pairs;
      this[onChange]();
    }

    /** @param {unknown} name @param {unknown} [value] */
    #matching(name, value) {
      return this.#pairs.filter((pair) => pair[0] === String(name) && (value === undefined || pair[1] === String(value)));
    }

    get size() {
      return this.#pairs.length;
    }

    /** @param {unknown} name */
    get(name) {
      return this.#matching(name)[0]?.[1] ?? null;
    }

    /** @param {unknown} name */
    getAll(name) {
      return this.#matching(name).map((pair) => pair[1]);
    }

    /** @param {unknown} name @param {unknown} [value] */
    has(name, value) {
      return this.#matching(name, value).length > 0;
    }

    /** @param {unknown} name @param {unknown} value */
    append(name, value) {
      this.#pairs.push([String(name), String(value)]);
      this[onChange]();
    }

    /** @param {unknown} name @param {unknown} [value] */
    delete(name, value) {
      const gone = new Set(this.#matching(name, value));
      this.#become(this.#pairs.filter((pair) => !gone.has(pair)));
    }

    /** @param {unknown} name @param {unknown} value */
    set(name, value) {
      const [first] = this.#matching(name);
      if (!first) return this.append(name, value);
      first[1] = String(value);
      this.#become(this.#pairs.filter((pair) => pair === first || pair[0] !== first[0]));
    }

    sort() {
      this.#become(this.#pairs.sort(([a], [b]) => Number(a > b) - Number(a < b)));
    }

    entries() {
      return this.#pairs.map((pair) => [...pair]).values();
    }

    keys() {
      return this.#pairs.map((pair) => pair[0]).values();
    }

    values() {
      return this.#pairs.map((pair) => pair[1]).values();
    }

    /** @param {(value: string, name: string, all: URLSearchParams) => void} visit */
    forEach(visit) {
      for (const [name, value] of this) visit(value, name, this);
    }

    [Symbol.iterator]() {
      return this.entries();
    }

    toString() {
      return this.#pairs.map((pair) => pair.map((text) => natives.encodeParameter(text)).join("=")).join("&");
    }
  }

  class URL {
    /** @type {Record<string, string>} */
    #parts = {};
    #parameters = new URLSearchParams();

    /** @param {unknown} address @param {unknown} [base] */
    constructor(address, base) {
      this.#take(natives.parseURL(String(address), base === undefined ? "" : String(base)));
      this.#parameters[onChange] = () => {
        this.#parts = natives.changeURL(this.#parts.href, "search", this.#parameters.toString());
      };
    }

    /** @param {Record<string, string> | null} parts */
    #take(parts) {
      if (!parts) throw new TypeError("Invalid URL");
      this.#parts = parts;
      this.#parameters[read](parts.search);
    }

    /** @param {unknown} address @param {unknown} [base] */
    static canParse(address, base) {
      return natives.parseURL(String(address), base === undefined ? "" : String(base)) !== null;
    }

    /** @param {unknown} address @param {unknown} [base] */
    static parse(address, base) {
      return URL.canParse(address, base) ? new URL(address, base) : null;
    }

    static {
      for (const part of ["href", "protocol", "username", "password", "host", "hostname", "port", "pathname", "search", "hash"]) {
        Object.defineProperty(this.prototype, part, {
          /** @this {URL} */
          get() {
            return this.#parts[part];
          },
          /** @this {URL} @param {unknown} value */
          set(value) {
            this.#take(part === "href" ? natives.parseURL(String(value), "") : natives.changeURL(this.#parts.href, part, String(value)));
          },
        });
      }
    }

    get origin() {
      return this.#parts.origin;
    }

    get searchParams() {
      return this.#parameters;
    }

    toString() {
      return this.#parts.href;
    }

    toJSON() {
      return this.#parts.href;
    }
  }

  Object.assign(globalThis, { URL, URLSearchParams });
};
