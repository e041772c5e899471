package scoped

import (
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Twin is a name that misses a closed folder only by its capitals, as "hr/Pay" misses "HR".
type Twin struct{ Name, Folder string }

// In returns the warning about t in a language.
func (t Twin) In(lang i18n.Language) string {
	return lang.T("“%s” is not in the closed folder “%s”, because capitals count", shown(t.Name), t.Folder)
}

// ClosedTwin returns a closed folder that would hold a name but for its capitals, or "". The mover may read it.
func (p *Plan) ClosedTwin(name string) string {
	twins := p.Twins(name)
	if len(twins) == 0 {
		return ""
	}
	return twins[len(twins)-1].Folder // the deepest one
}

// Twins returns, for each closed folder that the mover may read, the first of names that misses it by its capitals,
// and so has more readers.
func (p *Plan) Twins(names ...string) (twins []Twin) {
	if p.book == nil || len(names) == 0 {
		return nil
	}
	for _, closed := range p.book.Folders() {
		for _, name := range names {
			if missesByCapitals(name, closed) && p.Widens(closed, name) {
				twins = append(twins, Twin{name, closed})
				break
			}
		}
	}
	return twins
}

func missesByCapitals(name, closed string) bool {
	for folder := range authz.Folders(shown(name)) {
		if folder != closed && strings.EqualFold(folder, closed) {
			return true
		}
	}
	return false
}

// TwinWarnings returns the warnings for a page or file that has just been created under name; see [Plan.Twins].
func (r *Readers) TwinWarnings(name string) (warnings []string) {
	plan, err := r.Plan()
	if err != nil {
		return []string{"the name was not compared with those of closed folders: " + err.Error()}
	}
	for _, twin := range plan.Twins(name) {
		warnings = append(warnings, twin.In(i18n.English))
	}
	return warnings
}
