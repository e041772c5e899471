// node bundle.mjs FILE: writes the frame in which people draw, as one gzipped HTML file that loads nothing else.
//
// Excalidraw depends on a second Mermaid and on two build tools, none of which is bundled. npm cannot leave a dependency
// out, so the overrides of package.json put a tiny package in their place.
// React stays at version 18, because the tabs of Radix that Excalidraw pins accept no later one.
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const beside = (name) => fileURLToPath(new URL(name, import.meta.url));

// Excalidraw has no options for these. The build fails if a new release no longer matches one.
const patches = new Map([
  [/`https:\/\/esm\.sh\/.*?\/dist\/prod\/`/, '""'], // its font server
  [/fontFaces:\w+\.map\(/, "fontFaces:[].map("], // its web fonts
  [/case (\w+)\.Excalifont:return\[\w+,\w+\];default:return\[\w+\]/, // the fallbacks, which are now the system's fonts
    'case $1.Cascadia:case $1["Comic Shanns"]:return["monospace"];default:return["Arial","sans-serif"]'],
  [/@font-face\{[^}]*\}/g, ""], // the font of its controls
]);
const unused = new Set(patches.keys());

function patched(source) {
  for (const [pattern, replacement] of patches) {
    if (source.search(pattern) >= 0) unused.delete(pattern);
    source = source.replace(pattern, replacement);
  }
  return source;
}

/** The Mermaid converter, the embedding of fonts, a scaler (see scale.js), and the languages that erwik lacks. */
const leftOut = /mermaid-to-excalidraw|\/subset-\w+\.chunk|^pica$|\/locales\/(?!en-|de-DE|es-ES|fr-FR|zh-CN)/;

const trim = {
  name: "trim",
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, ({ path }) => leftOut.test(path) ? { path: "nothing", namespace: "left-out" } : undefined);
    bundler.onLoad({ filter: /./, namespace: "left-out" }, () => ({ contents: "export default () => {}" }));
    bundler.onLoad({ filter: /excalidraw.dist.prod/ }, ({ path }) => ({ contents: patched(readFileSync(path, "utf8")), loader: "default" }));
  },
};

const { outputFiles } = await build({
  entryPoints: [beside("index.js"), beside("style.css")], outdir: "unused", write: false, bundle: true, minify: true, charset: "utf8",
  conditions: ["production"], alias: { "image-blob-reduce": beside("scale.js") }, plugins: [trim], logLevel: "error",
});
if (unused.size > 0) throw new Error(`Excalidraw no longer has ${[...unused].join(" and ")}`);

const [script, style] = [".js", ".css"].map((ending) => outputFiles.find(({ path }) => path.endsWith(ending)).text);
// Within a script element, the start of an HTML comment can hide the end tag.
const html = `<!doctype html><meta charset="utf-8"><title>Excalidraw</title>
<!-- With Excalidraw, React and their libraries. See NOTICES of erwik. -->
<style>${style}</style><body><div id="board"></div><script>${script.replaceAll("<!--", "\\x3c!--")}</script>`;
const [file] = process.argv.slice(2);
writeFileSync(file + ".part", gzipSync(html, { level: 9 }));
renameSync(file + ".part", file);
