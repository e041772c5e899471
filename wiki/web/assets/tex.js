// What Temml lacks of common TeX: some macros, and the numbers of references. It loads with the first formula.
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
  return macros;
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
 * resolveReferences numbers the equations of a text, and fills in each \ref and \eqref. Temml's own function for that
 * counts through all texts of the document, and stops at an unknown label.
 * @param {Element} text
 */
function resolveReferences(text) {
  /** @type {Map<string, string>} */
  const numbers = new Map();
  let count = 0;
  for (const tag of /** @type {NodeListOf<HTMLElement>} */ (text.querySelectorAll(".tml-eqn, .tml-tag"))) {
    const isCounted = tag.matches(".tml-eqn");
    if (isCounted) tag.style.counterReset = "tmlEqnNo " + count++; // the style sheet adds one
    const label = tag.closest("mtr")?.id;
    if (label) numbers.set("#" + label, isCounted ? String(count) : (tag.textContent ?? "").replace(/^\((.*)\)$/, "$1"));
  }
  for (const reference of text.querySelectorAll(".tml-ref")) {
    const number = numbers.get(reference.getAttribute("href") ?? "") ?? "??"; // as in LaTeX
    reference.textContent = reference.matches(".tml-eqref") ? `(${number})` : number;
    if (reference.parentElement instanceof MathMLElement && reference.parentElement.localName !== "mtext") {
      const holder = document.createElementNS(reference.parentElement.namespaceURI, "mtext"); // MathML shows HTML only there
      reference.replaceWith(holder);
      holder.append(reference);
    }
  }
}
