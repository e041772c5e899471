// node random.mjs NODE_URL SEED RUNS: makes random edits, and checks each against the node's rendering.
// It prints each fault with the step that led to it, then the counts as JSON.
import "./messages.mjs";
import { EditorState } from "@codemirror/state";
import { selectionIn } from "../edit/excerpt.js";
import { editing } from "../edit/guard.js";
import { copySelection, insertMarkdown } from "../edit/insert.js";
import { keys } from "../edit/keys.js";
import { layout } from "../edit/layout.js";
import { setLink } from "../edit/link.js";
import { openedSource } from "../edit/source.js";
import { bodyOf, isOpaque } from "../markdown/blocks.js";
import { tokensOf } from "../markdown/tokens.js";
import * as choices from "../view/choices.js";
import { decorations } from "../view/decorate.js";
import { rendering } from "../view/figures.js";
import { Judge, readPage } from "./judge.mjs";
import { Writer } from "./writer.mjs";

const parts = [
  "## A **b** c",
  "One **two *three* four** and [five](/x)\nsix `c d`, ~~e~~ ==f==.",
  "- a **b**\n  - c\n    more\n- [ ] d\n- [x] e",
  "> q *r*\ns\n>\n> - t",
  "1. e\n2. f\n\n   g\n3. h\n   1. i",
  "> [!tip] Title\n> body [[Page|label]] and [[Page]]",
  "| a | **b** |\n|---|--:|\n| c `d` | e |",
  "```go\nx\n\ny\n```",
  "中文**粗体。**和_x_ 10<sup>6</sup> $a^2$ z",
  "* loose\n\n* list  \nbreak\n\n  ```\n  code\n  ```",
  "Set _id in ~5 min, see https://example.com/user_list and www.example.org/a_b now",
  "Under\n-----",
  "$$\nx\n$$",
];
const punctuation = "*_#|`[]()<>.~=$\\-+!:&%1";
const addresses = [" https://example.com/a_b ", " https://example.com/#:~:text=a ", " https://example.com/_/a_(b)?c=*d "];
const keyNames = [...Object.keys(keys), ...Array(4).fill(["Backspace", "Delete", "Enter", "Mod-b", "Tab"]).flat()];
const offers = [...choices.blocks, ...choices.inCell].filter(({ does }) => typeof does === "function");
const extensions = [rendering.of({ figures: null, lineBreaks: false }), decorations];

const url = process.argv[2];
let seed = Number(process.argv[3]) * 7919;
const random = (below) => (seed = seed * 48271 % 2147483647) % below;
const any = (all) => all[random(all.length)];

// nextStep returns a name and a step. Pages without punctuation must never show a marker.
function nextStep(hasPunctuation, copied) {
  const kind = random(20);
  const [key, offer] = [any(keyNames), any(offers)];
  const target = any(["Page", "https://example.org/", ""]);
  const typed = hasPunctuation && random(4) > 0 ? any(punctuation) : any(["x", " ", "y ", "字"]);
  const address = any(addresses);
  if (kind === 0 && hasPunctuation) return [address, address];
  if (kind < 7) return [JSON.stringify(typed), typed];
  if (kind < 16) return [key, "@" + key];
  if (kind < 18) return [offer.label, offer.does];
  if (kind < 19) return ["link to " + target, setLink({ words: "w", target })];
  return ["paste " + JSON.stringify(copied), (state) => selectionIn(state).start.block.kind === "code" ? {} : insertMarkdown(state, state.selection.main, copied)];
}

function described(state) {
  const all = [];
  state.field(decorations).between(0, state.doc.length, (from, to, { spec }) => void all.push([from, to, spec.class, spec.attributes?.style, spec.widget?.key].join()));
  return JSON.stringify([all.sort(), state.field(layout).units]);
}

function strayMarker(text) {
  const shown = readPage(text).filter((block) => block.kind !== "code").map((block) => isOpaque(block) ? "" : tokensOf(block).map((token) => token.shows).join(""));
  return /[*#[\]`>\\~=]/.exec(shown.join(""))?.[0];
}

// The words of a link are no address, so they may have escapes.
function isInLink(state) {
  const { block, index } = selectionIn(state).start;
  return tokensOf(block)[index - 2]?.marks.some((mark) => mark.tag === "a");
}

const figuresOf = (text) => readPage(text).filter((block) => block.kind === "figure").map(bodyOf).join();

const judge = new Judge(url);
const counts = { edits: 0, refused: 0, stale: 0, stray: 0, lookDifferent: 0, crashed: 0, tabLost: 0, addressCut: 0 };
for (let run = 0; run < Number(process.argv[4]); run++) {
  const hasPunctuation = run % 2 === 0;
  const chosen = parts.filter(() => random(3) === 0).sort(() => random(3) - 1);
  const writer = new Writer(chosen.map((part) => hasPunctuation ? part : part.replace(/ \$a.2\$|~(?=5)/, "")).join("\n\n") + "\n", extensions);
  let copied = "p";
  for (let i = 0; i < 20; i++) {
    const at = random(writer.text.length + 1);
    if (i === 0 || random(3) === 0) writer.select(at, random(3) > 0 ? at : Math.min(writer.text.length, at + random(25)));
    const [name, step] = nextStep(hasPunctuation, copied);
    const { text, state: { selection: { main } } } = writer;
    const report = (kind, detail = "") => {
      counts[kind]++;
      const start = Math.max(0, main.from - 50);
      const marked = `${text.slice(start, main.from)}‹${text.slice(main.from, main.to)}›${text.slice(main.to, main.to + 40)}`;
      console.log(`${kind} in run ${run}: ${name} on ${JSON.stringify(marked)}\n  gives ${JSON.stringify(writer.text.slice(start, main.to + 50))} ${detail}`);
    };
    if (!keys.Tab(writer.state) || !keys["Shift-Tab"](writer.state)) report("tabLost");
    if (writer.state.field(openedSource)) continue; // there, the writer types Markdown
    try {
      if (!main.empty && !/\$|\|/.test(writer.state.sliceDoc(main.from, main.to))) copied = copySelection(writer.state).markdown || copied;
      writer.do(step);
    } catch (error) {
      report("crashed", error.stack);
      break;
    }
    if (writer.said.startsWith("Nothing was changed")) report("refused");
    if (writer.text === text) continue;
    counts.edits++;
    if (addresses.includes(step) && !isInLink(writer.state) && !writer.text.includes(step.trim())) report("addressCut");
    const fresh = EditorState.create({ doc: writer.text, extensions: [editing, extensions] });
    const difference = await judge.difference(writer.text);
    if (!writer.state.field(openedSource) && described(writer.state) !== described(fresh)) report("stale");
    else if (!hasPunctuation && strayMarker(writer.text) && figuresOf(text) === "") report("stray", strayMarker(writer.text));
    else if (difference) report("lookDifferent", difference);
    else continue;
    break;
  }
}
console.log(JSON.stringify(counts));
