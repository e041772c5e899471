// The editor reads titles and cells as the node does. The tests of wiki/markdown use the same examples.
import "./messages.mjs";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { ChangeSet, Text } from "@codemirror/state";
import { readBlocks } from "../markdown/blocks.js";
import { inlineParser } from "../markdown/inline-syntax.js";
import { readTable } from "../markdown/table.js";
import { changesOfTitle, titleProperty } from "../markdown/title-property.js";
import { titlePlace } from "../markdown/front-matter.js";

const examples = (name) => JSON.parse(readFileSync(new URL("../../../markdown/testdata/" + name, import.meta.url)));

const retitling = (text, words) => ChangeSet.of(changesOfTitle(text, titleProperty(text, titlePlace(text)), words), text.length);
const applied = (text, changes) => changes.apply(Text.of(text.split("\n"))).toString();

test("new quotes enclose what another writer types meanwhile", () => {
  const text = "---\ntitle: Plan B\n---\n";
  for (const [other, want] of [["Our Plan B", "Our Plan: B"], ["Plan B2", "Plan: B2"]]) {
    for (const isFirst of [false, true]) {
      const [mine, theirs] = [retitling(text, "Plan: B"), retitling(text, other)];
      assert.equal(applied(text, mine.compose(theirs.map(mine, isFirst))), `---\ntitle: "${want}"\n---\n`);
    }
  }
});

test("a title in the properties is changed where it stands", () => {
  for (const { text, title, newTitle, newText } of examples("titles.json")) {
    const property = titleProperty(text, titlePlace(text));
    assert.equal(property?.words ?? "", title, text);
    if (title) assert.equal(applied(text, retitling(text, newTitle)), newText);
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
