// The editor reads titles and cells as the node does. The tests of wiki/markdown use the same examples.
import "./messages.mjs";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { readBlocks } from "../markdown/blocks.js";
import { inlineParser } from "../markdown/inline-syntax.js";
import { readTable } from "../markdown/table.js";
import { titleProperty } from "../markdown/title-property.js";
import { titlePlace } from "../markdown/title.js";

const examples = (name) => JSON.parse(readFileSync(new URL("../../../markdown/testdata/" + name, import.meta.url)));

test("a title in the properties is changed where it stands", () => {
  for (const { text, title, newTitle, newText } of examples("titles.json")) {
    const property = titleProperty(text, titlePlace(text));
    assert.equal(property?.words ?? "", title, text);
    if (title) assert.equal(text.slice(0, property.from) + property.write(newTitle) + text.slice(property.to), newText);
  }
});

test("a bar in a link, a formula or code ends no cell", () => {
  for (const { row, cells } of examples("cells.json")) {
    for (const [first, margin] of [["", ""], ["> ", "> "], ["1. ", "   "]]) {
      const source = `${first}${row}\n${margin}|-|-|-|\n${margin}${row}`;
      const [block] = readBlocks(source, { parser: inlineParser(new Set()), isStart: true, isEnd: true, number: 0 }).blocks;
      assert.equal(block.kind, "table", source);
      const read = readTable(block.origin).rows.map((line) => line.cells.map(({ from, to }) => source.slice(from, to).trim()));
      assert.deepEqual(read, [cells, cells]);
    }
  }
});
