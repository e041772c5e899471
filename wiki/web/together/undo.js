// Undo of one's own changes in the textarea, whose own history ends with each change of another writer.
import { gapsOf, whyNotUndo } from "../visual/edit/undo-check.js";
import { cross } from "./changes.js";

/** @import { ChangeSet, Text } from "@codemirror/state" */
/** @typedef {{changes: ChangeSet, gaps: number}} Step */

const mostSteps = 200;
/** Changes that follow one another within so many milliseconds are one step. */
const groupTime = 500;

export class History {
  constructor() {
    /** @type {{undo: Step[], redo: Step[]}} The last step of each applies to the present text. */
    this.steps = { undo: [], redo: [] };
    this.editedAt = -Infinity;
    /** Whether the last step ends in the unfinished word of an input method, so that the next change belongs to it. */
    this.isInWord = false;
  }

  endWord() {
    this.isInWord = false;
  }

  /**
   * @param {ChangeSet} changes are the writer's.
   * @param {Text} before
   * @param {number} now
   * @param {boolean} [isComposing]
   */
  edit(changes, before, now, isComposing = false) {
    const { undo } = this.steps;
    const earlier = this.isInWord || now - this.editedAt < groupTime ? undo.pop() : undefined;
    const inverse = changes.invert(before);
    const both = earlier ? inverse.compose(earlier.changes) : inverse;
    const ofOthers = earlier ? gapsOf(earlier.changes) - earlier.gaps : 0;
    undo.push({ changes: both, gaps: gapsOf(both) - ofOthers });
    this.steps = { undo: undo.slice(-mostSteps), redo: [] };
    this.editedAt = now;
    this.isInWord = isComposing;
  }

  /** @param {ChangeSet} changes are those of others. */
  hear(changes) {
    for (const steps of [this.steps.undo, this.steps.redo]) {
      let theirs = changes;
      for (let i = steps.length - 1; i >= 0; i--) ({ own: steps[i].changes, theirs } = cross(steps[i].changes, theirs));
    }
  }

  /**
   * Returns the changes of the next step, which the caller must make, or why it cannot be taken.
   * @param {"undo" | "redo"} direction
   * @param {Text} doc
   */
  take(direction, doc) {
    const steps = this.steps[direction];
    while (steps.at(-1)?.changes.empty) steps.pop(); // others have removed all of it
    const step = steps.at(-1);
    if (!step) return undefined;
    const why = whyNotUndo(step, doc);
    if (why) return why;
    steps.pop();
    this.steps[direction === "undo" ? "redo" : "undo"].push({ changes: step.changes.invert(doc), gaps: gapsOf(step.changes) });
    this.editedAt = -Infinity;
    return step.changes;
  }
}

/**
 * Takes over the keys and menu items for undo and redo in a textarea.
 * @param {HTMLElement} field
 * @param {(direction: "undo" | "redo") => void} step
 * @param {AbortSignal} signal
 */
export function takeUndoKeys(field, step, signal) {
  field.addEventListener("keydown", (event) => {
    const key = event.key.toLowerCase();
    if (!(event.ctrlKey || event.metaKey) || event.altKey || event.isComposing || key !== "z" && key !== "y") return;
    event.preventDefault();
    step(key === "y" || event.shiftKey ? "redo" : "undo");
  }, { signal });
  field.addEventListener("beforeinput", (event) => {
    if (!event.inputType.startsWith("history")) return;
    event.preventDefault();
    step(event.inputType === "historyUndo" ? "undo" : "redo");
  }, { signal });
}
