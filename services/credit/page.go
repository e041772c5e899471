package credit

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

//go:embed page.html
var pageText string

var renderPage = route.Template[overview](pageText)

const (
	shownDays     = 30
	shownAccounts = 500
)

type overview struct {
	Rate     api.Rate
	Accounts []turnover
	Omitted  int
	Subject  string // whose days are shown; empty: those of all accounts
	Export   bool
	Days     []turnover
	Peak     int64
}

// turnover is what an account or a day has given and taken, in credits. Grants and transfers are no resources.
type turnover struct {
	Name                  string
	Balance, Given, Taken int64
}

type turnovers map[string]turnover

func (all turnovers) add(name string, balance, given, taken int64) {
	t := all[name]
	all[name] = turnover{name, t.Balance + balance, t.Given + given, t.Taken + taken}
}

// recent returns the entries since a day, with some older ones, and the balances of all accounts that have any entry.
func (l *Ledger) recent(since time.Time) ([]transfer, map[api.Party]int64) {
	l.writing.Lock()
	defer l.writing.Unlock()
	var days []folio
	for day, f := range l.byDay {
		if !day.Before(since) {
			days = append(days, f)
		}
	}
	entries := l.journal(days...)
	l.mu.Lock()
	defer l.mu.Unlock()
	balances := maps.Clone(l.balances)
	maps.DeleteFunc(balances, func(account api.Party, balance int64) bool {
		return balance == 0 && l.byAccount[account].empty()
	})
	return entries, balances
}

// tally sums up all accounts, and the recent days of one or, without a subject, of all.
func (l *Ledger) tally(subject api.Party) (accounts, days turnovers) {
	accounts, days = turnovers{}, turnovers{}
	since := dayOf(l.clock()).AddDate(0, 0, 1-shownDays)
	entries, balances := l.recent(since)
	for account, balance := range balances {
		accounts.add(string(account), balance, 0, 0)
	}
	for _, t := range entries {
		used, day := t.Amount, t.Time.Format(time.DateOnly)
		if t.Kind == kindGrant || t.Kind == kindRevocation || t.Kind == kindTransfer || t.Time.Before(since) {
			used = 0
		}
		accounts.add(string(t.Payee), 0, used, 0)
		accounts.add(string(t.Payer), 0, 0, used)
		if used > 0 && cmp.Or(subject, t.Payee) == t.Payee {
			days.add(day, 0, used, 0)
		}
		if used > 0 && cmp.Or(subject, t.Payer) == t.Payer {
			days.add(day, 0, 0, used)
		}
	}
	return accounts, days
}

func (h Handler) page(c route.Call) (page route.Page, err error) {
	reader, subject := c.Principal(), api.Party("")
	if !reader.CanSeeBalances() {
		return page, reader.Deny("see balances")
	}
	o := overview{Rate: h.Rate()}
	if name := c.Query("account"); name != "" {
		if subject, err = h.Parties.Account(name); err != nil {
			return page, err
		}
		o.Subject, o.Export = h.Parties.Name(subject), reader.Can(authz.Admin) || subject == api.UserParty.Of(reader.User)
	}
	accounts, days := h.Ledger.tally(subject)
	o.Accounts = slices.SortedFunc(maps.Values(accounts), func(a, b turnover) int {
		return cmp.Or(cmp.Compare(b.Given+b.Taken, a.Given+a.Taken), cmp.Compare(b.Balance, a.Balance), cmp.Compare(a.Name, b.Name))
	})
	o.Omitted = max(0, len(o.Accounts)-shownAccounts)
	o.Accounts = o.Accounts[:len(o.Accounts)-o.Omitted]
	for i, a := range o.Accounts {
		o.Accounts[i].Name = h.Parties.Name(api.Party(a.Name))
	}
	for _, day := range slices.Backward(slices.Sorted(maps.Keys(days))) {
		o.Days, o.Peak = append(o.Days, days[day]), max(o.Peak, days[day].Given, days[day].Taken)
	}
	body, err := renderPage(c.Language(), o)
	return route.Page{Title: c.Language().T("Credits"), Body: body}, err
}
