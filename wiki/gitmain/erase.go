package gitmain

import (
	"context"
	"io"

	"github.com/erwik/erwik/storage"
)

// Rewrite says what an erasure does to main.
type Rewrite struct {
	// Dropped and Kept count the decisions that main loses and keeps.
	Dropped, Kept int
	// Pushes are the commits of kind push that must be erased too.
	Pushes []storage.Hash
	// Files are the files outside the wiki that are lost, since they have the text.
	Files []string
}

// PlanErasure says what erasing commits would do to main.
func (m *Main) PlanErasure(ctx context.Context, commits []storage.Hash, holds func(io.Reader) (bool, error)) (Rewrite, error) {
	return Rewrite{}, nil
}

// PrepareErasure is PlanErasure, and saves the files outside the wiki.
func (m *Main) PrepareErasure(ctx context.Context, commits []storage.Hash, holds func(io.Reader) (bool, error)) (Rewrite, error) {
	return Rewrite{}, nil
}

// MustErasePush reports whether a push that an erasure missed must go too.
func (m *Main) MustErasePush(ctx context.Context, push storage.Hash, holds func(io.Reader) (bool, error)) (bool, error) {
	return false, nil
}

// Forget removes what is erased from the disk.
func (m *Main) Forget(ctx context.Context) error {
	return nil
}
