package access

import (
	"cmp"
	"context"
	"fmt"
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
			all = append(all, api.Group{
				Name: s.groupName(id), Members: append([]string{}, members[id]...), Outside: s.groups[id].outsideNames(),
			})
		}
		slices.SortFunc(all, func(a, b api.Group) int { return strings.Compare(a.Name, b.Name) })
		return all, nil
	})
}

// ChangeGroup adds and removes members and outside names, all or none. It creates the group unless it is to remove any.
func (d *Directory) ChangeGroup(ctx context.Context, by route.Identity, name string, request api.GroupRequest) error {
	name = strings.TrimPrefix(name, "@")
	return d.change(func(s *state) error {
		id, err := s.groupNames.find("group", name)
		g, changes := s.groups[id].clone(), []string(nil)
		if len(s.groupNames.matching(name)) == 0 && len(request.Remove)+len(request.RemoveOutside) == 0 {
			id, g.Name, changes = newID(), name, []string{"created"}
			err = cmp.Or(s.groupNames.checkFree("group", name, id), checkRoom(fullOfGroups, len(s.groups), maxGroups))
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
				return refuse(http.StatusConflict, "claimed", "change it there; it takes effect at their next login, or when claimed groups expire",
					"the identity provider has put %s into @%s", member, name)
			case !add:
				return route.BadRequest("group", "%s is not in @%s", member, name)
			}
		}
		renamed, err := g.changeOutside(request)
		if err != nil {
			return err
		}
		changes = append(changes, renamed...)
		if len(changes) == 0 {
			return nil
		}
		return s.updateGroup(ctx, id, g, note(by, "changed @%s: %s", name, strings.Join(changes, ", ")))
	})
}

// changeOutside adds and removes the outside names of a clone, and describes what has changed.
func (g group) changeOutside(request api.GroupRequest) (changes []string, err error) {
	for _, name := range request.RemoveOutside {
		if !g.has(outsideMark + name) {
			return nil, route.BadRequest("outside", "@%s has no outside name %.100q", g.Name, name)
		}
		g.Changes[outsideMark+name]++
		changes = append(changes, fmt.Sprintf("removed the outside name %q", name))
	}
	for _, name := range request.AddOutside {
		if _, valid := parseClaimedGroup(name); !valid {
			return nil, route.BadRequest("outside", "want 1 to %d bytes without control characters", maxSubject)
		}
		if !g.has(outsideMark + name) {
			g.Changes[outsideMark+name]++
			changes = append(changes, fmt.Sprintf("added the outside name %q", name))
		}
	}
	if len(request.AddOutside) > 0 && len(g.outsideNames()) > maxOutside {
		return nil, route.BadRequest("outside", "a group has at most %d outside names", maxOutside)
	}
	return changes, nil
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
