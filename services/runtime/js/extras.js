// What the engine leaves out of console and localeCompare. Only scripts that name one of these methods run this.
/* global console */

/** @param {{compare: (a: string, b: string, locale: string, numeric: boolean, sensitivity: string) => number}} natives */
(natives) => {
  /** @type {Map<string, number>} */
  const timers = new Map();
  /** @type {Map<string, number>} */
  const counts = new Map();
  const { log } = console;

  /** @param {string} label @param {unknown[]} rest */
  function timeLog(label = "default", ...rest) {
    const begun = timers.get(label);
    log(begun === undefined ? `there is no timer ${label}` : `${label}: ${Date.now() - begun} ms`, ...rest);
  }

  Object.assign(console, {
    table: log, dir: log, trace: log, group: log, groupCollapsed: log, timeLog,
    groupEnd() {},
    clear() {},

    /** @param {unknown} condition @param {unknown[]} rest */
    assert(condition, ...rest) {
      if (!condition) log("Assertion failed:", ...rest);
    },

    time(label = "default") {
      timers.set(label, Date.now());
    },

    timeEnd(label = "default") {
      timeLog(label);
      timers.delete(label);
    },

    count(label = "default") {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      log(`${label}: ${counts.get(label)}`);
    },

    countReset(label = "default") {
      counts.delete(label);
    },
  });

  /** @param {unknown} other @param {unknown} [locales] @param {Intl.CollatorOptions} [options] */
  String.prototype.localeCompare = function (other, locales, options) {
    const [locale = ""] = [locales].flat();
    return natives.compare(String(this), String(other), String(locale), Boolean(options?.numeric), options?.sensitivity ?? "");
  };
};
