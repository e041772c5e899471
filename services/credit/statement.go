package credit

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
)

// journal returns the entries of some folios and of all drafts, in no order. The charges of one day, payer, payee
// and service are one entry. The caller holds writing, so that copying the records holds up no call.
func (l *Ledger) journal(folios ...folio) []transfer {
	var transfers []transfer
	sheets := map[sheetID]sheet{}
	for _, f := range folios {
		for key := range f.transfers {
			transfers = append(transfers, l.transfers[key])
		}
		for id := range f.sheets {
			sheets[id] = l.recorded[id]
		}
	}
	for _, s := range l.copyDrafts(func(*draft) bool { return true }) {
		sheets[s.sheetID] = s
	}
	daily := map[transfer]transfer{}
	for _, s := range sheets {
		for _, line := range s.Lines {
			line.Token = ""
			key := transfer{entry{flow: line.flow}, s.Day.UTC()}
			daily[key] = transfer{entry{line.flow, daily[key].Amount + line.Amount, daily[key].Units + line.Units}, key.Time}
		}
	}
	return slices.AppendSeq(transfers, maps.Values(daily))
}

// statement returns the postings of an account, the newest first.
func (l *Ledger) statement(account api.Party, name func(api.Party) string) (all []api.Posting) {
	l.writing.Lock()
	entries := l.journal(l.byAccount[account])
	l.writing.Unlock()
	for _, t := range entries {
		p := api.Posting{Time: t.Time, Kind: t.Kind, Memo: t.Memo, Units: t.Units}
		if t.Payer == account {
			p.Counterparty, p.Amount = name(t.Payee), -t.Amount
			all = append(all, p)
		}
		if t.Payee == account {
			p.Counterparty, p.Amount = name(t.Payer), t.Amount
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b api.Posting) int {
		return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Counterparty, b.Counterparty),
			cmp.Compare(a.Memo, b.Memo), cmp.Compare(a.Amount, b.Amount))
	})
	return all
}

func writeCSV(w io.Writer, postings []api.Posting) error {
	rows := [][]string{{"time", "kind", "counterparty", "memo", "units", "amount"}}
	for _, p := range postings {
		rows = append(rows, []string{
			p.Time.Format(time.RFC3339), asText(p.Kind), asText(p.Counterparty), asText(p.Memo),
			fmt.Sprint(p.Units), fmt.Sprint(p.Amount),
		})
	}
	return csv.NewWriter(w).WriteAll(rows)
}

// asText keeps a spreadsheet from reading a cell as a formula, number or date. Some split cells at semicolons.
func asText(cell string) string {
	return strings.Join(api.Map(strings.Split(cell, ";"), func(part string) string {
		if first, size := utf8.DecodeRuneInString(strings.TrimSpace(part)); size > 0 && !unicode.IsLetter(first) {
			return "'" + part
		}
		return part
	}), ";")
}
