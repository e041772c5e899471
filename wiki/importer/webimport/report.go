package webimport

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/importer"
	"github.com/erwik/erwik/wiki/markdown"
)

// maxText bounds each text of a report, in bytes.
const maxText = 64 << 10

// maxListed is how many pages a report names.
const maxListed = 500

// Describer words what an import renames, skips and drops, a line each.
type Describer func(importer.Summary, *importer.Result) string

// report is what an import will do, or has done. Its texts are in English.
type report struct {
	Pages, Files, Failed int
	Conflicts            int
	Changed              string // the names of what the wiki has already, and the import changes
	Listed               []listedPage
	Unlisted             int
	Unchanged            int
	Details              []string
	Warnings             []string
}

type listedPage struct{ Name, URL string }

func newReport(s importer.Summary, r *importer.Result, describe Describer) *report {
	warnings := slices.Concat(r.Warnings, api.Map(s.Refused, error.Error))
	if s.Engine != "" {
		warnings = append(warnings, "the history of "+s.Engine+" is left out; the command erwik import takes it along")
	}
	changed := slices.Concat(r.Outcomes[api.ImportUpdated], r.Outcomes[api.ImportMerged], r.Outcomes[api.ImportOverwritten])
	listed := slices.Sorted(slices.Values(r.Written))[:min(len(r.Written), maxListed)]
	return &report{
		Listed:   api.Map(listed, func(name string) listedPage { return listedPage{name, markdown.URL(name)} }),
		Unlisted: len(r.Written) - len(listed), Unchanged: len(r.Outcomes[api.ImportUnchanged]),
		Changed: cut(strings.Join(changed, ", ")),
		Pages:   r.Pages, Files: r.Files, Failed: r.Failed, Conflicts: len(r.Outcomes[api.ImportConflict]),
		Details: linesOf(describe(s, r)), Warnings: linesOf(strings.Join(warnings, "\n")),
	}
}

func linesOf(text string) []string {
	return strings.FieldsFunc(cut(text), func(r rune) bool { return r == '\n' })
}

func cut(text string) string {
	if len(text) <= maxText {
		return text
	}
	return clip.To(text, maxText) + " …"
}
