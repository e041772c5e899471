// Translates the messages of scripts. The node puts the catalogue of the page's language before this file, and
// package i18n describes the messages.
/* global catalogue */
"use strict";

/**
 * trParts returns a message as a list, in which arguments that are elements stay so.
 * The first number among the arguments chooses the plural form.
 * @param {string} message is the English text, with %s and %d for the arguments.
 * @param {...(Node | string | number)} args
 * @returns {(Node | string)[]}
 */
function trParts(message, ...args) {
  const { lang } = document.documentElement, count = args.find((arg) => typeof arg === "number");
  const forms = Object.hasOwn(catalogue, message) ? catalogue[message] : message;
  const text = typeof forms === "string" ? forms : forms[new Intl.PluralRules(lang).select(Number(count))] ?? forms.other;
  let next = 0;
  return text.split(/(%(?:\[\d\])?[sd%])/).map((part, i) => {
    if (i % 2 === 0) return part;
    if (part === "%%") return "%";
    if (part[1] === "[") next = Number(part[2]) - 1;
    const arg = args[next++] ?? part;
    return typeof arg === "number" ? arg.toLocaleString(lang) : arg;
  });
}

/** tr returns a message in the language of the page. @param {string} message @param {...(string | number)} args */
function tr(message, ...args) { return trParts(message, ...args).join(""); }
