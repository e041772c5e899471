// Ranges with a colour, which stay at their words while the text changes.
import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView } from "@codemirror/view";

/** @import { StateEffectType } from "@codemirror/state" */
/** @import { DecorationSet } from "@codemirror/view" */

/** Returns a field of decorations, and the effect that replaces them. */
export function highlights() {
  /** @type {StateEffectType<DecorationSet>} */
  const set = StateEffect.define();
  /** @type {StateField<DecorationSet>} */
  const field = StateField.define({
    create: () => Decoration.none,
    update: (old, tr) => tr.effects.find((effect) => effect.is(set))?.value ?? old.map(tr.changes),
    provide: (field) => EditorView.decorations.from(field),
  });
  return { set, field };
}
