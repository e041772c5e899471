import js from "@eslint/js";
import globals from "globals";

const assets = "wiki/web/assets/";

export default [
  { ignores: ["bin/", "data/", "integration/foreign/testdata/runtime/"] }, // the last has faults on purpose
  js.configs.recommended,
  { rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error", "no-unused-vars": ["error", { vars: "local", caughtErrors: "none" }] } },
  { files: ["**/*.js"], languageOptions: { sourceType: "script" } },
  { files: ["**/*.mjs", "**/*.cjs", "integration/**/*.js"], languageOptions: { globals: globals.node } },
  { files: [assets + "*.js"], languageOptions: { globals: globals.browser } },
  { files: [assets + "*.js"], ignores: [assets + "{messages,worker}.js"], languageOptions: { globals: { tr: "readonly", trParts: "readonly" } } },
  { files: ["wiki/web/{visual,together,drawing}/**/*.js"], languageOptions: { sourceType: "module", globals: { ...globals.browser, tr: "readonly" } } },
  { files: [assets + "worker.js"], languageOptions: { globals: globals.serviceworker } },
  { files: [assets + "{draw,propertyform,share,sort,tableform}.js"], languageOptions: { sourceType: "module" } },
  { ignores: [assets + "{search,tools,wiki}.js", "integration/browser/contrast.js"] }, // older than this file
];
