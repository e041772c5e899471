package credit

import (
	"time"

	"github.com/erwik/erwik/internal/api"
)

// books hold the records, and what they add up to with the drafts.
type books struct {
	sums
	ahead     sums // the share of the drafts in sums
	transfers map[string]transfer
	recorded  map[sheetID]sheet // the highest copy of each
	byAccount folios[api.Party]
	byDay     folios[time.Time]
}

// folio names the records of an account or a day.
type folio struct {
	transfers map[string]bool
	sheets    map[sheetID]bool
}

type folios[Key comparable] map[Key]folio

func (all folios[Key]) of(key Key) folio {
	if all[key].transfers == nil {
		all[key] = folio{map[string]bool{}, map[sheetID]bool{}}
	}
	return all[key]
}

func (f folio) empty() bool { return len(f.transfers)+len(f.sheets) == 0 }

func newBooks() books {
	return books{
		sums: newSums(), ahead: newSums(), transfers: map[string]transfer{}, recorded: map[sheetID]sheet{},
		byAccount: folios[api.Party]{}, byDay: folios[time.Time]{},
	}
}

func (b books) enter(found records) {
	for key, t := range found.transfers {
		b.enterTransfer(key, t)
	}
	for _, s := range found.sheets {
		b.enterSheet(s)
	}
}

func (b books) enterTransfer(key string, t transfer) {
	if old, booked := b.transfers[key]; booked {
		b.post(old.flow, -old.Amount)
		delete(b.transfers, key)
		for _, f := range b.foliosOf(old.Time, old.entry) {
			delete(f.transfers, key)
		}
	}
	if t.invalid() {
		return
	}
	b.post(t.flow, t.Amount)
	b.transfers[key] = t
	for _, f := range b.foliosOf(t.Time, t.entry) {
		f.transfers[key] = true
	}
}

func (b books) enterSheet(s sheet) {
	old := b.recorded[s.sheetID]
	if !b.raise(old, s) {
		return
	}
	b.recorded[s.sheetID] = s
	for _, f := range b.foliosOf(old.Day, old.Lines...) {
		delete(f.sheets, s.sheetID)
	}
	for _, f := range b.foliosOf(s.Day, s.Lines...) {
		f.sheets[s.sheetID] = true
	}
}

func (b books) foliosOf(at time.Time, entries ...entry) []folio {
	all := []folio{b.byDay.of(dayOf(at))}
	for _, e := range entries {
		all = append(all, b.byAccount.of(e.Payer), b.byAccount.of(e.Payee))
	}
	return all
}
