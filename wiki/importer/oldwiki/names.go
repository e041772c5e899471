package oldwiki

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/page"
)

// maxPart leaves room in a part of a name for what tells it from an equal one.
const maxPart = page.MaxSegment - 20

// Name returns the name in the wiki that comes closest to these parts, or "". A part may hold slashes.
func (w *Wiki) Name(parts ...string) string {
	var kept []string
	for part := range strings.SplitSeq(strings.Join(parts, "/"), "/") {
		part = strings.TrimSpace(clip.To(strings.Map(withoutControls, part), maxPart))
		if rest, hidden := strings.CutPrefix(part, "."); hidden {
			part = "%2E" + rest // as for the files of a folder
		}
		if strings.EqualFold(path.Ext(part), ".git") {
			part = strings.TrimSuffix(part, path.Ext(part)) + "%2Egit"
		}
		if part != "" {
			kept = append(kept, part)
		}
	}
	if len(kept) == 0 {
		return ""
	}
	raw := w.prefix + strings.Join(kept, "/")
	name, err := page.ParseName(raw)
	if err != nil || raw[0] == '_' { // its first part is reserved
		name, _ = page.ParseName(page.ImportedFolder + raw)
	}
	return string(name)
}

// Top returns the name of the folder that receives everything, or "/".
func (w *Wiki) Top() string { return cmp.Or(strings.TrimSuffix(w.prefix, "/"), "/") }

// FileName is like Name, for an attachment.
func (w *Wiki) FileName(parts ...string) string {
	name := w.Name(parts...)
	if page.IsPageFile(name) {
		return name + ".txt"
	}
	return name
}

// enter gives a page a free name.
func (w *Wiki) enter(p *Page, parts []string) error {
	wanted := w.Name(parts...)
	name := wanted
	for n := 2; w.taken[name]; n++ {
		name = fmt.Sprintf("%s (%d)", wanted, n)
	}
	if _, err := page.ParseName(name); err != nil {
		return fmt.Errorf("its title cannot be made a name: %w", err)
	}
	if name != w.prefix+strings.Join(parts, "/") {
		w.Report.Renamed(p.Title, name)
	}
	p.Name, w.taken[name] = name, true
	w.Pages = append(w.Pages, p)
	return nil
}

// AddFile enters an attachment, and returns its name. That is empty if the file cannot be imported.
func (w *Wiki) AddFile(file string, parts ...string) string {
	name := w.FileName(parts...)
	if _, err := page.ParseFileName(name); err != nil {
		w.Report.Refused(file, err)
		return ""
	}
	if w.taken[page.FilesFolder+name] {
		w.Report.Refused(file, fmt.Errorf("skipped, because another file has the name %q; rename one of them", name))
		return ""
	}
	if name != w.prefix+strings.Join(parts, "/") {
		w.Report.Renamed(file, name)
	}
	w.taken[page.FilesFolder+name] = true
	w.Files = append(w.Files, File{Name: name, Path: file})
	return name
}

// withoutControls drops the characters that names and summaries may not have.
func withoutControls(r rune) rune {
	switch {
	case r == '\n', r == '\t', r == '\u2028', r == '\u2029':
		return ' '
	case unicode.IsControl(r), unicode.Is(unicode.Bidi_Control, r):
		return -1
	}
	return r
}
