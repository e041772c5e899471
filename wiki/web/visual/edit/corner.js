// The far corner of a range of cells. The near one is the cell with the cursor.
import { StateEffect, StateField, Transaction } from "@codemirror/state";

/** @import { StateEffectType } from "@codemirror/state" */

/** @typedef {{row: number, column: number}} Corner */

/** @type {StateEffectType<Corner | null>} */
export const setCorner = StateEffect.define();

/** @type {StateField<Corner | null>} */
export const corner = StateField.define({
  create: () => /** @type {Corner | null} */ (null),
  update(old, tr) {
    const asked = tr.effects.find((effect) => effect.is(setCorner));
    if (asked) return asked.value;
    if (tr.annotation(Transaction.remote)) return old;
    const isDragged = tr.isUserEvent("select.pointer"); // the first cell goes on selecting its text
    return tr.docChanged || !isDragged && !tr.newSelection.eq(tr.startState.selection) ? null : old;
  },
});
