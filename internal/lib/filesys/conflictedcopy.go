package filesys

import (
	"fmt"
	"path"
	"strings"
	"unicode"
)

// The name of a copy keeps so many bytes of its file's name without the ending, and of the node's, so that disks accept it.
const maxCopyStem, maxCopyNode = 150, 40

// ConflictedCopyName returns the path for a copy of a file that shows a version from a node. number counts from 1.
func ConflictedCopyName(file, node string, number int) string {
	dir, name := path.Split(file)
	ending := path.Ext(name)
	stem := name[:len(name)-len(ending)]
	remark := "conflicted copy"
	if number > 1 {
		remark += fmt.Sprint(" ", number)
	}
	return fmt.Sprintf("%s%s (%s, %s)%s", dir, clip(stem, maxCopyStem), remark, clip(plainName(node), maxCopyNode), ending)
}

// plainName replaces the characters of a name that some disk refuses, or that would end a remark in brackets.
func plainName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || strings.ContainsRune(`/\:*?"<>|()`, r) {
			return '_'
		}
		return r
	}, name)
}

// clip returns the whole characters among the first size bytes of a name.
func clip(name string, size int) string { return strings.ToValidUTF8(name[:min(len(name), size)], "") }
