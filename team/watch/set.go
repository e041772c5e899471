package watch

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Set begins or ends watching a page or folder, with all below it.
func (l *Lists) Set(ctx context.Context, by authz.Principal, name string, watching bool) (err error) {
	if name == "" {
		return api.BadRequest("page", "it is required; / is the whole wiki")
	}
	if name == "/" {
		name = ""
	} else if name, err = l.wiki.ParseFolder(strings.Trim(name, "/")); err != nil {
		return err
	}
	l.setting.Lock()
	defer l.setting.Unlock()
	own, err := l.watches.of(by.User)
	if err != nil {
		return err
	}
	matching, lost, err := l.covering(own, name)
	if err != nil {
		return err
	}
	if !watching {
		return errors.Join(l.end(ctx, by, name, matching, own), l.endCreated(ctx, by.User, name))
	}
	if len(matching) > 0 {
		return nil
	}
	if len(own)-len(lost) >= maxWatches {
		return api.Refuse(http.StatusConflict, "limit", "watch their folders instead",
			"you watch %d pages and folders, which is the limit", maxWatches)
	}
	if err := l.watches.remove(ctx, lost, own); err != nil {
		return err
	}
	return l.begin(ctx, by, name, time.Now().UTC().Truncate(time.Second)) // as commits have it
}

// begin stores a watch of what has a name now. It holds no commit of a page that the user may not read, or it
// would tell where that page goes.
func (l *Lists) begin(ctx context.Context, by authz.Principal, name string, since time.Time) error {
	w := watch{User: by.User, Name: name, Since: since}
	if name == "" {
		return l.put(ctx, w)
	}
	commit, exists, err := l.wiki.Revision(ctx, name)
	if err != nil {
		return err
	}
	if exists && by.CanRead(name) {
		w.Commit = commit
	}
	if w.Below, err = l.wiki.PagesBelow(by, name, maxBelow); err != nil {
		return err
	}
	return l.put(ctx, w)
}

// put stores a watch under its name, or beside the watch of a page that has left that name.
func (l *Lists) put(ctx context.Context, w watch) error {
	key := w.User + "/" + w.Name
	taken, err := l.watches.Get(key)
	if err != nil {
		return err
	}
	if !taken.Deleted {
		key = besideKey(w)
	}
	return l.watches.Put(ctx, key, w)
}

// besideKey returns a new key. No name has it, because no segment of a name begins with a dot.
func besideKey(w watch) string { return w.User + "/" + w.Name + "/." + rand.Text()[:10] }

// end removes the watches of a name. What else they cover stays watched.
func (l *Lists) end(ctx context.Context, by authz.Principal, name string, matching, own []stored) error {
	for _, w := range matching {
		present, _, err := l.namesOf(w.watch)
		if err != nil {
			return err
		}
		for _, other := range present {
			if other == name || !by.CanRead(other) {
				continue
			}
			if err := l.begin(ctx, by, other, w.Since); err != nil {
				return err
			}
		}
	}
	return l.watches.remove(ctx, matching, own)
}

// covering returns the watches that cover a name now, and those that cover nothing.
func (l *Lists) covering(own []stored, name string) (matching, lost []stored, err error) {
	for _, w := range own {
		present, _, err := l.namesOf(w.watch)
		if err != nil {
			return nil, nil, err
		}
		if len(present) == 0 {
			lost = append(lost, w)
		}
		if slices.Contains(present, name) {
			matching = append(matching, w)
		}
	}
	return matching, lost, nil
}
