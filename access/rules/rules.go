// Package rules decides who may read and write each folder, and lets admins set that.
//
// It is the only place where rules become rights. It also explains a rule to people, and compares the readers of two
// names before a page moves.
package rules

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
)

// Config configures a [Service].
type Config struct {
	// ParseFolder returns a valid name of a folder in its normal form.
	ParseFolder func(string) (string, error)
	// EverHeld reports whether a page or file has ever had a name, or lain below it. Nil means always.
	EverHeld func(folder string) (bool, error)
	// ProxyGroups is whether a proxy names groups, whose members the records then do not all know.
	ProxyGroups bool
	// Open is whether this node admits everybody where no rule is stored. Otherwise it admits only users there, and its
	// own machine.
	Open bool
}

// Service is safe for concurrent use.
type Service struct {
	dir   *directory.Directory
	cfg   Config
	cache atomic.Pointer[cache] // for the newest state that was used
}

// New returns a service, which starts no goroutine.
func New(dir *directory.Directory, cfg Config) *Service { return &Service{dir: dir, cfg: cfg} }

// List returns all rules by folder, for the API.
func (svc *Service) List() ([]api.Rule, error) {
	all, err := svc.Describe()
	return api.Map(all, func(d Description) api.Rule { return d.Rule }), err
}

// Describe returns all rules by folder.
func (svc *Service) Describe() ([]Description, error) {
	return read(svc, func(s policy) ([]Description, error) {
		var all []Description
		for _, folder := range s.RulesIn("") {
			shown := s.describeStored(folder, s.Rule(folder))
			if r := s.Rule(folder); !r.Own || len(r.Read) > 1 || len(r.Write) > 1 {
				copied, err := svc.dir.IsCopiedRule(folder, r)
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

// AdmitEveryone lets visitors read and write the whole wiki, inside a change of the directory.
func (svc *Service) AdmitEveryone(ctx context.Context, s *directory.State, by authz.Identity) error {
	everyone := directory.Condition{{directory.Everyone}}
	return svc.putRule(ctx, svc.policyOf(s), by, "", directory.Rule{Read: everyone, Write: everyone, Own: true})
}

// ClosesAtNextUser reports whether a new user would be the first, and close the wiki.
func (svc *Service) ClosesAtNextUser() (bool, error) {
	return read(svc, func(s policy) (bool, error) { return s.ClosesAtNextUser(), nil })
}

// ShutOutVisitors gives to users what everyone has, in the whole wiki. It returns the folders whose rules it has changed.
// It is for a wiki that has had rules, so it activates nothing.
func (svc *Service) ShutOutVisitors(ctx context.Context, by authz.Identity) (closed []string, err error) {
	err = svc.change(func(s policy) error {
		for _, folder := range slices.Compact(append([]string{""}, s.RulesIn("")...)) {
			_, rights := s.RuleOf(folder)
			if !rights.Read.MetBy(visitor()) {
				continue
			}
			r := withoutVisitors(s.Rule(folder), rights)
			if err := svc.putRule(ctx, s, by, folder, r); err != nil {
				return err
			}
			s = s.withRules(map[string]directory.Rule{folder: r}) // for the folders that follow it
			closed = append(closed, directory.ShownFolder(folder))
		}
		return nil
	})
	return closed, err
}

// withoutVisitors returns a stored rule that gives to users what it has given to everyone. rights are what it gives.
func withoutVisitors(stored, rights directory.Rule) directory.Rule {
	if stored.Adds() {
		replace := func(entry string) string {
			if entry == directory.Everyone {
				return directory.Users
			}
			return entry
		}
		stored.AlsoRead, stored.AlsoWrite = api.Map(stored.AlsoRead, replace), api.Map(stored.AlsoWrite, replace)
		return stored
	}
	r := directory.Rule{Read: directory.Condition{{directory.Users}}, Write: rights.Write, Own: true, IsVacated: stored.IsVacated}
	if r.Write.MetBy(visitor()) {
		r.Write = r.Read
	}
	return r
}

func (svc *Service) putRule(ctx context.Context, s policy, by authz.Identity, folder string, r directory.Rule) error {
	shown := s.describeStored(folder, r)
	return svc.dir.PutRule(ctx, folder, r, audit.Note(by, "set the rule for %s: read %s; write %s", shown.Folder, shown.Read, shown.Write))
}

// parseFolder returns the normal form of a folder's name. That of "/" is "".
func (svc *Service) parseFolder(folder string) (string, error) {
	switch bare := strings.Trim(folder, "/"); {
	case folder == "":
		return "", api.BadRequest("folder", "it is missing; / is the whole wiki")
	case bare == "":
		return "", nil
	default:
		return svc.cfg.ParseFolder(bare)
	}
}

// parseList turns names into the entries of a condition. Admins need no entry.
func (s policy) parseList(field string, names []string) (entries []string, err error) {
	if len(names) == 0 || len(names) > directory.MaxNamed {
		return nil, errListLength(field)
	}
	entries = []string{}
	for _, name := range names {
		entry := directory.FoldName(name)
		if group, isGroup := strings.CutPrefix(entry, "@"); isGroup {
			entry, err = s.FindGroup(group)
		} else if entry == directory.Admins {
			continue
		} else if entry != directory.Everyone && entry != directory.Users {
			entry, err = s.FindUser(name)
		}
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry)
	}
	slices.Sort(entries)
	return slices.Compact(entries), nil
}

func errListLength(field string) error {
	return api.BadRequest(field, "name 1 to %d of: everyone, users, admins, @group, a user", directory.MaxNamed)
}

// ConflictFindings reports the rules of which several versions hold.
func (svc *Service) ConflictFindings() (all []api.Finding, err error) {
	rules, err := svc.List()
	for _, r := range rules {
		for _, warning := range r.Warnings {
			all = append(all, directory.Finding(api.LevelNote, warning, "see: erwik access ls"))
		}
	}
	return all, err
}

// UnusedFindings reports the rules whose folders may be misspelled.
func (svc *Service) UnusedFindings(s *directory.State) []api.Finding {
	unused, err := svc.unusedRules(s)
	if err != nil {
		return []api.Finding{directory.Finding(api.LevelAct, "look for pages under the rules: "+err.Error(), "restart the node")}
	}
	if len(unused) == 0 {
		return nil
	}
	return []api.Finding{directory.Finding(api.LevelNote, "no page has ever stood under the rule for "+words.List(unused),
		"check the name and its capitals; to remove a rule: erwik access rm "+words.Quote(unused[0]))}
}

// unusedRules returns the folders with a rule in which no page or file has ever stood.
func (svc *Service) unusedRules(s *directory.State) (folders []string, err error) {
	for _, folder := range s.RulesIn("") {
		personal, _ := s.OwnerOf(folder) // such a folder and its parent begin empty
		if folder == "" || folder == personal || folder == s.Sharing.Parent || svc.cfg.EverHeld == nil {
			continue
		}
		held, err := svc.cfg.EverHeld(folder)
		if err != nil {
			return nil, err
		}
		if !held {
			folders = append(folders, folder)
		}
	}
	return folders, nil
}
