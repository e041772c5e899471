// What the other scripts share.
"use strict";

/**
 * element creates an element with properties and children. Strings among those stay text.
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} [properties]
 * @param {...(Node | string)} children
 */
function element(name, properties, ...children) {
  const made = document.createElement(name);
  Object.assign(made, properties).append(...children);
  return made;
}

/** @param {string} label @param {() => unknown} onclick */
function button(label, onclick) { return element("button", { type: "button", className: "btn", onclick }, label); }

/** partOf returns the element with data-NAME, which the template has. @param {ParentNode} root @param {string} name */
function partOf(root, name) { return /** @type {HTMLElement} */ (root.querySelector(`[data-${name}]`)); }

/** fieldOf returns a field that the template has. @param {HTMLFormElement} form @param {string} name */
function fieldOf(form, name) { return /** @type {HTMLInputElement} */ (form.elements.namedItem(name)); }

/** pagePath returns the address of a page. @param {string} name */
function pagePath(name) { return "/" + name.split("/").map(encodeURIComponent).join("/"); }

/** onText calls show now, and whenever the page or the preview gets a new text. @param {() => void} show */
function onText(show) {
  document.addEventListener("wiki:text", show);
  show();
}

/**
 * sendChange sends what the reader has done, and resolves to null without a response. The node refuses it if the
 * login of this page has ended. A redirect, as to a login form, is a failure too.
 * @param {string} address
 * @param {RequestInit} options
 */
function sendChange(address, options) {
  const { user } = document.body.dataset, headers = new Headers(options.headers);
  if (user) headers.set("Erwik-Expect-User", user);
  headers.set("Erwik-Language", document.documentElement.lang); // for the detail of a refusal
  return fetch(address, { ...options, headers, redirect: "manual" }).catch(() => null);
}

/**
 * whyFailed explains a result of sendChange that is not ok.
 * @param {Response | null} response
 * @param {string} [detail] is the node's own reason, if it gave one.
 */
function whyFailed(response, detail) {
  if (!response) return tr("no answer from this node. Try again.");
  const ended = response.type === "opaqueredirect" || response.status === 401 && document.body.dataset.user;
  if (ended) return tr("your login has ended. Log in again in another tab, then try again here.");
  return tr("%s.", detail || tr("the node has refused it, with status %d", response.status));
}
