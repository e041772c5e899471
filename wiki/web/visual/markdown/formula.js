// Tells formulas from prices and variables, by the rules of wiki/markdown/mathclues.go.

/** The most characters between the delimiters of a formula within a paragraph. */
const longest = 20000;
const shortWords = /^(as|at|be|by|if|in|is|it|of|on|or|to|vs|we)$/;
const functions = /^(sin|cos|tan|log|exp|max|min|mod|det|lim|gcd)$/;
const variable = /^(\w{2,}|\{\w+\}|\(\w{2,}\))$/;
const parts = /\\(?:[a-zA-Z]+|[^])?|[a-zA-Z]+|[^\P{L}a-zA-Z]+|[^]/gu;

const reference = /^\\eqref\{[^{}\\\n]{1,100}\}/;

/**
 * Returns the end that belongs to the environment with which a text begins, if that is a formula by itself.
 * @param {string} text
 */
export const environmentEnd = (text) => /^\\begin\{(equation|align|alignat|gather|multline|eqnarray)\*?\}/.exec(text)?.[0].replace("begin", "end");

/** @param {string} letters */
function countWords(letters) {
  if (/^[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u.test(letters)) return Math.floor((letters.length + 1) / 3);
  if (shortWords.test(letters)) return 1;
  return letters.length < 3 || functions.test(letters) ? 0 : 1;
}

/**
 * Returns what speaks for a formula and against one. phrase is the most words in a row.
 * @param {string} content
 */
export function cluesOf(content) {
  const clues = { command: false, script: false, operand: false, operator: false, dollar: false, words: 0, phrase: 0 };
  let depth = 0;
  let phrase = 0;
  for (const { 0: part, index } of content.matchAll(parts)) {
    clues.operand ||= /[\p{L}\p{Nd}]/u.test(part);
    if (/^\p{L}/u.test(part)) {
      const words = depth === 0 ? countWords(part) : 0;
      clues.words += words;
      phrase += words;
      clues.phrase = Math.max(clues.phrase, phrase);
      continue;
    }
    if (part === "{") depth++;
    if (part === "}") depth--;
    if (/^[\\^_=+*/<>-]/.test(part)) phrase = 0;
    clues.command ||= /^\\[a-zA-Z]{2}/.test(part);
    clues.dollar ||= part === "$" && depth === 0;
    clues.operator ||= "=+-*/<>".includes(part);
    clues.script ||= part === "^" || part === "_" && /^([{\\\d]|\p{L}(?!\p{L}))/u.test(content.slice(index + 1, index + 3));
  }
  return { ...clues, equation: content.includes("="), isTeX: clues.command || clues.script };
}

/**
 * Reports whether the second dollar sign begins a variable or an amount, as in $host$uri.
 * @param {string} content
 * @param {string} after
 */
function continuesVariable(content, after) {
  if (/^[\d{A-Z]/.test(after)) return true;
  if (after[0] === "/") return /\d$/.test(content);
  if (after[0] === "(") return content[0] === "(" && variable.test(content);
  return /^[a-z]/.test(after) && variable.test(content) && !/^(th|st|nd|rd|e?s)\b/.test(after);
}

/**
 * Judges the content between two single dollar signs.
 * @param {string} before
 * @param {string} content
 * @param {string} after
 */
function isInline(before, content, after) {
  const clues = cluesOf(content);
  const beginsName = /^[\w({]/.test(after);
  if (content.includes("\n")) {
    const closes = !/^\s|[^\S\n]$/.test(content.replace(/\n *$/, "\n")) && !beginsName;
    return closes && clues.command && (clues.words === 0 || content[0] === "\\");
  }
  if (clues.command && clues.words === 0) return true;
  if (/^\s|\s$/.test(content)) return false;
  if (beginsName && /[/:=,.\-_@+&;?#<>("`]$/.test(content)) return false;
  if (clues.script && clues.words === 0) return true;
  if (/[a-zA-Z\d]/.test(before)) return false;
  if (!clues.isTeX && !clues.equation && content.includes(" ")) {
    const isInParentheses = content.split("(").length > content.split(")").length;
    const isAmount = (clues.words > 0 || isInParentheses) && /^\d/.test(content) && !clues.operator;
    if (clues.phrase > 2 || isAmount) return false;
  }
  return !continuesVariable(content, after);
}

/**
 * Judges the content between $$ and $$, \[ and \], or \( and \).
 * @param {string} open
 * @param {string} content
 */
function isEnclosed(open, content) {
  const clues = cluesOf(content);
  const isPadded = /^\s/.test(content) && /\s$/.test(content);
  if (content.trim() === "") return false;
  if (environmentEnd(open)) return clues.isTeX || clues.equation || clues.words === 0;
  if (open === "$$") {
    if (clues.isTeX) return true;
    if (!clues.operand || clues.dollar || /^[)\],;:/]/.test(content)) return false;
    if (clues.equation) return clues.phrase < 3 || !/^\s/.test(content);
    return clues.words === 0 || !/^\s|\s$|\n/.test(content);
  }
  if (clues.dollar || clues.words > 0 && content.includes(":\\")) return false;
  if (clues.command) return true;
  if (!clues.operand || clues.phrase > 1 || content[0] === "^") return false;
  if (clues.script && (clues.words === 0 || clues.equation)) return true;
  if (clues.words > 0 || open === "\\[" && !clues.equation) return false;
  return isPadded || clues.equation || content.includes("(") || clues.operator && content.includes(" ");
}

/**
 * Returns the place of the dollar sign that closes a formula, or -1.
 * @param {string} text
 * @param {number} at is the place of the opening one.
 */
function closingDollar(text, at) {
  let depth = 0;
  let ticks = 0;
  let inBraces = -1;
  for (let i = at + 1; i < Math.min(text.length, at + longest); i++) {
    const char = text[i];
    if (char === "\\") i++;
    else if (char === "{") depth++;
    else if (char === "}") depth--;
    else if (char === "`" && depth <= 0) ticks++;
    else if (char === "$" && depth <= 0) return ticks === 0 || ticks <= 2 && text[at + 1] === "`" && text[i - 1] === "`" ? i : -1;
    else if (char === "$" && inBraces < 0) inBraces = i;
  }
  return /[`\n]/.test(text.slice(at, inBraces)) ? -1 : inBraces;
}

/**
 * Returns the end of the formula that begins at a place in a paragraph, or -1.
 * @param {string} text
 * @param {number} at
 */
export function formulaEnd(text, at) {
  const start = text.slice(at, at + 110);
  if (reference.test(start)) return text.indexOf("}", at) + 1;
  const environment = environmentEnd(start);
  const open = start.slice(0, environment ? start.indexOf("}") + 1 : 2);
  const close = environment ?? { "$$": "$$", "\\[": "\\]", "\\(": "\\)" }[open];
  if (text[at] === "$" && (text[at - 1] === "$" && text[at - 2] !== "\\" && close || text.startsWith("$$$", at))) return -1;
  if (close) {
    for (let i = at + open.length; i < Math.min(text.length, at + longest); i += text[i] === "\\" ? 2 : 1) {
      if (text.startsWith(close, i)) return isEnclosed(open, text.slice(at + open.length, i)) ? i + close.length : -1;
      if (text.startsWith(open, i)) break;
    }
    return -1;
  }
  const end = text[at] === "$" ? closingDollar(text, at) : -1;
  if (end < at + 2) return -1;
  return isInline(text[at - 1] ?? "", text.slice(at + 1, end), text.slice(end + 1, end + 5)) ? end + 1 : -1;
}
