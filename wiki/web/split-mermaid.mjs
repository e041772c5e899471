// node split-mermaid.mjs FOLDER: writes Mermaid into the folder, as a core and as parts that load when a diagram needs them.
//
// The frame in which Mermaid runs can fetch nothing, so it cannot import ES modules. Each file is a plain script instead,
// which calls defineModule of assets/frame.js. A part has all that it needs beyond the core, and so costs one round trip.
import fs from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { build, transform } from "esbuild";

/** @typedef {{id: string, entryPoint: string, code: string, needs: Chunk[], loads: Chunk[]}} Chunk */

const [folder] = process.argv.slice(2);
const banner = "/*! Mermaid, (c) Knut Sveidqvist and others, MIT licence. See NOTICES of erwik. */\n";

/** split resolves to the chunks that esbuild cuts at Mermaid's dynamic imports. @returns {Promise<Chunk[]>} */
async function split() {
  const { metafile, outputFiles } = await build({
    entryPoints: { mermaid: "mermaid" }, outdir: folder, chunkNames: "[hash]",
    bundle: true, splitting: true, format: "esm", metafile: true, write: false,
  });
  const chunks = new Map(outputFiles.map((file) => [file.path, { id: "./" + path.basename(file.path), code: file.text }]));
  const chunkAt = (file) => chunks.get(path.resolve(file));
  return Object.entries(metafile.outputs).map(([file, { entryPoint = "", imports }]) => {
    const importedBy = (kind) => imports.filter((i) => i.kind === kind).map((i) => chunkAt(i.path));
    return Object.assign(chunkAt(file), { entryPoint, needs: importedBy("import-statement"), loads: importedBy("dynamic-import") });
  });
}

/** closureOf returns chunks with all that they need. @param {Chunk[]} chunks */
function closureOf(chunks) {
  const all = new Set(chunks);
  for (const chunk of all) chunk.needs.forEach((needed) => all.add(needed));
  return [...all];
}

/** fileOf names the part that begins at a chunk, such as "mermaid-diagram-pie.js". @param {Chunk} chunk */
function fileOf({ entryPoint }) {
  const name = entryPoint.replace(/^.*node_modules\/(@mermaid-js\/)?|\/dist|(\/index)?\.js$/g, "");
  return `mermaid-${name.replaceAll("/", "-")}.js`;
}

/** definitionOf resolves to the statement that defines a chunk in the frame. @param {Chunk} chunk */
async function definitionOf({ id, code, loads }) {
  let source = code;
  for (const loaded of loads) source = source.replaceAll(`import("${loaded.id}")`, `importPart("${loaded.id}", "${fileOf(loaded)}")`);
  const { code: body } = await transform(source, { format: "cjs", minify: true });
  if (/\bimport\(/.test(body)) throw new Error(`${id} has an import that the frame cannot follow`);
  return `defineModule("${id}",(module,require,importPart)=>{"use strict";${body}});\n`;
}

/** @param {string} file @param {string} text */
function write(file, text) {
  fs.writeFileSync(path.join(folder, file + ".gz"), gzipSync(text, { level: 9 }), { flag: "wx" });
}

const chunks = await split();
const definitions = new Map(await Promise.all(chunks.map(async (chunk) => [chunk, await definitionOf(chunk)])));
const scriptOf = (some) => banner + some.map((chunk) => definitions.get(chunk)).join("");

const entries = chunks.filter((chunk) => chunk.entryPoint && !/\bascii\b/.test(fileOf(chunk))); // nothing is drawn as text
const kinds = entries.filter((chunk) => fileOf(chunk).startsWith("mermaid-diagram-")).map((chunk) => closureOf([chunk]));
const isCommon = (chunk) => kinds.filter((kind) => kind.includes(chunk)).length > kinds.length / 2;
const isTheme = (chunk) => fileOf(chunk).startsWith("mermaid-core-theme-"); // they are small, and each diagram needs two
const core = closureOf(chunks.filter((chunk) => chunk.id === "./mermaid.js" || isCommon(chunk) || isTheme(chunk)));
const parts = entries.filter((chunk) => !core.includes(chunk));

write("mermaid.js", scriptOf(core));
for (const part of parts) write(fileOf(part), scriptOf(closureOf([part]).filter((chunk) => !core.includes(chunk))));
write("mermaid.json", JSON.stringify(parts.map(fileOf).sort())); // last, because make goes by it
