package access

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// Rules lists all rules by folder.
func (d *Directory) Rules() ([]api.Rule, error) {
	return read(d, func(s *state) ([]api.Rule, error) {
		all := []api.Rule{}
		for _, folder := range s.rulesIn("") {
			shown := s.describeRule(folder, s.governing[folder])
			if r := s.rules[folder]; !r.Own || len(r.Read) > 1 || len(r.Write) > 1 {
				copied, err := d.isCopy(folder, r)
				if err != nil {
					return nil, err
				}
				if !copied {
					shown.Warnings = []string{"the rule for " + shown.Folder +
						" was changed concurrently or by a banned node, so all its versions hold; set it again"}
				}
			}
			all = append(all, shown)
		}
		return all, nil
	})
}

// SetRule replaces the rule of a folder. The first rule must be supported by all members, and confirmed
// if the wiki [Directory.HasOlderPast].
func (d *Directory) SetRule(ctx context.Context, by route.Identity, request api.RuleRequest) (shown api.Rule, err error) {
	folder, err := d.parseFolder(request.Folder)
	if err != nil {
		return shown, err
	}
	err = d.change(func(s *state) error {
		readers, readErr := s.parseList("read", request.Read)
		writers, writeErr := s.parseList("write", request.Write)
		err := cmp.Or(readErr, writeErr)
		if err == nil && s.rules[folder].removed() {
			err = checkRoom(fullOfRules, len(s.governing), maxRules)
		}
		if err == nil && !s.restricted {
			err = d.activate(ctx, request.Confirm || !d.HasOlderPast())
		}
		if err != nil {
			return err
		}
		r := rule{condition{readers}, condition{writers}, true}
		shown = s.describeRule(folder, r)
		for _, writer := range writers {
			if is := append(s.groupsOf(writer, nil), writer, users, everyone); !r.Read.metBy(is) {
				shown.Warnings = append(shown.Warnings, fmt.Sprintf("%s may write only with the right to read, too", s.describeEntry(writer)))
			}
		}
		return d.putRule(ctx, s, by, folder, r)
	})
	return shown, err
}

func (d *Directory) putRule(ctx context.Context, s *state, by route.Identity, folder string, r rule) error {
	shown := s.describeRule(folder, r)
	return d.rules.PutNoted(ctx, "/"+folder, r, note(by, "set the rule for %s: read %s; write %s", shown.Folder, shown.Read, shown.Write))
}

func (d *Directory) activate(ctx context.Context, confirmed bool) error {
	lacking, unheard, err := d.cfg.Capabilities.Lacking(Capability)
	switch {
	case err != nil:
		return err
	case len(lacking) > 0:
		return refuse(http.StatusConflict, "held_back", "upgrade, forget or ban them",
			"these nodes have not announced that they enforce access rules: %s", strings.Join(lacking, ", "))
	case len(unheard) > 0:
		return refuseUnheard(unheard)
	case !confirmed:
		return refuse(http.StatusConflict, "confirm", `to go ahead, send "confirm": true`,
			"after the first access rule, older releases can neither link to this mesh nor open its data directories and backups")
	}
	if err := d.cfg.Capabilities.Activate(ctx, Capability); err != nil {
		return err
	}
	return d.shutOutOlderReleases()
}

func refuseUnheard(nodes []string) error {
	return refuse(http.StatusConflict, "held_back", "start, forget or ban them",
		"this node has not heard what these nodes support: %s", strings.Join(nodes, ", "))
}

// RemoveRule lets a folder follow its parent again.
func (d *Directory) RemoveRule(ctx context.Context, by route.Identity, folder string) error {
	folder, err := d.parseFolder(folder)
	if err != nil {
		return err
	}
	return d.change(func(s *state) error {
		if s.rules[folder].removed() {
			return refuse(http.StatusNotFound, "no_rule", "list them: erwik access ls", "%s has no rule of its own", shownFolder(folder))
		}
		return d.rules.PutNoted(ctx, "/"+folder, rule{}, note(by, "removed the rule for %s", shownFolder(folder)))
	})
}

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

// parseFolder returns the normal form of a folder's name. That of "/" is "".
func (d *Directory) parseFolder(folder string) (string, error) {
	switch bare := strings.Trim(folder, "/"); {
	case folder == "":
		return "", route.BadRequest("folder", "it is missing; / is the whole wiki")
	case bare == "":
		return "", nil
	default:
		return d.cfg.ParseFolder(bare)
	}
}

func shownFolder(folder string) string { return cmp.Or(folder, "/") }

// parseList turns names into the entries of a condition. Admins need no entry.
func (s *state) parseList(field string, names []string) (entries []string, err error) {
	if len(names) == 0 || len(names) > maxNamed {
		return nil, route.BadRequest(field, "name 1 to %d of: everyone, users, admins, @group, a user", maxNamed)
	}
	entries = []string{}
	for _, name := range names {
		entry := foldName(name)
		if group, isGroup := strings.CutPrefix(entry, "@"); isGroup {
			entry, err = s.groupNames.find("group", group)
		} else if entry == admins {
			continue
		} else if entry != everyone && entry != users {
			entry, err = s.userNames.find("user", name)
		}
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry)
	}
	slices.Sort(entries)
	return slices.Compact(entries), nil
}

func (s *state) describeRule(folder string, r rule) api.Rule {
	describe := func(c condition) string {
		return cmp.Or(strings.Join(api.Map(c, s.describeList), " and "), everyone)
	}
	return api.Rule{Folder: shownFolder(folder), Read: describe(r.Read), Write: describe(r.Write)}
}

func (s *state) describeList(entries []string) string {
	names := slices.DeleteFunc(api.Map(entries, s.describeEntry), func(name string) bool { return name == "" })
	slices.Sort(names)
	return cmp.Or(strings.Join(names, ","), admins)
}

// describeEntry returns "" for a removed user or group.
func (s *state) describeEntry(entry string) string {
	if _, isGroup := s.groups[entry]; isGroup {
		return "@" + s.groupName(entry)
	}
	if entry == everyone || entry == users {
		return entry
	}
	return s.userName(entry)
}
