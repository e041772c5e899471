// Reads the HTML that other programs put on the clipboard.
"use strict";

const clipboardHTML = (function () {
  const formed = "a[href], h1, h2, h3, h4, h5, h6, li, table, b, strong, i, em, s, strike, del, sup, sub, code, pre, blockquote, details, " +
    "[style*=mso-list], img, svg, video, audio, iframe, object, embed, canvas, hr, mark, " +
    ".callout, .notice-block, .admonition, .markdown-alert, .alert, [data-callout], [data-callout-type], [data-panel-type]";
  const figures = "math, .math, .mwe-math-element, script[type^='math/tex'], [data-math], [data-latex], [data-tex], " +
    "mjx-container, .MathJax, .katex, .katex-html, .mermaid, [data-mermaid], img[alt^='Diagram: ']";
  const meaningful = /line-through|vertical-align:\s*(super|sub)/i;
  const emphasis = /font-weight:\s*(bold|[6-9]00)|font-style:\s*italic/i;

  /** @param {Element} part @param {RegExp} css */
  const isStyled = (part, css) => css.test(part.getAttribute("style") ?? "");

  /**
   * hasForm reports whether the words alone would lose something. Code from an editor has only styles: spans,
   * perhaps in one <pre>.
   * @param {Document} pasted
   */
  function hasForm(pasted) {
    const all = (/** @type {string} */ selector) => Array.from(pasted.querySelectorAll(selector));
    if (all(figures).length > 0) return true;
    const isWrapper = (/** @type {Element} */ part) => part.localName === "b" && isStyled(part, /font-weight:\s*(normal|400)/); // of Google Docs
    const found = all(formed).filter((part) => !isWrapper(part));
    const isCode = all("pre, div, span").slice(0, 3).some((part) => isStyled(part, /font-family:[^;]*(mono|menlo|consolas|courier)/i));
    if (isCode) return found.some((part) => part.localName !== "pre");
    return found.length > 0 ||
      all("span").some((part) => isStyled(part, emphasis)) ||
      all("[style]").some((part) => isStyled(part, meaningful)) ||
      all("style").some((sheet) => meaningful.test(sheet.textContent ?? ""));
  }

  /** embeddedPictures returns the pictures whose address holds their bytes. A diagram stands for its source. @param {Document} pasted */
  function embeddedPictures(pasted) {
    const isDiagram = (/** @type {HTMLImageElement} */ image) =>
      image.closest("[data-mermaid]") || image.alt.startsWith("Diagram: ") && (image.src.includes("mermaid") || image.alt.includes("\n"));
    return Array.from(pasted.images).filter((image) => /^data:image\//i.test(image.src) && !isDiagram(image) && image.ariaRoleDescription !== "checkbox");
  }

  /** fileOf returns the file in a data: address, or null if that is damaged. @param {string} address @param {string} name */
  function fileOf(address, name) {
    const header = /^data:(image\/([a-z0-9]+)[^;,]*)([^,]*),/i.exec(address);
    if (!header) return null;
    const [{ length }, type, ending, parameters] = header;
    const unescaped = address.slice(length).replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
    try {
      const bytes = /;base64$/i.test(parameters) ? atob(unescaped) : unescaped;
      return new File([Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))], name + "." + ending.toLowerCase(), { type });
    } catch {
      return null;
    }
  }

  /** parse neither runs nor loads anything. @param {string} html */
  const parse = (html) => new DOMParser().parseFromString(html, "text/html");

  return { parse, hasForm, embeddedPictures, fileOf };
})();
