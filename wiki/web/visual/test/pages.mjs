// node pages.mjs NODE_URL FOLDER...: opens each Markdown file, replaces one word, and compares it with the node's rendering.
// It prints each fault, then the counts as JSON.
import fs from "node:fs";
import path from "node:path";
import { isOpaque } from "../markdown/blocks.js";
import { tokensOf } from "../markdown/tokens.js";
import { write } from "../markdown/write.js";
import { Judge, readPage } from "./judge.mjs";
import { Writer } from "./writer.mjs";

const [url, ...folders] = process.argv.slice(2);
const counts = { pages: 0, rewritten: 0, words: 0, moreThanWord: 0, lookDifferent: 0 };

// wordsIn returns the words that the editor shows as plain text.
function wordsIn(blocks) {
  return blocks.filter((block) => !isOpaque(block)).flatMap((block) => {
    const tokens = tokensOf(block);
    const plain = tokens.map((token, i) => token.source.length === 1 && token.shows === token.source && (i === 0 || tokens[i - 1].to === token.from) ? token.source : "\0").join("");
    return Array.from(plain.matchAll(/(?<= )\p{L}{3,}(?= )|(?<=\p{sc=Han})\p{sc=Han}{2}(?=\p{sc=Han})/gu), (word) => [tokens[word.index].from, tokens[word.index + word[0].length - 1].to]);
  });
}

function fault(kind, file, detail) {
  counts[kind]++;
  console.log(`${kind}: ${file}: ${detail}`);
}

async function check(file) {
  const text = fs.readFileSync(file, "utf8").replace(/^\ufeff/, "").replace(/\r\n?/g, "\n"); // as a node stores it
  const blocks = readPage(text);
  const words = wordsIn(blocks);
  counts.pages++;
  const { changes } = write({ source: text, blocks, before: text.slice(0, blocks[0].origin.from), after: text.slice(blocks.at(-1).origin.to) });
  if (changes.length > 0) fault("rewritten", file, JSON.stringify([changes[0], text.slice(changes[0].from - 20, changes[0].to + 20)]));
  for (const [from, to] of words.length > 0 ? [1, 2, 3].map((quarter) => words[Math.floor(words.length * quarter / 4)]) : []) {
    const writer = new Writer("", [], text);
    writer.select(from, to);
    writer.do("Zq");
    counts.words++;
    if (writer.text !== text.slice(0, from) + "Zq" + text.slice(to)) fault("moreThanWord", file, JSON.stringify([text, writer.text].map((all) => all.slice(Math.max(0, from - 40), to + 40))));
  }
  const difference = await new Judge(url).difference(text);
  if (difference) fault("lookDifferent", file, difference);
}

for (const folder of folders) {
  for (const name of fs.readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(".md")).sort()) await check(path.join(folder, name));
}
console.log(JSON.stringify(counts));
