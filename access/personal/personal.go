// Package personal gives each user a folder that only they and admins can read.
//
// An ordinary rule protects the folder. A second record names its owner, whom package rules
// then lets share it. Both name the user by ID, so a login that is changed or used again takes no folder along.
package personal

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
)

const defaultParent = "People"

// ErrCopying is the error of a [Wiki] while this node may lack pages.
var ErrCopying = api.Refuse(http.StatusServiceUnavailable, "copying", "try again in a moment, or use another node",
	"this node is still copying pages, and cannot tell whether a folder is empty")

// Wiki tells which names are free. It checks no rights.
type Wiki interface {
	// ParseFolder returns a valid name of a folder in its normal form.
	ParseFolder(name string) (string, error)
	// Holds reports whether a page or file has a name, or lies below it.
	Holds(folder string) (bool, error)
	// EverHeld is Holds with deleted and renamed ones, whose revisions stay under their names.
	EverHeld(folder string) (bool, error)
}

// Service is safe for concurrent use, and starts no goroutine.
type Service struct {
	dir  *directory.Directory
	wiki Wiki
}

// New returns a service.
func New(dir *directory.Directory, wiki Wiki) *Service { return &Service{dir, wiki} }

// Describe returns the settings, and the folders that have a rule.
func (svc *Service) Describe() (api.Personal, error) {
	return directory.Read(svc.dir, func(s *directory.State) (api.Personal, error) {
		shown := api.Personal{
			Enabled: s.Sharing.Personal, Parent: cmp.Or(s.Sharing.Parent, defaultParent), Outside: s.Sharing.Outside,
			Folders: []api.PersonalFolder{},
		}
		for folder, user := range s.PersonalFolders() {
			if !s.Rule(folder).Removed() {
				shown.Folders = append(shown.Folders, api.PersonalFolder{Folder: folder, Owner: s.UserName(user)})
			}
		}
		return shown, nil
	})
}

// IsParent reports whether a folder is that of the personal ones, and so may well be empty.
func (svc *Service) IsParent(folder string) bool {
	s, err := svc.dir.Current()
	return err == nil && s.Sharing.Personal && s.Sharing.Parent == folder
}

// Set switches personal folders on or off. Switching them off removes no rule, so it opens nothing.
func (svc *Service) Set(ctx context.Context, by authz.Identity, request api.PersonalRequest) error {
	return svc.dir.Change(func(s *directory.State) (err error) {
		wanted := s.Sharing
		wanted.Personal = request.Enabled
		if request.Outside != nil {
			wanted.Outside = *request.Outside
		}
		if request.Enabled {
			wanted.Parent, err = svc.prepareParent(ctx, s, by, request)
		}
		if err != nil {
			return err
		}
		return s.UpdateSharing(ctx, wanted, noteOf(by, wanted))
	})
}

func noteOf(by authz.Identity, t directory.Sharing) record.Note {
	switch {
	case !t.Personal:
		return audit.Note(by, "switched personal folders off")
	case t.Outside:
		return audit.Note(by, "switched personal folders on in %s; owners may also share with visitors and guests", t.Parent)
	}
	return audit.Note(by, "switched personal folders on in %s; owners may share only with users", t.Parent)
}

// prepareParent returns the parent that a request names. A new one gets its rule.
func (svc *Service) prepareParent(ctx context.Context, s *directory.State, by authz.Identity, request api.PersonalRequest) (string, error) {
	parent, err := svc.wiki.ParseFolder(cmp.Or(request.Parent, s.Sharing.Parent, defaultParent))
	if err != nil {
		return "", err
	}
	if parent == s.Sharing.Parent && (s.Sharing.Personal || isForAdmins(s, parent)) {
		return parent, nil
	}
	if err := svc.checkEmpty(s, parent); err != nil {
		return "", err
	}
	if err := s.CheckRoomOfOwners(); err != nil {
		return "", err
	}
	why := audit.Note(by, "set the rule for %s: read %s; write %s", parent, directory.Admins, directory.Admins)
	return parent, svc.dir.PutRule(ctx, parent, onlyFor([]string{}), why)
}

func (svc *Service) checkEmpty(s *directory.State, parent string) error {
	if s.Awaiting() {
		return s.WhyAwaiting()
	}
	holds, err := svc.wiki.Holds(parent)
	if err != nil {
		return err
	}
	around, _ := s.OwnerOf(parent)
	hasRules := slices.ContainsFunc(s.RulesIn(parent), func(folder string) bool { return folder != parent })
	if holds || hasRules || around != "" {
		return api.Refuse(http.StatusConflict, "not_empty", "choose another name",
			"the parent of personal folders must be empty, but %q has pages, files, rules or an owner", parent)
	}
	return nil
}

// onlyFor returns the rule that lets some users read and write, besides admins.
func onlyFor(users []string) directory.Rule {
	return directory.Rule{Read: directory.Condition{users}, Write: directory.Condition{users}, Own: true}
}

func isForAdmins(s *directory.State, folder string) bool {
	_, r := s.RuleOf(folder)
	return slices.ContainsFunc(r.Read, func(list []string) bool { return len(list) == 0 })
}
