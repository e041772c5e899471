package rules

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Party is a user or a group, as rules name them.
type Party struct {
	Name        string // of a group, with "@"
	DisplayName string
	Level       Level
	IsExternal  bool
	OnlyReads   bool // a user with the role reader, who cannot write at any level
}

// Sharing is the rule that governs a folder, as a level for each party. Setting these levels changes no right.
type Sharing struct {
	Folder          string  // "" is the whole wiki
	Parties         []Party // whom the rule names
	Users, Visitors Level
	Others          []Party // whom it could name: no admins
	// Own is whether the folder has a rule. Without it, Inherited would govern.
	Own       bool
	Follows   bool // its rule only changes Inherited
	Inherited Description
	Below     []string // the folders in it that have rules of their own
	Version   string   // changes with the rule
	// Only asks for a rule that no longer follows the folder above.
	Only bool
	// IsPersonal is whether it is a personal folder, and not just in one.
	IsPersonal bool
}

// SharingOf describes a folder or page for those who may share it.
func (svc *Service) SharingOf(name string) (Sharing, error) {
	folder, err := svc.parseFolder(strings.TrimPrefix(name, "-/files/"))
	if err != nil {
		return Sharing{}, err
	}
	return read(svc, func(s policy) (Sharing, error) {
		r := s.editableRule(folder)
		shown := Sharing{
			Folder: folder, Users: s.levelOf(r, directory.Users), Visitors: s.levelOf(r, directory.Everyone),
			Own: !s.Rule(folder).Removed(), Version: s.versionOf(folder),
			Below: slices.DeleteFunc(s.RulesIn(folder), func(below string) bool { return below == folder }),
		}
		personal, _ := s.OwnerOf(folder)
		shown.Follows = shown.Own && !s.Rule(folder).Own
		shown.IsPersonal = folder != "" && folder == personal
		shown.Inherited = s.describeRule(withDefault(&directory.State{}, s.isOpen).RuleOf(""))
		if folder != "" {
			shown.Inherited = s.describeRule(s.enforced().RuleOf(parentOf(folder)))
		}
		named := r.Entries()
		for _, id := range slices.Concat(slices.Collect(s.GroupIDs()), slices.Collect(s.UserIDs())) {
			party := Party{Name: s.describeEntry(id), DisplayName: s.DisplayName(id), IsExternal: s.IsExternal(id)}
			party.OnlyReads = s.User(id).Role == api.RoleReader
			if slices.Contains(named, id) {
				party.Level = s.levelOf(r, id)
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

func (s policy) versionOf(folder string) string {
	governed, r := s.enforced().RuleOf(folder)
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, governed, r)))
}

// editableRule returns the rule that governs a folder, without removed users and groups. Those that have not
// arrived here stay.
func (s policy) editableRule(folder string) directory.Rule {
	_, r := s.enforced().RuleOf(folder)
	for _, entry := range r.Entries() {
		if s.IsRemoved(entry) {
			r = withLevel(r, entry, LevelNone)
		}
	}
	return s.editable(r)
}

// CheckVersion returns a refusal if the rule has changed since a form has shown it.
func (sharing Sharing) CheckVersion(shown string) error {
	if shown != sharing.Version {
		return errChanged
	}
	return nil
}

// PlanLevels plans a rule with the levels of Users, Visitors and Parties, of which a later one wins. It changes the
// rule of that Version, so whatever these do not name stays as it is.
func (svc *Service) PlanLevels(by authz.Principal, folder string, wanted Sharing) (*Change, error) {
	return svc.plan(by, folder, wanted.fill)
}

// PlanInvitation is [Service.PlanLevels] as if there were one more external user, whom wanted may name. The change
// shows what an invitation would open before that user exists, and must not be saved.
func (svc *Service) PlanInvitation(by authz.Principal, folder string, wanted Sharing, login string, role api.Role) (*Change, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return nil, err
	}
	s = s.WithExternalUser(login, role)
	return svc.planIn(policy{s, newCache(s, svc.cfg.Open)}, by, folder, wanted.fill)
}

// fill gives a change the rule with these levels.
func (sharing Sharing) fill(s policy, c *Change) error {
	c.version = s.versionOf(c.Folder)
	if err := sharing.CheckVersion(c.version); err != nil {
		return err
	}
	r := s.editableRule(c.Folder)
	wide := []Party{{Name: directory.Users, Level: sharing.Users}, {Name: directory.Everyone, Level: sharing.Visitors}}
	for _, party := range append(wide, sharing.Parties...) {
		entries, err := s.parseList("add", []string{party.Name})
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if party.Level == LevelWrite && s.User(entry).Role == api.RoleReader && !slices.Contains(slices.Concat(r.Write...), entry) {
				c.warnings = append(c.warnings, fmt.Sprintf("%s has the role reader, and cannot write until an admin makes them an editor", s.UserName(entry)))
			}
			r = withLevel(r, entry, party.Level)
		}
	}
	c.rule = s.editable(r)
	c.follows = c.Folder != "" && !sharing.Only && !s.Rule(c.Folder).Own
	if slices.ContainsFunc(c.rule.Read, func(list []string) bool { return len(list) > directory.MaxNamed }) {
		return errListLength("add")
	}
	return nil
}

// asDifference returns the rule to store so that a folder gives the wanted rights now, and still follows its parent:
// whoever is taken off the parent later loses the folder too, unless it names them. The result is the removed rule if
// the parent gives just these rights.
func (s policy) asDifference(folder string, wanted directory.Rule) directory.Rule {
	_, inherited := s.enforced().RuleOf(parentOf(folder))
	var readers, writers []string
	for _, entry := range slices.Compact(slices.Sorted(slices.Values(wanted.Entries()))) {
		level := namedLevel(wanted, entry)
		if level == LevelNone || s.isInherited(entry, level, inherited) && !slices.Contains(s.Rule(folder).Added(), entry) {
			continue
		}
		if level == LevelWrite {
			writers = append(writers, entry)
		} else {
			readers = append(readers, entry)
		}
	}
	r := directory.Addition(readers, writers)
	given := r.Under(inherited)
	moreRead := s.gainers(wanted.Read, given.Read)
	moreWrite := s.gainers(wanted.Read.And(wanted.Write), given.Read.And(given.Write))
	switch {
	case len(moreRead) > 0:
		r.Read, r.Write = wanted.Read, wanted.Write
	case len(moreWrite) > 0:
		r.Write = wanted.Write
	case !r.Adds():
		return directory.Rule{}
	}
	return r
}

// isInherited reports whether an entry has a level from the rule of the parent folder. A user or group has it only if
// that rule names them: somebody who is added by name must stay when all users are shut out.
func (s policy) isInherited(entry string, level Level, inherited directory.Rule) bool {
	isNamed := entry == directory.Everyone || entry == directory.Users || slices.Contains(inherited.Entries(), entry)
	return isNamed && s.levelOf(s.editable(inherited), entry).Includes(level)
}
