package invitations

import (
	"crypto/rand"
	"crypto/subtle"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
)

// setupLink stands for a link to create the first admin. Such a link may end up in a log. So, unlike a signed one,
// it works only in the process that has made it: no other node, restart or restored backup lets it be used again.
type setupLink struct {
	code   string
	ticket ticket.Ticket
}

// Offer returns a code that stands for the ticket of a first admin, in this process only. It ends the earlier one.
func (l *Links) Offer(t ticket.Ticket) (code string) {
	offer := &setupLink{rand.Text(), t}
	l.setup.Store(offer)
	return offer.code
}

// setupTicket returns the ticket for a code of [Links.Offer] that still works.
func (l *Links) setupTicket(s *directory.State, code string) (t ticket.Ticket, valid bool) {
	offer := l.setup.Load()
	if offer == nil || subtle.ConstantTimeCompare([]byte(code), []byte(offer.code)) != 1 {
		return t, false
	}
	return offer.ticket, l.dir.AwaitsAdmin(s) && ticket.Valid(s, offer.ticket, l.clock())
}
