// One window of a browser. Puppeteer drives Chromium and Firefox; WebKitGTK speaks only classic WebDriver.
import { spawn } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { launch } from "../../wiki/web/visual/test/browser.mjs";
import { eventually, patience } from "./wait.mjs";

/**
 * @typedef {object} Driver
 * @property {string} version
 * @property {(url: string) => Promise<unknown>} goto
 * @property {(run: Function, ...args: unknown[]) => Promise<unknown>} evaluate runs a function in the page.
 * @property {(selector: string) => Promise<unknown>} click
 * @property {(...keys: string[]) => Promise<unknown>} press holds keys together: characters, or those of `namedKeys`.
 * @property {() => Promise<string>} screenshot returns a PNG in base64.
 * @property {(png: string) => Promise<unknown>} [copyPicture] puts one on the system's clipboard, which headless browsers lack.
 * @property {() => Promise<unknown>} close
 */

/** @type {Record<string, () => Promise<Driver>>} */
export const drivers = {
  chromium: () => openWithPuppeteer("chromium-headless-shell"),
  firefox: () => openWithPuppeteer("firefox-esr"),
  webkit: openWebKit,
};

const namedKeys = { Control: "\uE009", End: "\uE010", Enter: "\uE006" };

async function openWithPuppeteer(program) {
  const browser = await launch(program);
  const page = await browser.newPage();
  page.setDefaultTimeout(patience);
  return {
    version: await browser.version(),
    goto: (url) => page.goto(url),
    evaluate: (run, ...args) => page.evaluate(run, ...args),
    click: (selector) => page.click(selector),
    async press(...keys) {
      for (const key of keys) await page.keyboard.down(key);
      for (const key of keys.reverse()) await page.keyboard.up(key);
    },
    screenshot: () => page.screenshot({ encoding: "base64", captureBeyondViewport: false }),
    close: () => browser.close(),
  };
}

async function freePort() {
  const server = net.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

// Each window has a display of its own, so that it keeps the focus. Abstract sockets stay in the network namespace.
async function openWebKit() {
  const options = ["-displayfd", "1", "-nolisten", "unix", "-screen", "0", "1280x1000x24"];
  const display = spawn("Xvfb", options, { stdio: ["ignore", "pipe", "ignore"] });
  const [number] = await once(display.stdout, "data");
  const env = { ...process.env, DISPLAY: ":" + parseInt(number), GDK_BACKEND: "x11" };
  const port = await freePort();
  const server = spawn("WebKitWebDriver", ["--port=" + port], { env, stdio: ["ignore", "ignore", "inherit"] });

  async function request(method, path, body) {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body: JSON.stringify(body), signal: AbortSignal.timeout(patience) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  }

  await eventually("WebKitWebDriver listens", () => request("GET", "/status"));
  const { sessionId, capabilities } = await request("POST", "/session", { capabilities: {} });
  const session = "/session/" + sessionId;
  const post = (path, body = {}) => request("POST", session + path, body);
  return {
    version: "WebKitGTK " + capabilities.browserVersion,
    goto: (url) => post("/url", { url }),
    evaluate: (run, ...args) => post("/execute/sync", { script: `return (${run})(...arguments)`, args }),
    async click(selector) {
      const found = await post("/element", { using: "css selector", value: selector });
      await post(`/element/${Object.values(found)[0]}/click`);
    },
    press(...keys) {
      const all = (type) => keys.map((key) => ({ type, value: namedKeys[key] ?? key }));
      const actions = [...all("keyDown"), ...all("keyUp").reverse()];
      return post("/actions", { actions: [{ type: "key", id: "keyboard", actions }] });
    },
    screenshot: () => request("GET", session + "/screenshot"),
    copyPicture(png) {
      const xclip = spawn("xclip", ["-selection", "clipboard", "-t", "image/png"], { env, stdio: ["pipe", "ignore", "ignore"] });
      xclip.stdin.end(png, "base64");
      return once(xclip, "exit"); // its child holds the clipboard until the display ends
    },
    close: () => request("DELETE", session).finally(() => {
      server.kill();
      display.kill();
    }),
  };
}
