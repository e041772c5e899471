package rules

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/team/access/directory"
)

// Level is what somebody may do in a folder.
type Level string

// The levels.
const (
	LevelNone  Level = "none"
	LevelRead  Level = "read"
	LevelWrite Level = "write"
)

// Party is a user or a group, as rules name them.
type Party struct {
	Name        string // of a group, with "@"
	DisplayName string
	Level       Level
}

// Sharing is the rule that governs a folder, as a level for each party. Setting these levels gives nobody a right.
type Sharing struct {
	Parties         []Party // whom the rule names
	Users, Visitors Level
	Others          []Party // whom it could name: no admins
	// Own is whether the folder has a rule. Without it, Inherited would govern.
	Own       bool
	Inherited Description
	Below     []string // the folders in it that have rules of their own
	Version   string   // changes with the rule
}

// SharingOf describes a folder or page for admins.
func (svc *Service) SharingOf(name string) (Sharing, error) {
	folder, err := svc.parseFolder(strings.TrimPrefix(name, "-/files/"))
	if err != nil {
		return Sharing{}, err
	}
	return read(svc, func(s policy) (Sharing, error) {
		governed, r := s.RuleOf(folder)
		shown := Sharing{
			Users: levelOf(r, []string{directory.Everyone, directory.Users}, nil), Visitors: levelOf(r, []string{directory.Everyone}, nil),
			Own: !s.Rule(folder).Removed(), Version: fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, governed, r))),
			Below: slices.DeleteFunc(s.RulesIn(folder), func(below string) bool { return below == folder }),
		}
		shown.Inherited = s.describeRule("", directory.Rule{})
		if folder != "" {
			shown.Inherited = s.describeRule(s.RuleOf(folder[:max(0, strings.LastIndexByte(folder, '/'))]))
		}
		named := r.Entries()
		for _, id := range slices.Concat(slices.Collect(s.GroupIDs()), slices.Collect(s.UserIDs())) {
			party := Party{Name: s.describeEntry(id), DisplayName: s.DisplayName(id)}
			if slices.Contains(named, id) {
				party.Level = levelOf(r, []string{directory.Everyone, directory.Users, id}, s.GroupsOf(id, nil))
				shown.Parties = append(shown.Parties, party)
			} else if s.User(id).Role != api.RoleAdmin {
				shown.Others = append(shown.Others, party)
			}
		}
		byName := func(a, b Party) int { return strings.Compare(a.Name, b.Name) }
		slices.SortFunc(shown.Parties, byName)
		slices.SortFunc(shown.Others, byName)
		return shown, nil
	})
}

// levelOf returns what a rule gives to entries. A right to write that comes only through groups stays with those.
func levelOf(r directory.Rule, is, groups []string) Level {
	switch {
	case !r.Read.MetBy(slices.Concat(is, groups)):
		return LevelNone
	case !r.Write.MetBy(is):
		return LevelRead
	}
	return LevelWrite
}

// Request returns the rule for a folder that has the levels of Parties, Users and Visitors.
func (sharing Sharing) Request(folder string) api.RuleRequest {
	request := api.RuleRequest{Folder: folder}
	all := append([]Party{{Name: directory.Users, Level: sharing.Users}, {Name: directory.Everyone, Level: sharing.Visitors}}, sharing.Parties...)
	for _, party := range all {
		if party.Level == LevelRead || party.Level == LevelWrite {
			request.Read = append(request.Read, party.Name)
		}
		if party.Level == LevelWrite {
			request.Write = append(request.Write, party.Name)
		}
	}
	if len(request.Read) == 0 {
		request.Read = []string{directory.Admins}
	}
	if len(request.Write) == 0 {
		request.Write = []string{directory.Admins}
	}
	return request
}
