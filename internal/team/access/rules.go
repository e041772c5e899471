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

// unusedRules returns the folders with a rule in which no page or file has ever stood.
func (d *Directory) unusedRules(s *state) (folders []string, err error) {
	for _, folder := range s.rulesIn("") {
		if folder == "" || d.cfg.EverHeld == nil {
			continue
		}
		held, err := d.cfg.EverHeld(folder)
		if err != nil {
			return nil, err
		}
		if !held {
			folders = append(folders, folder)
		}
	}
	return folders, nil
}
