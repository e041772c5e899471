package scoped

import (
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// CodeCapitals is the code of the refusal that tells the right spelling. That is in [api.Error.To].
const CodeCapitals = "other_capitals"

// CheckCapitals returns an error for the first of some new names that would lie in a closed folder but for its capitals,
// and so has more readers, as "hr/Pay" beside "HR". Only the readers of that folder are told how it is spelled. Others
// get the refusal that they would get in it.
//
// A spelling that has a rule of its own, also a planned one, is meant, and passes.
func (p *Plan) CheckCapitals(names ...string) error {
	if p.book == nil || len(names) == 0 {
		return nil
	}
	readsAll := p.readers.by // and keeps its grants: a damaged node tells its rules only to the operator
	readsAll.Reads = nil
	whole, err := p.readers.rules.Rulebook(readsAll)
	if err != nil {
		return err
	}
	folders := whole.Folders()
	for _, name := range names {
		err := p.checkCapitals(name, folders)
		if err != nil {
			return err
		}
	}
	return nil
}

// CheckCapitals is [Plan.CheckCapitals] under the present rules.
func (r *Readers) CheckCapitals(name string) error {
	plan, err := r.Plan()
	if err != nil {
		return err
	}
	return plan.CheckCapitals(name)
}

// checkCapitals compares one name with the folders that have rules, in their order.
func (p *Plan) checkCapitals(name string, folders []string) (refusal error) {
	by := p.readers.by
	for _, closed := range folders {
		typed := otherSpelling(shown(name), closed)
		if typed == "" {
			continue
		}
		change := p.Compare(closed, name)
		if len(change.Gain) == 0 || authz.Contains(typed, change.To) {
			continue
		}
		if by.Reads.Has(closed) {
			meant := closed + shown(name)[len(typed):]
			refusal = &api.Error{
				Status: http.StatusConflict, Code: CodeCapitals, To: meant, Next: i18n.Phrase("use that spelling"),
				Detail: i18n.Format("“%s” would not be closed, because capitals count: the closed name is “%s”", shown(name), meant),
			}
		} else if refusal == nil {
			refusal = by.Deny("write %q", name)
		}
	}
	return refusal
}

// otherSpelling returns the name, or the folder of it, that differs from closed in capitals and nothing else, or "".
func otherSpelling(name, closed string) string {
	for folder := range authz.Folders(name) {
		if folder != closed && strings.EqualFold(folder, closed) {
			return folder
		}
	}
	return ""
}
