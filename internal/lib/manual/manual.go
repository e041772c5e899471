// Package manual finds the guides of the manual and their sections, for the web interface and for the command line. A
// guide has one name in both: its topic, which is the name of its file in lower case, without the folder and the ending.
package manual

import (
	"fmt"
	"io/fs"
	"iter"
	"path"
	"regexp"
	"strings"
	"unicode"
)

const (
	// Path is where a node serves the index. A guide is below it, as in /-/help/mesh#add-a-node.
	Path = "/-/help"
	// Index is the topic of the guide that lists all others.
	Index = "readme"
	// Internals is the folder of the pages for contributors. It lies among the guides, but is no part of the manual.
	Internals = "internals/"
)

// Topic returns the topic that a name means: mesh for mesh, MESH.md or docs/operate/mesh.md.
func Topic(name string) string {
	return strings.TrimSuffix(strings.ToLower(path.Base(name)), ".md")
}

// Pages returns the paths of all guides in files. Guides lie at the top, or one folder below it.
func Pages(files fs.FS) []string {
	// Glob fails only for a malformed pattern.
	top, _ := fs.Glob(files, "*.md")
	below, _ := fs.Glob(files, "*/*.md")
	return append(top, below...)
}

// fileOf returns the path in files of the guide about topic, or "" if there is none.
func fileOf(files fs.FS, topic string) string {
	for _, file := range Pages(files) {
		if Topic(file) == topic {
			return file
		}
	}
	return ""
}

// split returns the parts of an address below [Path]. The anchor is empty for a whole guide.
func split(address string) (topic, anchor string) {
	topic, anchor, _ = strings.Cut(strings.TrimPrefix(address, Path+"/"), "#")
	return topic, anchor
}

// Command returns the command that prints what an address below [Path] shows.
func Command(address string) string {
	topic, anchor := split(address)
	command := "erwik help " + topic + ".md" // the bare topic may be the name of a command
	if anchor != "" {
		command += "#" + anchor
	}
	return command
}

// fileLink matches a relative link or picture. Its groups are the words, the file, and the anchor with its "#".
var fileLink = regexp.MustCompile(`\[([^\[\]]+)\]\(([^()#:]+)(#[^()]*)?\)`)

// Read returns a guide in Markdown, and whether there is one. Links within the manual lose their folders, so that they
// read as "erwik help" takes them. Links that leave the manual say where their file is, because the binary lacks it.
func Read(files fs.FS, topic string) (guide string, found bool) {
	page := fileOf(files, topic)
	text, err := fs.ReadFile(files, page)
	if err != nil {
		return "", false
	}
	return fileLink.ReplaceAllStringFunc(string(text), func(link string) string {
		parts := fileLink.FindStringSubmatch(link)
		words, target, anchor := parts[1], path.Join(path.Dir(page), parts[2]), parts[3]
		if _, err := fs.Stat(files, target); err == nil {
			return fmt.Sprintf("[%s](%s%s)", words, path.Base(target), anchor)
		}
		file, leaves := strings.CutPrefix(target, "../")
		if strings.HasPrefix(target, Internals) {
			file = "docs/" + target
		} else if !leaves {
			return link // an example of Markdown
		}
		if strings.Trim(words, "`") == file {
			return fmt.Sprintf("`%s` in erwik's source", file)
		}
		return fmt.Sprintf("%s (`%s` in erwik's source)", words, file)
	}), true
}

// Text returns the guide about topic in Markdown, or only its section if anchor is not empty. It returns "" for an
// unknown guide or section.
func Text(files fs.FS, topic, anchor string) string {
	guide, _ := Read(files, topic)
	if anchor == "" {
		return guide
	}
	return Section(guide, anchor)
}

// Section returns the part of a guide from the heading with an anchor to the next one of its level, or "".
func Section(guide, anchor string) string {
	var section strings.Builder
	top := 0 // the level of the section's heading, once it is found
	for line, level := range linesOf(guide) {
		if level > 0 && level <= top {
			break
		}
		if level > 0 && top == 0 && anchorOf(line[level:]) == anchor {
			top = level
		}
		if top > 0 {
			section.WriteString(line)
		}
	}
	return section.String()
}

// linesOf yields each line of guide with its level as a heading, which is 0 for text and code.
func linesOf(guide string) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		inCode := false
		for line := range strings.Lines(guide) {
			if strings.HasPrefix(line, "```") {
				inCode = !inCode
			}
			marks, _, _ := strings.Cut(line, " ")
			if inCode || strings.Trim(marks, "#") != "" {
				marks = ""
			}
			if !yield(line, len(marks)) {
				return
			}
		}
	}
}

// anchorOf is enough for the headings of the manual. A test compares it with the renderer for each link.
func anchorOf(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsDigit(r):
			return unicode.ToLower(r)
		}
		return -1
	}, strings.TrimSpace(heading))
}

// Part is a group of guides in the index.
type Part struct {
	Title  string
	Guides []Guide
}

// Guide is a row of the index.
type Guide struct{ Topic, Title, About string }

var indexRow = regexp.MustCompile(`^\| \[(.+?)\]\((\w+\.md)\) \| (.*) \|`)

// Contents returns the tables of the index.
func Contents(files fs.FS) (parts []Part) {
	index, _ := Read(files, Index)
	for line := range strings.Lines(index) {
		if title, isHeading := strings.CutPrefix(line, "## "); isHeading {
			parts = append(parts, Part{Title: strings.TrimSpace(title)})
		}
		if row := indexRow.FindStringSubmatch(line); row != nil && len(parts) > 0 {
			part := &parts[len(parts)-1]
			part.Guides = append(part.Guides, Guide{Topic: Topic(row[2]), Title: row[1], About: row[3]})
		}
	}
	return parts
}

// Task is a row of the table with which the index begins.
type Task struct {
	Aim     string // completes "I want to"
	Address string // of a guide or a section, as [Command] takes it
}

var taskRow = regexp.MustCompile(`(?m)^\| ([^\[|]+) \| \[.+?\]\((\w+\.md)(#[^()]+)?\) \|$`)

// Tasks returns what readers most often look for.
func Tasks(files fs.FS) (tasks []Task) {
	index, _ := Read(files, Index)
	for _, row := range taskRow.FindAllStringSubmatch(index, -1) {
		tasks = append(tasks, Task{Aim: row[1], Address: Path + "/" + Topic(row[2]) + row[3]})
	}
	return tasks
}
