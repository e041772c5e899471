/* global document, Image, location, self */
import { drivers } from "./drivers.mjs";
import { startProxy } from "./proxy.mjs";
import { eventually } from "./wait.mjs";

// A User has a browser, and a proxy that leads to one node.
export class User {
  static async start(engine, host, node) {
    const user = new User();
    user.proxy = await startProxy(node);
    user.driver = await drivers[engine]();
    user.url = `http://${host}:${user.proxy.port}`;
    return user;
  }

  close() {
    return this.driver.close().finally(this.proxy.close);
  }

  until(condition, ...args) {
    return eventually(`${condition} ${args}`, () => this.driver.evaluate(condition, ...args));
  }

  sees(words) {
    return this.until((words) => document.body.innerText.includes(words), words);
  }

  // colorsOnScreen returns each as "RED GREEN BLUE". The browser decodes its own screenshot.
  async colorsOnScreen() {
    return this.driver.evaluate(async (png) => {
      const image = Object.assign(new Image(), { src: "data:image/png;base64," + png });
      await image.decode();
      const { width, height } = image;
      const canvas = Object.assign(document.createElement("canvas"), { width, height }).getContext("2d");
      canvas.drawImage(image, 0, 0);
      const pixels = new Set(new Uint32Array(canvas.getImageData(0, 0, width, height).data.buffer));
      return Array.from(pixels, (pixel) => new Uint8Array(Uint32Array.of(pixel).buffer, 0, 3).join(" "));
    }, await this.driver.screenshot());
  }

  async visit(path) {
    await this.driver.goto(this.url + path);
    await this.until(() => self.isWatched);
  }

  async click(selector) {
    await this.until((selector) => document.querySelector(selector).getClientRects().length > 0, selector);
    await this.driver.click(selector);
  }

  // edit opens the visual editor, with the cursor at the end.
  async edit(page) {
    await this.visit(`/${page}?edit`);
    await this.until(() => document.activeElement.matches(".v-text .cm-content"));
    await this.driver.press("Control", "End");
  }

  // switchEditor presses the button with a label, and waits until a field has the focus.
  async switchEditor(label, field) {
    await this.driver.evaluate((label) => Array.from(document.querySelectorAll("button")).find((button) => button.innerText.trim() === label).click(), label);
    await this.until((field) => document.activeElement.matches(field), field);
  }

  async type(text) {
    for (const key of text) await this.driver.press(key === "\n" ? "Enter" : key);
  }

  async save() {
    await this.driver.press("Control", "s");
    await this.until(() => location.search !== "?edit" && document.readyState === "complete");
  }
}
