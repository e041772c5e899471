// What Temml lacks of common TeX: some macros and environments, and the numbers of references. It loads with the first formula.
"use strict";

/** commonMacros returns those of LaTeX and MediaWiki that neither Temml nor its texvc extension has. */
function commonMacros() {
  /** @type {Record<string, string>} */
  const macros = {
    "\\Q": "\\mathbb{Q}", "\\C": "\\mathbb{C}", "\\mathbbm": "\\mathbb", "\\mathds": "\\mathbb",
    "\\part": "\\partial", "\\and": "\\land", "\\or": "\\lor", "\\ang": "\\angle",
    "\\mbox": "\\text{#1}", "\\ensuremath": "\\TextOrMath{$#1$}{#1}", "\\nicefrac": "{}^{#1}\\!/_{#2}",
    "\\textsuperscript": "\\ensuremath{{}^{\\text{#1}}}", "\\textsubscript": "\\ensuremath{{}_{\\text{#1}}}",
    "\\displaylines": "\\begin{gathered}#1\\end{gathered}", "\\overarc": "\\overparen", "\\vdotswithin": "\\vdots\\vphantom{#1}",
  };
  for (const name of ["arccot", "arcsec", "arccsc", "sen"]) macros["\\" + name] = `\\operatorname{${name}}`;
  for (const name of ["xspace", "protect", "qedhere", "hfill"]) macros["\\" + name] = "\\relax";
  for (const [name, bar] of [["\\abs", "vert"], ["\\norm", "Vert"]]) {
    macros[name] = `\\@ifstar${name}@${name}@`;
    macros[name + "@"] = `\\left\\l${bar}#1\\right\\r${bar}`;
  }
  return macros;
}

/**
 * replaceSeparators replaces each & and \\ of an environment's body, but not those of a group or environment within it.
 * @param {string} body
 * @param {(separator: string) => string} replace
 */
function replaceSeparators(body, replace) {
  let depth = 0;
  return body.replace(/\\(?:begin\b|end\b|.)|[{}&]|%.*/g, (token) => {
    if (token === "{" || token === "\\begin") depth++;
    if (token === "}" || token === "\\end") depth--;
    return depth === 0 && (token === "&" || token === "\\\\") ? replace(token) : token;
  });
}

/**
 * numberedOnce returns a multline with its number and label on the last line. Temml would number each line.
 * @param {string} body
 */
function numberedOnce(body) {
  let numbering = "";
  const lines = body.replace(/(\\(?:label|tag\*?)\s*\{(?:[^{}]|\{[^{}]*\})*\}|\\no(?:number|tag)\b)|\\.|%.*/g, (token, command) => {
    numbering += command ?? "";
    return command ? " " : token;
  });
  const unnumbered = replaceSeparators(lines.replace(/\\\\\s*$/, ""), (separator) => "\\nonumber" + separator);
  return `\\begin{multline}${unnumbered}${numbering}\\end{multline}`;
}

/**
 * asAlign returns an eqnarray as an align, which has no column for the relation.
 * @param {string} body
 * @param {string} star
 */
function asAlign(body, star) {
  let column = 0;
  const rows = replaceSeparators(body, (separator) => {
    column = separator === "&" ? column + 1 : 0;
    return column === 2 ? " " : separator;
  });
  return `\\begin{align${star}}${rows}\\end{align${star}}`;
}

/**
 * adaptEnvironments rewrites those that Temml lacks, or numbers otherwise than LaTeX.
 * @param {string} tex
 */
function adaptEnvironments(tex) {
  return tex.replace(/\\begin\{multline\}([^]*?)\\end\{multline\}/, (_, body) => numberedOnce(body))
    .replace(/\\begin\{eqnarray(\*?)\}([^]*?)\\end\{eqnarray\1\}/, (_, star, body) => asAlign(body, star));
}

/**
 * spellLabels writes each label with the characters that Temml keeps, so that eq:α and eq:β stay two.
 * @param {string} tex
 */
function spellLabels(tex) {
  const spell = (/** @type {string} */ label) => label.trim().replace(/[^a-z\d]/gi, (char) => `_${char.charCodeAt(0)}_`);
  return tex.replace(/(\\(?:label|ref|eqref))\s*\{([^{}#]*)\}/g, (_, command, label) => `${command}{${spell(label)}}`);
}

/**
 * fillEmptyBases gives a height to each base that has none, as in H$_2$O. WebKit would not draw its scripts.
 * @param {Element} formula
 */
function fillEmptyBases(formula) {
  const smashed = "mpadded[height='0px']"; // by \smash or \hphantom
  for (const base of formula.querySelectorAll(":is(msub, msup, msubsup, mmultiscripts, munder, mover, munderover) > :first-child")) {
    const isSmashed = base.matches(smashed) || base.querySelector(smashed);
    if (base.textContent?.trim() && !isSmashed) continue;
    const row = document.createElementNS(base.namespaceURI, "mrow");
    const strut = document.createElementNS(base.namespaceURI, "mspace");
    strut.setAttribute("height", "1ex");
    base.replaceWith(row);
    row.append(strut, base);
  }
}

/**
 * openFlatBoxes gives a height to each box that has none, as in \smash{x} or \ce{A <=>> B}. WebKit would not draw its content.
 * @param {Element} formula
 */
function openFlatBoxes(formula) {
  for (const box of formula.querySelectorAll("mpadded[height='0px']")) box.setAttribute("height", "0.1px");
  // Temml means a negative length as a difference, as MathML 3 did. Browsers take it as zero.
  for (const box of formula.querySelectorAll("mpadded:is([height^='-'], [depth^='-'])")) {
    box.removeAttribute("height");
    box.removeAttribute("depth");
  }
}

// Only a font with a MATH table stretches brackets and places scripts. Temml names the first three, and the generic family misses many.
const mathFonts = `"Cambria Math", STIXTwoMath-Regular, NotoSansMath-Regular, "STIX Two Math", "Latin Modern Math", "Libertinus Math",
  "TeX Gyre Termes Math", "TeX Gyre Pagella Math", "DejaVu Math TeX Gyre", "TeX Gyre DejaVu Math", "XITS Math", "STIX Math", "Noto Sans Math", math`;

/**
 * mendFormula changes what Temml has set so that all browsers draw it.
 * @param {Element} formula
 */
function mendFormula(formula) {
  fillEmptyBases(formula);
  openFlatBoxes(formula);
  for (const math of formula.querySelectorAll("math")) math.style.fontFamily = mathFonts;
}

/** @typedef {{row: Element, label: string, number: string}} Equation */

/**
 * numberEquations numbers those of a text, and returns the ones with a label.
 * @param {Element} text
 */
function numberEquations(text) {
  /** @type {Equation[]} */
  const labelled = [];
  let count = 0;
  for (const tag of /** @type {NodeListOf<HTMLElement>} */ (text.querySelectorAll(".tml-eqn, .tml-tag"))) {
    const isCounted = tag.matches(".tml-eqn"), row = tag.closest("mtr");
    if (isCounted) tag.style.counterReset = "tmlEqnNo " + count++; // the style sheet adds one
    if (!row?.id) continue;
    const label = row.dataset.label ??= row.id;
    if (row.closest(".embed")) row.id = `${label}:${labelled.length}`; // the page may have the same label
    labelled.push({ row, label, number: isCounted ? String(count) : (tag.textContent ?? "").replace(/^\((.*)\)$/, "$1") });
  }
  return labelled;
}

/**
 * nearestEquation prefers one in the same page as a place, then one in what that embeds, then one further out.
 * @param {Equation[]} equations
 * @param {Element} place
 * @returns {Equation | undefined}
 */
function nearestEquation(equations, place) {
  const embed = place.parentElement?.closest(".embed");
  const own = equations.findLast(({ row }) => row.closest(".embed") === embed);
  if (!embed) return own ?? equations[0];
  return own ?? equations.find(({ row }) => embed.contains(row)) ?? nearestEquation(equations, embed);
}

/**
 * resolveReferences numbers the equations of a text, and fills in each \ref and \eqref. Temml's own function for that
 * counts through all texts of the document, and stops at an unknown label.
 * @param {Element} text
 */
function resolveReferences(text) {
  const equations = numberEquations(text);
  for (const reference of /** @type {NodeListOf<HTMLElement>} */ (text.querySelectorAll(".tml-ref"))) {
    const wanted = reference.dataset.label ??= reference.getAttribute("href")?.slice(1);
    const equation = nearestEquation(equations.filter(({ label }) => label === wanted), reference);
    const number = equation?.number ?? "??"; // as in LaTeX
    if (equation) reference.setAttribute("href", "#" + equation.row.id);
    reference.textContent = reference.matches(".tml-eqref") ? `(${number})` : number;
    if (reference.parentElement instanceof MathMLElement && reference.parentElement.localName !== "mtext") {
      const holder = document.createElementNS(reference.parentElement.namespaceURI, "mtext"); // MathML shows HTML only there
      reference.replaceWith(holder);
      holder.append(reference);
    }
  }
}
