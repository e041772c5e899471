package webimport

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer"
	"github.com/erwik/erwik/internal/api"
)

// maxText bounds each text of a report, in bytes.
const maxText = 64 << 10

// Describer words the report of the importer, as the command prints it.
type Describer func(importer.Summary, *importer.Result) string

// report is what an import will do, or has done. Its texts are in English.
type report struct {
	Pages, Files, Failed int
	Conflicts            int
	Changed              string // the names of what the wiki has already, and the import changes
	Details              string
	Warnings             string // a line each
	HasClosed            bool   // not everybody may read all of the source
	Closed               string // which parts, if it says so
}

func newReport(s importer.Summary, r *importer.Result, describe Describer) *report {
	warnings := slices.Concat(r.Warnings, api.Map(s.Refused, error.Error))
	if s.Engine != "" {
		warnings = append(warnings, "the history of "+s.Engine+" is left out; the command erwik import takes it along")
	}
	changed := slices.Concat(r.Outcomes[api.ImportUpdated], r.Outcomes[api.ImportMerged], r.Outcomes[api.ImportOverwritten])
	return &report{
		Changed: cut(strings.Join(changed, ", ")),
		Pages:   r.Pages, Files: r.Files, Failed: r.Failed, Conflicts: len(r.Outcomes[api.ImportConflict]),
		Details: cut(describe(s, r)), Warnings: cut(strings.Join(warnings, "\n")),
		HasClosed: s.ClosedExport || len(s.Closed) > 0, Closed: cut(strings.Join(s.Closed, ", ")),
	}
}

func cut(text string) string {
	if len(text) <= maxText {
		return text
	}
	return strings.ToValidUTF8(text[:maxText], "") + " …"
}
