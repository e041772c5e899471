// node speed.mjs NODE_URL ROUNDS: prints, as JSON, the milliseconds that Chromium's main thread works for one key, in the
// middle of a short and a long page. Each is the median of the rounds.
import fs from "node:fs";
import { setTimeout } from "node:timers/promises";
import { launch, put, Tab } from "./browser.mjs";

const [url, rounds] = process.argv.slice(2);
const sample = fs.readFileSync(new URL("sample.md", import.meta.url), "utf8") + "\n";
const item = "- We ship **version 2** after the review of [[Home]].\n";
const filled = (part, size) => part.repeat(Math.ceil(size / part.length));
const pages = { short: filled(sample, 5000), long: filled(sample, 200000), shortList: filled(item, 5000), longList: filled(item, 200000) };
const typed = "the quick brown fox jumps over the lazy dog ";
const browser = await launch("chromium-headless-shell");

async function type(tab) {
  for (const char of typed) {
    await tab.press(char);
    await setTimeout(40); // so that each key has its own frame
  }
}

async function timeKeys(name, round) {
  const tab = await Tab.open(browser, url);
  await put(url, name + round, pages[name]);
  await tab.edit(name + round);
  await tab.page.$eval("[data-editor]", (form, at) => {
    form.querySelector("[data-use=markdown]").click();
    form.elements.text.setSelectionRange(at, at);
    form.querySelector("[data-use=visual]").click();
  }, pages[name].indexOf("after the review", pages[name].length / 2));
  await type(tab); // warms the compiler
  const before = await tab.page.metrics();
  await type(tab);
  const after = await tab.page.metrics();
  if (!(await tab.text()).includes(typed + typed + "after") || tab.errors.length > 0) throw new Error(`the keys did not arrive in ${name}: ${tab.errors}`);
  await tab.page.close();
  return 1000 * (after.TaskDuration - before.TaskDuration) / typed.length;
}

try {
  const times = Object.fromEntries(Object.keys(pages).map((name) => [name, []]));
  for (let round = 0; round < Number(rounds); round++) {
    for (const name of Object.keys(pages)) times[name].push(await timeKeys(name, round));
  }
  console.log(JSON.stringify(times, (_, value) => Array.isArray(value) ? value.sort((a, b) => a - b)[value.length >> 1] : value));
} finally {
  await browser.close();
}
