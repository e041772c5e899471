package web

import (
	"fmt"
	"path"
	"regexp"
)

// scriptParts returns the files that are served as one under a name. A browser fetches them all at its
// first view, also for offline use, and that view must fit a slow line.
func scriptParts(file string) []string {
	switch file {
	case "writing.js":
		return []string{"form.js", "places.js", "source.js", "switch.js", "keep.js", "upload.js", "clipboard.js", "paste.js", file}
	case "wiki.js":
		return []string{"dom.js", file, "search.js", "offline.js"}
	case "comments.js":
		return []string{"unsent.js", file}
	}
	return []string{file}
}

// lineStart matches the indent of a line, and a comment that follows it. So no string in a script may span lines.
var lineStart = regexp.MustCompile(`(?m)^ *(//.*|/\*(?s:.*?)\*/)?`)

// readAsset returns what is served for a file. Scripts lose their indents, and the comments that begin a line.
func readAsset(file string) (body []byte, err error) {
	for _, part := range scriptParts(file) {
		text, err := assets.ReadFile("assets/" + part)
		if err != nil {
			return nil, fmt.Errorf("read asset: %w", err)
		}
		body = append(body, text...)
	}
	if path.Ext(file) == ".js" {
		body = lineStart.ReplaceAll(body, nil)
	}
	return body, nil
}
