package access

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// EditTokenHolders stands for the holders of the shared token in [api.Rights]. No user can have that name.
const EditTokenHolders = "the edit token"

// Rights explains who may read and write a page or folder that by may read. unlocked is whether the node
// has no edit token.
func (d *Directory) Rights(by route.Principal, name string, unlocked bool) (api.Rights, error) {
	name, err := d.parseFolder(strings.TrimPrefix(name, "-/files/"))
	if err != nil {
		return api.Rights{}, err
	}
	if !by.CanRead(name) {
		return api.Rights{}, route.ErrNoPage
	}
	return read(d, func(s *state) (api.Rights, error) {
		folder, r := s.ruleOf(name)
		rights := api.Rights{Path: shownFolder(name), Rule: s.describeRule(folder, r), Readers: []string{}, Writers: []string{}}
		rights.ProxyGroups = d.cfg.SSO.GroupsHeader != "" && slices.ContainsFunc(r.entries(), s.isGroup)
		byName := slices.SortedFunc(maps.Keys(s.users), func(a, b string) int { return strings.Compare(s.users[a].Name, s.users[b].Name) })
		byName = slices.DeleteFunc(byName, func(user string) bool { return s.standings[user].Suspended })
		rules := map[string]rule{folder: r}
		for _, user := range append([]string{""}, byName...) {
			p := s.decide(caller{user: user, unlocked: unlocked}, rules)
			if p.CanRead(name) {
				rights.Readers = append(rights.Readers, cmp.Or(p.Name, everyone))
			}
			if p.CanWrite(name) {
				rights.Writers = append(rights.Writers, cmp.Or(p.Name, everyone))
			}
		}
		visitor, holder := s.decide(caller{}, rules), s.decide(caller{editToken: true}, rules)
		if !unlocked && holder.CanRead(name) && !visitor.CanRead(name) {
			rights.Readers = append(rights.Readers, EditTokenHolders)
		}
		if !unlocked && holder.CanWrite(name) {
			rights.Writers = append(rights.Writers, EditTokenHolders)
		}
		return rights, nil
	})
}
