// Finds the properties at the start of a page. The node asks a parser of YAML, so this only comes near to its answer.

/** How many characters of a page are searched for properties that begin with a blank line. */
export const mostProperties = 65536;

const comments = /^[ \t]*#.*\n/gm;
const yamlProperty = /^(?:[^\n:[>*-][^\n:]*:(?:\s|$)|[\p{L}_][\p{L}\d_-]*:[^:/])/u;
const tomlEntry = /^(?:[^\n=]+=|\[)/;

/** Captures what stands between the fences of YAML, or of TOML. @param {string} text */
const fencedIn = (text) => /^(?:---[ \t]*\n([^]*?)^(?:---|\.\.\.)|\+\+\+[ \t]*\n([^]*?)^\+\+\+)[ \t]*(?:\n|$)/my.exec(text);

/**
 * Reports whether a page begins with properties. A fence before a blank line is a rule, unless each paragraph up to the
 * next fence is data.
 * @param {string} text is the page, or its start.
 */
export function beginsWithProperties(text) {
  if (/^(?:---|\+\+\+)[ \t]*\n[ \t]*\S/.test(text)) return true;
  const [, yaml, toml] = fencedIn(text) ?? [];
  const [first, ...rest] = (yaml ?? toml ?? "").replace(comments, "").trim().split(/\n\s*\n/);
  if (toml !== undefined) return tomlEntry.test(first);
  return yamlProperty.test(first) && rest.every((paragraph) => yamlProperty.test(paragraph) || /^(?:[ \t]|- )/.test(paragraph));
}

/**
 * Returns where the title belongs: behind the properties.
 * @param {string} text
 */
export const titlePlace = (text) => beginsWithProperties(text) ? fencedIn(text)?.[0].length ?? 0 : 0;
