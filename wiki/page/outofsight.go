package page

import (
	"fmt"
	"net/http"

	"github.com/erwik/erwik/internal/api"
)

// movedOutOfSight says what has happened to a page whose new name the caller may not read.
const movedOutOfSight = "the page was moved to where you cannot read it"

// OutOfSight reports whether the page that had p's name was moved to where the caller may not read it.
func (s *Service) OutOfSight(p *Page) (bool, error) {
	if p.Live {
		return false, nil
	}
	place, err := s.placeAfter(p.Heads)
	return place.outOfSight(), err
}

// outOfSight reports whether the caller has lost the page at a name that they may not read.
func (p Place) outOfSight() bool { return p.hidden && len(p.Names)+len(p.Deleted) == 0 }

// outOfSightError refuses to restore a page under its old name, which would undo its closing.
type outOfSightError struct{ name Name }

func (e *outOfSightError) Error() string {
	return fmt.Sprintf("restore %q: %s", e.name, movedOutOfSight)
}

// Is makes it an [ErrPageExists], like the error for any other renamed page.
func (e *outOfSightError) Is(target error) bool { return target == ErrPageExists }

// Problem describes it for the API.
func (e *outOfSightError) Problem() (status int, code, next string) {
	return http.StatusConflict, "page_exists", api.NextOutOfSight
}

// FileOutOfSight is [Service.OutOfSight] for a file.
func (s *Service) FileOutOfSight(f *File) (bool, error) {
	if f.Live || len(f.Heads) == 0 || !s.filtered {
		return false, nil
	}
	renames, err := s.renamesBy(f.Heads[0])
	if err != nil || len(renames) == 0 {
		return false, err
	}
	last, err := s.lastArrival(renames[0].Arrival)
	if err != nil {
		return false, err
	}
	return !s.Holds(Name(FileName(last.Path).Shown())), nil
}
