// node pages.mjs NODE_URL FOLDER...: opens each Markdown file in Chromium, saves it, replaces one word and saves again.
// It also compares what the editor shows with the node's rendering. It prints each fault, then the counts as JSON.
import fs from "node:fs";
import path from "node:path";
import { isOpaque } from "../markdown/blocks.js";
import { tokensOf } from "../markdown/tokens.js";
import { write } from "../markdown/write.js";
import { get, launch, put, Tab } from "./browser.mjs";
import { Judge, readPage } from "./judge.mjs";

const [url, ...folders] = process.argv.slice(2);
const counts = { pages: 0, words: 0, rewritten: 0, moreThanWord: 0, lookDifferent: 0, errors: 0 };
const browser = await launch("chromium-headless-shell");
const tab = await Tab.open(browser, url);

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

// submit sends the form as Save does, but stays in the editor.
function submit() {
  return tab.page.$eval("[data-editor]", async (form) => {
    const body = new URLSearchParams(new FormData(form));
    body.set("action", "save");
    body.set("author", "test");
    const response = await fetch(form.getAttribute("action"), { method: "POST", body, redirect: "manual" });
    if (response.type !== "opaqueredirect") throw new Error("the save got " + response.status);
  });
}

// select selects source in the textarea, and takes that selection to the visual editor.
async function select(from, to) {
  await tab.page.$eval("[data-editor]", (form, from, to) => {
    form.querySelector("[data-use=markdown]").click();
    form.elements.text.setSelectionRange(from, to);
    form.querySelector("[data-use=visual]").click();
  }, from, to);
  await tab.page.waitForSelector(".v-text .cm-content:focus");
}

async function check(file, name) {
  counts.pages++;
  const { text, commit } = await get(url, name);
  const blocks = readPage(text);
  const words = wordsIn(blocks);
  const { changes } = write({ source: text, blocks, before: text.slice(0, blocks[0].origin.from), after: text.slice(blocks.at(-1).origin.to) });
  await tab.edit(name);
  await submit();
  if (changes.length > 0 || (await get(url, name)).commit !== commit) fault("rewritten", file, JSON.stringify(changes[0]));
  if (words.length > 0) {
    const [from, to] = words[words.length >> 1];
    await select(from, to);
    await tab.press("Zq");
    await submit();
    const saved = (await get(url, name)).text;
    counts.words++;
    if (saved !== text.slice(0, from) + "Zq" + text.slice(to)) fault("moreThanWord", file, JSON.stringify([text, saved].map((all) => all.slice(Math.max(0, from - 40), to + 40))));
  }
  const difference = await new Judge(url, decodeURIComponent(name)).difference(text);
  if (difference) fault("lookDifferent", file, difference);
  for (const error of tab.errors.splice(0)) fault("errors", file, error);
}

try {
  const pages = folders.flatMap((folder) => fs.readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".md")).sort()
    .map((file) => ({ file: path.join(folder, file), name: "Pages/" + file.slice(0, -3).split(path.sep).map(encodeURIComponent).join("/") })));
  for (const { file, name } of pages) await put(url, name, fs.readFileSync(file, "utf8")); // first all, for the links between them
  for (const { file, name } of pages) await check(file, name);
} finally {
  await browser.close();
}
console.log(JSON.stringify(counts));
