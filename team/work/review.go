package work

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/calendar"
)

// docs/reference/limits.md lists these limits.
const (
	maxReviews = 50 // pages
	reviewLead = 14 // days before its review from which a page is listed
)

// reviews are the pages that wait for their owner, the earliest first.
type reviews struct {
	Pages   []api.ReviewedPage
	Omitted int
}

// reviewsOf returns those of a name, or else of the user. A visitor's typed name counts if name is its first word.
func (o Overview) reviewsOf(by authz.Principal, name, typed string, today calendar.Date) (reviews, error) {
	var owners []string
	if name != "" {
		owners = append(owners, name)
	}
	if by.User == "" && strings.HasPrefix(typed, name+" ") {
		owners = append(owners, typed)
	}
	pages, err := o.Wiki.Reviews(by, owners, today.Add(calendar.Period{Days: reviewLead}))
	listed := min(len(pages), maxReviews)
	return reviews{pages[:listed], len(pages) - listed}, err
}
