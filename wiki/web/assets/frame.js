// Runs in the sandboxed frame. The page sends the source of Mermaid, and then diagrams to turn into SVG.
/* global mermaid */
"use strict";

async function draw(source, theme) {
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
    document.head.append(Object.assign(document.createElement("script"), { textContent: data.library }));
    return;
  }
  try {
    ports[0].postMessage({ light: await draw(data.diagram, "default"), dark: await draw(data.diagram, "dark") });
  } catch (error) {
    ports[0].postMessage({ error: String(error.message) });
  }
});
