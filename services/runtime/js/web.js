// The APIs of the web that a function has, as far as bodies are whole and keys are for HMAC. The value of this script
// takes the natives of web.go, defines the globals, and returns what the handler needs.
/* global console */

/**
 * @typedef {object} Natives
 * @property {(method: string, url: string, headers: string[][], body: Uint8Array, redirect: string) => Promise<Received>} send
 * @property {(address: string, base: string) => {href: string} | null} parseURL
 * @property {(text: string) => ArrayBuffer} encode
 * @property {(bytes: Uint8Array) => string} decode
 * @property {(bytes: Uint8Array) => boolean} isUTF8
 * @property {(text: string) => string} atob
 * @property {(text: string) => string} btoa
 * @property {(bytes: Uint8Array) => void} randomize
 * @property {(hash: string, data: Uint8Array) => ArrayBuffer} digest
 * @property {(hash: string, key: Uint8Array, data: Uint8Array) => ArrayBuffer} hmac
 * @property {(a: Uint8Array, b: Uint8Array) => boolean} equal
 */
/** @typedef {{status: number, statusText: string, headers: string[][], body: ArrayBuffer, url: string, redirected: boolean}} Received */
/** @typedef {Iterable<string[]> | Record<string, string>} HeaderList */
/** @typedef {string | {name: string, hash?: NamedAlgorithm}} NamedAlgorithm */

/** @param {Natives} natives */
(natives) => {
  const { URLSearchParams } = globalThis;
  const mostRandomBytes = 65536;
  const content = Symbol("content");
  const secret = Symbol("secret");

  /** @param {unknown} data */
  function bytesOf(data) {
    if (data instanceof ArrayBuffer) return new Uint8Array(data);
    if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
    throw new TypeError("want an ArrayBuffer or a typed array; make one of a text with new TextEncoder().encode(text)");
  }

  class TextEncoder {
    encoding = "utf-8";

    encode(text = "") {
      return new Uint8Array(natives.encode(String(text)));
    }

    /** @param {string} text @param {Uint8Array} target */
    encodeInto(text, target) {
      const bytes = this.encode(text);
      let written = Math.min(bytes.length, target.length);
      while (written < bytes.length && (bytes[written] & 0xc0) === 0x80) written--; // only whole characters
      const part = bytes.subarray(0, written);
      target.set(part);
      return { read: natives.decode(part).length, written };
    }
  }

  class TextDecoder {
    encoding = "utf-8";

    constructor(label = "utf-8", { fatal = false, ignoreBOM = false } = {}) {
      if (!/^utf-?8$/i.test(label)) throw new RangeError("TextDecoder has only utf-8");
      this.fatal = fatal;
      this.ignoreBOM = ignoreBOM;
    }

    /** @param {unknown} data */
    decode(data = new Uint8Array(), { stream = false } = {}) {
      if (stream) throw new TypeError("TextDecoder takes whole texts, not streams");
      if (this.fatal && !natives.isUTF8(bytesOf(data))) throw new TypeError("the data is not UTF-8");
      const text = natives.decode(bytesOf(data));
      return this.ignoreBOM ? text : text.replace(/^\ufeff/, "");
    }
  }

  class Headers {
    /** @type {string[][]} */
    #pairs = [];

    /** @param {HeaderList} [list] */
    constructor(list) {
      const source = list ?? [];
      for (const [name, value] of Symbol.iterator in source ? source : Object.entries(source)) this.append(name, value);
    }

    /** @param {string} name @param {string} value */
    append(name, value) {
      const pair = [String(name).toLowerCase(), String(value).trim()];
      if (!/^[!#$%&'*+.^`|~\w-]+$/.test(pair[0]) || /[\r\n\0]/.test(pair[1])) throw new TypeError(`the header ${name} has a character that HTTP forbids`);
      this.#pairs.push(pair);
    }

    /** @param {string} name */
    #values(name) {
      return this.#pairs.filter((pair) => pair[0] === String(name).toLowerCase()).map((pair) => pair[1]);
    }

    /** @param {string} name */
    delete(name) {
      this.#pairs = this.#pairs.filter((pair) => pair[0] !== String(name).toLowerCase());
    }

    /** @param {string} name @param {string} value */
    set(name, value) {
      this.delete(name);
      this.append(name, value);
    }

    /** @param {string} name */
    has(name) {
      return this.#values(name).length > 0;
    }

    /** @param {string} name */
    get(name) {
      return this.has(name) ? this.#values(name).join(", ") : null;
    }

    getSetCookie() {
      return this.#values("set-cookie");
    }

    entries() {
      const names = [...new Set(this.#pairs.map((pair) => pair[0]))].sort();
      return names.flatMap((name) => name === "set-cookie" ? this.#values(name).map((value) => [name, value]) : [[name, this.#values(name).join(", ")]]).values();
    }

    keys() {
      return Array.from(this, (pair) => pair[0]).values();
    }

    values() {
      return Array.from(this, (pair) => pair[1]).values();
    }

    /** @param {(value: string, name: string, all: Headers) => void} visit */
    forEach(visit) {
      for (const [name, value] of this) visit(value, name, this);
    }

    [Symbol.iterator]() {
      return this.entries();
    }
  }

  /** A body can be read any number of times, and is bytes in place of a stream. */
  class Body {
    /** @param {unknown} body @param {HeaderList} [headers] */
    constructor(body, headers) {
      const isBytes = body instanceof ArrayBuffer || ArrayBuffer.isView(body);
      const isAbsent = body === undefined || body === null;
      const type = body instanceof URLSearchParams ? "application/x-www-form-urlencoded;charset=UTF-8" : "text/plain;charset=UTF-8";
      this.headers = new Headers(headers);
      this.body = isAbsent ? null : isBytes ? bytesOf(body) : new TextEncoder().encode(String(body));
      if (!isAbsent && !isBytes && !this.headers.has("content-type")) this.headers.set("content-type", type);
    }

    [content]() {
      return this.body ?? new Uint8Array();
    }

    async bytes() {
      return this[content]().slice();
    }

    async arrayBuffer() {
      return this[content]().slice().buffer;
    }

    async text() {
      return new TextDecoder().decode(this[content]());
    }

    async json() {
      return JSON.parse(await this.text());
    }

    async formData() {
      const isPlain = /^application\/x-www-form-urlencoded/i.test(this.headers.get("content-type") ?? "");
      if (!isPlain) throw new TypeError("formData reads only application/x-www-form-urlencoded, not multipart forms");
      return new URLSearchParams(await this.text());
    }
  }

  class Request extends Body {
    /**
     * @param {string | URL | Request} input
     * @param {{method?: string, headers?: HeaderList, body?: unknown, redirect?: string}} options
     */
    constructor(input, options = {}) {
      const old = input instanceof Request ? input : null;
      super(options.body ?? old?.body, options.headers ?? old?.headers);
      /** @type {string} */
      this.url = old?.url ?? natives.parseURL(String(input), "")?.href ?? String(input); // fetch names what is wrong with it
      /** @type {string} */
      this.method = String(options.method ?? old?.method ?? "GET").toUpperCase();
      /** @type {string} */
      this.redirect = options.redirect ?? old?.redirect ?? "follow";
    }

    clone() {
      return new Request(this);
    }
  }

  class Response extends Body {
    url = "";
    redirected = false;

    /**
     * @param {unknown} [body]
     * @param {{status?: number, statusText?: string, headers?: HeaderList}} [options]
     */
    constructor(body, options) {
      super(body, options?.headers);
      this.status = options?.status ?? 200;
      this.statusText = options?.statusText ?? "";
      if (!(this.status >= 200 && this.status <= 599)) throw new RangeError("want a status from 200 to 599");
    }

    get ok() {
      return this.status < 300;
    }

    clone() {
      return new Response(this.body, this);
    }

    /** @param {unknown} value @param {{status?: number, headers?: HeaderList}} [options] */
    static json(value, options) {
      const response = new Response(natives.encode(JSON.stringify(value)), options);
      if (!response.headers.has("content-type")) response.headers.set("content-type", "application/json");
      return response;
    }

    /** @param {string | URL} url */
    static redirect(url, status = 302) {
      return new Response(null, { status, headers: { location: String(url) } });
    }
  }

  /** @param {ConstructorParameters<typeof Request>} parameters */
  async function fetch(...parameters) {
    const request = new Request(...parameters);
    const received = await natives.send(request.method, request.url, [...request.headers], request[content](), request.redirect);
    return Object.assign(new Response(received.body, received), { url: received.url, redirected: received.redirected });
  }

  /** @param {NamedAlgorithm | undefined} algorithm */
  const nameOf = (algorithm) => String(typeof algorithm === "object" ? algorithm.name : algorithm).toUpperCase();

  /** @typedef {{algorithm: {name: string, hash: {name: string}}, usages: string[], [secret]: Uint8Array}} Key */

  /** @type {(algorithm: NamedAlgorithm, key: Key, data: unknown, usage: string) => ArrayBuffer} */
  function hmac(algorithm, key, data, usage) {
    if (nameOf(algorithm) !== "HMAC" || !key?.[secret]) throw new TypeError(`crypto.subtle.${usage} has only HMAC, with a key from importKey`);
    if (!key.usages.includes(usage)) throw new TypeError(`the key was not imported for "${usage}"`);
    return natives.hmac(key.algorithm.hash.name, key[secret], bytesOf(data));
  }

  const subtle = {
    /** @param {NamedAlgorithm} algorithm @param {unknown} data */
    digest: async (algorithm, data) => natives.digest(nameOf(algorithm), bytesOf(data)),

    /** @type {(format: string, data: unknown, algorithm: NamedAlgorithm, extractable: boolean, usages: string[]) => Promise<Key>} */
    async importKey(format, data, algorithm, _, usages) {
      if (format !== "raw" || typeof algorithm !== "object" || nameOf(algorithm) !== "HMAC") throw new TypeError('crypto.subtle.importKey has only "raw" keys for HMAC');
      if (bytesOf(data).length === 0) throw new TypeError("the key is empty; is its variable set?");
      return { algorithm: { name: "HMAC", hash: { name: nameOf(algorithm.hash) } }, usages: [...usages], [secret]: bytesOf(data).slice() };
    },

    /** @param {NamedAlgorithm} algorithm @param {Key} key @param {unknown} data */
    sign: async (algorithm, key, data) => hmac(algorithm, key, data, "sign"),

    /** @param {NamedAlgorithm} algorithm @param {Key} key @param {unknown} signature @param {unknown} data */
    verify: async (algorithm, key, signature, data) => natives.equal(bytesOf(hmac(algorithm, key, data, "verify")), bytesOf(signature)),
  };

  /** @template T @param {T} array */
  function getRandomValues(array) {
    if (bytesOf(array).length > mostRandomBytes) throw new RangeError(`getRandomValues fills at most ${mostRandomBytes} bytes`);
    natives.randomize(bytesOf(array));
    return array;
  }

  function randomUUID() {
    const bytes = getRandomValues(new Uint8Array(16));
    bytes[6] = bytes[6] & 0x0f | 0x40; // version 4
    bytes[8] = bytes[8] & 0x3f | 0x80;
    return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  }

  Object.assign(globalThis, {
    TextEncoder, TextDecoder, Headers, Request, Response, fetch,
    atob: natives.atob,
    btoa: natives.btoa,
    crypto: { subtle, getRandomValues, randomUUID },
    queueMicrotask: (/** @type {() => void} */ task) => void Promise.resolve().then(task),
  });

  return {
    /** @type {(method: string, url: string, headers: string[][], body: ArrayBuffer) => Request} */
    request: (method, url, headers, body) => Object.assign(new Request("", { method, headers, body: body.byteLength > 0 ? body : null }), { url }),

    /**
     * Calls the method fetch of a default export. The response waits for what that gives to waitUntil.
     * @param {{fetch: (request: Request, env: object, context: object) => unknown}} worker
     * @param {Request} request
     * @param {object} env
     */
    async serve(worker, request, env) {
      /** @type {Promise<unknown>[]} */
      const later = [];
      const waitUntil = (/** @type {unknown} */ work) => void later.push(Promise.resolve(work).catch((error) => console.error(String(error))));
      const response = await worker.fetch(request, env, { waitUntil });
      for (const work of later) await work;
      return response;
    },

    /** Returns a Response as {status, headers, body}, and any other value as it is. @param {unknown} value */
    plain(value) {
      if (!(value instanceof Response)) return value;
      const headers = { ...Object.fromEntries(value.headers), "set-cookie": value.headers.getSetCookie() };
      return { status: value.status, headers, body: value[content]().slice().buffer };
    },
  };
};
