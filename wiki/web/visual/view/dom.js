// What the parts of the view share.

/**
 * Creates an element with properties and children. Strings among those stay text.
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} properties
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Name]}
 */
export function element(name, properties, ...children) {
  const made = document.createElement(name);
  Object.assign(made, properties);
  made.append(...children);
  return made;
}

/**
 * @param {string} sprite is the address of icons.svg.
 * @param {string} name
 */
export function icon(sprite, name) {
  const namespace = "http://www.w3.org/2000/svg";
  const svg = document.createElementNS(namespace, "svg");
  svg.setAttribute("class", "i");
  svg.setAttribute("aria-hidden", "true");
  svg.appendChild(document.createElementNS(namespace, "use")).setAttribute("href", `${sprite}#i-${name}`);
  return svg;
}

/**
 * Dispatches what an action returns, and reports whether it applied.
 * @param {import("@codemirror/view").EditorView} view
 * @param {import("../edit/excerpt.js").Action} action
 */
export function run(view, action) {
  const spec = action(view.state);
  if (spec) view.dispatch(spec);
  return spec !== null;
}

export const isMac = /Mac|iP(hone|ad)/.test(globalThis.navigator?.platform);

/**
 * Reports whether a click is for a player, or for the button that unfolds a PDF or edits a drawing. Those work as they do in the page.
 * @param {Event} event
 */
export const isForFile = ({ target }) => target instanceof Element && target.matches(".attached :is(video, audio, button, [download]), .drawing > button");
