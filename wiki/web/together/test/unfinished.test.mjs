// What one writer has not finished does no harm to what another writes meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Meeting } from "./meeting.mjs";

test("Enter behind a typist leaves them their sentence", async () => {
  for (const [page, want, isVisual = true] of [
    ["We¦\n\nEnd\n", "We ask the council.\n\nMei objects.\n\nEnd\n"],
    ["We¦\n", "We ask the council.\n\nMei objects.\n"],
    ["We¦", "We ask the council.\n\nMei objects.\n"],
    ["- [ ] We¦\n- [ ] End\n", "- [ ] We ask the council.\n- [ ] Mei objects.\n- [ ] End\n"],
    ["1. We¦\n2. End\n", "1. We ask the council.\n2. Mei objects.\n2. End\n"],
    ["We¦\nEnd\n", "We ask the council.\nMei objects.\nEnd\n", false],
  ]) {
    for (let delay = 300; delay < 1200; delay += 110) {
      const meeting = new Meeting(page, page), [ann, bob] = meeting.tabs;
      bob.writer.isVisual = isVisual;
      ann.type(" ask the council.");
      bob.type("\nMei objects.", delay);
      await meeting.pass(4000);
      assert.deepEqual(meeting.texts, [want, want], `${JSON.stringify(meeting.texts)} after ${delay}`);
    }
  }
});

test("two who type at the end of a line do not mix their letters", async () => {
  const meeting = new Meeting("a¦\n", "a¦\n"), [ann, bob] = meeting.tabs;
  ann.type("xxxxxx");
  bob.type("yyyyyy", 50);
  await meeting.pass(2000);
  assert.match(meeting.texts[0], /^a(x{6}y{6}|y{6}x{6})\n$/);
});

test("a half-typed block of code leaves the tasks below it tasks", async () => {
  for (let delay = 0; delay < 2000; delay += 190) {
    const meeting = new Meeting("Run¦\n\n- [ ] a\n", "Run\n\n- [ ] a¦\n"), [ann, bob] = meeting.tabs;
    ann.writer.isVisual = false;
    ann.type("\n```sh\nls\n```\nok");
    bob.type("\nb", delay);
    await meeting.pass(3500);
    const want = "Run\n```sh\nls\n```\nok\n\n- [ ] a\n- [ ] b\n";
    assert.deepEqual(meeting.texts, [want, want], `after ${delay}`);
  }
});

test("fences stay in pairs", async () => {
  for (const [page, keys, want] of [
    ["a¦", "\n~~~", "a\n~~~\n~~~"],
    ["a¦", "\n> ```", "a\n> ```\n> ```"],
    ["a¦", "\n````\n```\n````", "a\n````\n```\n````"],
    ["a¦", "\n```⌫⌫⌫b", "a\nb"],
    ["a¦", " ```", "a ```"],
    ["```\na¦", "\n```", "```\na\n```"],
    ["a¦\nb\n```", "\n```", "a\n```\nb\n```"],
    ["a¦\n```go\nb\n```", "\n```", "a\n```\n```\n```go\nb\n```"],
  ]) {
    const meeting = new Meeting(page), [ann] = meeting.tabs;
    ann.writer.isVisual = false;
    ann.type(keys);
    await meeting.pass(2500);
    assert.deepEqual(meeting.texts, [want]);
  }
});

test("a lent fence gives way to what the writer types, while another types above", async () => {
  // A step is keys, or a pattern to put the cursor behind, or a number of characters to delete at once.
  for (const [page, steps, want] of [
    ["a¦\nmake\nz", ["\n```", /make/, "\n```\nok"], "a\n```\nmake\n```\nok\nz"],
    ["a¦\nmake\nz", ["\n````sh", /make/, "\n````"], "a\n````sh\nmake\n````\nz"],
    ["a\nmake¦\nz", ["\n```", /a/, "\n```sh"], "a\n```sh\nmake\n```\nz"],
    ["a¦\nmake\n```go\nb\n```", ["\n```", /make/, "\n```"], "a\n```\nmake\n```\n```go\nb\n```"],
    ["a¦\nz", ["\n```one``` inline"], "a\n```one``` inline\nz"],
    ["a¦\nz", ["\n```", 3], "a\n\nz"],
    ["a¦\nz", ["\n```", 4], "a\nz"],
    ["a¦\nz", ["\n```", /```\n/, 4], "a\nz"],
    ["a¦\nz", ["\n```sh\nls", /sh/, 6], "a\nls\nz"],
    ["a¦\nz", ["\n```", /a\n/, "b "], "a\nb ```\nz"],
    ["a¦\nz", ["\n```sh\nls", /```/, "`"], "a\n````sh\nls\n````\nz"],
    ["a¦\nz", ["\n```sh\nls", /```/, "`", /ls/, "\n````"], "a\n````sh\nls\n````\nz"],
    ["a¦\nz", ["\n```", /```\n```/, 4, /z/, "\n```"], "a\n```\nz\n```"],
    ["a¦\nz", ["\n```\nls", /z/, "\n```\ncd"], "a\n```\nls\n```\nz\n```\ncd\n```"],
    ["```¦\na\n```\n```go\nb\n```", [/```/, "⌫`"], "```\na\n```\n```go\nb\n```"],
  ]) {
    const meeting = new Meeting(`T\n\n${page}\n`, `T¦\n\n${page.replace("¦", "")}\n`), [ann, bob] = meeting.tabs;
    ann.writer.isVisual = false;
    bob.type("12345678", 400);
    for (const step of steps) {
      if (typeof step === "string") ann.type(step);
      else if (typeof step === "number") ann.writer.put("", step);
      else {
        const found = step.exec(ann.writer.text), end = found.index + found[0].length;
        ann.writer.dispatch({ selection: { anchor: end }, filter: false });
      }
      await meeting.pass(typeof step === "string" ? step.length * 150 : 10);
    }
    await meeting.pass(1500);
    assert.deepEqual(meeting.texts, Array(2).fill(`T12345678\n\n${want}\n`));
  }
});

test("the visual editor leaves a fence open that another has yet to close", async () => {
  const meeting = new Meeting("```\nls\n\nEnd¦\n");
  meeting.tabs[0].type("s\nhere");
  await meeting.pass(1500);
  assert.deepEqual(meeting.texts, ["```\nls\n\nEnds\nhere\n"]);
});

test("the spelling of an input method is not sent, not late, and no step of undo", async () => {
  const meeting = new Meeting("a ¦b\n", "a b¦\n"), [ann, bob] = meeting.tabs;
  Object.assign(ann.writer, { isVisual: false, isComposing: true });
  ann.type("nihao");
  bob.type("cd", 6000);
  await meeting.pass(7000);
  assert.deepEqual(meeting.texts, ["a nihaob\n", "a bcd\n"]);
  ann.writer.put("你好", 5);
  ann.writer.isComposing = false;
  await meeting.pass(1500);
  assert.deepEqual(meeting.texts, ["a 你好bcd\n", "a 你好bcd\n"]);
  const { doc } = ann.client;
  assert.equal(ann.binding.history.take("undo", doc).apply(doc).toString(), "a bcd\n");
});

test("a word that the keyboard never ends is sent after a while, or for its writer's Save", async () => {
  for (const saves of [false, true]) {
    const meeting = new Meeting("a¦\n", "¦a\n"), [ann] = meeting.tabs;
    ann.writer.isComposing = true;
    ann.type("b");
    await meeting.pass(500);
    if (saves) ann.isConfirmedSoon();
    await meeting.pass(saves ? 500 : 15500);
    assert.deepEqual(meeting.texts, ["ab\n", "ab\n"]);
  }
});
