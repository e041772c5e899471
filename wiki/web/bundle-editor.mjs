// node bundle-editor.mjs ENTRY: prints a script of the editor with all that it imports, as small as it gets.
import fs from "node:fs";
import { build, transform } from "esbuild";

const banner = "/*! With CodeMirror and Lezer, (c) Marijn Haverbeke and others, and gemoji, (c) Titus Wormer, MIT licence. See NOTICES of erwik. */";

/** @type {import("esbuild").Plugin} Embeds each style sheet as minified text. */
const styles = {
  name: "styles",
  setup(bundle) {
    bundle.onLoad({ filter: /\.css$/ }, async ({ path }) => {
      const { code } = await transform(fs.readFileSync(path, "utf8"), { loader: "css", minify: true, charset: "utf8" });
      return { contents: code, loader: "text" };
    });
  },
};

const { outputFiles } = await build({
  entryPoints: [process.argv[2]],
  bundle: true,
  minify: true,
  format: "esm",
  charset: "utf8",
  banner: { js: banner },
  alias: { "@lezer/highlight": "./wiki/web/visual/no-highlight.js" },
  mangleProps: /^_(content|parent|tree|root|state|children|attrs|doc)$/, // private fields of CodeMirror and Lezer
  plugins: [styles],
  write: false,
});
process.stdout.write(outputFiles[0].contents);
