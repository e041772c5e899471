// Package fromhtml turns HTML of other programs into the Markdown of the wiki: files of a
// web site or of an export of Confluence or Notion, and what people paste.
//
// [Read] finds the text of a file. It leaves out scripts, styles, navigation and footers.
// [Paste] takes all of the HTML from a clipboard. [Document.Markdown] writes the text.
//
// # Guarantees
//
//  1. A text of [MaxHTML] bytes takes less than a second, or three if it is all deeply nested formulas.
//     Elements that are nested too
//     deeply become plain text.
//  2. All links have a scheme that pages allow, or lead to a name that the caller
//     gave. Of others, only the words remain.
//  3. The same HTML with the same names gives the same bytes.
//  4. Every visible word is in the Markdown, or counted in [Document.Dropped].
//
// The package starts no goroutine, and has no state.
package fromhtml
