package credit

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// ErrOff is the error of everything that needs credits before they are enabled.
var ErrOff = &api.Error{
	Status: http.StatusConflict, Code: "credits_off", Detail: i18n.Phrase("credits are not enabled in this mesh"),
	Next: i18n.Phrase("an admin can run: erwik credit enable"),
}

// Enable switches credits on for all nodes, for good.
func (l *Ledger) Enable(ctx context.Context) error {
	if l.Enabled() {
		return nil
	}
	return cmp.Or(l.disk.writeEnabled(ctx), l.Refresh())
}

func checkRequest(r api.TransferRequest) error {
	if r.Amount < 1 || r.Amount > api.MaxCredits {
		return api.BadRequest("amount", "%d: want 1 to %d", r.Amount, int64(api.MaxCredits))
	}
	for field, text := range map[string]string{"key": r.Key, "memo": r.Memo} {
		if len(text) > maxText || strings.ContainsFunc(text, unicode.IsControl) {
			return api.BadRequest(field, "want one line of at most %d bytes", maxText)
		}
	}
	return nil
}

// book writes a grant, revocation, transfer or bill. A revocation and a transfer need credit. The idempotency key is part of the record's
// key, so one booking wins even if both sides of a partition make it.
func (l *Ledger) book(ctx context.Context, kind string, payer api.Caller, payee api.Party, r api.TransferRequest) error {
	if err := checkRequest(r); err != nil {
		return err
	}
	e := entry{flow: flow{kind, payer.Party, payer.Token, payee, r.Memo}, Amount: r.Amount}
	key := fmt.Sprintf("%s/%s/%s", kind, e.Payer, cmp.Or(r.Key, rand.Text()))
	l.writing.Lock()
	defer l.writing.Unlock()
	if err := l.refresh(); err != nil {
		return err
	}
	switch old, booked := l.transfers[key]; {
	case booked && old.Payee == payee && old.Amount == e.Amount:
		return nil
	case booked:
		return api.Refuse(http.StatusConflict, "key_reused", "use another key",
			"the key %q has booked another amount or account", r.Key)
	case e.Payer == payee && kind != kindBill:
		return api.BadRequest("account", "it is the one that pays")
	case l.Balance(e.Payer)-e.Amount < -maxBalance, l.Balance(payee)+e.Amount > maxBalance:
		return api.BadRequest("amount", "a balance would exceed %d", int64(maxBalance))
	}
	if kind == kindTransfer || kind == kindRevocation {
		hold, err := l.reserve(e, payer.Cap)
		if err != nil {
			return err
		}
		defer l.Settle(hold, false)
	}
	if err := l.disk.writeTransfer(ctx, key, transfer{e, l.clock().UTC()}); err != nil {
		return err
	}
	return l.refresh()
}
