// Keeps the editor on the screen and the client's text the same, in both directions.
/* global fieldOf, say */
import { atCursor, corrections, cross, listOf, setOf, textOf, unpack } from "./changes.js";
import { Correction, selectionInReplacement } from "./correction.js";
import { LentFence } from "./fence.js";
import { belowTypist, lacksLastBreak, selectionAtLineEnd } from "./lineend.js";
import { movedSelection, Moves } from "./moves.js";
import { leastChanges } from "./narrow.js";
import { History, takeUndoKeys } from "./undo.js";

/** @import { ChangeSet } from "@codemirror/state" */
/** @import { Change, Range } from "../visual/interface.js" */
/** @import { Packed } from "./changes.js" */
/** @import { Client, Entry } from "./client.js" */

export class Binding {
  /**
   * Shows the client's text. If the editor has that already, the cursor and the history stay.
   * @param {HTMLFormElement} form
   * @param {PageEditor} editor
   * @param {Client} client
   * @param {() => void} onEdit hears of each change by the writer.
   * @param {AbortSignal} ended
   */
  constructor(form, editor, client, onEdit, ended) {
    this.form = form;
    this.editor = editor;
    this.client = client;
    this.onEdit = onEdit;
    this.field = fieldOf(form, "text");
    this.history = new History();
    this.moves = new Moves();
    this.correction = new Correction();
    this.fence = new LentFence((change) => this.addToKey(change));
    this.isApplying = false;
    /** @type {number[]} The cursors of the other writers, in the confirmed text. */
    this.cursors = [];
    /** @type {ChangeSet | null} What the writer has changed since `watch`. */
    this.watched = null;
    if (editor.text() !== client.doc.toString()) editor.load(client.doc.toString());
    editor.onChange((changes) => {
      if (!this.isApplying && !ended.aborted) this.notice(changes);
    });
    editor.onSwitch(() => {
      this.history = new History();
      this.fence.forget();
    });
    takeUndoKeys(this.field, (direction) => this.step(direction), ended);
    this.field.addEventListener("compositionend", ({ data }) => {
      this.history.endWord();
      if (data) this.pairFence(true); // many keyboards compose a backtick
    }, { signal: ended });
  }

  /** @param {Change[]} list */
  notice(list) {
    const { doc } = this.client;
    const least = leastChanges(atCursor(list, doc, this.editor.selection().to), doc);
    const changes = belowTypist(least, doc, this.cursors.map((at) => this.client.placeOf(at)));
    if (!this.editor.isVisual()) this.noticeInSource(changes);
    this.moves.edit(changes);
    this.record(this.correction.edit(changes, doc, performance.now()));
    if (this.correction.isOpen) this.client.markCorrection();
    if (corrections(changes).length > 0) queueMicrotask(() => this.correct()); // once the editor has done with the key
  }

  /** @param {ChangeSet} changes are the writer's in the Markdown editor, and not yet recorded. */
  noticeInSource(changes) {
    const isComposing = this.editor.isComposing(), grown = changes.newLength - changes.length;
    this.history.edit(changes, this.client.doc, performance.now(), isComposing);
    this.fence.edit(changes, this.client.doc, this.editor.selection().to);
    if (!isComposing) queueMicrotask(() => this.pairFence(grown === 1));
  }

  /** @param {boolean} isKey is whether the writer has added one character. */
  pairFence(isKey) {
    this.fence.pair(this.client.doc, this.editor.selection().to, isKey);
  }

  /**
   * Adds a change to the last key. Both are sent together, and undone together.
   * @param {Change} change
   */
  addToKey(change) {
    const { doc } = this.client, { from, to } = this.editor.selection();
    const changes = setOf([change], doc.length);
    this.history.edit(changes, doc, this.history.editedAt);
    this.moves.edit(changes);
    this.record(changes);
    this.apply(changes, { from: changes.mapPos(from), to: changes.mapPos(to) });
  }

  /** @param {ChangeSet} changes */
  record(changes) {
    this.client.edit(changes);
    this.watched &&= this.watched.compose(changes);
    this.onEdit();
  }

  /** Ends the text with a line break if the writer types there in company, so that belowTypist has its place. */
  endLastLine() {
    const { pending, doc: { length } } = this.client;
    if (this.cursors.length === 0 || this.editor.isComposing() || !lacksLastBreak(pending)) return;
    const changes = setOf([{ from: length, to: length, insert: "\n" }], length);
    this.record(changes);
    this.show(changes);
  }

  correct() {
    const changes = setOf(corrections(this.client.pending), this.client.doc.length);
    this.record(changes);
    this.show(changes);
  }

  /** @param {"undo" | "redo"} direction */
  step(direction) {
    const changes = this.editor.isLocked() ? undefined : this.history.take(direction, this.client.doc);
    if (!changes) return;
    if (typeof changes === "string") return say(this.form, changes);
    this.moves.edit(changes);
    this.record(changes);
    this.apply(changes);
    changes.iterChangedRanges((_, __, ___, end) => this.field.setSelectionRange(end, end));
  }

  /** @param {ChangeSet} changes @param {Range} [selection] */
  apply(changes, selection) {
    this.correction.map(changes);
    this.fence.map(changes);
    this.isApplying = true;
    try {
      this.editor.apply(listOf(changes), selection);
    } finally {
      this.isApplying = false;
    }
  }

  /** @param {ChangeSet} changes are not the writer's. */
  show(changes) {
    if (changes.empty) return;
    this.history.hear(changes);
    this.moves.map(changes);
    this.apply(changes, movedSelection(changes, textOf(this.editor.text()), this.editor.selection()));
  }

  /** @param {Entry[]} entries */
  hear(entries) {
    let all = setOf([], this.client.doc.length);
    let selection = this.editor.selection(), hasMoved = false;
    const isTyping = Boolean(this.correction.runAt(selection, performance.now())); // following others would then mix letters
    for (const entry of entries) { // one by one, since a later entry may blur a move
      const before = this.client.doc;
      const theirs = this.client.hear(entry);
      const { own, moved: withBlock } = this.moves.hear(theirs, before, selection);
      if (!own.empty) this.record(own);
      const both = theirs.compose(own);
      const atLineEnd = isTyping ? undefined : selectionAtLineEnd(both, before, selection);
      const moved = withBlock ?? selectionInReplacement(both, before, selection) ?? atLineEnd;
      selection = moved ?? { from: both.mapPos(selection.from), to: both.mapPos(selection.to) };
      hasMoved ||= Boolean(moved);
      all = all.compose(both);
    }
    if (all.empty) return;
    this.history.hear(all);
    this.apply(all, hasMoved ? selection : undefined);
  }

  /** Returns the text, and notes from now on how the writer changes it. */
  watch() {
    this.watched = setOf([], this.client.doc.length);
    return this.client.doc.toString();
  }

  /**
   * Goes on with another client, and keeps what the writer has typed since `watch`.
   * @param {Client} client
   * @param {Packed} toClient leads from the text that `watch` has returned to that of the client.
   */
  moveTo(client, toClient) {
    const typed = this.watched ?? setOf([], this.client.doc.length);
    const { own, theirs } = cross(typed, unpack(toClient, typed.length));
    this.watched = null;
    this.cursors = [];
    this.client = client;
    client.edit(own);
    this.show(theirs);
  }
}
