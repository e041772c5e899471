// node browser.mjs URL SELECTOR [EARLIER_PATH]: opens a page in a new Chromium behind a slow line, and prints its cost as JSON.
// The page is ready when it has the selector. An earlier page fills the caches, and does not count.
import { once } from "node:events";
import http from "node:http";
import { setTimeout } from "node:timers/promises";
import { launch } from "../../wiki/web/visual/test/browser.mjs";

const roundTrip = 300, quiet = 2000, patience = 300000; // ms
const bytesPerMs = 64 / 8, packet = 1460;

// A Line is a proxy whose connections share one rate. Chromium's own throttling would leave out the service worker.
class Line {
  bytes = 0;
  requests = 0;
  #freeAt = 0;
  #connections = new WeakSet();

  /** @param {URL} site */
  constructor(site) {
    this.server = http.createServer((request, response) => this.#pass(site, request, response).catch(() => response.destroy()));
  }

  /** @param {number} size */
  #carry(size) {
    this.bytes += size;
    this.#freeAt = Math.max(this.#freeAt, performance.now()) + size / bytesPerMs;
    return setTimeout(this.#freeAt - performance.now());
  }

  /** @param {URL} site @param {http.IncomingMessage} request @param {http.ServerResponse} response */
  async #pass(site, request, response) {
    const sizeOfHeader = (message) => message.rawHeaders.join(": ").length;
    const handshake = this.#connections.has(request.socket) ? 0 : roundTrip;
    this.#connections.add(request.socket);
    this.requests++;
    await setTimeout(handshake + roundTrip + sizeOfHeader(request) / bytesPerMs);
    const onward = request.pipe(http.request(site, { path: request.url, method: request.method, headers: request.headers }));
    onward.on("error", () => response.destroy());
    response.on("close", () => onward.destroy());
    const [answer] = await once(onward, "response");
    await this.#carry(sizeOfHeader(answer));
    response.writeHead(answer.statusCode, answer.headers).flushHeaders();
    for await (const chunk of answer) {
      for (let at = 0; at < chunk.length && !response.destroyed; at += packet) {
        const part = chunk.subarray(at, at + packet);
        await this.#carry(part.length);
        response.write(part);
      }
    }
    response.end();
  }

  async awaitQuiet() {
    const deadline = performance.now() + patience;
    do {
      if (performance.now() > deadline) throw new Error("the page does not stop loading");
      await setTimeout(quiet);
    } while (performance.now() < this.#freeAt + quiet);
  }
}

const [address, selector, earlier] = process.argv.slice(2);
const site = new URL(address), line = new Line(site);
await once(line.server.listen(0, "127.0.0.1"), "listening");
const front = `http://127.0.0.1:${line.server.address().port}`;
const browser = await launch("chromium-headless-shell");
try {
  const page = await browser.newPage(), assets = [];
  page.setDefaultTimeout(patience);
  if (earlier) {
    await page.goto(front + earlier);
    await line.awaitQuiet();
    line.bytes = line.requests = 0;
  }
  page.on("response", (response) => ["script", "stylesheet"].includes(response.request().resourceType()) && assets.push(response));
  await page.goto(front + site.pathname + site.search);
  await page.waitForSelector(selector);
  const ready = await page.evaluate(() => performance.now() / 1000);
  await line.awaitQuiet();
  const painted = await page.evaluate(() => performance.getEntriesByName("first-contentful-paint")[0].startTime / 1000);
  const failed = assets.find((response) => !response.ok());
  if (failed) throw new Error(`${failed.url()} has status ${failed.status()}`);
  console.log(JSON.stringify({ bytes: line.bytes, requests: line.requests, scriptsAndStyles: assets.length, painted, ready }));
} finally {
  await browser.close();
  line.server.close().closeAllConnections();
}
