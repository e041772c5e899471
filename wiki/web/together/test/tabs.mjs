// Visual editors in one session, without a browser or a node.
import assert from "node:assert/strict";
import { Transaction } from "@codemirror/state";
import { Writer } from "../../visual/test/writer.mjs";
import { snap } from "../../visual/edit/motion.js";
import { Binding } from "../binding.js";
import { cross, listOf, pack } from "../changes.js";
import { Client } from "../client.js";

globalThis.fieldOf = () => new EventTarget();

export class Editor extends Writer {
  isVisual = true;
  isComposing = false;

  asPageEditor() {
    return {
      text: () => this.text,
      selection: () => this.state.selection.main,
      isVisual: () => this.isVisual,
      isComposing: () => this.isComposing,
      showCursors() {},
      onSwitch() {},
      onChange: (listener) => { this.onChange = listener; },
      apply: (changes, moved) => {
        const selection = moved && { anchor: moved.from, head: moved.to };
        this.dispatch({ changes, selection, annotations: Transaction.addToHistory.of(false), filter: false });
        if (this.isVisual) this.dispatch({ selection: snap(this.state, this.state.selection.main) });
      },
    };
  }

  /** Puts words in place of some characters before the cursor, as a textarea or an input method does. */
  put(insert, replaced = 0) {
    const { to } = this.state.selection.main, from = to - replaced;
    this.dispatch({ changes: { from, to, insert }, selection: { anchor: from + insert.length }, filter: false });
  }

  take(transaction) {
    super.take(transaction);
    if (transaction.docChanged) this.onChange(listOf(transaction.changes));
  }
}

class Tab extends Editor {
  constructor(text, log) {
    super(text);
    this.log = log;
    this.heard = 0;
    this.client = new Client(text);
    this.binding = new Binding(null, this.asPageEditor(), this.client, () => {}, new AbortController().signal);
  }

  // send appends the next change to the log, as a host does.
  send() {
    const next = this.client.next();
    if (!next) return;
    const changes = this.log.slice(this.heard).reduce((own, entry) => cross(own, entry.changes).own, next.changes);
    this.log.push({ tab: this, seq: next.seq, changes });
  }

  hear() {
    this.binding.hear(this.log.slice(this.heard).map(({ tab, seq, changes }) => ({ seq: tab === this ? seq : 0, changes: pack(changes) })));
    this.heard = this.log.length;
  }
}

export function openTabs(text, count) {
  const log = [];
  return Array.from({ length: count }, () => new Tab(text, log));
}

/** Lets the changes of tabs reach the host in this order, and returns the text that all have in the end. */
export function settle(...tabs) {
  while (tabs.some(({ client }) => !client.isConfirmed)) {
    tabs.forEach((tab) => tab.send());
    tabs.forEach((tab) => tab.hear());
  }
  for (const tab of tabs) assert.equal(tab.text, tabs[0].client.confirmed.toString());
  return tabs[0].text;
}
