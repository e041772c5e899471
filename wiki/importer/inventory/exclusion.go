package inventory

import (
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/importer/report"
)

// Exclusion describes files that must stay out of the wiki.
type Exclusion struct {
	Matches func(file string) bool
	Reason  string // under which they are counted
	Warning string // for the user, if there are any
	// Optional says that the user can take the files anyway. To let them decide, the report names each one.
	Optional bool
}

// exclusion is an [Exclusion] with the files that it has kept out.
type exclusion struct {
	Exclusion
	files report.Group
}

// Exclude adds e to the rules by which Admit leaves files out. A file counts for the first rule that matches it.
func (inv *Inventory) Exclude(e Exclusion) {
	inv.exclusions = append(inv.exclusions, &exclusion{e, report.Group{Reason: e.Reason}})
}

// exclusionOf returns the first exclusion that matches file, or nil.
func (inv *Inventory) exclusionOf(file string) *exclusion {
	for _, e := range inv.exclusions {
		if e.Matches(file) {
			return e
		}
	}
	return nil
}

// LeavesOut reports whether an exclusion matches file, and then counts it. Call it once for a file.
func (inv *Inventory) LeavesOut(file string) bool {
	e := inv.exclusionOf(file)
	switch {
	case e == nil:
		return false
	case e.Optional:
		e.files.Files++
		e.files.Examples = append(e.files.Examples, file)
	default:
		e.files.Add(file)
	}
	return true
}

// HasExcluded reports whether an exclusion has kept a file out.
func (inv *Inventory) HasExcluded() bool {
	return slices.ContainsFunc(inv.exclusions, func(e *exclusion) bool { return e.files.Files > 0 })
}

// Warnings returns those of the report, those of the exclusions that have matched a file, and one about stray copies.
func (inv *Inventory) Warnings() []string {
	warnings := slices.Clone(inv.Report.Warnings)
	for _, e := range inv.exclusions {
		if e.files.Files > 0 && !slices.Contains(warnings, e.Warning) {
			warnings = append(warnings, e.Warning)
		}
	}
	if copies := inv.strayCopies(); len(copies) > 0 {
		warnings = append(warnings, "the import takes what looks like copies of pages, which the access rules of those pages "+
			"do not cover: "+words.List(copies)+". Delete them if nobody needs them")
	}
	return warnings
}

// strayCopies describes the pages and attachments that look like an editor's or a sync program's copy of a page. They
// are not excluded, since one may hold somebody's only edit.
func (inv *Inventory) strayCopies() (copies []string) {
	isPage := map[string]bool{} // by the files of all pages and attachments
	for _, s := range inv.Files {
		isPage[s.File] = false
	}
	for _, s := range inv.Pages {
		isPage[s.File] = true
	}
	for _, tip := range inv.History.Tips {
		if !tip.Deleted {
			isPage[strings.TrimPrefix(tip.Path, inv.Prefix)+".md"] = true
		}
	}
	for file := range isPage {
		if what := filesys.DescribeStrayCopy(file, func(original string) bool { return isPage[original] }); what != "" {
			copies = append(copies, strconv.Quote(file)+" ("+what+")")
		}
	}
	slices.Sort(copies)
	return copies
}
