package access

import "crypto/subtle"

// setupLink stands for a link to create the first admin. Such a link may end up in a log. So, unlike a signed one,
// it works only in the process that has made it: no other node, restart or restored backup lets it be used again.
type setupLink struct {
	code   string
	ticket ticket
}

// setupTicket returns the ticket for a code of [Directory.OfferSetup] that still works.
func (d *Directory) setupTicket(s *state, code string) (t ticket, valid bool) {
	offer := d.setup.Load()
	if offer == nil || subtle.ConstantTimeCompare([]byte(code), []byte(offer.code)) != 1 {
		return t, false
	}
	return offer.ticket, d.awaitsAdmin(s) && s.honors(offer.ticket, d.cfg.Clock())
}
