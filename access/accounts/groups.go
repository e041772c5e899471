package accounts

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Groups lists all groups by name, with the members that a provider has claimed.
func (svc *Service) Groups() ([]api.Group, error) {
	return directory.Read(svc.dir, func(s *directory.State) (all []api.Group, _ error) {
		members := map[string][]string{}
		for user := range s.UserIDs() {
			for _, id := range s.GroupsOf(user, nil) {
				members[id] = append(members[id], s.UserName(user))
			}
		}
		for id := range s.GroupIDs() {
			slices.Sort(members[id])
			all = append(all, api.Group{
				Name: s.GroupName(id), Members: append([]string{}, members[id]...), Outside: s.Group(id).OutsideNames(),
			})
		}
		slices.SortFunc(all, func(a, b api.Group) int { return strings.Compare(a.Name, b.Name) })
		return all, nil
	})
}

// ChangeGroup adds and removes members and outside names, all or none. It creates the group unless it is to remove any.
func (svc *Service) ChangeGroup(ctx context.Context, by authz.Identity, name string, request api.GroupRequest) error {
	name = strings.TrimPrefix(name, "@")
	return svc.dir.Change(func(s *directory.State) error {
		id, err := s.FindGroup(name)
		g, changes := s.Group(id).Clone(), i18n.List(nil)
		if len(s.GroupsNamed(name)) == 0 && len(request.Remove)+len(request.RemoveOutside) == 0 {
			id, g.Name, changes = directory.NewID(), name, i18n.List{i18n.Phrase("created")}
			err = cmp.Or(s.CheckGroupName(name, id), directory.CheckRoom(directory.FullOfGroups, s.GroupCount(), directory.MaxGroups))
		}
		if err != nil {
			return err
		}
		for i, member := range slices.Concat(request.Add, request.Remove) {
			user, err := s.FindUser(member)
			switch add := i < len(request.Add); {
			case err != nil:
				return err
			case add != g.Has(user):
				g.Changes[user]++
				changes = append(changes, changeOfMember(s.UserName(user), add))
			case !add && slices.Contains(s.GroupsOf(user, nil), id):
				return api.Refuse(http.StatusConflict, "claimed", "change it there; it takes effect at their next login, or when claimed groups expire",
					"the identity provider has put %s into @%s", member, name)
			case !add:
				return api.BadRequest("group", "%s is not in @%s", member, name)
			}
		}
		renamed, err := changeOutside(g, request)
		if err != nil {
			return err
		}
		changes = append(changes, renamed...)
		if len(changes) == 0 {
			return nil
		}
		return s.UpdateGroup(ctx, id, g, audit.Note(by, "changed %s: %s", "@"+name, changes))
	})
}

func changeOfMember(name string, added bool) i18n.Message {
	if added {
		return audit.Change("added %s", name)
	}
	return audit.Change("removed %s", name)
}

// changeOutside adds and removes the outside names of a clone, and describes what has changed.
func changeOutside(g directory.Group, request api.GroupRequest) (changes i18n.List, err error) {
	for _, name := range request.RemoveOutside {
		if !g.Has(directory.OutsideMark + name) {
			return nil, api.BadRequest("outside", "@%s has no outside name %.100q", g.Name, name)
		}
		g.Changes[directory.OutsideMark+name]++
		changes = append(changes, audit.Change("removed the outside name %q", name))
	}
	for _, name := range request.AddOutside {
		if _, valid := directory.ParseClaimedGroup(name); !valid {
			return nil, api.BadRequest("outside", "want 1 to %d bytes without control characters", directory.MaxSubject)
		}
		if !g.Has(directory.OutsideMark + name) {
			g.Changes[directory.OutsideMark+name]++
			changes = append(changes, audit.Change("added the outside name %q", name))
		}
	}
	if len(request.AddOutside) > 0 && len(g.OutsideNames()) > directory.MaxOutside {
		return nil, api.BadRequest("outside", "a group has at most %d outside names", directory.MaxOutside)
	}
	return changes, nil
}

// RemoveGroup ends a group that no rule names.
func (svc *Service) RemoveGroup(ctx context.Context, by authz.Identity, name string) error {
	name = strings.TrimPrefix(name, "@")
	return svc.dir.Change(func(s *directory.State) error {
		id, err := s.FindGroup(name)
		if err != nil {
			return err
		}
		for folder, r := range s.Rules() {
			if slices.Contains(r.Entries(), id) {
				return api.Refuse(http.StatusConflict, "in_use", "change that rule first", "the rule for %s names @%s", directory.ShownFolder(folder), name)
			}
		}
		return svc.dir.Revoke(ctx, id, audit.Note(by, "removed the group @%s", name))
	})
}
