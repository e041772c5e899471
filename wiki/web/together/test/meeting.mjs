// Whole sessions on a simulated clock. A stand-in for the node orders changes as a host does, and merges only equal texts.
import "../../visual/test/messages.mjs";
import { collides, cross, pack, setOf, unpack } from "../changes.js";
import { Client } from "../client.js";
import { Session } from "../session.js";
import { Editor } from "./tabs.mjs";

/** In milliseconds. */
const time = { step: 10, oneWay: 80, key: 140, pulse: 2000 };

function merge({ own, shared, choices }) {
  const text = own === shared ? own : choices?.[0];
  const from = (old) => old === text ? [] : [[0, old.length, text]];
  return text === undefined ? { conflicts: [{ own, shared }] } : { from_own: from(own), from_shared: from(shared) };
}

Object.assign(globalThis, {
  document: { addEventListener() {} },
  addEventListener() {},
  BroadcastChannel: EventTarget, // a real one would keep the process alive
  button() {},
  element: () => new EventTarget(),
  tabStream: { update() {} },
  post: async (_, request) => ({ body: merge(request) }),
});

class Question {
  /** All that the writer has been shown. */
  shown = [];
  isOpen = false;

  ask(conflicts) {
    this.shown.push(...conflicts);
    this.isOpen = true;
    return new Promise((resolve) => { this.keepOwn = () => resolve(this.answersTo(conflicts)); });
  }

  answersTo(conflicts) {
    return conflicts.map(({ own }) => own);
  }

  close() {
    this.isOpen = false;
  }
}

class Tab extends Session {
  constructor(text, meeting) {
    const writer = new Editor(text);
    super(null, writer.asPageEditor(), { ticket: "0", client: new Client(text) }, () => {});
    this.writer = writer;
    this.meeting = meeting;
    this.keeper = { keep() {}, keepSoon() {} };
    this.question = this.merger.question = new Question();
  }

  follow() {}

  hearEntries(entries, version, others) {
    this.hear({ entries, ticket: String(version), writers: [{ own: true }, ...others] });
  }

  async post({ seq, changes }) {
    this.sent.at = performance.now();
    const version = Number(this.ticket), { length } = this.client.confirmed;
    if (seq) setTimeout(() => this.meeting.submit(this, seq, version, unpack(changes, length)), time.oneWay);
  }

  /** Presses keys one by one, after a delay. ⌫ is Backspace, and … presses nothing. */
  type(keys, delay = 0) {
    [...keys].forEach((key, i) => setTimeout(() => {
      if (key === "…") return;
      if (key === "⌫") this.writer.put("", 1);
      else if (this.writer.isVisual) this.writer.do(key === "\n" ? "@Enter" : key);
      else this.writer.put(key);
    }, delay + i * time.key));
  }
}

export class Meeting {
  log = [];
  now = 0;
  timers = [];

  /** Each page is the same text, with the selection of one writer. The clock of an earlier meeting stops. */
  constructor(...pages) {
    performance.now = Date.now = () => this.now;
    globalThis.setTimeout = (run, ms = 0) => this.timers.push({ run, at: this.now + ms });
    globalThis.setInterval = (run, ms) => this.timers.push({ run, at: this.now + ms, every: ms });
    this.tabs = pages.map((page) => {
      const { text, state } = new Editor(page), tab = new Tab(text, this);
      tab.writer.select(state.selection.main.anchor, state.selection.main.head);
      tab.head = state.selection.main.head;
      return tab;
    });
    for (const tab of this.tabs) {
      tab.hearEntries([], 0, this.othersOf(tab));
      setInterval(() => this.tell(tab, []), time.pulse);
    }
  }

  othersOf(tab) {
    return this.tabs.filter((other) => other !== tab).map(({ head }) => ({ head }));
  }

  tell(tab, entries) {
    const version = this.log.length, others = this.othersOf(tab);
    setTimeout(() => tab.hearEntries(entries, version, others), time.oneWay);
  }

  submit(sender, seq, version, changes) {
    for (const newer of this.log.slice(version)) {
      const isEqual = JSON.stringify(pack(changes)) === JSON.stringify(pack(newer));
      if (!collides(changes, newer)) changes = cross(changes, newer).own;
      else if (isEqual) changes = setOf([], newer.newLength);
      else return;
    }
    this.log.push(changes);
    for (const tab of this.tabs) tab.head = changes.mapPos(tab.head);
    changes.iterChangedRanges((_, __, ___, end) => { sender.head = end; });
    for (const tab of this.tabs) this.tell(tab, [{ seq: tab === sender ? seq : 0, changes: pack(changes) }]);
  }

  get texts() {
    return this.tabs.map(({ writer }) => writer.text);
  }

  async pass(ms) {
    for (let passed = 0; passed < ms; passed += time.step) {
      this.now += time.step;
      for (const timer of this.timers.filter(({ at }) => at <= this.now)) {
        timer.at += timer.every ?? Infinity;
        timer.run();
      }
      await new Promise(setImmediate);
    }
  }
}
