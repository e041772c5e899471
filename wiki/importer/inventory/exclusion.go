package inventory

import (
	"path"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/page"
)

// Exclusion describes files that must stay out of the wiki.
type Exclusion struct {
	Matches func(file string) bool
	Reason  string // under which they are counted
	Warning string // for the user, if there are any
	// Optional says that the user can take the files anyway. To let them decide, the report names each one.
	Optional bool
}

// heldBackWarning also serves the import in the browser, which has no flags.
const heldBackWarning = "what the source held back is left out. To take it anyway, run erwik import with --with-private. " +
	"Whatever an earlier import has brought stays in the wiki"

// HeldBack returns the exclusion of files that the readers of the source did not get.
func HeldBack(reason string, matches func(file string) bool) Exclusion {
	return Exclusion{Matches: matches, Reason: reason, Warning: heldBackWarning, Optional: true}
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
	if inv.IsKeptAsItIs(file) {
		return nil
	}
	for _, e := range inv.exclusions {
		if e.Matches != nil && e.Matches(file) {
			return e
		}
	}
	return nil
}

// LeavesOut reports whether an exclusion matches file, and then counts it. Call it once for a file.
func (inv *Inventory) LeavesOut(file string) bool {
	e := inv.exclusionOf(file)
	switch dir, _ := path.Split(file); {
	case e == nil:
		return false
	case e.Optional && IsHidden(file) && (IsHidden(dir) || !page.IsPageFile(file)): // it would stay out anyway
		inv.optional.hidden = append(inv.optional.hidden, file)
	case e.Optional:
		e.files.Files++
		e.files.Examples = append(e.files.Examples, file)
	default:
		e.files.Add(file)
	}
	return true
}

// NoteLeftOut counts files under e, which the caller has kept out.
func (inv *Inventory) NoteLeftOut(e Exclusion, files ...string) {
	inv.exclusions = append(inv.exclusions, &exclusion{e, report.Group{Reason: e.Reason, Files: len(files), Examples: files}})
}

// Withhold moves files from the attachments to Withheld, and counts them under e.
func (inv *Inventory) Withhold(e Exclusion, files []string) {
	slices.Sort(files)
	inv.Files = slices.DeleteFunc(inv.Files, func(s Item) bool {
		_, found := slices.BinarySearch(files, s.File)
		if found {
			inv.Withheld = append(inv.Withheld, s)
		}
		return found
	})
	inv.NoteLeftOut(e, files...)
}

// KeepAsItIs records that file is stored data of erwik. No exclusion applies to it, and none of its bytes change.
func (inv *Inventory) KeepAsItIs(file string) { inv.asItIs[norm.NFC.String(file)] = true }

// IsKeptAsItIs reports whether KeepAsItIs was called for file.
func (inv *Inventory) IsKeptAsItIs(file string) bool { return inv.asItIs[norm.NFC.String(file)] }

// HasExcluded reports whether an exclusion has kept a file out.
func (inv *Inventory) HasExcluded() bool {
	return slices.ContainsFunc(inv.exclusions, func(e *exclusion) bool { return e.files.Files > 0 })
}

// Warnings returns those of the report, and those of the exclusions that have matched a file.
func (inv *Inventory) Warnings() []string {
	warnings := slices.Clone(inv.Report.Warnings)
	for _, e := range inv.exclusions {
		if e.files.Files > 0 && !slices.Contains(warnings, e.Warning) {
			warnings = append(warnings, e.Warning)
		}
	}
	return warnings
}
