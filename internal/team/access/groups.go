package access

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// Groups lists all groups by name, with the members that a provider has claimed.
func (d *Directory) Groups() ([]api.Group, error) {
	return read(d, func(s *state) (all []api.Group, _ error) {
		members := map[string][]string{}
		for user := range s.users {
			for _, id := range s.groupsOf(user, nil) {
				members[id] = append(members[id], s.userName(user))
			}
		}
		for id := range s.groups {
			slices.Sort(members[id])
			all = append(all, api.Group{Name: s.groupName(id), Members: append([]string{}, members[id]...)})
		}
		slices.SortFunc(all, func(a, b api.Group) int { return strings.Compare(a.Name, b.Name) })
		return all, nil
	})
}

// ChangeGroup adds and removes members, all or none. It creates the group unless it is to remove somebody.
func (d *Directory) ChangeGroup(ctx context.Context, by route.Identity, name string, request api.GroupRequest) error {
	name = strings.TrimPrefix(name, "@")
	return d.change(func(s *state) error {
		id, err := s.groupNames.find("group", name)
		g, changes := s.groups[id].clone(), []string(nil)
		if len(s.groupNames.matching(name)) == 0 && len(request.Remove) == 0 {
			id, g.Name, changes = newID(), name, []string{"created"}
			err = cmp.Or(s.groupNames.checkFree("group", name, id), checkRoom("groups", len(s.groups), maxGroups))
		}
		if err != nil {
			return err
		}
		for i, member := range slices.Concat(request.Add, request.Remove) {
			user, err := s.userNames.find("user", member)
			switch add := i < len(request.Add); {
			case err != nil:
				return err
			case add != g.has(user):
				g.Changes[user]++
				changes = append(changes, map[bool]string{true: "added ", false: "removed "}[add]+s.userName(user))
			case !add && slices.Contains(s.groupsOf(user, nil), id):
				return refuse(http.StatusConflict, "claimed", "change it there", "the identity provider has put %s into @%s", member, name)
			case !add:
				return route.BadRequest("group", "%s is not in @%s", member, name)
			}
		}
		if len(changes) == 0 {
			return nil
		}
		return s.updateGroup(ctx, id, g, note(by, "changed @%s: %s", name, strings.Join(changes, ", ")))
	})
}

// RemoveGroup ends a group that no rule names.
func (d *Directory) RemoveGroup(ctx context.Context, by route.Identity, name string) error {
	name = strings.TrimPrefix(name, "@")
	return d.change(func(s *state) error {
		id, err := s.groupNames.find("group", name)
		if err != nil {
			return err
		}
		for folder, r := range s.rules {
			if slices.Contains(r.entries(), id) {
				return refuse(http.StatusConflict, "in_use", "change that rule first", "the rule for %s names @%s", shownFolder(folder), name)
			}
		}
		return d.removals.PutNoted(ctx, id, removal{}, note(by, "removed the group @%s", name))
	})
}
