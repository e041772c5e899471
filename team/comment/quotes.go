package comment

import (
	"bytes"
	"context"
	"errors"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// maxCompared is how many bytes of revisions are searched for the quotes of one page. Further quotes count as lost.
const maxCompared = 32 << 20

// lostQuotes returns the threads whose quote stands on a page less often than when they began. The passage of
// such a thread may be the one that is gone, so the same words elsewhere must not pass for it.
func (b *Board) lostQuotes(ctx context.Context, page string, threads []api.Thread) (map[string]bool, error) {
	begun := map[string]storage.Hash{}
	err := b.read(func(x index) {
		for _, t := range threads {
			if first := x.byKey[t.ID]; first != nil && t.Quote != "" && !first.Commit.IsZero() {
				begun[t.ID] = first.Commit
			}
		}
	})
	if err != nil || len(begun) == 0 {
		return nil, err
	}
	present, _, err := b.wiki.Revision(ctx, page)
	if err != nil {
		return nil, err
	}
	now, err := b.text(present)
	if err != nil {
		return nil, err
	}
	lost, compared := map[string]bool{}, 0
	for _, t := range threads {
		commit, quotes := begun[t.ID]
		if !quotes || commit == present {
			continue
		}
		if compared > maxCompared {
			lost[t.ID] = true
			continue
		}
		then, err := b.text(commit)
		if err != nil {
			return nil, err
		}
		compared += len(then) + len(now)
		lost[t.ID] = bytes.Count(now, []byte(t.Quote)) < bytes.Count(then, []byte(t.Quote))
	}
	return lost, nil
}

// text returns nothing for a commit that is not here yet, or erased.
func (b *Board) text(commit storage.Hash) ([]byte, error) {
	text, err := b.store.Content(commit)
	if errors.Is(err, storage.ErrNotFound) || errors.Is(err, storage.ErrErased) {
		return nil, nil
	}
	return text, err
}
