package comment

import (
	"cmp"
	_ "embed"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// docs/reference/limits.md lists these limits.
const (
	maxRecent   = 50
	maxSearched = 10_000 // of the newest entries of a list, for those that a reader may read
)

//go:embed recent.html
var recentHTML string

var renderRecent = route.Template[recent](recentHTML)

// recent is what recent.html shows.
type recent struct {
	Items          []api.Activity
	Accounts, Part bool
}

// Recent returns the newest comments that a principal may read, the newest first.
func (b *Board) Recent(by authz.Principal) (found []api.Activity, err error) {
	err = b.read(func(x index) {
		all := x.byFolder[""]
		for _, c := range slices.Backward(all[max(0, len(all)-maxSearched):]) {
			if len(found) == maxRecent {
				break
			}
			isRepeated := len(found) > 0 && found[len(found)-1].ID == c.ID // its page has several names
			if !isRepeated && by.CanRead(c.page) && c.isReadableBy(by) {
				found = append(found, c.activity(c.page))
			}
		}
	})
	for i, a := range found {
		author := b.person(a.User, a.Author)
		found[i].Author, found[i].DisplayName = cmp.Or(author.Name, a.Author), author.DisplayName
	}
	return found, err
}

func (b *Board) recentPage(c route.Call) (route.Page, error) {
	items, err := b.Recent(c.Principal())
	if err != nil {
		return route.Page{}, err
	}
	c.NoStore()
	part := route.IsSet(c.Query("part"))
	body, err := renderRecent(c.Language(), recent{items, c.Principal().Accounts, part})
	return route.Page{Title: c.Language().T("Recent comments"), Body: body, Bare: part}, err
}
