package manual

import (
	"io/fs"
	"strings"
)

// movedFile lists the sections of released manuals that have another address now. A line has the old address and the
// new one, as in "mesh#behind-a-proxy proxy".
const movedFile = "moved.txt"

// Moved returns the former anchors of the guide about topic, each with the heading that has taken its place.
func Moved(files fs.FS, topic string) map[string]Heading {
	list, err := fs.ReadFile(files, movedFile)
	if err != nil {
		return nil
	}
	moved := map[string]Heading{}
	for line := range strings.Lines(string(list)) {
		row, isOfTopic := strings.CutPrefix(strings.TrimSpace(line), topic+"#")
		if !isOfTopic {
			continue
		}
		anchor, target, _ := strings.Cut(row, " ")
		newTopic, _, _ := strings.Cut(target, "#")
		for _, heading := range headingsOf(files, newTopic) {
			if heading.Address == Path+"/"+target {
				moved[anchor] = heading
			}
		}
	}
	return moved
}

// Text returns the guide about topic in Markdown, or only its section if anchor is not empty. It follows a section that
// has moved, and returns "" for one that is unknown.
func Text(files fs.FS, topic, anchor string) string {
	if heading, hasMoved := Moved(files, topic)[anchor]; hasMoved {
		topic, anchor = split(heading.Address)
	}
	guide, _ := Read(files, topic)
	if anchor == "" {
		return guide
	}
	return Section(guide, anchor)
}
