// Undo of one's own changes in the textarea, whose own history ends with each change of another writer.
import { cross } from "./changes.js";

/** @import { ChangeSet, Text } from "@codemirror/state" */

const mostSteps = 200;
/** Changes that follow one another within so many milliseconds are one step. */
const groupTime = 500;

export class History {
  constructor() {
    /** @type {{undo: ChangeSet[], redo: ChangeSet[]}} The last step of each applies to the present text. */
    this.steps = { undo: [], redo: [] };
    this.editedAt = -Infinity;
  }

  /**
   * @param {ChangeSet} changes are the writer's.
   * @param {Text} before
   * @param {number} now
   */
  edit(changes, before, now) {
    const { undo } = this.steps;
    const earlier = now - this.editedAt < groupTime ? undo.pop() : undefined;
    const inverse = changes.invert(before);
    undo.push(earlier ? inverse.compose(earlier) : inverse);
    this.steps = { undo: undo.slice(-mostSteps), redo: [] };
    this.editedAt = now;
  }

  /** @param {ChangeSet} changes are those of others. */
  hear(changes) {
    for (const steps of [this.steps.undo, this.steps.redo]) {
      let theirs = changes;
      for (let i = steps.length - 1; i >= 0; i--) ({ own: steps[i], theirs } = cross(steps[i], theirs));
    }
  }

  /**
   * Returns the changes of the next step, which the caller must make.
   * @param {"undo" | "redo"} direction
   * @param {Text} doc
   */
  take(direction, doc) {
    let step = this.steps[direction].pop();
    while (step?.empty) step = this.steps[direction].pop(); // others have removed all of it
    if (step) this.steps[direction === "undo" ? "redo" : "undo"].push(step.invert(doc));
    this.editedAt = -Infinity;
    return step;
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
