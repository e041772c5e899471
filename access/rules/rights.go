package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// EditTokenHolders stands for the holders of the shared token in [api.Rights]. No user can have that name.
const EditTokenHolders = "the edit token"

// Rights is who may read and write a page or folder. Governing is its Rule as data.
type Rights struct {
	api.Rights
	Governing Description
}

// Rights explains who may read and write a page or folder that by may read. unlocked is whether the node
// has no edit token.
func (svc *Service) Rights(by authz.Principal, name string, unlocked bool) (Rights, error) {
	name, err := svc.parseFolder(strings.TrimPrefix(name, "-/files/"))
	if err != nil {
		return Rights{}, err
	}
	if !by.CanRead(name) {
		return Rights{}, route.ErrNoPage
	}
	if by.IsExternal {
		return Rights{}, by.Deny("see who else can read a page")
	}
	return read(svc, func(s policy) (Rights, error) {
		folder, r := s.enforced().RuleOf(name)
		governing := s.describeRule(folder, r)
		rights := api.Rights{Path: directory.ShownFolder(name), Rule: governing.Rule, Readers: []string{}, Writers: []string{}}
		rights.IsDefault = s.Rule(folder).Removed()
		rights.ProxyGroups = svc.cfg.ProxyGroups && slices.ContainsFunc(r.Entries(), s.HasGroup)
		byName := slices.SortedFunc(s.UserIDs(), func(a, b string) int { return strings.Compare(s.User(a).Name, s.User(b).Name) })
		byName = slices.DeleteFunc(byName, func(user string) bool { return s.Standing(user).Suspended })
		rules := maps.All(map[string]directory.Rule{folder: r})
		for _, user := range append([]string{""}, byName...) {
			p := s.decide(Caller{User: user, Unlocked: unlocked}, rules)
			if p.CanRead(name) {
				rights.Readers = append(rights.Readers, cmp.Or(p.Name, directory.Everyone))
			}
			if p.CanWrite(name) {
				rights.Writers = append(rights.Writers, cmp.Or(p.Name, directory.Everyone))
			}
		}
		visitor, holder := s.decide(Caller{}, rules), s.decide(Caller{EditToken: true}, rules)
		if !unlocked && holder.CanRead(name) && !visitor.CanRead(name) {
			rights.Readers = append(rights.Readers, EditTokenHolders)
		}
		if !unlocked && holder.CanWrite(name) {
			rights.Writers = append(rights.Writers, EditTokenHolders)
		}
		return Rights{rights, governing}, nil
	})
}

// Opening is a folder with a rule that lets somebody in.
type Opening struct {
	Folder string // "/" is the whole wiki
	Level  Level  // read or write
	// IsPublic is whether visitors may read it, too.
	IsPublic bool
}

// OpeningsOf returns the top of the wiki and the folders with a rule, as far as a user may read them.
func (svc *Service) OpeningsOf(user string) ([]Opening, error) {
	return read(svc, func(s policy) (all []Opening, err error) {
		p := s.principal(Caller{User: user})
		for _, folder := range slices.Compact(append([]string{""}, s.RulesIn("")...)) {
			if !p.CanRead(folder) {
				continue
			}
			_, r := s.enforced().RuleOf(folder)
			opening := Opening{Folder: directory.ShownFolder(folder), Level: LevelRead, IsPublic: r.Read.MetBy(visitor())}
			if p.CanWrite(folder) {
				opening.Level = LevelWrite
			}
			all = append(all, opening)
		}
		return all, nil
	})
}
