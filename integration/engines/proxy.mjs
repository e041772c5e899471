// Stands between a browser and its node. It can cut the line, and it collects uncaught errors. WebDriver reports
// none, and cannot run a script before those of the page, so each of the node's scripts gets a listener on its way.
/* global self */
import { once } from "node:events";
import http from "node:http";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";

const reportPath = "/-/uncaught";

// watch runs in pages, in the service worker, and in the frame for diagrams, which can only tell its page.
function watch(path) {
  if (self.isWatched) return;
  self.isWatched = true;
  const send = (body) => fetch(path, { method: "POST", body, keepalive: true }).catch(() => {});
  const report = (error) => {
    const uncaught = `${error}\n${error?.stack}\nin ${self.location}`;
    if (self.parent && self.parent !== self) self.parent.postMessage({ uncaught }, "*");
    else send(uncaught);
  };
  self.addEventListener("error", (event) => report(event.error ?? event.message));
  self.addEventListener("unhandledrejection", (event) => report(event.reason));
  self.addEventListener("message", ({ data }) => data?.uncaught && send(data.uncaught));
}

const withWatch = (script) => script.replace(/^['"]use strict['"];/m, (directive) => `${directive}(${watch})("${reportPath}");`);

async function relay(answer, response) {
  if (!/javascript|html/.test(answer.headers["content-type"])) {
    response.writeHead(answer.statusCode, answer.headers).flushHeaders();
    pipeline(answer, response, () => {});
    return;
  }
  const body = withWatch(await text(answer));
  delete answer.headers["content-length"];
  response.writeHead(answer.statusCode, answer.headers).end(body);
}

export async function startProxy(node) {
  const errors = [];
  const relayed = new Set();
  let isCut = false;

  async function note(request, response) {
    errors.push(await text(request).catch(() => "the report of an error was cut"));
    response.end();
  }

  const server = http.createServer((request, response) => {
    const drop = () => response.destroy();
    if (request.url === reportPath) return note(request, response);
    if (isCut) return drop();
    const headers = { ...request.headers, "accept-encoding": "identity" };
    const onward = http.request(node + request.url, { method: request.method, headers, agent: false });
    onward.on("response", (answer) => relay(answer, response).catch(drop));
    onward.on("error", drop);
    relayed.add(response);
    response.on("close", () => {
      relayed.delete(response);
      onward.destroy();
    });
    request.pipe(onward);
  });
  server.keepAliveTimeout = 0; // or a request could meet a connection that is just closing
  await once(server.listen(0, "127.0.0.1"), "listening");

  return {
    port: server.address().port,
    errors,
    cut() {
      isCut = true;
      for (const response of relayed) response.destroy();
    },
    reconnect() {
      isCut = false;
    },
    close: () => server.close().closeAllConnections(),
  };
}
