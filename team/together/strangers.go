package together

import (
	"slices"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// strangers keeps the names of colleagues from an external user until they have written in the page. It serves one request.
type strangers struct {
	people  People
	neutral string // the name that is shown instead

	known []string
	asked time.Time
}

func (s *Service) strangersTo(c route.Call) *strangers {
	return &strangers{people: s.cfg.People, neutral: c.Language().T("Somebody")}
}

// nameFor returns the name of a user, by ID, as a reader may see it. It asks who is known at most once a pulse, since
// that reads history.
func (s *strangers) nameFor(reader authz.Principal, page, user, name string) string {
	if !reader.IsExternal || user == "" {
		return name
	}
	if !slices.Contains(s.known, user) && time.Since(s.asked) >= pulse {
		s.known, _ = s.people.KnownOn(reader, page) // an error only hides more names
		s.asked = time.Now()
	}
	if !slices.Contains(s.known, user) {
		return s.neutral
	}
	return name
}
