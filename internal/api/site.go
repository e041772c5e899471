package api

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/words"
)

// Sites is the response of GET network/sites. Both lists are empty in a mesh of one site that nobody states.
type Sites struct {
	Sites []Site `json:"sites"` // that of this node first
	Lines []Line `json:"lines"`
}

// Site is a group of reachable nodes with fast links between them, none of which states another site than the rest.
// So a name appears twice if a slow line divides the nodes that state it.
type Site struct {
	Name     string   `json:"name,omitempty"` // as its nodes state it; empty if it is only inferred
	Nodes    []string `json:"nodes"`
	Inferred []string `json:"inferred,omitempty"` // those of Nodes that state no site
	Slow     bool     `json:"slow"`               // only slow paths lead there from this node
}

// Stated returns the nodes that state the site.
func (s Site) Stated() []string {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(node string) bool { return slices.Contains(s.Inferred, node) })
}

// Source says for people what is stated of the site, and what is inferred.
func (s Site) Source() string {
	switch {
	case s.Name == "":
		return "inferred"
	case len(s.Inferred) == 0:
		return fmt.Sprintf(`stated as "%s"`, s.Name)
	}
	return fmt.Sprintf(`stated as "%s", inferred for %s`, s.Name, words.List(s.Inferred))
}

// MaxSiteName is the longest name of a site, in bytes.
const MaxSiteName = 64

// CheckSiteName returns why a text cannot be stated as the name of a site.
func CheckSiteName(name string) error {
	const joiners = "\u200c\u200d" // Persian and Indic words have them
	invisible := func(r rune) bool { return !unicode.IsGraphic(r) && !strings.ContainsRune(joiners, r) }
	unprintable := !utf8.ValidString(name) || strings.ContainsFunc(name, invisible)
	if name == "" || len(name) > MaxSiteName || unprintable || name != strings.TrimSpace(name) {
		return fmt.Errorf("want 1 to %d bytes of printable UTF-8, and no space at either end", MaxSiteName)
	}
	return nil
}

// Line is a link between two sites. From is the end that is nearer to this node.
type Line struct {
	From  string  `json:"from"`
	To    string  `json:"to"`
	Cost  float64 `json:"cost_ms"`
	Speed int64   `json:"bytes_per_s"` // as transfers to From measured it; 0 = unknown
	// Out waits to go to To, and In to come from there. Only From knows them, and tells only nodes of its site.
	Out *Backlog `json:"out,omitempty"`
	In  *Backlog `json:"in,omitempty"`
}

// Backlog is what waits for a node, or for a line in one direction. Only the receiving site knows of files.
type Backlog struct {
	Commits     uint64  `json:"commits"`
	Files       int     `json:"files,omitempty"`
	FileBytes   int64   `json:"file_bytes,omitempty"`
	FilesMoving bool    `json:"files_moving,omitempty"` // a part of one has crossed in the last minutes
	Time        float64 `json:"time_s"`                 // an estimate, for all of it; 0 = unknown
}

// Of returns the site of a node, or the zero value if no path leads to it.
func (s Sites) Of(node string) Site {
	for _, site := range s.Sites {
		if slices.Contains(site.Nodes, node) {
			return site
		}
	}
	return Site{}
}

// Beyond reports whether a node is at another site than this one.
func (s Sites) Beyond(node string) bool {
	return slices.IndexFunc(s.Sites, func(site Site) bool { return slices.Contains(site.Nodes, node) }) > 0
}

// Rate describes the speed of the line for people.
func (l Line) Rate() string {
	if l.Speed == 0 {
		return "rate not measured yet"
	}
	if 8*l.Speed >= 10_000 {
		return words.BitRate(l.Speed)
	}
	return fmt.Sprintf("about %d bit/s", 8*l.Speed)
}

// Describe says for people what waits, and for how long. A nil backlog is unknown.
func (b *Backlog) Describe() string {
	if b == nil {
		return "not known here"
	}
	var parts []string
	if b.Commits > 0 {
		parts = append(parts, words.Count(b.Commits, "commit"))
	}
	switch files := words.Count(b.Files, "file"); {
	case b.Files == 0:
	case b.FileBytes == 0:
		parts = append(parts, files)
	default:
		parts = append(parts, words.Size(b.FileBytes)+" of "+files)
	}
	if len(parts) == 0 {
		return "no commits"
	}
	if b.Time == 0 {
		return strings.Join(parts, " and ") + ", time not known yet"
	}
	return strings.Join(parts, " and ") + ", about " + roughly(Seconds(b.Time))
}

func roughly(d time.Duration) string {
	switch {
	case d < 90*time.Second:
		return words.Count(max(1, int(d.Round(time.Second)/time.Second)), "second")
	case d < 90*time.Minute:
		return words.Count(int(d.Round(time.Minute)/time.Minute), "minute")
	}
	return words.Count(int(d.Round(time.Hour)/time.Hour), "hour")
}
