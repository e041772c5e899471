// An open fence would turn the rest of the page into code for all writers. So the Markdown editor lends the writer a
// closing fence, and takes it back when they type their own or give up the opening one. This file needs no browser.
import { listOf, setOf } from "./changes.js";

/** @import { ChangeSet, Line, Text } from "@codemirror/state" */
/** @import { Change } from "../visual/interface.js" */

const anyFence = /^((?:[\s>]|[-*+] |\d+[.)] )*)(`{3,}(?!.*`)|~{3,})(.*)$/;
const newFence = /^[ >]*(```|~~~)$/;

/**
 * Reads the fences of some lines. `open` is the number of the line whose code is still open after them, or 0.
 * `isPaired` is false then, and also if a block swallows the opening fence of the next.
 * @param {string[]} lines
 */
function scan(lines) {
  let open = 0, signs = "", swallows = false;
  for (const [i, line] of lines.entries()) {
    const [, , fence, rest] = anyFence.exec(line) ?? [];
    if (!fence || open && !fence.startsWith(signs)) continue;
    if (!open) [open, signs] = [i + 1, fence];
    else if (rest.trim() === "") open = 0;
    else swallows = true;
  }
  return { open, isPaired: !open && !swallows };
}

/** Returns the line that closes what a line opens, or "" if that is no fence. @param {string} line */
function closerOf(line) {
  const [, indent = "", fence = ""] = anyFence.exec(line) ?? [];
  return indent.replace(/[^\s>]/g, " ") + fence;
}

/** Reports whether two lines are the fences of one block. @param {string[]} lines @param {Line} a @param {Line} b */
function arePair(lines, a, b) {
  const first = Math.min(a.number, b.number), last = Math.max(a.number, b.number);
  return scan(lines.slice(0, last - 1)).open === first && !scan(lines.slice(0, last)).open;
}

/** Returns the change that removes a line and one line break. @param {Text} doc @param {Line} line */
function removal(doc, { from, to }) {
  return from > 0 ? { from: from - 1, to, insert: "" } : { from, to: Math.min(to + 1, doc.length), insert: "" };
}

/**
 * Moves a deletion to the cursor if that gives the same text: of two equal lines, an editor reports the last as deleted.
 * @param {ChangeSet} changes @param {Text} before @param {number} cursor
 */
function deletionAtCursor(changes, before, cursor) {
  const count = changes.length - changes.newLength;
  if (count <= 0 || cursor >= listOf(changes)[0].from) return changes;
  const moved = setOf([{ from: cursor, to: cursor + count, insert: "" }], before.length);
  return moved.apply(before).eq(changes.apply(before)) ? moved : changes;
}

/** The closing fence that the editor has written last. */
export class LentFence {
  /** @param {(change: Change) => void} write changes the text at once, and tells `map`. */
  constructor(write) {
    this.write = write;
    /** @type {{opener: number, closer: number, text: string} | null} Where both lines begin, and the closing one. */
    this.lent = null;
  }

  /** Makes the fence ordinary text. */
  forget() {
    this.lent = null;
  }

  /** @param {ChangeSet} changes are the writer's. @param {Text} before @param {number} cursor is its place after them. */
  edit(changes, before, cursor) {
    if (this.lent) this.map(deletionAtCursor(changes, before, cursor));
  }

  /** Follows changes, and forgets a fence that they alter or remove. @param {ChangeSet} changes */
  map(changes) {
    if (!this.lent) return;
    const { opener, closer, text } = this.lent;
    if (changes.touchesRange(closer + 1, closer + text.length - 1)) this.forget();
    else this.lent = { opener: changes.mapPos(opener, 1), closer: changes.mapPos(closer, 1), text };
  }

  /**
   * Keeps the fences in pairs after a change by the writer.
   * @param {Text} doc has that change already.
   * @param {number} cursor
   * @param {boolean} isKey is whether the change has added one character.
   */
  pair(doc, cursor, isKey) {
    const line = doc.lineAt(cursor);
    if (this.follow(doc, line)) return;
    if (!isKey || cursor !== line.to || !newFence.test(line.text)) return;
    const lines = doc.toJSON(), above = lines.slice(0, line.number - 1), below = lines.slice(line.number);
    if (!scan([...above, ...below]).isPaired) return; // the writer adds a fence that was missing
    if (!scan(above).open) {
      this.write({ from: cursor, to: cursor, insert: "\n" + line.text });
      this.lent = { opener: line.from, closer: cursor + 1, text: line.text };
    } else if (below[0] === line.text && !scan([...above, line.text]).open) { // over a fence that was lent earlier
      this.write(removal(doc, doc.line(line.number + 1)));
    }
  }

  /**
   * Fits the lent fence to the opening one, or takes it back. It reports whether that settles the writer's change.
   * @param {Text} doc
   * @param {Line} line has the cursor.
   */
  follow(doc, line) {
    if (!this.lent) return false;
    const opener = doc.lineAt(this.lent.opener), closer = doc.lineAt(this.lent.closer);
    if (closer.text !== this.lent.text) {
      this.forget();
      return false;
    }
    const text = opener.number < closer.number ? closerOf(opener.text) : "";
    if (text === "") {
      this.write(removal(doc, closer));
      return true;
    }
    if (text !== closer.text) {
      this.write({ from: closer.from, to: closer.to, insert: text });
      this.lent = { opener: opener.from, closer: closer.from, text };
      return true;
    }
    if (!anyFence.test(line.text)) return false;
    const isOutside = line.number < opener.number || line.number > closer.number;
    if (isOutside && doc.sliceString(opener.to, closer.from).trim() !== "") return false; // the next block begins
    const typed = doc.toJSON();
    typed[closer.number - 1] = "";
    if (!arePair(typed, opener, line)) return text !== line.text && text.startsWith(line.text); // it may yet grow to fit
    this.write(removal(doc, closer));
    return true;
  }
}
