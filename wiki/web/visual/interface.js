// What stands before both editors, the textarea and the visual one. Places count UTF-16 units of the Markdown source.

/**
 * @typedef {object} Range
 * @property {number} from
 * @property {number} to
 */

/**
 * A Change replaces a range. In a list, changes are sorted, and all ranges refer to the text before the first.
 * @typedef {Range & {insert: string}} Change
 */

/**
 * @typedef {object} Editor
 * @property {() => string} text
 * @property {() => Range} selection
 * @property {(range: Range) => void} select also scrolls to the range.
 * @property {(range: Range, markdown: string) => void} replace puts Markdown, such as pasted text or a picture, in place of
 *   a range, so that it shows as it would alone. Undo takes it back. A cursor in the range goes behind it; any other stays.
 * @property {(changes: Change[]) => void} edit changes the source for the writer, byte for byte, as one step for Undo.
 * @property {(changes: Change[], moved?: Range) => void} apply makes changes that are not the writer's, such as a merge.
 *   Undo never takes them back. The selection stays at its words, or goes to `moved`, and keeps its height on the screen.
 * @property {(locked: boolean) => void} lock keeps the writer from changing the text.
 * @property {() => void} focus
 */

/**
 * Mentions knows the names of people. The document gets the event "wiki:mentions" when it has learnt more.
 * @typedef {object} Mentions
 * @property {(text: string, cursor?: number) => (Range & {name: string})[]} find leaves out the word at the cursor.
 * @property {(root: Element) => void} showIn
 */

/** @typedef {{quote: string, before: string, after: string}} Passage is what a comment is about. */

/**
 * @typedef {object} PassagePlaces
 * @property {(number | undefined)[]} tops are where the passages would be in the window, if the text were not scrolled.
 * @property {number} scrolled
 */

/** @typedef {"properties" | "pages"} FormName */

/** @typedef {{label: string, hint?: string, pick: () => void, isNamed: boolean}} DateOffer is named if all of a name was typed. */

/**
 * @typedef {object} Forms
 * @property {(name: FormName, figure?: number) => void} [open] opens a form for the figure at a place, or else for the cursor.
 * @property {(words: string) => DateOffer[]} [offerDates] returns the due dates for the words behind "@" at the cursor.
 */

/**
 * What the visual editor needs from the page around it.
 * @typedef {object} VisualOptions
 * @property {HTMLElement} parent gets the toolbar and the text.
 * @property {string} text
 * @property {string} page is the name by which links and pictures resolve.
 * @property {HTMLTextAreaElement | null} titleField names a new page. The editor moves it above the text.
 * @property {Mentions} [mentions]
 * @property {string} icons is the address of icons.svg.
 * @property {boolean} lineBreaks is the wiki's setting: a single line break shows as a break.
 * @property {(changes: Change[]) => void} onChange hears of every change, also of those by replace and apply.
 * @property {(event: ClipboardEvent) => boolean} onPaste reports whether it has taken files or formatted text. It is not
 *   asked for what was copied in a visual editor, which is on the clipboard as text/markdown, nor in code.
 * @property {(event: DragEvent, at: number) => boolean} onDrop reports whether it has taken files.
 * @property {() => void} chooseFile asks for files to upload at the cursor.
 * @property {() => void} draw makes a drawing at the cursor.
 * @property {Forms} forms
 * @property {(why: string) => void} onTooSlow is called once if typing lags on this page.
 */

/** @typedef {{id: string, name: string, at: number}} Cursor is that of another writer. */

/**
 * @typedef {object} VisualParts
 * @property {(passages: Passage[], onMove: (places: PassagePlaces) => void) => void} followPassages
 * @property {(cursors: Cursor[]) => void} showCursors
 * @property {() => boolean} isComposing is true until the word of an input method has been checked.
 * @property {() => void} destroy
 */

/** @typedef {Editor & VisualParts} VisualEditor */

export {};
