// Prints the Markdown that each entry of the menu behind / writes, as JSON by label.
import "./messages.mjs";
import { blocks } from "../view/choices.js";
import { Writer } from "./writer.mjs";

// A dialog needs a browser, so these stand for what it inserts.
const ofDialogs = {
  link: "[[Page|words]] and [more](https://example.org/)", embed: "![[Page]]", file: "![[a.png|40]]", drawing: "![[a.excalidraw.svg]]", emoji: "⛵",
  pages: "```pages\nshow: [owner]\n```",
};

function written({ label, does }) {
  if (typeof does === "string") {
    if (!ofDialogs[does]) throw new Error(`${label}: add what its dialog inserts`);
    return ofDialogs[does];
  }
  const writer = new Writer("¦");
  writer.do(does);
  if (writer.state.selection.main.empty) writer.do("words"); // else it has selected an example
  return writer.text.trim();
}

console.log(JSON.stringify(Object.fromEntries(blocks.map((offer) => [offer.label, written(offer)]))));
