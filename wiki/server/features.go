package server

import (
	"context"
	"io"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/metrics"
)

// Features are the parts of a node that build on its open wiki, and that the wiki serves or shows. Each may be missing.
type Features struct {
	// Routes take precedence over pages.
	Routes []route.Route
	// Intercept sees each request before routing.
	Intercept route.Interceptor
	// LoginPage replaces the form for the edit token while the wiki has accounts.
	LoginPage route.Func
	// Guests admits those who have a guest link.
	Guests authz.Guests
	// Sources provide more samples for /-/metrics.
	Sources []metrics.Source

	// Team is whether Routes has comments, watching and who is editing, so that pages offer them.
	Team bool
	// HasSession reports whether people are writing a page together.
	HasSession func(page string) bool
	// ClaimOn says who has the file of a name open in a program.
	ClaimOn func(name string) (claim api.Claim, isClaimed bool)
	// Created gets each page that a user creates in the browser.
	Created func(ctx context.Context, by authz.Principal, page string, commit storage.Hash) error
	// LineBreaks reports whether single line breaks are shown.
	LineBreaks func() bool
	// Order returns how editors have arranged the tree. Routes then has the means to do so.
	Order func() *api.Order
	// Credits reports whether the menu leads users to /-/credits.
	Credits func() bool

	// Git returns the state of the git branch main.
	Git func() GitStatus
	// Folders returns the state of the folders that are kept equal to the wiki.
	Folders func() []folder.Status
	// BackupsOnDisk counts the scheduled backups that take room on the disk of the data.
	BackupsOnDisk func() (count int, bytes int64)
	// Backup writes a backup of the whole node. Without it, a backup has only the store.
	Backup func(ctx context.Context, w io.Writer, options BackupOptions) error
}

// BackupOptions say what a backup holds beyond the usual.
type BackupOptions struct {
	Messages bool // kept messages
	Volumes  bool // the volumes of other hosts
}

// SetFeatures must be called before the first request.
func (s *Server) SetFeatures(f Features) {
	s.features = f
	for _, source := range f.Sources {
		s.Metrics.Add(source)
	}
}

// HasTeam reports whether pages offer comments, watching and who is editing.
func (s *Shared) HasTeam() bool { return s.features.Team }

// HasSession reports whether people are writing a page together.
func (s *Shared) HasSession(page string) bool {
	return s.features.HasSession != nil && s.features.HasSession(page)
}

// ClaimOn says who has the file of a name open in a program, if the reader may read the file. An external user learns neither
// the name in the lock file nor the node.
func (v *View) ClaimOn(name string) (claim api.Claim, isClaimed bool) {
	if v.features.ClaimOn == nil {
		return api.Claim{}, false
	}
	claim, isClaimed = v.features.ClaimOn(name)
	if !isClaimed || !v.Principal.Reads.Has(name) {
		return api.Claim{}, false
	}
	if v.Principal.IsExternal {
		return api.Claim{File: name}, true
	}
	return claim, true
}

// Created tells the features that a user has created a page in the browser.
func (s *Shared) Created(ctx context.Context, by authz.Principal, page string, commit storage.Hash) error {
	if s.features.Created == nil {
		return nil
	}
	return s.features.Created(ctx, by, page, commit)
}

// LineBreaks reports whether single line breaks are shown.
func (s *Shared) LineBreaks() bool { return s.features.LineBreaks != nil && s.features.LineBreaks() }

// Credits reports whether the menu leads users to /-/credits.
func (s *Shared) Credits() bool { return s.features.Credits != nil && s.features.Credits() }

// Order returns how editors have arranged the tree, or nil if they cannot. It can name hidden pages.
func (s *Shared) Order() *api.Order {
	if s.features.Order == nil {
		return nil
	}
	return s.features.Order()
}

// Git returns the state of the git branch main.
func (s *Shared) Git() GitStatus {
	if s.features.Git == nil {
		return GitStatus{}
	}
	return s.features.Git()
}

// Folders returns the state of the synced folders. It names files, so only those who may read all pages get it.
func (v *View) Folders() []folder.Status {
	if v.features.Folders == nil || v.Principal.Reads != nil {
		return nil
	}
	return v.features.Folders()
}

// Backup writes a backup of the whole node. The caller checks that the operator has asked for it.
func (v *View) Backup(ctx context.Context, w io.Writer, options BackupOptions) error {
	if v.features.Backup == nil {
		return v.Store.Backup(ctx, w)
	}
	return v.features.Backup(ctx, w, options)
}
