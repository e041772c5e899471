// What the other scripts share.
"use strict";

// element creates an element with properties and children. Strings among those stay text.
function element(name, properties, ...children) {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
}

// pagePath returns the address of a page.
function pagePath(name) { return "/" + name.split("/").map(encodeURIComponent).join("/"); }

// onText calls show now, and whenever the page or the preview gets a new text.
function onText(show) {
  document.addEventListener("wiki:text", show);
  show();
}
