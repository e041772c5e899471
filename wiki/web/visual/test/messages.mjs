// Gives the editor's modules the function that the page's messages.js has. Import it before them.
import { format } from "node:util";

Object.assign(globalThis, { tr: format });
