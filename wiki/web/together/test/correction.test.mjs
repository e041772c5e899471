// Two people correct one figure or word, key by key. No text may come of it that neither has written.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Meeting } from "./meeting.mjs";

/** By how many milliseconds the second writer is later. At the last, they have seen the first one's correction. */
const delays = [0, 100, 250, 600, 900, 1100, 2500];

/** Returns the text of each writer, and the questions that they have been asked. */
async function correct([annsPage, annsKeys], [bobsPage, bobsKeys], delay) {
  const meeting = new Meeting(annsPage, bobsPage), [ann, bob] = meeting.tabs;
  ann.type(annsKeys);
  bob.type(bobsKeys, delay);
  await meeting.pass(delay + 3500);
  return { texts: meeting.texts, asked: [...ann.question.shown, ...bob.question.shown] };
}

test("equal corrections count once", async () => {
  for (const [want, ann, bob = ann] of [
    ["April 23", ["April ‹16›", "23"]],
    ["April 18", ["April ‹16›", "18"], ["April 1‹6›", "8"]],
    ["April 18", ["April ‹16›", "18"], ["April 16¦", "⌫8"]],
    ["April 18", ["April 16¦", "⌫……………………8"]],
    ["April 23", ["April 16¦", "⌫⌫23"]],
    ["2.50 euros", ["1¦.50 euros", "⌫2"]],
    ["四月二十三日", ["四月‹十六›日", "二十三"]],
    ["on Friday", ["on ‹Monday›", "Friday"]],
  ]) {
    for (const delay of delays) assert.deepEqual(await correct(ann, bob, delay), { texts: [want, want], asked: [] }, `${bob} after ${delay}`);
  }
});

test("so do an added digit, and several words", async () => {
  for (const [want, ...both] of [["160 euros", "16¦ euros", "0"], ["on May 3", "on ‹April 16›", "May 3"]]) {
    assert.deepEqual(await correct(both, both, 100), { texts: [want, want], asked: [] });
  }
});

test("of different corrections, the later is asked about or replaces the figure", async () => {
  for (const [page, annsKeys, bobsKeys] of [["April ‹16›", "13", "14"], ["April 16¦", "⌫3", "⌫4"]]) {
    for (const delay of delays) {
      const { texts, asked } = await correct([page, annsKeys], [page, bobsKeys], delay);
      assert.deepEqual(asked, delay < 1100 ? [{ own: "April 14", shared: "April 13" }] : []);
      assert.deepEqual(texts, [asked[0]?.shared ?? "April 14", "April 14"]);
    }
  }
});

test("corrections of different digits do not add up", async () => {
  const { asked } = await correct(["April ‹1›6", "2"], ["April 1‹6›", "8"], 100);
  assert.deepEqual(asked, [{ own: "April 18", shared: "April 26" }]);
});

test("a correction in a row that another moves goes to the merge whole", async () => {
  const page = "| a | b |\n|-|-|\n| Yes | 19¦ |\n| No | 0 |\n";
  for (const [keys, want] of [["⌫……8", "18"], ["⌫⌫", ""]]) {
    const meeting = new Meeting(page, page), [ann, bob] = meeting.tabs;
    ann.writer.do("@Alt-ArrowDown");
    bob.type(keys);
    await meeting.pass(3500);
    assert.deepEqual(bob.question.shown, [{ own: page.replace("19¦", want), shared: ann.writer.text }]);
  }
});

test("new text waits for no pause, and a correction not for long", async () => {
  for (const [page, keys, after, want] of [
    ["room 4¦", ", 123456789", 900, /^room 4, 12/],
    ["a¦", " tx⌫extbooks", 1100, /^a tex/],
    ["April ‹16›", "23 or a bit later", 700, /^April 23 /],
    ["‹pi›", "3".repeat(30), 3400, /^333/],
  ]) {
    const meeting = new Meeting(page, page);
    meeting.tabs[0].type(keys);
    await meeting.pass(after);
    assert.match(meeting.texts[1], want);
  }
});

/** Returns a meeting in which Bob is asked about his 14 and Ann's 13. */
async function clash() {
  const meeting = new Meeting("May ‹12›\n", "May ‹12›\n"), [ann, bob] = meeting.tabs;
  ann.type("13");
  bob.type("14", 100);
  await meeting.pass(2000);
  assert.ok(bob.question.isOpen);
  return { meeting, ann, bob };
}

test("a question follows both texts, and is answered once", async () => {
  const { meeting, ann, bob } = await clash();
  ann.type(" or so");
  bob.type(" at");
  await meeting.pass(2000);
  assert.deepEqual(bob.question.shown.at(-1), { own: "May 14 at\n", shared: "May 13 or so\n" });
  bob.question.keepOwn();
  bob.type(" noon");
  await meeting.pass(2000);
  assert.deepEqual([...meeting.texts, bob.question.isOpen], ["May 14 at noon\n", "May 14 at noon\n", false]);
});

test("an answer drops no words that the question has not shown", async () => {
  const { meeting, ann, bob } = await clash();
  bob.question.keepOwn();
  bob.type("!");
  ann.type("?");
  await meeting.pass(2000);
  assert.deepEqual([...meeting.texts, bob.question.isOpen], ["May 13?\n", "May 14!\n", true]);
});

test("a question goes when the texts agree", async () => {
  const { meeting, ann, bob } = await clash();
  ann.type("⌫4");
  await meeting.pass(2000);
  assert.deepEqual([...meeting.texts, bob.question.isOpen], ["May 14\n", "May 14\n", false]);
});
