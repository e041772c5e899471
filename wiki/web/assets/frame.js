// Runs in the sandboxed frame. The page sends the core of Mermaid, and then diagrams to turn into SVG, one at a time.
// The frame can fetch nothing, so it asks the page for the parts that a diagram needs. split-mermaid.mjs makes them.
"use strict";

const definitions = new Map(), modules = new Map(); // by id
let page = null; // the port of the diagram that is being drawn

/** defineModule is what the core and the parts call. @param {string} id @param {Function} define */
function defineModule(id, define) { definitions.set(id, define); }

/** @param {string} script */
function run(script) {
  document.head.append(Object.assign(document.createElement("script"), { textContent: script }));
}

/** exportsOf runs a module at its first use. @param {string} id */
function exportsOf(id) {
  if (!modules.has(id)) {
    modules.set(id, { exports: {} });
    definitions.get(id)(modules.get(id), exportsOf, importPart);
  }
  return modules.get(id).exports;
}

/** importPart stands for import(). @param {string} id @param {string} part is the file that has the module. */
async function importPart(id, part) {
  if (definitions.has(id)) return exportsOf(id);
  const channel = new MessageChannel();
  page.postMessage({ part }, [channel.port2]);
  const { data } = await new Promise((answered) => { channel.port1.onmessage = answered; });
  if (data.error) throw new Error(data.error);
  run(data.script);
  return exportsOf(id);
}

async function draw(source, theme) {
  const mermaid = exportsOf("./mermaid.js").default;
  mermaid.initialize({ startOnLoad: false, securityLevel: "strict", suppressErrorRendering: true, maxTextSize: 50000, theme });
  const { svg } = await mermaid.render("diagram", source);
  const picture = new DOMParser().parseFromString(svg, "text/html").querySelector("svg");
  const { width, height } = picture.viewBox.baseVal;
  picture.setAttribute("width", width);
  picture.setAttribute("height", height);
  picture.style.removeProperty("max-width");
  return new XMLSerializer().serializeToString(picture);
}

addEventListener("message", async ({ source, data, ports }) => {
  if (source !== parent) return;
  if (data.library) {
    run(data.library);
    return;
  }
  [page] = ports;
  try {
    ports[0].postMessage({ light: await draw(data.diagram, "default"), dark: await draw(data.diagram, "dark") });
  } catch (error) {
    ports[0].postMessage({ error: String(error.message) });
  }
});
