// Package docs puts the manual into the binary, so that a node can show it where there is no network. The files stay in
// the binary's read-only part, and cost no memory until somebody reads them. Their names and words are no promise.
package docs

import (
	"embed"
	"io/fs"
)

// The folder internals is for contributors, and the other pictures are those of the README.
//
//go:embed *.md use/*.md operate/*.md services/*.md reference/*.md
//go:embed images/comments.png images/conflict.png images/editor.png images/nodes.png images/services.png
var files embed.FS

// Files returns the guides in Markdown, in their folders, with their pictures.
func Files() fs.FS { return files }
