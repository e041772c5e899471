// A mention shows a name in place of its login, so it is edited as a whole.
import { isLiteral } from "../markdown/inline.js";
import { tokensOf } from "../markdown/tokens.js";
import { corner } from "./corner.js";
import { selectionIn } from "./excerpt.js";
import { isInSource } from "./source.js";
import { replaceText } from "./text.js";

/** @import { Mentions } from "../interface.js" */
/** @import { Block } from "../markdown/blocks.js" */
/** @import { Token } from "../markdown/tokens.js" */
/** @import { Action } from "./excerpt.js" */

/** @type {(block: Block, token: Token | undefined) => boolean} */
export const canMention = (block, token) => (
  block.kind !== "code" && token?.kind === "char" && !token.marks.some((mark) => mark.tag === "a" || isLiteral(mark))
);

/** @type {(mentions: Mentions | undefined, isForward: boolean) => Action} */
export const eraseMention = (mentions, isForward) => (state) => {
  const { head, empty } = state.selection.main;
  const line = state.doc.lineAt(head);
  const found = empty && mentions?.find(line.text).find(({ from, to }) => line.from + (isForward ? from : to) === head);
  if (!found || isInSource(state) || state.field(corner)) return null;
  const range = { from: line.from + found.from, to: line.from + found.to };
  const { block, index } = selectionIn(state, range).start;
  return canMention(block, tokensOf(block)[index]) ? replaceText(state, range, "", "delete") : null;
};
