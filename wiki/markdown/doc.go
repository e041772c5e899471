// Package markdown turns the text of a page into HTML that is safe to show.
//
// The language is CommonMark with GitHub's tables, strikethrough, autolinks,
// task lists and anchors, with footnotes, and with the notation of Obsidian:
//
//   - links [[Page]], [[Page|label]], [[Page#heading]], [[Page#^block]] and [[#heading]], with
//     %5B, %5D and %7C for the characters [, ] and | of a name;
//   - pages and files in place, with ! before the link;
//   - callouts, which are quotations that begin with [!note];
//   - ==highlights==, %%comments%%, which are hidden, and #tags;
//   - formulas, $x^2$ and $$x^2$$, which are shown as they were written.
//
// It also reads the admonitions and attribute lists of MkDocs and Docusaurus, [[label|Page]] and
// :emoji: of GitHub's wikis, and the "key:: value" properties of Logseq.
//
// YAML or TOML at the very start is shown as properties: below the title, or folded at the end
// if they are technical. Raw HTML is allowed as far
// as it is harmless; other tags are shown as text. Its links and images get the same addresses
// as those of Markdown.
//
// # Guarantees
//
//  1. What [Renderer.Render] returns holds no script, no handler, no style, no
//     frame, no form, no comment, and only links with the schemes http, https,
//     mailto, tel, ssh, sftp, smb, ftp, ftps or none.
//     All HTML made of Markdown has passed an allow-list.
//  2. It holds no id with a colon except those of footnotes, so a page can't
//     pass its parts for those of the user interface around it, whose ids
//     begin with "ui:".
//  3. Images are never loaded from other sites; a link stands in their place.
//  4. The same text with the same answers of [Links] gives the same bytes.
//  5. A text of 1 MiB takes less than a second and 64 MiB. One that would take
//     more is shown as plain text. Embedded pages have a budget of their own; beyond it,
//     they are links.
//
// A [Renderer] may be used concurrently; it starts no goroutine.
package markdown
