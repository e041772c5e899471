// In a circle of imports, what a module sees while it loads depends on which one was loaded first.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

test("no module of the editor imports itself through others", () => {
  const entry = fileURLToPath(new URL("../index.js", import.meta.url));
  const { inputs } = buildSync({
    entryPoints: [entry], bundle: true, packages: "external", format: "esm", loader: { ".css": "text" }, metafile: true, write: false,
  }).metafile;
  /** @type {Set<string>} */
  const checked = new Set();
  /**
   * @param {string} file
   * @param {string[]} importers
   */
  function check(file, importers) {
    const chain = [...importers, file];
    assert.ok(!importers.includes(file), chain.join(" → "));
    if (checked.has(file)) return;
    checked.add(file);
    for (const imported of inputs[file].imports) {
      if (!imported.external) check(imported.path, chain);
    }
  }
  for (const file of Object.keys(inputs)) check(file, []);
  assert.ok(checked.size > 1);
});
