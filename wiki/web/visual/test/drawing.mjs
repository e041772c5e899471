// node drawing.mjs PROGRAM URL SCENARIO [WORDS]: draws in a real browser. No request may leave the node's origin.
/* global createImageBitmap, DataTransfer, document, drafts, DragEvent, OffscreenCanvas */
import assert from "node:assert/strict";
import { inflateSync } from "node:zlib";
import { get, launch, put, Tab } from "./browser.mjs";

const [program, url, scenario, words] = process.argv.slice(2);
const browser = await launch(program);
const requested = [], tabs = [];

async function openTab(path) {
  const tab = await Tab.open(browser, url);
  tabs.push(tab);
  tab.page.on("request", (request) => requested.push(request.url()));
  tab.page.on("dialog", (question) => question.accept().catch(() => {})); // Firefox may have left the page by itself
  await tab.page.goto(url + path);
  return tab;
}

const press = ({ page }, label) => page.locator(`::-p-xpath(//dialog[@class="board"]//button[.="${label}"])`).click();
const awaitBar = ({ page }, text) => page.waitForFunction((text) => document.querySelector(".board .bar")?.textContent.includes(text), {}, text);
const awaitBoard = ({ page }) => page.waitForSelector(".board .go:enabled");
const awaitClosed = ({ page }) => page.waitForSelector(".board", { hidden: true });
const draftCount = ({ page }) => page.evaluate(async () => (await drafts.of()).filter((draft) => draft.page.startsWith("-/drawings/")).length);

async function rename(from, to) {
  const body = JSON.stringify({ from, to, with_files: true });
  const moved = await fetch(url + "/-/api/v1/move", { method: "POST", headers: { "Content-Type": "application/json" }, body });
  assert(moved.ok, await moved.text());
}

async function edit(tab) {
  await tab.page.locator(".drawing > button").click();
  await awaitBoard(tab);
}

// addBox draws a labelled box whose top is at y.
async function addBox(tab, label, y) {
  const { mouse } = tab.page, frame = await (await tab.page.$(".board iframe")).contentFrame();
  await frame.locator("label:has([data-testid=toolbar-rectangle])").click();
  await frame.waitForSelector("[data-testid=toolbar-rectangle]:checked");
  await mouse.move(500, y);
  await mouse.down();
  await mouse.move(700, y + 70, { steps: 3 });
  await mouse.up();
  await frame.waitForSelector("[data-testid=toolbar-selection]:checked");
  await tab.press("@Enter");
  await frame.waitForSelector("textarea:focus");
  await tab.press(label, "@Escape");
  await frame.waitForSelector("textarea", { hidden: true });
}

async function save(tab) {
  await press(tab, "Save");
  await awaitClosed(tab);
}

// wantLabels compares the stored drawing, and waits until the tab shows a picture of its height.
async function wantLabels({ page }, ...want) {
  const svg = await (await fetch(await page.locator(".drawing img").map((picture) => picture.src).wait())).text();
  assert.deepEqual(Array.from(svg.matchAll(/>([^<]+)<\/text>/g), (match) => match[1]).sort(), want.sort());
  const height = Number(/ height="([\d.]+)/.exec(svg)[1]);
  await page.waitForFunction((height) => Math.abs(document.querySelector(".drawing img")?.naturalHeight - height) <= 1, {}, height);
}

// make draws on a new page, Plan, and saves that.
async function make() {
  const tab = await openTab("/-/new");
  await tab.page.locator(".v-text .cm-content").click();
  await tab.press("/drawing", "@Enter");
  await tab.page.waitForSelector("[data-failed] ::-p-text(Give the page a title)");
  await tab.page.focus("[name=title]");
  await tab.press("Plan", "@Enter", "/drawing", "@Enter");
  await awaitBoard(tab);
  await press(tab, "Save");
  await awaitBar(tab, "empty");
  await addBox(tab, "仓库", 400);
  await tab.press("@Control+s");
  await wantLabels(tab, "仓库");
  await edit(tab);
  await addBox(tab, "Shop", 250);
  await save(tab);
  await wantLabels(tab, "仓库", "Shop");
  await tab.save();
  assert.match((await get(url, "Plan")).text, /!\[\[Plan\/Drawing \d{14}\.excalidraw\.svg\]\]/);
  return tab;
}

async function changeAtOnce(ann) {
  requested.length = 0;
  const bob = await openTab("/Plan");
  await wantLabels(bob, "仓库", "Shop");
  assert.deepEqual(requested.filter((address) => /draw\.(js|html)/.test(address)), [], "a reader has loaded scripts for the drawing");
  await edit(bob);
  await addBox(bob, "Bob", 700);
  await ann.page.bringToFront();
  await edit(ann);
  await addBox(ann, "Ann", 220);
  await save(ann);
  await bob.page.bringToFront();
  await press(bob, "Save");
  await awaitBar(bob, "somebody has changed");
  await press(bob, "Show both versions");
  await awaitBar(bob, "side by side");
  await save(bob);
  await wantLabels(bob, "仓库", "Shop", "Ann", "仓库", "Shop", "Bob");
  return bob;
}

// survive takes a change through an ended login, a reload, a closed dialog, and the rename of its page.
async function survive(tab) {
  await edit(tab);
  await addBox(tab, "Late", 760);
  await tab.page.waitForFunction(async () => (await drafts.of()).some((draft) => draft.text.includes('"Late"')), { polling: 100 });
  await tab.page.reload();
  await edit(tab);
  await awaitBar(tab, "unsaved drawing");
  await tab.page.evaluate(() => { document.body.dataset.user = "gone"; });
  await press(tab, "Save");
  await awaitBar(tab, "your login has ended");
  await tab.page.evaluate(() => { delete document.body.dataset.user; });
  await press(tab, "Close");
  await press(tab, "Keep as a draft");
  await awaitClosed(tab);
  assert.equal(await draftCount(tab), 1);
  await rename("Plan", "Map");
  await tab.page.goto(url + "/Map");
  await tab.page.waitForSelector('.drawing img[src^="/-/files/Map/"]');
  await edit(tab);
  await save(tab);
  await wantLabels(tab, "仓库", "Shop", "Ann", "仓库", "Shop", "Bob", "Late");
  assert.equal(await draftCount(tab), 0);
}

async function makeDuringRename(tab) {
  await put(url, "Old", "Text\n");
  await tab.edit("Old");
  await tab.press("@End", "@Enter", "/drawing", "@Enter");
  await awaitBoard(tab);
  await addBox(tab, "Moved", 400);
  await rename("Old", "New");
  await save(tab);
  await tab.page.waitForSelector('.drawing img[src^="/-/files/New/"]');
  const uploaded = tab.page.waitForResponse((response) => response.url().includes("/note.txt?"));
  await tab.page.evaluate(() => {
    const clipboardData = new DataTransfer();
    clipboardData.items.add(new File(["note"], "note.txt"));
    document.querySelector(".cm-content").dispatchEvent(Object.assign(new Event("paste", { bubbles: true, cancelable: true }), { clipboardData }));
  });
  assert.equal(new URL((await uploaded).url()).pathname, "/-/files/New/note.txt");
}

async function openWithoutScene(tab) {
  const body = '<svg xmlns="http://www.w3.org/2000/svg" width="90" height="90" onload="top.document.title = 1"/>';
  await fetch(url + "/-/files/plain.excalidraw.svg", { method: "PUT", body });
  await put(url, "Plain", "![[plain.excalidraw.svg]]\n");
  await tab.page.goto(url + "/Plain");
  await tab.page.locator(".drawing > button").click();
  await press(tab, "Change the original");
  await awaitBar(tab, "no scene");
  await tab.page.waitForSelector(".board .go:disabled");
  assert.match(await tab.page.title(), /^Plain/);
  assert(await tab.page.$eval(".board iframe", (frame) => frame.contentDocument === null), "the frame has the wiki's origin");
}

async function editShared(tab, choice) {
  await tab.page.locator(".drawing > button").click();
  await awaitBar(tab, "all its readers will see the change");
  await press(tab, choice);
  await awaitBoard(tab);
}

// editElsewhere edits the drawing of Plan, which has the label Start, from other pages.
async function editElsewhere() {
  const [, original] = /\[\[(.*)\]\]/.exec((await get(url, "Plan")).text);
  const textWith = (file) => `![[${file}|300]] \`![[${original}]]\`\n\n![again](/${encodeURI(file)})\n`;
  await put(url, "Closed", textWith(original));
  const tab = await openTab("/Closed"), named = () => tab.page.$eval(".board h2", (heading) => heading.textContent);
  await editShared(tab, "Edit a copy for this page");
  await addBox(tab, "Secret", 220);
  await press(tab, "Close");
  await press(tab, "Keep as a draft");
  await awaitClosed(tab);

  await editShared(tab, "Change the original");
  assert.equal(await named(), original);
  await addBox(tab, "Public", 220);
  await save(tab);
  await wantLabels(tab, "Start", "Public");

  await editShared(tab, "Edit a copy for this page");
  const copy = await named();
  assert.match(copy, /^Closed\/Drawing/);
  await save(tab);
  await tab.save();
  assert.equal((await get(url, "Closed")).text, textWith(copy));
  await wantLabels(tab, "Start", "Secret");

  await put(url, "Outer", "![[Plan]]\n");
  await tab.page.goto(url + "/Outer");
  await wantLabels(tab, "Start", "Public");
  await editShared(tab, "Edit a copy for this page");
  await save(tab);
  await tab.page.waitForSelector("[data-failed] ::-p-text(at the end of the page)");
  await tab.save();
  assert.match((await get(url, "Outer")).text, /^!\[\[Plan\]\]\s+!\[\[Outer\/Drawing/);
}

// dropAndSave saves at the very moment in which a picture is dropped.
async function dropAndSave() {
  const tab = await openTab("/Plan");
  for (const type of ["image/jpeg", "image/png"]) {
    await edit(tab);
    const frame = await (await tab.page.$(".board iframe")).contentFrame();
    await frame.evaluate(async (type) => {
      const photo = new OffscreenCanvas(3000, 1500), dataTransfer = new DataTransfer(), board = document.querySelector("canvas.interactive");
      photo.getContext("2d").fillRect(0, 0, 900, 900);
      dataTransfer.items.add(new File([await photo.convertToBlob({ type })], type.replace("/", "."), { type }));
      board.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, clientX: 700, clientY: 500 }));
      board.dispatchEvent(Object.assign(new Event("keydown"), { key: "s", ctrlKey: true }));
    }, type);
    await awaitClosed(tab);
    const svg = await (await fetch(await tab.page.$eval(".drawing img", (picture) => picture.src))).text();
    assert(svg.includes("data:" + type), "the saved drawing lacks the " + type);
    const [, width, height] = [...svg.matchAll(/<use [^>]*width="([\d.]+)" height="([\d.]+)"/g)].at(-1);
    assert.equal(Math.round(width / height), 2);
  }
}

// crop cuts the left part off a picture. That part is red, and is gone from the file, also from the scene in it.
async function crop() {
  const tab = await openTab("/Plan"), { mouse } = tab.page;
  await edit(tab);
  const board = await tab.page.$(".board iframe"), frame = await board.contentFrame(), { y: top } = await board.boundingBox();
  await frame.evaluate(async () => {
    const photo = new OffscreenCanvas(200, 100), dataTransfer = new DataTransfer();
    const pen = photo.getContext("2d");
    pen.fillRect(0, 0, 200, 100);
    pen.fillStyle = "red";
    pen.fillRect(0, 0, 50, 100);
    dataTransfer.items.add(new File([await photo.convertToBlob()], "a.png", { type: "image/png" }));
    document.querySelector("canvas.interactive").dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, clientX: 700, clientY: 200 }));
  });
  await tab.page.waitForFunction(async () => (await drafts.of()).some((draft) => draft.text.includes("data:image/png")), { polling: 100 });
  await frame.locator("button[aria-label='Crop image']").click();
  await frame.waitForSelector(".HintViewer ::-p-text(finish cropping)");
  await mouse.move(598, top + 200);
  await mouse.down();
  await mouse.move(680, top + 200, { steps: 3 });
  await mouse.up();
  await save(tab);
  await wantOnlyTheBlackPart(tab);
  await edit(tab); // this reads the scene, and the next save draws its pictures
  await addBox(tab, "Again", 500);
  await save(tab);
  await wantOnlyTheBlackPart(tab);
}

async function wantOnlyTheBlackPart({ page }) {
  const svg = await (await fetch(await page.$eval(".drawing img", (picture) => picture.src))).text();
  const scene = inflateSync(Buffer.from(JSON.parse(atob(/payload-start -->\s*([^<\s]+)/.exec(svg)[1])).encoded, "latin1"));
  const pictures = [...new Set((svg + scene).match(/data:image\/png;base64,[\w+/=]+/g))];
  assert.equal(pictures.length, 1);
  const { width, height, hasRed } = await page.evaluate(async (base64) => {
    const picture = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0))]));
    const { width, height } = picture, pen = new OffscreenCanvas(width, height).getContext("2d");
    pen.drawImage(picture, 0, 0);
    return { width, height, hasRed: pen.getImageData(0, 0, width, height).data.some((value, at) => at % 4 === 0 && value > 0) };
  }, pictures[0].split(",")[1]);
  assert.deepEqual({ isCropped: width > 100 && width < 150, height, hasRed }, { isCropped: true, height: 100, hasRed: false });
}

const scenarios = {
  crop,
  editElsewhere,
  dropAndSave,
  async life() {
    const tab = await changeAtOnce(await make());
    await survive(tab);
    await openWithoutScene(tab);
    await makeDuringRename(tab);
  },
  async makeInMarkdown() {
    const tab = await openTab("/Plan?edit");
    await tab.page.waitForSelector(".v-text .cm-content");
    await tab.page.click("[data-use=markdown]");
    await tab.page.locator("[data-draw]").click();
    await awaitBoard(tab);
    await addBox(tab, words, 400);
    await save(tab);
    await tab.page.waitForSelector(".prev .drawing");
    await tab.save();
  },
  async add() {
    const tab = await openTab("/Plan");
    await edit(tab);
    await addBox(tab, words, 220);
    await save(tab);
  },
  async join() {
    const tab = await openTab("/Plan");
    await tab.page.waitForSelector(".drawing > .warn");
    await edit(tab);
    await awaitBar(tab, "side by side");
    await save(tab);
    await wantLabels(tab, ...words.split(" "));
  },
};

try {
  await scenarios[scenario]();
  assert.deepEqual(requested.filter((address) => !address.startsWith(url + "/") && !address.startsWith("data:")), []);
  assert.deepEqual(tabs.flatMap((tab) => tab.errors), []);
} catch (error) {
  for (const { page, errors } of tabs) console.log(errors, await page.$$eval(".bar:not([hidden])", (bars) => bars.map((bar) => bar.textContent)));
  throw error;
} finally {
  await browser.close();
}
