// The bundle has this in the place of @lezer/highlight. The parser and CodeMirror describe their syntax to that
// package when they are loaded, but the editor never highlights it, and the package would add 2 KB to each download.

export class Tag {}

/** @returns {Tag} */
const modifier = () => new Tag();
const modifiers = ["special", "definition", "standard", "local", "function", "constant"];

export const tags = new Proxy({}, { get: (_, name) => modifiers.includes(String(name)) ? modifier : new Tag() });

/** Returns a source of node properties that gives none. */
export const styleTags = () => () => null;

export const tagHighlighter = () => ({});

export function highlightTree() {}
