// Package brand holds the name and the logo of a wiki, which are the same on all nodes, and which everybody may see.
// Each is a record of its own, so that a change of one, or of another setting, never undoes a change of the other.
package brand

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const (
	key     = "wiki" // of both records
	maxName = 60     // characters
)

// Config has the names that a node knows besides the one that admins choose. Both may be empty.
type Config struct {
	Fixed   string // from --site; it wins
	Default string // the host name in a farm; it holds until an admin chooses one
}

type storedName struct {
	Name string `json:"name"`
}

// Service is safe for concurrent use.
type Service struct {
	Config
	names *record.Table[storedName]
	logos *record.Table[logo]
}

// Open returns the brand in store. Close it before the store.
func Open(store *storage.Store, cfg Config) *Service {
	return &Service{cfg, record.Open[storedName](store, "brand-name"), record.Open[logo](store, "brand-logo")}
}

// Close stops following the store.
func (s *Service) Close() error { return errors.Join(s.names.Close(), s.logos.Close()) }

// Current returns what this node shows. It leaves out what the store cannot read, so that pages still open.
func (s *Service) Current() nodeinfo.Brand {
	shown := nodeinfo.Brand{Name: cmp.Or(s.Fixed, s.chosenName(), s.Default)}
	if r, err := s.logos.Get(key); err == nil && r.Value.isKnown() {
		shown.Logo = logoPath + "?v=" + versionOf(r.ID)
	}
	return shown
}

// Name returns what this node calls the wiki, which is never empty.
func (s *Service) Name() string { return cmp.Or(s.Current().Name, "erwik") }

// FixedName returns the name that wins at this node whatever admins choose, or "".
func (s *Service) FixedName() string { return s.Fixed }

func (s *Service) chosenName() string {
	r, err := s.names.Get(key)
	if err != nil || checkName(r.Value.Name) != nil { // any member can have written it
		return ""
	}
	return r.Value.Name
}

func versionOf(id record.ID) string { return hex.EncodeToString(id[:6]) }

// checkName refuses a name that could break or reorder the line in which it stands, such as the subject of a mail.
func checkName(name string) error {
	isControl := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) }
	if !utf8.ValidString(name) || utf8.RuneCountInString(name) > maxName || strings.ContainsFunc(name, isControl) {
		return api.Refuse(http.StatusBadRequest, "bad_request", api.TryAgain, "the name of a wiki is one line of at most %d characters", maxName)
	}
	return nil
}

// Prepare checks the fields site and logo of form, which comes from [Service.ReadForm], and returns the function that
// stores them for all nodes. An empty name removes the name, and a missing one keeps it. The logo stays, unless the form
// has another or the field remove.
func (s *Service) Prepare(form url.Values) (save func(context.Context) error, err error) {
	name := strings.TrimSpace(form.Get("site"))
	if err := checkName(name); err != nil {
		return nil, err
	}
	picture, err := logoIn(form)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) error {
		if picture != nil {
			if err := s.logos.Put(ctx, key, *picture); err != nil {
				return err
			}
		}
		if !form.Has("site") || name == s.chosenName() {
			return nil
		}
		return s.names.Put(ctx, key, storedName{name})
	}, nil
}

// logoIn returns the logo that form asks for, which is empty for a removal, or nil if the present one stays.
func logoIn(form url.Values) (*logo, error) {
	switch {
	case form.Has("remove"):
		return &logo{}, nil
	case form.Get("logo") == "":
		return nil, nil
	}
	return newLogo([]byte(form.Get("logo")))
}
