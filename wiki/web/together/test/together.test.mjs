// Tests what needs no browser. With ERWIK_UPDATE=1, it writes the examples by which Go's changes are compared with CodeMirror's.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { collides, corrections, cross, joined, pack, setOf, textOf, touch, unpack } from "../changes.js";
import { Client } from "../client.js";
import { Delay } from "../delay.js";
import { History } from "../undo.js";

const examples = new URL("../../../../team/together/changeset/testdata/codemirror.jsonl", import.meta.url);
const letters = ["a", "b", " ", "\n", "é", "中", "😀", "𠀀"];

/** Returns a seeded function for whole numbers below a limit. */
function randomOf(seed) {
  return (limit) => (seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0, (seed >>> 8) % limit);
}

const wordOf = (random, most) => Array.from({ length: random(most + 1) }, () => letters[random(letters.length)]).join("");

function changesOf(random, text) {
  const characters = Array.from(text);
  const places = Array.from({ length: 2 * (1 + random(3)) }, () => characters.slice(0, random(characters.length + 1)).join("").length);
  places.sort((a, b) => a - b);
  const changes = [];
  for (let i = 0; i < places.length; i += 2) changes.push({ from: places[i], to: places[i + random(2)], insert: wordOf(random, 2) });
  return joined(setOf(changes, text.length));
}

test("the examples for Go are what CodeMirror computes", () => {
  const random = randomOf(1);
  const lines = Array.from({ length: 1000 }, () => {
    const text = wordOf(random, 7), early = changesOf(random, text), late = changesOf(random, text);
    const { own, theirs } = cross(late, early);
    const result = own.apply(early.apply(textOf(text))).toString();
    assert.equal(theirs.apply(late.apply(textOf(text))).toString(), result);
    const overlap = [collides(late, early), touch(textOf(text), late, early)];
    return JSON.stringify([text, pack(early), pack(late), pack(own), pack(theirs), result, ...overlap]) + "\n";
  }).join("");
  if (process.env.ERWIK_UPDATE) writeFileSync(examples, lines);
  assert.equal(readFileSync(examples, "utf8"), lines);
});

test("tabs agree with the host, also after they were restored from older drafts", () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = randomOf(seed), log = [], lastSeq = [0, 0, 0];
    const tabs = lastSeq.map(() => ({ client: new Client("one"), heard: 0, draft: null }));
    let text = textOf("one");
    const send = (id) => {
      const change = tabs[id].client.next();
      if (!change || change.seq <= lastSeq[id]) return;
      const changes = log.slice(tabs[id].heard).reduce((own, entry) => cross(own, unpack(entry.changes, own.length)).own, change.changes);
      log.push({ id, seq: lastSeq[id] = change.seq, changes: pack(changes) });
      text = changes.apply(text);
    };
    const hear = (id) => {
      for (const entry of log.slice(tabs[id].heard)) tabs[id].client.hear({ changes: entry.changes, seq: entry.id === id ? entry.seq : 0 });
      tabs[id].heard = log.length;
    };
    for (let step = 0; step < 60; step++) {
      const id = random(3), tab = tabs[id], act = random(12);
      if (act < 4) tab.client.edit(changesOf(random, tab.client.doc.toString()));
      else if (act < 7) send(id);
      else if (act < 10) hear(id);
      else if (act < 11) tab.draft = { stored: tab.client.store(), heard: tab.heard };
      else if (tab.draft) tabs[id] = { client: Client.restore(tab.draft.stored), heard: tab.draft.heard, draft: null };
    }
    for (let round = 0; round < 8; round++) for (const act of [hear, send]) [0, 1, 2].forEach(act);
    for (const { client } of tabs) assert.deepEqual([client.isConfirmed, client.doc.toString()], [true, text.toString()], `seed ${seed}`);
  }
});

test("words that are typed at one place at once stay whole", () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = randomOf(seed), log = [];
    const tabs = ["alpha", "XRAY", "012"].map((word) => ({ word, typed: 0, cursor: 0, heard: 0, sent: 0, client: new Client("") }));
    for (let step = 0; step < 300; step++) {
      const tab = tabs[random(3)], { client } = tab, act = random(3);
      if (act === 0 && tab.typed < tab.word.length) {
        client.edit(setOf([{ from: tab.cursor, to: tab.cursor++, insert: tab.word[tab.typed++] }], client.doc.length));
      } else if (act === 1 && client.next()?.seq > tab.sent) {
        const changes = log.slice(tab.heard).reduce((own, entry) => cross(own, unpack(entry.changes, own.length)).own, client.next().changes);
        log.push({ tab, seq: tab.sent = client.next().seq, changes: pack(changes) });
      } else if (act === 2 && tab.heard < log.length) {
        const entry = log[tab.heard++];
        tab.cursor = client.hear({ changes: entry.changes, seq: entry.tab === tab ? entry.seq : 0 }).mapPos(tab.cursor, -1);
      }
    }
    const text = tabs[0].client.doc.toString();
    for (const { word } of tabs) assert.ok(text.includes(word), `seed ${seed}: ${text}`);
  }
});

test("undo leaves the words of others, also within one's own", () => {
  const history = new History();
  const typed = setOf([{ from: 0, to: 0, insert: "mine" }], 0), theirs = setOf([{ from: 2, to: 2, insert: "X" }], 4);
  history.edit(typed, textOf(""), 0);
  history.hear(theirs);
  const undone = history.take("undo", textOf("miXne")).apply(textOf("miXne"));
  assert.equal(undone.toString(), "X");
  assert.equal(history.take("redo", undone).apply(undone).toString(), "miXne");
});

test("what no page can hold is found", () => {
  const set = setOf([{ from: 0, to: 0, insert: "\ufeffa\r\n😀\ud83d\0\ufeff" }], 0), text = set.apply(textOf(""));
  assert.equal(setOf(corrections(set), text.length).apply(text).toString(), "a\n😀\ufeff");
});

/** Returns a client that has sent some changes. */
function clientWith(text, changes) {
  const client = new Client(text);
  client.edit(unpack(changes, text.length));
  client.next();
  return client;
}

test("only keys in flight are merged by characters", () => {
  const client = clientWith("May 12\n\nend", [[5, 6, "4"]]);
  const [replacing, near, far] = [[5, 6, "3"], [0, 0, "On "], [11, 11, "!"]].map((change) => [{ changes: [change] }]);
  assert.deepEqual([replacing, near, far].map((entries) => client.mustMerge(entries)), [true, false, false]);
  client.markLate();
  assert.deepEqual([replacing, near, far].map((entries) => client.mustMerge(entries)), [true, true, false]);
  assert.deepEqual(client.textsToMerge(replacing), { base: "May 12\n\nend", own: "May 14\n\nend", shared: "May 13\n\nend" });
});

test("a change that the host has is part of the base of a merge", () => {
  const client = clientWith("a", [[1, 1, " b"]]);
  client.edit(unpack([[3, 3, " c"]], 3));
  const entries = [{ seq: 1, changes: [[1, 1, " b"]] }, { changes: [[0, 0, "x "]] }];
  assert.deepEqual(client.textsToMerge(entries), { base: "a b", own: "a b c", shared: "x a b" });
});

test("a change that reaches the host after a merge has replaced it is taken back, also after a reload", () => {
  const merged = clientWith("a", [[1, 1, " b"]]);
  merged.takeMerged([{ changes: [[0, 0, "x "]] }], [[3, 3, " b"]]);
  for (const client of [Client.restore(merged.store()), merged]) {
    const overtaken = { seq: 1, changes: [[3, 3, " b"]] };
    assert.equal(client.textsToMerge([overtaken]).shared, "x a");
    assert.ok(client.hear(overtaken).empty);
    for (let own = client.next(); own; own = client.next()) client.hear({ seq: own.seq, changes: pack(own.changes) });
    assert.deepEqual([client.confirmed.toString(), client.doc.toString()], ["x a b", "x a b"]);
  }
});

test("a slow line's usual delay is no wait, but sleep is", () => {
  const [near, slow, learned] = [100, 2500, 100].map((pause) => {
    const delay = new Delay();
    delay.heard({ writers: [], pause }, 0);
    return delay;
  });
  near.confirmed(60000);
  for (const waited of [4000, 5000, 4000]) learned.confirmed(waited);
  assert.deepEqual([near, slow, learned].map((delay) => delay.isLate(8000, 1000)), [true, false, false]);
  assert.deepEqual([near.isLate(200, 2000), near.isLate(200, 60000)], [false, true]);
});
