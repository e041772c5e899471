package server

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Milliseconds returns d in milliseconds, for JSON.
func Milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// NoPage returns the error for a missing page.
func (v *View) NoPage(ctx context.Context, p *page.Page) error {
	to, err := v.Pages.MovedTo(ctx, p)
	if err != nil {
		return err
	}
	if len(to) > 0 {
		return errMoved(to)
	}
	return page.ErrNoPage
}

// Blame returns lines of a page with their authors, as [page.Service.Blame] does. The error for
// a renamed page names its new one.
func (v *View) Blame(ctx context.Context, name page.Name, after, limit int) ([]page.BlamedLine, bool, error) {
	lines, more, err := v.Pages.Blame(ctx, name, after, limit)
	if errors.Is(err, page.ErrNoPage) {
		if p, pageErr := v.Pages.Page(ctx, name); pageErr == nil {
			err = v.NoPage(ctx, p)
		}
	}
	return lines, more, err
}

// Spread returns how many nodes hold a commit.
func (s *Shared) Spread(hash storage.Hash) api.Spread { return s.Mesh.Spread(hash) }

// OldRevision reads the revision in an address. A revision that deletes the page has no
// text.
func (v *View) OldRevision(name page.Name, rev string) (*storage.Commit, []byte, error) {
	hash, err := storage.ParseHash(rev)
	if err != nil {
		return nil, nil, api.BadRequest("rev", "%v", err)
	}
	c, text, err := v.Pages.Revision(name, hash)
	if err == nil && c.Kind == storage.KindDelete {
		err = ErrDeletes
	}
	return c, text, err
}

// ETagOfHeads is the entity tag of a set of heads.
func ETagOfHeads(heads []storage.Hash) string {
	sum := sha256.New()
	for _, h := range heads {
		sum.Write(h[:])
	}
	return `"` + hex.EncodeToString(sum.Sum(nil)[:16]) + `"`
}

// SetBase parses base into e.
func SetBase(e *page.Edit, base []string) error {
	if len(base) == 1 && base[0] == "current" {
		e.Mode = page.OnTop
		return nil
	}
	if len(base) > storage.MaxParents {
		return api.BadRequest("base", "it names %d revisions, at most %d are allowed", len(base), storage.MaxParents)
	}
	for _, text := range base {
		hash, err := storage.ParseHash(text)
		if err != nil {
			return api.BadRequest("base", `%v, or "current" alone`, err)
		}
		e.Base = append(e.Base, hash)
	}
	return nil
}

// PageURL returns the address of a page.
func PageURL(name page.Name) string { return markdown.URL(string(name)) }

// CheckMatch compares a version with the headers If-Match and If-None-Match of a save. etag is
// empty if there is none.
func CheckMatch(r *http.Request, etag string) error {
	if match := strings.Join(r.Header.Values("If-Match"), ","); match != "" && (etag == "" || !ETagMatches(match, etag)) {
		return ErrChanged
	}
	if none := strings.Join(r.Header.Values("If-None-Match"), ","); none != "" && etag != "" && ETagMatches(none, etag) {
		return ErrExists
	}
	return nil
}

// ETagMatches reports whether a header, such as If-None-Match, names a version. Proxies that
// compress answers put W/ before its tag.
func ETagMatches(header, etag string) bool {
	if header == etag {
		return true
	}
	for candidate := range strings.SplitSeq(header, ",") {
		candidate = strings.TrimPrefix(strings.TrimSpace(candidate), "W/")
		if candidate == etag || candidate == "*" {
			return true
		}
	}
	return false
}
