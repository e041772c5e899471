// Drives a real browser, Chromium or Firefox, through the editor of a node.
import { execFileSync } from "node:child_process";
import { setTimeout } from "node:timers/promises";
import puppeteer from "puppeteer-core";

const patience = 120000;

// launch starts "chromium-headless-shell", "chromium" or "firefox-esr" from the PATH.
export function launch(program) {
  const executablePath = execFileSync("sh", ["-c", 'command -v "$0"', program], { encoding: "utf8" }).trim();
  const common = { executablePath, timeout: 3 * patience, defaultViewport: { width: 1280, height: 900 } };
  if (program.startsWith("firefox")) {
    const extraPrefsFirefox = { "network.proxy.type": 1, "network.proxy.http": "127.0.0.1", "network.proxy.http_port": 1, "network.proxy.ssl": "127.0.0.1", "network.proxy.ssl_port": 1, "network.proxy.no_proxies_on": "wiki.test" }; // only loopback is reached
    return puppeteer.launch({ ...common, browser: "firefox", extraPrefsFirefox });
  }
  return puppeteer.launch({ ...common, headless: "shell", args: ["--disable-gpu", ...process.getuid() === 0 ? ["--no-sandbox"] : []] });
}

export async function put(url, name, text) {
  const body = JSON.stringify({ text, author: "test", base: ["current"] });
  const response = await fetch(`${url}/-/api/v1/pages/${name}`, { method: "PUT", headers: { "Content-Type": "application/json" }, body });
  if (!response.ok) throw new Error(`PUT ${name}: ${await response.text()}`);
}

export const get = async (url, name) => (await fetch(`${url}/-/api/v1/pages/${name}`)).json();

// awaitText waits until a node has a page with some words.
export async function awaitText(url, name, words) {
  const deadline = Date.now() + patience;
  for (;;) {
    const { text = "" } = await get(url, name);
    if (text.includes(words)) return;
    if (Date.now() > deadline) throw new Error(`${name} lacks "${words}": ${text}`);
    await setTimeout(100);
  }
}

// isLeaving recognizes the error with which Firefox ends what a page still waits for when the next one loads.
const isLeaving = (error) => String(error.message).startsWith("AbortError: The operation was aborted.");

// A Tab is a page with an editor. It collects errors of scripts and breaches of the content security policy.
export class Tab {
  static async open(browser, url) {
    const tab = new Tab();
    tab.url = url;
    tab.errors = [];
    tab.page = await (await browser.createBrowserContext()).newPage();
    tab.page.setDefaultTimeout(patience);
    tab.page.on("pageerror", (error) => isLeaving(error) || tab.errors.push(String(error.stack ?? error)));
    tab.page.on("console", (message) => /Content.Security.Policy|CodeMirror|Error/.test(message.text()) && tab.errors.push(message.text()));
    return tab;
  }

  async edit(name) {
    await this.page.goto(`${this.url}/${name}?edit`);
    await this.page.waitForSelector(".v-text .cm-content:focus");
  }

  // text returns what a save would send.
  text() {
    return this.page.$eval("[data-editor]", (form) => new FormData(form).get("text").replaceAll("\r", ""));
  }

  // press takes keys, as "@Control+b", and text to type.
  async press(...steps) {
    const { keyboard } = this.page;
    for (const step of steps) {
      if (step[0] !== "@") {
        await keyboard.type(step);
        continue;
      }
      const held = step.slice(1).split("+");
      for (const key of held) await keyboard.down(key);
      for (const key of held.reverse()) await keyboard.up(key);
    }
  }

  // button presses a button of the toolbar, and then picks from its menu.
  async button(label, choice) {
    await this.page.click(`::-p-xpath(//*[@role="toolbar"]/button[@aria-label="${label}" or .="${label}"])`);
    if (choice) await this.page.click(`::-p-xpath(//*[@role="option"][text()="${choice}"])`);
  }

  // placeOf returns the middle of the first place that shows a word.
  placeOf(word) {
    return this.page.$eval(".v-text", (root, word) => {
      const texts = root.ownerDocument.createTreeWalker(root, 4);
      while (texts.nextNode() && !texts.currentNode.data.includes(word));
      const range = root.ownerDocument.createRange();
      const at = texts.currentNode.data.indexOf(word);
      texts.currentNode.parentElement.scrollIntoView({ block: "nearest", behavior: "instant" });
      range.setStart(texts.currentNode, at);
      range.setEnd(texts.currentNode, at + word.length);
      const box = range.getBoundingClientRect();
      return { x: box.left + box.width / 2, y: box.top + box.height / 2 };
    }, word);
  }

  async clickWord(word, count = 1) {
    const { x, y } = await this.placeOf(word);
    await this.page.mouse.click(x, y, { count });
  }

  async save() {
    await this.page.$eval("[name=author]", (field) => { field.value = "test"; });
    await Promise.all([this.page.waitForNavigation(), this.page.click("button[value=save]")]);
  }
}
