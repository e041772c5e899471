// node paths.mjs BROWSER NODE_URL OTHER_NODE_URL: the main paths of the editor in a real browser, on two nodes of one mesh.
/* global document, DataTransfer */
import assert from "node:assert/strict";
import fs from "node:fs";
import { after, test } from "node:test";
import axe from "axe-core";
import { awaitText, get, launch, put, Tab } from "./browser.mjs";

const [program, url, otherURL] = process.argv.slice(2);
const sample = fs.readFileSync(new URL("sample.md", import.meta.url), "utf8");
const browser = await launch(program);
const tab = await Tab.open(browser, url);
const prefix = program.split("-")[0] + "/";
const [enter, back] = ["@Enter", "@Backspace"];
after(() => browser.close());

// open saves a page and edits it. The test must end without an error in the browser.
async function open(t, name, text) {
  if (text !== undefined) await put(url, prefix + name, text);
  await tab.edit(prefix + name);
  t.after(() => assert.deepEqual(tab.errors.splice(0), []));
}

async function pastePicture() {
  await tab.page.evaluate(async () => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 40, height: 30 });
    canvas.getContext("2d").fillRect(0, 0, 40, 30);
    const clipboardData = new DataTransfer();
    clipboardData.items.add(new File([await new Promise((done) => canvas.toBlob(done))], "image.png", { type: "image/png" }));
    document.activeElement.dispatchEvent(Object.assign(new Event("paste", { bubbles: true, cancelable: true }), { clipboardData }));
  });
  await tab.page.waitForFunction(() => document.querySelector(".v-figure img")?.naturalWidth === 40);
}

test("minutes are written without one Markdown character", async (t) => {
  await open(t, "Minutes");
  await tab.button("Text", "Heading 2");
  await tab.press("Minutes", enter, "We ", "@Control+b", "all agreed", "@Control+b", " on ", "@Control+k", "Hom");
  await tab.page.waitForSelector("dialog [role=option]");
  await tab.press(enter, enter, "/task", enter, "Order paper", enter, "@Tab", "Ask for prices", enter, enter, enter);
  await tab.button("Insert a table");
  await tab.press("Who", "@Tab", "What", "@Tab");
  await tab.button("Column", "Remove column");
  await tab.press("@Tab", "Office", "@Tab", "two reams", "@ArrowDown");
  await pastePicture();
  await tab.page.click(".v-bullet input");
  await tab.save();
  assert.equal((await get(url, prefix + "Minutes")).text.replace(/!\[\[.*\.png\]\]/, "PICTURE"), `## Minutes

We **all agreed** on [[Home|Welcome]]

- [x] Order paper
  - [ ] Ask for prices

| Who | What |
| --- | --- |
| Office | two reams |

PICTURE
`);
});

test("opening and saving makes no commit, and a word changes alone", async (t) => {
  await open(t, "Same", sample.trimEnd());
  const { commit } = await get(url, prefix + "Same");
  await tab.save();
  assert.equal((await get(url, prefix + "Same")).commit, commit);
  await tab.edit(prefix + "Same");
  await tab.clickWord("Friday", 2);
  await tab.press("Monday");
  await tab.save();
  assert.equal((await get(url, prefix + "Same")).text, sample.trimEnd().replace("Friday", "Monday"));
});

test("keys move over what is shown", async (t) => {
  const cases = [
    ["a\n\n## b\n", ["@ArrowDown", "@Home", "x", "@End", "y"], "a\n\n## xby\n"],
    ["- a **b**\n- c\n", ["@End", "x", "@ArrowDown", "@Home", "y"], "- a **bx**\n- yc\n"],
    ["# T\n\n## S\n\n**a**\n\n- b\n", ["@Control+a", "x"], "# T\n\n## x\n"],
    ["---\na: b\n---\n# T\n\nc\n", [back, back], "# T\n\nc\n"],
    ["---\na: b\n---\n# T\n\nc\n", [back, back, "@Control+z"], "---\na: b\n---\n# T\n\nc\n"],
    ["a\n", ["@End", " /emoji rocke", enter], "a 🚀\n"],
    ["a ![[b.png|c]]\n", ["@End", "@Shift+ArrowLeft", enter, "@Tab", "@Tab", "@Tab", "@Tab", "d [", enter, back, "e", enter], "a ![[b.png|d e]]\n"],
    ["a ![[b.png]]\n", ["@End", "@Shift+ArrowLeft", enter, "@Tab", "@Tab", "@Tab", enter, "Our shop"], "a ![[b.png]]<br>*Our shop*\n"],
    ["a ![[b.png|c]]\n", ["@End", "@Shift+ArrowLeft", enter, "@Tab", "@Tab", "@Tab", "@Tab", "d | e", "@Escape"], "a ![[b.png|c]]\n"],
    ["# T", ["x"], "# T\n\nx"],
    ["# `T` a\n\nb\n", ["@Escape", "@Shift+Tab", "@End", "x", enter, "y"], "# `T` ax\n\nyb\n"],
    ["b\n", ["@Escape", "@Shift+Tab", "@Control+a", "Q3/Q4"], "# Q3/Q4\n\nb\n"],
    ["a\n", ["@End", "@Tab", "b", "@Shift+Tab", enter, "/emoji", enter, "tad", enter], "ab\n\n🎉\n"],
    ["a\n\n|b|c|\n|-|-|\n|d|e|\n", ["@ArrowDown", "@Shift+ArrowDown", "@Control+x", "@Tab", "@Control+v"], "a\n\n|  | b |\n|-|-|\n|  | d |\n"],
    ["a\n\n".repeat(500) + "|far|\n|-|\n", ["@Control+f", "far", "@Escape", "near"], "a\n\n".repeat(500) + "|near|\n|-|\n"],
    ["a **b** c\n", ["@Shift+ArrowRight", "@Shift+ArrowRight", "@Shift+ArrowRight", "@Control+x", "@End", "@Control+v"], "ca **b**\n"],
    ["a\n", ["@End", "@Shift+Enter", "b", enter, "c", back, back, "d"], "a<br>bd\n"],
    ["a\n\n|h|\n|-|\n|c|\n\nb\n", ["@ArrowDown", "1", "@ArrowDown", "2", "@ArrowDown", "3", "@ArrowUp", "4"], "a\n\n|1h|\n|-|\n|c24|\n\n3b\n"],
    ["a\n\n|h|\n|-|\n|c|\n", ["@ArrowDown", "x y", enter, "z", "@Control+z", "@Control+z", "@Control+y"], "a\n\n|x yh|\n|-|\n|c|\n"],
    ["ab<br>cd\n", ["@End", "1", "@ArrowDown", "@Home", "@Home", "2", "@End", "3", "@ArrowUp", "@End", "4"], "ab14<br>2cd3\n"],
    ["a\n\n|h<br>i|\n|-|\n", ["@ArrowDown", "@End", "1", "@ArrowDown", "@Home", "2"], "a\n\n|h1<br>2i|\n|-|\n"],
    ["a\n\n---\n\nb\n", ["@ArrowDown", "@ArrowDown", "1", "@ArrowUp", "@Delete"], "a\n\n1b\n"],
    ["a\n", ["@End", " /list", enter, "b"], "a /list\n\nb\n"],
    ["a\n\n```\nc\n```\n", ["@ArrowDown", "*", "@ArrowDown", "b"], "a\n\n```\n*c\n```\n\nb\n"],
    ["a\n\n$$\nx\n$$\n\nb\n", ["@ArrowDown", "*", "@Escape", "y"], "a\n\n$$\n*x\n$$\n\nyb\n"],
    ["a\n", ["@End", enter, "/warn", enter, "b", enter, enter, "c"], "a\n\n> [!warning]\n> b\n\nc\n"],
  ];
  for (const [i, [text, steps, want]] of cases.entries()) {
    await open(t, "Keys" + i, text);
    await tab.press(...steps);
    assert.equal(await tab.text(), want, JSON.stringify([text, steps]));
  }
});

test("a formula opens on a click, a page is completed, and a refusal is shown", async (t) => {
  await open(t, "Parts", sample);
  await (await tab.page.waitForSelector(".cm-line .v-figure math")).click();
  await tab.press("+1", enter, " [[Hom");
  await tab.page.waitForSelector("[role=option]");
  await tab.press(enter);
  assert.equal(await tab.text(), sample.replace("n^2$", () => "n^2+1$ [[Home|Welcome]]"));
  await tab.clickWord("Freeze");
  await tab.press("@Tab");
  assert.match(await tab.page.$eval(".v-notice", (notice) => notice.textContent), /first item/);
});

test("the mouse finds the place that it points at", async (t) => {
  const text = "one<br>two\n\n| three | four |\n|-|-|\n| five | six |\n\n!!! note\n    seven\n\n    eight\n\nend\n";
  await open(t, "Mouse", text);
  await tab.page.waitForSelector(".v-drawn .callout");
  for (const word of ["one", "six", "four", "seven"]) {
    const { x, y } = await tab.placeOf(word);
    await tab.page.mouse.click(x + ({ seven: 0, four: 700 }[word] ?? 300), y);
    await tab.press("!");
  }
  assert.equal(await tab.text(), text.replace(/one|six|four|seven/g, "$&!"));
  const [from, to] = [await tab.placeOf("three"), await tab.placeOf("six")];
  await tab.page.mouse.move(from.x, from.y);
  await tab.page.mouse.down();
  await tab.page.mouse.move(to.x, to.y, { steps: 4 });
  await tab.page.mouse.up();
  await tab.press("@Delete");
  assert.match(await tab.text(), /\n\| {2}\| {2}\|\n\|-\|-\|\n\| {2}\| {2}\|\n/);
});

test("random clicks and tabs never lose the keyboard", async (t) => {
  await open(t, "Focus", "alpha\n\n| bravo | delta |\n|-|-|\n| hotel | india |\n\n- kilo\n\n## lima\n\n|oscar|\n|-|\n\n```\ntango\n```\n");
  const words = (await tab.text()).match(/\w+/g);
  for (let i = 1, seed = 1; i <= 30; i++) {
    seed = seed * 48271 % 2147483647;
    const word = words[seed % words.length];
    await tab.clickWord(word);
    await tab.press("@End", ...[[], ["@Tab"], ["@Shift+Tab"]][(seed >> 8) % 3], "Z");
    assert.equal((await tab.text()).split("Z").length - 1, i, `step ${i}, at ${word}`);
  }
});

test("a copied page comes back as it was", async (t) => {
  const text = "Notes on [[Home]].\n\n## Agenda\n\nThe budget. #finance\n";
  await put(url, prefix + "Copied", text);
  await tab.page.goto(`${url}/${prefix}Copied`);
  await tab.page.$eval("article .text", (shown) => document.getSelection().selectAllChildren(shown));
  await tab.press("@Control+c");
  await open(t, "Pasted");
  await tab.press("@Control+v");
  await tab.page.waitForSelector(".v-h2");
  assert.equal(await tab.text(), text);
  tab.errors = tab.errors.filter((error) => !error.startsWith("Applying inline style")); // the policy blocks those on the clipboard
});

test("a long title wraps", async (t) => {
  await open(t, "Long", `# ${"Many words ".repeat(8)}\n\na\n`);
  await tab.page.waitForFunction(() => document.querySelector(".page-title").rows > 1);
  await tab.press("@Escape", "@Shift+Tab", "@Control+a", "Short");
  assert.equal(await tab.page.$eval(".page-title", (field) => field.rows), 1);
});

test("a title in the properties is changed there, and completion inserts it", async (t) => {
  await open(t, "step-1", "---\ntitle: First week # shown\nweight: 2\n---\n\nKeys\n");
  assert.equal(await tab.page.$eval(".page-title", (field) => field.value), "First week");
  await tab.page.focus(".page-title");
  await tab.press("@Control+a", "Not yet");
  assert.equal(await tab.text(), "---\ntitle: Not yet # shown\nweight: 2\n---\n\nKeys\n");
  await tab.press(": 1");
  const words = await tab.placeOf("Keys");
  await tab.page.mouse.click(words.x, words.y);
  await tab.press("@End", " [[First w");
  await tab.page.waitForSelector(".v-menu:not([hidden]) ::-p-text(First week)");
  await tab.press("@Enter");
  assert.equal(await tab.text(), '---\ntitle: "Not yet: 1" # shown\nweight: 2\n---\n\nKeys [[' + prefix + "step-1|First week]]\n");
});

test("a link to a page in a folder shows no path, in both editors", async (t) => {
  await put(url, prefix + "Interviewing", "Ask.\n");
  await open(t, "Hiring", "See\n");
  await tab.press("@End", " [[" + prefix + "Interv");
  await tab.page.waitForSelector(".v-menu:not([hidden]) ::-p-text(Interviewing)");
  await tab.press("@Enter");
  await tab.page.click("[data-use=markdown]");
  await tab.press("@Control+End", "| [[" + prefix + "Interv");
  await tab.page.waitForSelector(".complete:not([hidden]) ::-p-text(Interviewing)");
  await tab.press("@Enter");
  assert.equal(await tab.text(), `See [[${prefix}Interviewing|Interviewing]]\n| [[${prefix}Interviewing\\|Interviewing]]\n`);
  await tab.page.click("[data-use=visual]");
});

test("a handle drags a block", async (t) => {
  await open(t, "Dragged", "1. one\n2. two\n3. three\n");
  const [from, to] = [await tab.placeOf("three"), await tab.placeOf("one")];
  await tab.page.mouse.move(from.x, from.y);
  await tab.page.hover(".v-handle");
  await tab.page.mouse.down();
  await tab.page.mouse.move(to.x, to.y - 8, { steps: 4 });
  await tab.page.mouse.up();
  assert.equal(await tab.text(), "1. three\n2. one\n3. two\n");
});

test("the switch keeps text and cursor", async (t) => {
  await open(t, "Switch", "a **bc** d\n");
  await tab.press("@ArrowRight", "@ArrowRight", "@ArrowRight", "1");
  await tab.page.click("[data-use=markdown]");
  await tab.press("2");
  await tab.page.click("[data-use=visual]");
  await tab.press("3");
  assert.equal(await tab.text(), "a **b123c** d\n");
});

test("two people edit one table on two nodes", async (t) => {
  await open(t, "Shared", sample);
  const other = await Tab.open(browser, otherURL);
  const arrives = (words) => awaitText(otherURL, prefix + "Shared", words);
  const otherEditors = "[data-editors]:not([hidden])"; // this bar moves the table down by a row when it comes
  await arrives("Rollout");
  await other.edit(prefix + "Shared");
  await other.page.waitForSelector(otherEditors);
  await other.clickWord("Build");
  await other.button("Row", "Add row above");
  await other.press("Design");
  await tab.page.bringToFront();
  await tab.page.waitForSelector(otherEditors);
  await tab.clickWord("Operations", 2);
  await tab.press("@End", " team");
  await tab.save();
  await other.page.bringToFront();
  await other.save();
  await arrives("Operations team");
  assert.equal((await get(otherURL, prefix + "Shared")).text, sample.replace("| Build", "| Design |  |  |\n| Build").replace("Operations", "Operations team"));
  await other.page.close();
});

if (program.startsWith("chromium")) { // only its protocol has input methods and color schemes
  test("an input method composes in formats, over markers and in cells", async (t) => {
    const protocol = await tab.page.createCDPSession();
    const cases = [
      ["a **b** c\n", ["@End", "@ArrowLeft", "@ArrowLeft"], "a **b日本** c\n"],
      ["ab **cd**\n", ["@ArrowRight", "@Shift+ArrowRight", "@Shift+ArrowRight", "@Shift+ArrowRight"], "a日本**d**\n"],
      ["## \n", [], "## 日本\n"],
      ["[a](/b)\n", ["@End"], "[a](/b)日本\n"],
      ["- a\n", ["@End", enter, "@Control+b"], "- a\n- **日本**\n"],
      ["a\n\n|  |\n|-|\n", ["@ArrowDown"], "a\n\n| 日本 |\n|-|\n"],
    ];
    for (const [i, [text, steps, want]] of cases.entries()) {
      await open(t, "Composed" + i, text);
      await tab.press(...steps);
      for (const text of ["n", "に", "にほ"]) await protocol.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
      await protocol.send("Input.insertText", { text: "日本" });
      await tab.press("@Shift");
      assert.equal(await tab.text(), want);
    }
  });

  test("the menu of blocks waits for an input method", async (t) => {
    const protocol = await tab.page.createCDPSession();
    await tab.page.setExtraHTTPHeaders({ "Accept-Language": "zh-CN" });
    await tab.page.setBypassServiceWorker(true);
    t.after(() => tab.page.setExtraHTTPHeaders({}));
    await open(t, "Pinyin");
    await tab.press("/head", enter, "a", enter, "/");
    for (const text of ["b", "biao", "biao'g"]) await protocol.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
    await protocol.send("Input.insertText", { text: "表格" });
    await tab.press(enter);
    assert.match(await tab.text(), /^## a\n\n\| {2}\|/);
  });

  test("a new page fits above a keyboard, and axe-core finds nothing in it", async () => {
    await tab.page.setViewport({ width: 360, height: 420 });
    await tab.page.goto(url + "/-/new");
    await tab.page.waitForSelector(".v-text .page-title:focus");
    const [tools, text, foot] = await tab.page.$$eval("[role=toolbar], .v-text, .foot", (parts) => parts.map((part) => part.getBoundingClientRect().toJSON()));
    assert.ok(tools.height < 60 && text.height > 240 && text.bottom <= foot.top, JSON.stringify([tools, text, foot]));
    await tab.page.evaluate(axe.source);
    assert.deepEqual((await tab.page.evaluate(() => globalThis.axe.run())).violations, []);
  });

  test("axe-core finds nothing, and nothing scrolls sideways", async (t) => {
    await put(url, prefix + "Looks", sample + "\n> [!note]- More\n> Folded\n\nLast\n");
    const body = JSON.stringify({ text: "Is that too early?", author: "Ann", quote: "Freeze" });
    await fetch(`${url}/-/api/v1/comments/${prefix}Looks`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
    await tab.page.setViewport({ width: 1280, height: 800 });
    await open(t, "Looks");
    await tab.page.waitForFunction(() => {
      const [passage, thread] = [".v-commented", ".thread"].map((part) => document.querySelector(part)?.getBoundingClientRect());
      return passage && Math.abs(passage.top - thread.top) < 30 && thread.left > passage.right;
    });
    assert.ok(await tab.page.$eval(".v-text", (text) => text.clientHeight) >= 600);
    await tab.press("@Control+End", enter);
    await pastePicture();
    await tab.page.evaluate(axe.source);
    const states = {
      text: () => tab.clickWord("Freeze"),
      menu: () => tab.button("Insert"),
      cells: () => tab.clickWord("Rollout").then(() => tab.press("@Shift+ArrowUp")),
      link: () => tab.press("@Control+k"),
      picture: () => tab.page.click(".cm-line .v-figure img"),
      find: () => tab.press("@Control+f", "re"),
    };
    for (const [width, scheme] of [[1280, "light"], [360, "dark"], [360, "light"], [1280, "dark"]]) {
      await tab.page.setViewport({ width, height: 900 });
      await tab.page.emulateMediaFeatures([{ name: "prefers-color-scheme", value: scheme }]);
      for (const [name, enterState] of Object.entries(states)) {
        await enterState();
        if (process.env.ERWIK_SCREENS) await tab.page.screenshot({ path: `${process.env.ERWIK_SCREENS}/visual-${width}-${scheme}-${name}.png` });
        const { violations } = await tab.page.evaluate(() => globalThis.axe.run({ resultTypes: ["violations"] }));
        assert.deepEqual(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`), [], `${width} px, ${scheme}, ${name}`);
        assert.equal(await tab.page.$eval(".cm-scroller", (scroller) => scroller.scrollWidth - scroller.clientWidth + document.body.scrollWidth), width);
        await tab.press("@Escape");
      }
    }
  });
}
