// node scenario.mjs ENGINE HOST NODE_URL OTHER_NODE_URL: two users read and write, at two nodes of one mesh.
/* global askWorker, document, getSelection, isSecureContext, location, onText */
import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { awaitText, get, put } from "../../wiki/web/visual/test/browser.mjs";
import { User } from "./user.mjs";
import { eventually } from "./wait.mjs";

const [engine, host, elm, oak] = process.argv.slice(2);
const isSecure = host === "localhost";
const ann = await User.start(engine, host, elm);
const bob = await User.start(engine, host, oak);
const { driver } = ann;
const takeErrors = () => [ann, bob].flatMap(({ proxy }) => proxy.errors.splice(0));
console.log(driver.version);

// step fails at any uncaught error, and leaves a screenshot.
function step(name, run) {
  return test(name, async () => {
    const failures = await run().then(() => [], (error) => [error]);
    ann.proxy.reconnect();
    fs.writeFileSync(`${process.env.SCREENSHOTS}/${name.replaceAll(" ", "-")}.png`, await driver.screenshot(), "base64");
    failures.push(...takeErrors());
    if (failures.length > 0) throw new Error(failures.map((failure) => failure.stack ?? failure).join("\n"));
  });
}

async function assertSaved(page, text) {
  assert.equal((await get(elm, page)).text, text);
  await awaitText(oak, page, text);
}

const guide = "## Parts\n\nA **red** valve, see [[Phones]].\n\n- seal\n- spring\n";

await step("reading", async () => {
  await put(elm, "Phones", "Call 100.\n");
  await put(elm, "Guide", guide);
  await ann.visit("/Guide");
  assert.equal(await driver.evaluate(() => isSecureContext), isSecure);
  await ann.click(".text a.wikilink");
  await ann.sees("Call 100.");
  await ann.visit("/-/search?q=valve");
  await ann.sees("A red valve");
});

async function showFormulas(page, formulas) {
  await put(elm, page, formulas.map((tex) => `H$${tex}$O`).join(", ") + "\n");
  await ann.visit("/" + page);
  await ann.until((count) => document.querySelectorAll(".text math").length === count && document.fonts.status === "loaded", formulas.length);
}

// An element can have a box and yet not be drawn. So each gets a color of its own, which the screen must show.
async function assertDrawn(selector, count) {
  const names = await driver.evaluate((selector) => Array.from(document.querySelectorAll(selector), (part, index) => {
    part.style.background = `rgb(250 200 ${index})`;
    return `${part.textContent} in ${part.closest(".formula").dataset.tex}`;
  }), `.text ${selector}:not(mphantom *)`);
  assert.equal(names.length, count);
  await eventually(`each ${selector} is drawn`, async () => {
    const colors = await ann.colorsOnScreen();
    assert.deepEqual(names.filter((_, index) => !colors.includes(`250 200 ${index}`)), []);
    return true;
  });
}

await step("formulas", async () => {
  const formulas = String.raw`\frac{1}{x^2} _2 ^2 _1^2 {}^{14}_6C \ce{CO2} \ce{SO4^2-} \ce{^{14}_6C} \prescript{1}{2}{X} R^1{}_2
    \text{}_2 \,^2 \,_2 \!_2 \vphantom{X}_2 \underset{2}{} \overset{2}{} {\color{red}}_2 {\,\,}_2 \smash{x}_2 \hphantom{x}_2 ~_2 {}_{{}_2}
    \smash{2} x\smash[t]{2} \smash[b]{2} \sqrt{\smash{2}}`.split(/\s+/);
  await showFormulas("Formulas", formulas);
  await assertDrawn("mn", formulas.join().match(/\d+/g).length);
});

await step("arrows", async () => {
  await showFormulas("Arrows", ["<=>>", "<<=>", "<=>>[a][b]", "<<=>[a]"].map((arrow) => `\\ce{A ${arrow} B}`));
  await assertDrawn("mo[stretchy=true]", 8);
});

await step("brackets stretch", async () => {
  await showFormulas("Brackets", [String.raw`\begin{cases}a\\b\\c\\d\end{cases}`, String.raw`\underbrace{abcdefgh}`]);
  await ann.until(() => {
    const boxOf = (selector) => document.querySelector(".text " + selector).getBoundingClientRect();
    // Chromium reports the width that the brace had before it stretched. Without a math font, WebKit's has none.
    return boxOf("mo").height > 0.8 * boxOf("mtable").height && boxOf("munder > mo").width > 0;
  });
});

await step("a diagram", async () => {
  await put(elm, "Flow", "```mermaid\ngraph LR\n  Idea --> Plan\n```\n");
  await ann.visit("/Flow");
  await ann.until(() => document.querySelector(".diagram img").naturalWidth > 100);
  assert.match(await driver.evaluate(() => decodeURIComponent(document.querySelector(".diagram img").src)), />Plan</);
});

await step("the visual editor", async () => {
  await put(elm, "Plan", "H$_2$O is\n");
  await ann.edit("Plan");
  await ann.until(() => document.querySelector(".v-text math") !== null);
  await ann.type(" very ");
  await driver.press("Control", "b");
  await ann.type("wet");
  await driver.press("Control", "b");
  await ann.type("\n- one\ntwo");
  await ann.save();
  await assertSaved("Plan", "H$_2$O is very **wet**\n\n- one\n- two\n");
});

await step("pasting a page", async () => {
  await put(elm, "Copy", "Copied:\n");
  await ann.visit("/Guide");
  await driver.evaluate(() => getSelection().selectAllChildren(document.querySelector("article .text")));
  await driver.press("Control", "c");
  await ann.edit("Copy");
  await driver.press("Enter");
  await driver.press("Control", "v");
  await ann.sees("spring");
  await ann.save();
  await assertSaved("Copy", "Copied:\n\n" + guide);
});

await step("pasting code", async () => {
  await put(elm, "Code", "```\npump --start\n  pump --stop\n```\n");
  await put(elm, "Script", "```\nsudo\n```\n");
  await ann.visit("/Code");
  await ann.click(".code .copy");
  await ann.sees("Copied");
  await ann.edit("Script");
  await ann.type(" ");
  await driver.press("Control", "v");
  await ann.sees("pump --stop");
  await ann.save();
  assert.match((await get(elm, "Script")).text, /^```\nsudo pump --start\n {2}pump --stop\n+```\n$/);
});

async function pastePicture(page, isVisual) {
  await put(elm, page, "See\n");
  await ann.edit(page);
  await driver.copyPicture(await driver.screenshot());
  if (!isVisual) await ann.switchEditor("Markdown", "textarea");
  await driver.press("Control", "v");
  if (!isSecure) await ann.sees("save it as a file");
  else if (isVisual) await ann.until(() => document.querySelector(".v-text img[src]") !== null);
  else await ann.until(() => document.activeElement.value.includes("![["));
  if (!isVisual) await ann.switchEditor("Visual", ".cm-content"); // the browser remembers the choice
  if (!isSecure) return;
  await ann.save();
  assert.match((await get(elm, page)).text, /^See\s*!\[\[.*Pasted image \d+\.png\]\]\n$/);
  await ann.until(() => document.querySelector(".text img").naturalWidth > 100);
}

if (driver.copyPicture) {
  await step("pasting a picture", () => pastePicture("Shot", true));
  await step("pasting a picture into Markdown", () => pastePicture("Source", false));
}

await step("a save while the node is away", async () => {
  await put(elm, "Log", "Monday\n");
  await ann.edit("Log");
  ann.proxy.cut();
  await ann.type(" rain");
  await driver.press("Control", "s");
  await ann.sees("Your text is safe in this browser.");
  ann.proxy.reconnect();
  await ann.until(() => location.search !== "?edit");
  await assertSaved("Log", "Monday rain\n");
});

await step(isSecure ? "an offline edit" : "no offline copies", async () => {
  await put(elm, "Ops/Pump", "Oil it\n");
  await ann.visit("/Ops");
  if (!isSecure) return ann.sees("Offline copies need HTTPS");
  await ann.click("[data-keep] input");
  await ann.sees("Kept in this browser.");
  await ann.until(async () => (await askWorker("state")).shellParts.some((part) => part.endsWith("visual.js")));
  ann.proxy.cut();
  await ann.edit("Ops/Pump");
  await ann.type(" daily");
  await ann.save();
  await ann.sees("1 edit waits in this browser");
  ann.proxy.reconnect();
  await ann.sees("Your edits are saved.");
  await assertSaved("Ops/Pump", "Oil it daily\n");
});

await step("writing together", async () => {
  await put(elm, "Notes", "Present:\n");
  await ann.edit("Notes");
  await ann.click("[data-write-together]");
  await ann.sees("You are writing together");
  await ann.type(" ann");
  await eventually("the other node knows the session", async () => (await (await fetch(oak + "/Notes?edit")).text()).includes("data-running"));
  await bob.visit("/Notes?edit");
  await bob.sees("You are writing together with");
  await bob.sees("Present: ann");
  await bob.driver.press("Control", "End");
  await bob.type(" bob");
  await ann.sees(" bob");
  await driver.press("Control", "s");
  await awaitText(oak, "Notes", "Present: ann bob\n");
  await bob.click("[data-cancel]");
  await bob.until(() => location.search === "");
});

await step("uncaught errors are noticed", async () => {
  await ann.visit("/Phones");
  // Browsers hide the errors of a driver's own code, so a function of the page gets an argument that it cannot call.
  await driver.evaluate(() => {
    setTimeout(onText, 0, null);
    setTimeout(() => Promise.resolve(null).then(onText));
  });
  await eventually("an exception and a rejection are reported", () => ann.proxy.errors.length >= 2);
  assert.deepEqual(takeErrors().map((error) => error.includes("onText")), [true, true]);
});

await Promise.all([ann.close(), bob.close()]);
