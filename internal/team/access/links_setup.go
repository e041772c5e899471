package access

import (
	"crypto/rand"
	"crypto/subtle"

	"github.com/erwik/erwik/internal/team/access/directory"
)

// setupLink stands for a link to create the first admin. Such a link may end up in a log. So, unlike a signed one,
// it works only in the process that has made it: no other node, restart or restored backup lets it be used again.
type setupLink struct {
	code   string
	ticket Ticket
}

// Offer returns a code that stands for the ticket of a first admin, in this process only. It ends the earlier one.
func (l *LinksLinks) Offer(t Ticket) (code string) {
	offer := &setupLink{rand.Text(), t}
	l.setup.Store(offer)
	return offer.code
}

// setupTicket returns the ticket for a code of [Links.Offer] that still works.
func (l *LinksLinks) setupTicket(s *directory.State, code string) (t Ticket, valid bool) {
	offer := l.setup.Load()
	if offer == nil || subtle.ConstantTimeCompare([]byte(code), []byte(offer.code)) != 1 {
		return t, false
	}
	return offer.ticket, l.dir.AwaitsAdmin(s) && Valid(s, offer.ticket, l.clock())
}
