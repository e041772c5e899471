package manifest

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// allUsers is how [authz.Rulebook.Readers] begins if a rule admits whoever has an account.
const allUsers = "all users"

// Rules are the access rules of a wiki as far as an export or import goes by them, by folder. "/" is the whole wiki.
// If they are nil, they are unknown.
type Rules map[string]api.Readership

// NewRules returns the rules in the response of GET import/rules.
func NewRules(list []api.ReadRule) Rules {
	rules := Rules{"/": api.ReadByEveryone}
	for _, r := range list {
		rules[r.Folder] = r.Readers
	}
	return rules
}

// ListRules returns the rules of the folders that the caller of book may read. It names nobody.
func ListRules(book authz.Rulebook) []api.ReadRule {
	return api.Map(book.Folders(), func(folder string) api.ReadRule {
		return api.ReadRule{Folder: shownFolder(folder), Readers: readershipOf(book.Readers(folder))}
	})
}

func readershipOf(readers []string) api.Readership {
	switch {
	case readers == nil:
		return api.ReadByEveryone
	case len(readers) == 0:
		return api.ReadByAdmins
	case slices.Contains(readers, allUsers):
		return api.ReadByUsers
	case slices.Contains(readers, authz.OtherUsers): // an external user cannot tell whether these are all
		return ""
	}
	return api.ReadBySome
}

// Of returns the rule that holds for the name of a page or file. It is zero if the rules are unknown.
func (r Rules) Of(name string) api.ReadRule {
	for folder := range authz.Folders(name) {
		if readers, found := r[shownFolder(folder)]; found {
			return api.ReadRule{Folder: shownFolder(folder), Readers: readers}
		}
	}
	return api.ReadRule{}
}

func shownFolder(folder string) string {
	if folder == "" {
		return "/"
	}
	return folder
}
