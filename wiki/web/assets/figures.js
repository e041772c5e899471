// Shows formulas and diagrams. Their libraries load only when a text has one.
/* global adaptEnvironments, askWorker, commonMacros, element, mendFormula, onText, resolveReferences, spellLabels, temml */
"use strict";

(function () {
  const addresses = document.currentScript.dataset;
  if (!addresses.diagramFrame) return; // this is no page
  const notLoaded = tr("The library did not load. Reload the page.");
  const missing = tr("This build of erwik shows only the source. Build it where npm is installed.");
  const patience = 20000; // ms for one diagram
  const most = { diagrams: 100, formulas: 5000, preamble: 100000 }; // of one text; the last in characters
  let temmlLoaded = null, preambleLoaded = null, chemistryLoaded = null, frameLoaded = null, drawing = Promise.resolve();
  let drawn = new Map(); // by source, so that typing in the editor draws nothing twice

  function load(part) {
    return new Promise((loaded, failed) => {
      part.onload = () => loaded(part);
      part.onerror = () => failed(new Error(notLoaded));
      document.body.append(part);
    });
  }

  function explain(source, error, about = "") {
    source.after(element("small", { className: ("unshown " + about).trim(), role: "note" }, error.message));
  }

  async function loadTemml(sources) {
    if (!addresses.mathScript) throw new Error(missing);
    await (temmlLoaded ??= Promise.all([
      load(element("script", { src: addresses.mathScript })).then(() => load(element("script", { src: addresses.mathTexvc }))),
      load(element("script", { src: addresses.mathAdditions })), load(element("link", { rel: "stylesheet", href: addresses.mathStyle })),
    ]));
    if (sources.some((source) => /\\(ce|pu)\b/.test(source.textContent))) {
      await (chemistryLoaded ??= load(element("script", { src: addresses.mathChemistry })));
    }
  }

  // define begins the definition of a macro. With a fallback, its first parameter is optional.
  function define(macro, count = 0, fallback) {
    const parameters = "#1#2#3#4#5#6#7#8#9".slice(0, 2 * count), inner = macro + "@";
    if (fallback === undefined) return "\\gdef" + macro + parameters;
    return `\\gdef${macro}{\\@ifnextchar[${inner}{${inner}[{${fallback}}]}}\\gdef${inner}[#1]${parameters.slice(2)}`;
  }

  // lasting turns the definitions of a formula into those that Temml keeps for later formulas. They may redefine.
  function lasting(tex) {
    const name = String.raw`\s*\{?\s*(\\[a-zA-Z]+)\s*\}?\s*`, options = String.raw`(?:\[(\d)\]\s*(?:\[([^\]]*)\]\s*)?)?`;
    const command = new RegExp(String.raw`\\(?:new|renew|provide)command\*?${name}${options}(?=\{)`, "g");
    const operator = new RegExp(String.raw`\\DeclareMathOperator(\*?)${name}(\{(?:[^{}]|\{[^{}]*\})*\})`, "g");
    return tex.replace(/(?<!\\global\s*)\\(?:def|let)\b(?!\s*\\arraystretch)/g, "\\global$&")
      .replace(command, (_, macro, count, fallback) => define(macro, count, fallback))
      .replace(operator, "\\gdef$2{\\operatorname$1$3}");
  }

  // statementsOf cuts TeX at the line ends that lie outside all braces.
  function statementsOf(tex) {
    const statements = [""];
    let depth = 0;
    for (const line of tex.split("\n")) {
      const code = line.replace(/\\.|(%.*)/g, (all, comment) => comment ? "" : all);
      for (const [token] of code.matchAll(/\\.|[{}]/g)) depth += { "{": 1, "}": -1 }[token] ?? 0;
      statements[statements.length - 1] += code + " ";
      if (depth > 0) continue;
      depth = 0;
      statements.push("");
    }
    return statements;
  }

  /**
   * decode returns the text of a file in UTF-8, or in UTF-16 with a byte order mark. It is null if the file is no such text.
   * @param {ArrayBuffer} file
   */
  function decode(file) {
    const mark = file.byteLength < 2 ? 0 : new DataView(file).getUint16(0);
    const text = new TextDecoder({ 0xFFFE: "utf-16le", 0xFEFF: "utf-16be" }[mark] ?? "utf-8").decode(file);
    return text.includes("\0") ? null : text;
  }

  // fetchPreamble resolves to the text of the file with the page's macros: empty if there is none, null if it does not load.
  async function fetchPreamble() {
    if (!addresses.macros) return ""; // a guest gets nothing from outside the page
    try {
      const response = await fetch(addresses.macros, { signal: AbortSignal.timeout(patience) });
      if (!response.ok) return null;
      return response.headers.get("Content-Type")?.startsWith("text/html") ? "" : decode(await response.arrayBuffer()); // only pages have macros
    } catch {
      return null;
    }
  }

  // definition matches the commands by which LaTeX and its packages define something for formulas.
  const definition = /\\(?:Declare(?:Math|Paired)[a-z]+|(?:new|renew|provide|declare)[a-z]*(?:command|cmd|environment)[a-z]*|[egx]?def|let)\b/i;

  // loadMacros resolves to the macros of the preamble. It passes over what only LaTeX knows, such as \usepackage.
  async function loadMacros(sources) {
    const [, whole] = await Promise.all([loadTemml(sources), preambleLoaded ??= fetchPreamble()]);
    const preamble = whole?.slice(0, most.preamble) ?? "";
    await loadTemml([{ textContent: preamble }]);
    let macros = commonMacros(), problem = "";
    if (whole === null) problem = tr("preamble.sty did not load, so formulas may lack its macros. Reload the page.");
    else if (whole !== preamble) problem = tr("Only the first %d characters of preamble.sty count.", most.preamble);
    for (const statement of statementsOf(preamble).filter((text) => text.trim() !== "")) {
      const more = { ...macros }, tex = lasting(statement);
      try {
        temml.render(tex, element("span"), { macros: more, throwOnError: true });
        macros = more;
      } catch {
        if (definition.test(statement)) problem ||= tr("This definition in preamble.sty cannot be read: %s", statement.trim().slice(0, 80));
      }
    }
    if (problem && !document.querySelector(".unshown.preamble")) explain(sources[0].closest(".code") ?? sources[0], new Error(problem), "preamble");
    return macros;
  }

  // withoutDelimiters returns the TeX of a formula within a paragraph.
  function withoutDelimiters(text) {
    if (/^\\[a-z]/.test(text)) return text; // an environment or a reference
    return /^(\$\$|\\)/.test(text) ? text.slice(2, -2) : text.replace(/^\$`?|`?\$$/g, "");
  }

  // showFormula sets a formula with the macros of the earlier ones in its text. A comment is a text of its own.
  function showFormula(source, macrosOf, preamble) {
    const text = source.textContent, isBlock = source.localName === "pre";
    const displayMode = isBlock || /^(\$\$|\\\[|\$?\\begin\{(align|alignat|equation|gather|multline|eqnarray)\*?\})/.test(text);
    const shown = element("span", { className: displayMode ? "formula alone" : "formula" });
    const tex = isBlock ? text : withoutDelimiters(text);
    const around = source.closest(".text"), macros = { ...macrosOf.get(around) ?? preamble }; // a copy, since an error leaves local ones in it
    temml.render(spellLabels(adaptEnvironments(lasting(tex))), shown, { displayMode, macros, throwOnError: true, maxSize: [50, 500] });
    macrosOf.set(around, macros);
    shown.dataset.tex = tex; // it survives copying
    for (const styled of shown.querySelectorAll("[style]")) styled.style.cssText = styled.getAttribute("style"); // the policy ignores the attribute
    mendFormula(shown);
    (source.closest(".code") ?? source).replaceWith(shown);
  }

  /** fetchLibrary resolves to the text of a file of Mermaid. A redirect, as to a login form, is a failure. @param {string | URL} address */
  async function fetchLibrary(address) {
    const text = await fetch(address, { redirect: "error" }).then((response) => response.ok ? response.text() : "").catch(() => "");
    if (!text) throw new Error(notLoaded);
    return text;
  }

  // openFrame resolves to the frame, which has the core of Mermaid, and to the names of the parts that it may ask for.
  async function openFrame() {
    const [frame, library, parts] = await Promise.all([
      load(element("iframe", { src: addresses.diagramFrame, className: "workshop", title: tr("Draws diagrams") })),
      fetchLibrary(addresses.diagramScript), fetchLibrary(addresses.diagramParts),
    ]);
    frame.contentWindow.postMessage({ library }, "*");
    return { frame: frame.contentWindow, parts: JSON.parse(parts) };
  }

  /** fetchPart answers the frame, which can choose among the parts and name no other address. @param {string} part @param {string[]} parts */
  async function fetchPart(part, parts) {
    if (!parts.includes(part)) throw new Error(notLoaded);
    const script = await fetchLibrary(new URL(part, location.origin + addresses.diagramParts));
    if (addresses.worker) askWorker("keepDiagramPart", { page: document.body.dataset.page, part });
    return { script };
  }

  /** drawIn has the frame draw a diagram. Time on the line does not count. @param {{frame: Window, parts: string[]}} opened @param {string} diagram */
  function drawIn({ frame, parts }, diagram) {
    return new Promise((done) => {
      const channel = new MessageChannel(), startTimer = () => setTimeout(done, patience, { error: tr("This diagram takes too long.") });
      let timer = startTimer(), loading = 0, failure = null;
      channel.port1.onmessage = async ({ data, ports }) => {
        clearTimeout(timer);
        if (!data.part) return done(failure ?? data);
        loading++;
        ports[0].postMessage(await fetchPart(data.part, parts).catch(() => failure = { error: notLoaded }));
        if (--loading === 0) timer = startTimer();
      };
      frame.postMessage({ diagram }, "*", [channel.port2]);
    });
  }

  // draw resolves to an SVG for each color scheme, or to an error. The frame gets one diagram at a time.
  async function draw(diagram) {
    const opened = await (frameLoaded ??= openFrame());
    drawing = drawing.then(() => drawIn(opened, diagram));
    return drawing;
  }

  // showDiagram inserts images, in which no script runs. CSS shows one, since a <picture> stays dark on paper.
  async function showDiagram(source, earlier) {
    if (!addresses.diagramScript) throw new Error(missing);
    const text = source.textContent, address = (svg) => "data:image/svg+xml," + encodeURIComponent(svg);
    drawn.set(text, drawn.get(text) ?? earlier.get(text) ?? draw(text));
    const { light, dark, error } = await drawn.get(text);
    if (error) throw new Error(error);
    const images = [light, dark].map((svg) => element("img", { src: address(svg), alt: "Diagram: " + text })); // pasting reads alt
    for (const image of images) image.ariaLabel = tr("Diagram: %s", text);
    const shown = element("div", { className: "diagram" }, ...images);
    shown.dataset.mermaid = text;
    (source.closest(".code") ?? source).replaceWith(shown);
  }

  const sourcesOf = (selector) => Array.from(document.querySelectorAll(".text :is(" + selector + ")"));

  function showAll(sources, limit, show) {
    return sources.slice(0, limit + 1).map((source, i) =>
      i < limit ? show(source).catch((error) => explain(source, error)) : explain(source, new Error(tr("A page shows %d of these.", limit))));
  }

  onText(async () => {
    const earlier = drawn, formulas = sourcesOf("span.math, pre[data-language=math i]"), macrosOf = new Map();
    const loaded = formulas.length > 0 ? loadMacros(formulas) : null;
    drawn = new Map();
    const set = showAll(formulas, most.formulas, (source) => loaded.then((preamble) => source.isConnected && showFormula(source, macrosOf, preamble)));
    await Promise.all([
      Promise.all(set).then(() => macrosOf.forEach((_, text) => resolveReferences(text))),
      ...showAll(sourcesOf("pre[data-language=mermaid i]"), most.diagrams, (source) => showDiagram(source, earlier)),
    ]);
    document.dispatchEvent(new Event("wiki:figures"));
  });
})();
