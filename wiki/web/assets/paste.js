// Text from other programs keeps its links, headings, lists and tables: the node turns it
// into Markdown. Without this script, the browser pastes the words.
"use strict";

(function () {
  const formed = "a[href], h1, h2, h3, h4, h5, h6, li, table, b, strong, i, em, s, del, code, pre, blockquote, details";
  const figures = "math, .math, .mwe-math-element, script[type^='math/tex'], [data-math], [data-latex], [data-tex], " +
    "mjx-container, .MathJax, .katex, .katex-html, .mermaid, [data-mermaid], img[alt^='Diagram: ']";
  const patience = 1000; // ms
  const longest = 4 << 20;
  document.addEventListener("editor", (e) => start(e.target.elements.text));
  const first = document.querySelector("[data-editor] textarea");
  if (first) start(first);

  // start listens before the editor does, which would upload the picture of a copied table.
  function start(text) {
    text.addEventListener("paste", (e) => {
      const html = e.clipboardData ? e.clipboardData.getData("text/html") : "";
      if (!html || text.readOnly || html.length > longest || !hasForm(html)) return;
      e.preventDefault();
      e.stopImmediatePropagation();
      text.pasting = paste(text, html, e.clipboardData.getData("text/plain")); // saving waits for it
    }, true);
  }

  // hasForm reports whether Markdown can keep more than the words. Code from an editor has
  // only styles: spans, perhaps in one <pre>.
  function hasForm(html) {
    const body = new DOMParser().parseFromString(html, "text/html").body; // this neither runs nor loads anything
    if (body.querySelector(figures)) return true;
    const styled = (n, css) => css.test(n.getAttribute("style") || "");
    const ofEditor = Array.from(body.querySelectorAll("pre, div, span")).slice(0, 3).some((n) => styled(n, /font-family:[^;]*(mono|menlo|consolas|courier)/i));
    const found = Array.from(body.querySelectorAll(formed)).filter((n) => !styled(n, /font-weight:\s*(normal|400)/)); // Google Docs puts all into such a <b>
    if (ofEditor) return found.some((n) => n.localName !== "pre");
    return found.length > 0 || Array.from(body.querySelectorAll("span")).some((n) => styled(n, /font-weight:\s*(bold|[6-9]00)|font-style:\s*italic/));
  }

  async function paste(text, html, plain) {
    const from = text.selectionStart, to = text.selectionEnd, before = text.value;
    const answer = await fetch("/-/api/v1/convert", {
      method: "POST", signal: AbortSignal.timeout(patience),
      headers: { "Content-Type": "application/json" }, body: JSON.stringify({ html }),
    }).then((r) => r.ok ? r.json() : null).catch(() => null);
    const words = answer && answer.text.trimEnd() || plain;
    if (text.value === before) replaceText(text, words, from, to);
    else replaceText(text, words, text.selectionStart, text.selectionEnd); // the author has gone on
  }
})();
